<?xml version="1.0" encoding="UTF-8"?>
<!-- The pom of the unpacked archive. As in a clone, "mvn -Pinstall" puts Gyre's libraries into your local Maven repository.
     It copies them from the folder "repository", and writes nothing here. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.gyre</groupId>
  <artifactId>gyre-archive</artifactId>
  <version>${project.version}</version>
  <packaging>pom</packaging>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <profiles>
    <profile>
      <id>install</id>
      <build>
        <defaultGoal>clean:clean resources:copy-resources</defaultGoal>
        <plugins>
          <!-- Maven records from which repository it has fetched a file, and refuses it to projects that lack that repository. -->
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <version>3.5.0</version>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${dollar}{settings.localRepository}/dev/gyre</directory>
                  <includes>
                    <include>*/${project.version}/*</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <version>3.3.1</version>
            <configuration>
              <outputDirectory>${dollar}{settings.localRepository}</outputDirectory>
              <resources>
                <resource>
                  <directory>repository</directory>
                </resource>
              </resources>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
