<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>fakekafka.clienttests</groupId>
  <artifactId>story</artifactId>
  <version>1</version>
  <properties>
    <kafka.version>4.3.1</kafka.version> <!-- client_java_newest_test.go overrides it -->
  </properties>
  <dependencies>
    <dependency> <!-- first, so that Maven chooses its slf4j-api instead of 1.7 -->
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>2.0.20</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-streams</artifactId>
      <version>${kafka.version}</version>
      <exclusions>
        <exclusion> <!-- 70 MB for stores on disk, which no test has -->
          <groupId>org.rocksdb</groupId>
          <artifactId>rocksdbjni</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
