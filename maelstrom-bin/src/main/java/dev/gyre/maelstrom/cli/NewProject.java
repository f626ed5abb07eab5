package dev.gyre.maelstrom.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The files of a Maven project with a node, its simulation test and a launcher.
 *
 * @param name the Maven artifact id
 */
record NewProject(String name, String workload, NodeTemplate template) {
    private static final String LAUNCHER = "run";
    private static final String PACKAGE = "app";

    /** Returns the path of the node's source, relative to the project. */
    String nodeFile() {
        return "src/main/java/" + PACKAGE + "/" + template.className() + ".java";
    }

    /** Returns the path of the test's source, relative to the project. */
    String testFile() {
        return "src/test/java/" + PACKAGE + "/" + template.className() + "Test.java";
    }

    /** Returns the command that tests the node as processes. Maelstrom's {@code lin-kv} needs two workers per node. */
    String testCommand() {
        return "maelstrom test -w " + workload + " --bin ./" + LAUNCHER
                + " --node-count 3 --concurrency 2n --time-limit 10 --rate 20 --nemesis partition";
    }

    /** Returns the command that simulates the node. */
    String simulateCommand() {
        return "maelstrom simulate -w " + workload + " --service " + mainClass()
                + " --class-path 'target/classes:target/lib/*' --nemesis " + template.toleratedFaults();
    }

    private String mainClass() {
        return PACKAGE + "." + template.className();
    }

    /** Writes the project. It replaces no file. */
    void writeTo(Path folder) throws IOException {
        for (var file : files().entrySet()) {
            var path = folder.resolve(file.getKey());
            Files.createDirectories(path.toAbsolutePath().resolveSibling(""));
            Files.writeString(path, file.getValue(), StandardOpenOption.CREATE_NEW);
        }
        if (!folder.resolve(LAUNCHER).toFile().setExecutable(true, false)) {
            throw new IOException("the file system does not let " + LAUNCHER + " be executable");
        }
    }

    private SequencedMap<String, String> files() throws IOException {
        var files = new LinkedHashMap<String, String>();
        files.put("pom.xml", filledIn("pom.xml"));
        files.put(LAUNCHER, filledIn(LAUNCHER));
        files.put("README.md", filledIn("README.md"));
        files.put(".gitignore", filledIn("gitignore"));
        files.put(nodeFile(), source(template.className()));
        files.put(testFile(), source(template.className() + "Test"));
        return files;
    }

    private String filledIn(String file) throws IOException {
        return resource("/project/" + file)
                .replace("@NAME@", name)
                .replace("@VERSION@", Version.read())
                .replace("@WORKLOAD@", workload)
                .replace("@LIBRARY@", template.library())
                .replace("@CLASS@", mainClass())
                .replace("@SUMMARY@", template.summary())
                .replace("@TEST@", testCommand())
                .replace("@SIMULATE@", simulateCommand());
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
