<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.gyre</groupId>
    <artifactId>gyre</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>gyre-test-report</artifactId>
  <packaging>pom</packaging>
  <name>Gyre test report</name>
  <description>The last step of a build, which lists the tests that were slow, skipped or failed.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <report.java>${java.home}/bin/java</report.java>
  </properties>

  <!-- These depend on all other modules, so a parallel build reaches this one last. -->
  <dependencies>
    <dependency>
      <groupId>dev.gyre</groupId>
      <artifactId>gyre-maelstrom</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>dev.gyre</groupId>
      <artifactId>gyre-compatibility</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- The plugin looks for a bare name in the JDK that the parent's profile has selected. -->
      <id>older-jdk</id>
      <activation>
        <jdk>(,21)</jdk>
      </activation>
      <properties>
        <report.java>java</report.java>
      </properties>
    </profile>
    <profile>
      <id>bench</id>
      <dependencies>
        <dependency>
          <groupId>dev.gyre</groupId>
          <artifactId>gyre-bench</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.6.4</version>
        <executions>
          <execution>
            <id>report</id>
            <phase>test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <executable>${report.java}</executable>
              <arguments>
                <argument>-cp</argument>
                <argument>${project.basedir}/../test-support/target/classes</argument>
                <argument>dev.gyre.testsupport.BuildReport</argument>
                <argument>${project.basedir}/..</argument>
                <argument>${maven.build.timestamp}</argument>
                <argument>${gyre.maySkip}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
