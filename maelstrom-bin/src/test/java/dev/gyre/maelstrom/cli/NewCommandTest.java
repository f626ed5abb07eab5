package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Executables;
import dev.gyre.testsupport.Slow;
import dev.gyre.workloads.spec.Workloads;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests {@code maelstrom new}. The script {@code .ci/outside/workbench} builds its projects with Maven. */
class NewCommandTest extends CommandLineTest {
    static Collection<String> workloads() {
        return Workloads.names();
    }

    @ParameterizedTest
    @MethodSource("workloads")
    @Slow
    void everyWorkloadHasANodeThatPassesIt(String workload) {
        assertThat(command("new FOLDER/my-node -w " + workload)).as(err()).isZero();
        var project = NewProject.forWorkload("my-node", workload);
        var template = project.template();
        for (var file : project.sourceFiles()) {
            assertThat(folder().resolve("my-node").resolve(file))
                    .content()
                    .startsWith("package app;")
                    .doesNotContain("dev.gyre.templates", "dev.gyre.maelstrom", "dev.gyre.examples", "assertj");
        }
        for (var file : new String[] {"pom.xml", "run", "README.md"}) {
            assertThat(folder().resolve("my-node").resolve(file)).content().doesNotContainPattern("@[A-Z]+@");
        }

        int code = command("simulate -w " + workload + " --service " + template.packageName() + "."
                + template.className() + " --node-count 3 --time-limit 10 --rate 30 --nemesis-interval 2 --nemesis "
                + template.toleratedFaults() + " --seeds " + Effort.scale(2, 20));
        assertThat(code).as(out() + err()).isZero();
    }

    @Test
    void challengeSelectsItsNodeAndNamesItsCommand() {
        assertThat(command("new FOLDER/my-node --challenge 6b")).as(err()).isZero();

        var scoring = "maelstrom challenge 6b --bin ./run";
        assertThat(out()).contains(scoring, "simulate -w txn-rw-register --consistency-models read-committed");
        assertThat(folder().resolve("my-node/README.md")).content().contains(scoring);
        assertThat(folder().resolve("my-node/src/main/java/app/TxnNode.java"))
                .content()
                .doesNotContain("dev.gyre.raft");
    }

    @Test
    @EveryCommit
    void systemOfRolesCompilesAndHasTheLibrariesOfAServer() {
        assertThat(command("new FOLDER/shop --roles")).as(err()).isZero();

        var project = folder().resolve("shop");
        assertThat(out()).contains("./run all", "simulate -w lin-kv --application app.KvApplication");
        assertThat(project.resolve("README.md")).content().contains("./run all").doesNotContainPattern("@[A-Z_]+@");
        assertThat(project.resolve("pom.xml"))
                .content()
                .contains("gyre-raft", "gyre-net", "StartScripts server app.KvApplication");
        var arguments = new ArrayList<>(List.of(
                "-proc:none",
                "-d",
                project.resolve("classes").toString(),
                "-cp",
                System.getProperty("java.class.path")));
        NewProject.ofRoles("shop")
                .sourceFiles()
                .forEach(file -> arguments.add(project.resolve(file).toString()));
        assertThat(ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(System.out, System.err, arguments.toArray(String[]::new)))
                .isZero();
    }

    @Test
    void projectUsesTheVersionsOfThisBuild() throws Exception {
        command("new FOLDER/my-node");
        var ours = Files.readString(Path.of("../pom.xml"));

        assertThat(ours).contains("<revision>" + Version.read() + "</revision>");
        for (var library : new String[] {"slf4j", "junit"}) {
            var version = Pattern.compile("<" + library + "\\.version>(.*)<")
                    .matcher(ours)
                    .results()
                    .findFirst()
                    .orElseThrow();
            assertThat(folder().resolve("my-node/pom.xml")).content().contains("<version>" + version.group(1) + "<");
        }
    }

    @Test
    void projectRunsItsTestsWithTheOptionsForFastSimulations() {
        assertThat(command("new FOLDER/my-node")).as(err()).isZero();
        assertThat(folder().resolve("my-node/pom.xml"))
                .content()
                .contains("<argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>");
    }

