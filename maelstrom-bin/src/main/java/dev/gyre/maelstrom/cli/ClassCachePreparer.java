package dev.gyre.maelstrom.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Has the launcher make the class cache of one of its programs before a run starts it many times. Without a cache, 25 JVMs on two cores need longer than the 10 s that
 * a node has for {@code init}.
 */
final class ClassCachePreparer {
    private ClassCachePreparer() {}

    /** Waits until the cache of a node's command is made. Does nothing if the command is not one of the launcher that has started this process. */
    static void prepare(List<String> command) throws IOException, InterruptedException {
        var home = System.getProperty("gyre.home");
        if (home == null || !isProgram(Path.of(command.getFirst()).toRealPath(), Path.of(home))) {
            return;
        }
        var launcher = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        launcher.environment().put("GYRE_PREPARE", "1");
        launcher.start().waitFor(); // if it fails, so will the nodes, and the run reports that
    }

    /** A user's own script in the launcher's folder would ignore the request and start a node. */
    static boolean isProgram(Path executable, Path home) throws IOException {
        var name = String.valueOf(executable.getFileName());
        return Files.isSameFile(executable.resolveSibling(""), home)
                && (name.equals("launch")
                        || Files.readAllLines(home.resolve("programs")).stream()
                                .anyMatch(line -> line.startsWith(name + " ")));
    }
}
