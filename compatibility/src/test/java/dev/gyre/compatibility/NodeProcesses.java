package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/** The JVMs of a cluster's nodes, each with its own class path and log file. This class is thread-safe. */
final class NodeProcesses implements AutoCloseable {
    /** The limit of every wait. It is generous because starting JVMs can starve the others on a busy machine. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** A node exits before the optimizing compiler or a parallel collector would pay off. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmn64m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=info");

    private final Path folder;
    private final Map<String, Process> running = new ConcurrentSkipListMap<>();

    /** @param folder receives the log files */
    NodeProcesses(Path folder) {
        this.folder = folder;
    }

    /**
     * Starts a node's JVM, whose standard error goes to its log file.
     *
     * @param program the main class and its arguments
     */
    Process launch(String id, String classPath, List<String> program) throws IOException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-cp", classPath));
        command.addAll(program);
        var log = ProcessBuilder.Redirect.appendTo(folder.resolve(id + ".log").toFile());
        var process = new ProcessBuilder(command).redirectError(log).start();
        running.put(id, process);
        return process;
    }

    /** Returns the ids of the nodes that were launched and have not been stopped. */
    List<String> ids() {
        return List.copyOf(running.keySet());
    }

    /** Stops a node with SIGTERM, as a service manager does, and returns its exit code. */
    int stop(String id) throws InterruptedException {
        var process = Objects.requireNonNull(running.remove(id));
        try {
            process.toHandle().destroy(); // Process.destroy would close the pipes, and lose the node's last messages
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError(id + " did not shut down" + logs());
            }
            return process.exitValue();
        } finally {
            process.toHandle().destroyForcibly();
        }
    }

    /** Repeats an attempt until its result is accepted. Fails with the nodes' logs after a timeout or a node's exit. */
    <T> T until(String goal, Callable<T> attempt, Predicate<? super T> isAccepted) {
        try {
            return Awaitility.await(goal)
                    .atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(POLL_INTERVAL)
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .failFast("a node has exited", () -> !running.values().stream()
                            .allMatch(process -> process.isAlive() || !running.containsValue(process)))
                    .until(attempt, isAccepted);
        } catch (ConditionTimeoutException | TerminalFailureException e) {
            throw new AssertionError("gave up waiting until " + goal + ": " + e.getMessage() + logs(), e);
        }
    }

    void assertNoErrorIsLogged() {
        assertThat(logs()).doesNotContain("ERROR");
    }

    String logs() {
        var text = new StringBuilder();
        try (var logs = Files.newDirectoryStream(folder, "*.log")) {
            for (var log : logs) {
                text.append("\n--- ").append(log.getFileName()).append('\n').append(Files.readString(log));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    @Override
    public void close() {
        running.values().forEach(process -> process.toHandle().destroyForcibly());
        running.values().forEach(process -> process.onExit().join());
    }
}
