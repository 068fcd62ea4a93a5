<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>fakekafka.tools</groupId>
  <artifactId>classes</artifactId>
  <version>1</version>
  <properties> <!-- build-programs overrides both for Testcontainers 1 -->
    <kafka.module>testcontainers-kafka</kafka.module>
    <testcontainers.version>2.0.5</testcontainers.version>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>${kafka.module}</artifactId>
      <version>${testcontainers.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>1.7.36</version>
    </dependency>
  </dependencies>
</project>