    /** The simulator captures the logs of its nodes, so switching the logger off would hide only its own warnings. */
    @Test
    void projectLeavesTheLoggerOn() {
        assertThat(command("new FOLDER/my-node")).as(err()).isZero();
        assertThat(folder().resolve("my-node/pom.xml"))
                .content()
                .contains("slf4j-simple")
                .doesNotContain("simpleLogger");
    }

    @Test
    @EveryCommit
    void projectNamesTheRepositoryOfAnArchiveButNoneOfAClone() throws Exception {
        var archive = folder().resolve("R&D 100%");
        Files.createDirectories(archive.resolve("repository/dev/gyre"));
        var workbench = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dgyre.home=" + archive.resolve("maelstrom-bin"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Maelstrom.class.getName(),
                        "new",
                        folder().resolve("of-archive").toString())
                .redirectErrorStream(true)
                .start();

        assertThat(workbench.getInputStream()).asString(StandardCharsets.UTF_8).contains("mirror");
        assertThat(workbench.waitFor()).isZero();
        assertThat(folder().resolve("of-archive/pom.xml"))
                .content()
                .contains("<url>file://" + folder() + "/R&amp;D%20100%25/repository</url>");
        assertThat(command("new FOLDER/of-clone")).isZero();
        assertThat(folder().resolve("of-clone/pom.xml")).content().doesNotContain("<repositories>");
    }

    @Test
    void launcherStartsJavaFromAnyFolderAndKeepsStdoutForTheNode() throws Exception {
        var project = folder().resolve("with space/my-node");
        assertThat(run("new", project.toString())).isZero();
        assertThat(out()).contains("cd '" + project + "'");
        var link = Files.createSymbolicLink(folder().resolve("link"), project.resolve("run"));
        var java = Files.createDirectories(folder().resolve("a jdk/bin")).resolve("java");
        Executables.write(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        assertThat(project.resolve("run")).isExecutable();
        Executables.write(project.resolve("run"), Files.readString(project.resolve("run")));
        var launcher = new ProcessBuilder(link.toString(), "an argument").directory(new File("/"));
        launcher.environment().put("JAVA_HOME", folder().resolve("a jdk").toString());

        var unbuilt = launcher.start();
        assertThat(unbuilt.getInputStream().readAllBytes()).isEmpty();
        assertThat(unbuilt.getErrorStream()).asString(StandardCharsets.UTF_8).contains("run \"mvn compile\"");
        assertThat(unbuilt.waitFor()).isOne();

        var classes = Files.createDirectories(project.resolve("target/classes")).toRealPath();
        var lib = Files.createDirectories(project.resolve("target/lib")).toRealPath();
        assertThat(launcher.start().getInputStream())
                .asString(StandardCharsets.UTF_8)
                .startsWith("-XX:")
                .endsWith("-cp\n" + classes + ":" + lib + "/*\napp.EchoNode\nan argument\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FOLDER/a&b                | "a&b" cannot be the name of a Maven project
            FOLDER/.hidden            | start with a letter or a digit
            FOLDER/a:b/node           | contains ':'
            FOLDER/node -w brodcast   | unknown workload "brodcast"
            FOLDER/n --challenge 7    | unknown challenge "7"
            FOLDER/n --challenge 1 -w echo | --workload and --challenge
            FOLDER/n --roles -w echo  | remove --workload
            FOLDER/used               | already exists and is not empty
            FOLDER/used/notes         | already exists and is not a folder
            FOLDER/used/notes/node    | cannot write the project to
            -w echo                   | Missing required parameter: 'NAME'
            """)
    void mistakeIsOneLineAndWritesNothing(String arguments, String problem) throws Exception {
        var notes = Files.writeString(
                Files.createDirectory(folder().resolve("used")).resolve("notes"), "mine");

        assertThat(command("new " + arguments)).isEqualTo(ExitCode.USAGE);
        assertThat(err().strip()).contains(problem).hasLineCount(1);
        try (var files = Files.walk(folder())) {
            assertThat(files).containsExactly(folder(), notes.getParent(), notes);
        }
    }

    @Test
    void emptyFolderIsUsed() throws Exception {
        var project = Files.createDirectory(folder().resolve("my-node"));

        assertThat(command("new FOLDER/my-node/.")).as(err()).isZero();
        assertThat(project.resolve("pom.xml")).content().contains("<artifactId>my-node</artifactId>");
    }
}
