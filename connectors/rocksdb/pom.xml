<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.gyre</groupId>
    <artifactId>gyre</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>gyre-rocksdb</artifactId>
  <name>Gyre RocksDB</name>
  <description>Keyed state of jobs on a local disk, in RocksDB.</description>

  <properties>
    <rocksdb.version>11.8.1</rocksdb.version>
    <test.jit>${test.jit.short} --enable-native-access=ALL-UNNAMED</test.jit>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.gyre</groupId>
      <artifactId>gyre-stream</artifactId>
    </dependency>
    <!-- Without a classifier, the jar has the native libraries of all platforms. -->
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <version>${rocksdb.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.gyre</groupId>
      <artifactId>gyre-net</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.gyre</groupId>
      <artifactId>gyre-test-support</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- Some tests of gyre-stream also run on disk. Sharing their sources avoids publishing a jar of tests. -->
              <compileSourceRoots>
                <root>${project.basedir}/src/test/java</root>
                <root>${project.basedir}/../../stream/src/test/java</root>
              </compileSourceRoots>
              <testIncludes>
                <include>dev/gyre/rocksdb/**</include>
                <include>dev/gyre/stream/model/**</include>
                <include>dev/gyre/stream/seeded/**</include>
                <include>dev/gyre/stream/checkpoint/Bucket*</include>
                <include>dev/gyre/stream/snapshot/MemoryBuckets.java</include>
                <include>dev/gyre/stream/window/WindowSettings.java</include>
              </testIncludes>
              <testExcludes>
                <exclude>dev/gyre/stream/**/*Test.java</exclude>
              </testExcludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <!-- No module descriptor: rocksdbjni has neither one nor a stable module name. -->
              <Automatic-Module-Name>dev.gyre.rocksdb</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
