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
    <dependency> <!-- first, so that Maven chooses its slf4j-api instead of 1.7 -->
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>2.0.20</version>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>${kafka.module}</artifactId>
      <version>${testcontainers.version}</version>
    </dependency>
  </dependencies>
</project>
