package dev.gyre.maelstrom.cli;

import dev.gyre.workloads.spec.Workloads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of a Maven project with a node or a system of roles, its simulation test and a launcher.
 *
 * @param name the Maven artifact id
 * @param challenge the id of the challenge that the project is for
 */
record NewProject(String name, String workload, NodeTemplate template, Optional<String> challenge) {
    private static final String LAUNCHER = "run";
    private static final String PACKAGE = "app";
    private static final String START_ALL =
            "./" + LAUNCHER + " all --data-dir data --cluster-state new --http localhost:8080";

    /** Returns the project for a workload, or throws a {@link UsageError} if there is no such workload. */
    static NewProject forWorkload(String name, String workload) {
        var template = NodeTemplate.of(workload)
                .orElseThrow(() -> FlagParsers.unknown("workload", workload, Workloads.names()));
        return new NewProject(name, workload, template, Optional.empty());
    }

    /** Returns the project for a challenge, or throws a {@link UsageError} if there is no such challenge. */
    static NewProject forChallenge(String name, String id) {
        var challenge = Challenge.of(id).orElseThrow(() -> FlagParsers.unknown("challenge", id, Challenge.ids()));
        return new NewProject(name, challenge.workload(), challenge.template(), Optional.of(id));
    }

    /** Returns the project of a system of several roles. */
    static NewProject ofRoles(String name) {
        return new NewProject(name, "lin-kv", NodeTemplate.ROLES, Optional.empty());
    }

    private boolean hasRoles() {
        return template == NodeTemplate.ROLES;
    }

    /** Returns a phrase that says what the project contains. */
    String summary() {
        return (hasRoles() ? "a system of several roles" : "a node for " + workload) + ": " + template.summary();
    }

    /** Returns the paths of the sources, relative to the project. */
    List<String> sourceFiles() {
        return Stream.concat(template.classNames().stream().map(NewProject::mainFile), Stream.of(testFile()))
                .toList();
    }

    private static String mainFile(String className) {
        return "src/main/java/" + PACKAGE + "/" + className + ".java";
    }

    private String testFile() {
        return "src/test/java/" + PACKAGE + "/" + template.className() + "Test.java";
    }

    /** Returns the commands to try after the build. */
    List<String> commands() {
        var last = hasRoles() ? Optional.of(START_ALL) : challengeCommand();
        return Stream.concat(Stream.of(testCommand(), simulateCommand()), last.stream())
                .toList();
    }

    /** Returns the command that tests the node as processes. Maelstrom's {@code lin-kv} needs two workers per node. */
    String testCommand() {
        return "maelstrom test " + template.workloadFlags(workload)
                + (hasRoles() ? classFlags() : " --bin ./" + LAUNCHER + " --node-count 3")
                + " --concurrency 2n --time-limit 10 --rate 20 --nemesis partition";
    }

    /** Returns the command that simulates the node. */
    String simulateCommand() {
        return "maelstrom simulate " + template.workloadFlags(workload) + classFlags() + " --nemesis "
                + template.toleratedFaults();
    }

    private String classFlags() {
        return (hasRoles() ? " --application " : " --service ") + mainClass()
                + " --class-path 'target/classes:target/lib/*'";
    }

    /** Returns the command that scores the node, if the project is for a challenge. */
    private Optional<String> challengeCommand() {
        return challenge.map(id -> "maelstrom challenge " + id + " --bin ./" + LAUNCHER);
    }

    private String mainClass() {
        return PACKAGE + "." + template.className();
    }

    /**
     * Writes the project. It replaces no file.
     *
     * @param repository the absolute path of a Maven repository with Gyre's libraries, for the pom to name
     */
    void writeTo(Path folder, Optional<Path> repository) throws IOException {
        for (var file : files(repository).entrySet()) {
            var path = folder.resolve(file.getKey());
            Files.createDirectories(path.toAbsolutePath().resolveSibling(""));
            Files.writeString(path, file.getValue(), StandardOpenOption.CREATE_NEW);
        }
        if (!folder.resolve(LAUNCHER).toFile().setExecutable(true, false)) {
            throw new IOException("the file system does not let " + LAUNCHER + " be executable");
        }
    }

    private SequencedMap<String, String> files(Optional<Path> repository) throws IOException {
        var files = new LinkedHashMap<String, String>();
        files.put(
                "pom.xml",
                filledIn("pom.xml")
                        .replace(
                                "@REPOSITORIES@",
                                repository.map(NewProject::repositories).orElse("")));
        files.put(LAUNCHER, filledIn(LAUNCHER));
        files.put("README.md", filledIn(hasRoles() ? "README-roles.md" : "README.md"));
        files.put(".gitignore", filledIn("gitignore"));
        for (var className : template.classNames()) {
            files.put(mainFile(className), source(className));
        }
        files.put(testFile(), source(template.className() + "Test"));
        return files;
    }

    private static String repositories(Path repository) {
        // Not Path.toUri(), which also escapes letters outside ASCII. Maven would decode each of their bytes as a
        // letter.
        var path = repository.toString().replace("%", "%25").replace(" ", "%20").replace("$", "%24");
        return """

                  <!-- Where Gyre is unpacked. On another machine, or with a mirror of all repositories, see README.md. -->
                  <repositories>
                    <repository>
                      <id>gyre</id>
                      <url>file://%s</url>
                    </repository>
                  </repositories>
                """.formatted(path.replace("&", "&amp;").replace("<", "&lt;"));
    }

    private String libraries() {
        return template.libraries().stream()
                .map("""
                        <dependency>
                          <groupId>dev.gyre</groupId>
                          <artifactId>%s</artifactId>
                          <version>${gyre.version}</version>
                        </dependency>
                        """::formatted)
                .collect(Collectors.joining())
                .indent(4)
                .stripTrailing();
    }

    private String filledIn(String file) throws IOException {
        var scoring = challengeCommand().map(command -> "\nRun and score the challenge:\n\n    " + command + "\n");
        return resource("/project/" + file)
                .replace("@REQUIREMENTS@", resource("/project/requirements.md"))
                .replace("@NAME@", name)
                .replace("@VERSION@", Version.read())
                .replace("@WORKLOAD@", workload)
                .replace("@LIBRARIES@", libraries())
                .replace("@PROFILE@", hasRoles() ? "server" : "short")
                .replace("@START@", START_ALL)
                .replace("@CLASS@", mainClass())
                .replace("@SIMPLE_CLASS@", template.className())
                .replace("@SUMMARY@", template.summary())
                .replace("@TEST@", testCommand())
                .replace("@SIMULATE@", simulateCommand())
                .replace("@CHALLENGE@", scoring.orElse(""));
    }

    private String source(String className) throws IOException {
        return resource(template.resources() + className + ".java").replace(template.packageName(), PACKAGE);
    }

    private static String resource(String name) throws IOException {
        try (var in = NewProject.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("the workbench's jar lacks " + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
