package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/** Waits for conditions in a cluster, and reports the logs of its nodes if a test fails. This class is thread-safe. */
final class ClusterMonitor {
    /** The limit of every wait. It is generous because starting JVMs can starve the others on a busy machine. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Path folder;
    private final Callable<Boolean> hasCrashedNode;

    /**
     * @param folder holds the log files
     * @param hasCrashedNode returns whether a node has exited that the test did not stop
     */
    ClusterMonitor(Path folder, Callable<Boolean> hasCrashedNode) {
        this.folder = folder;
        this.hasCrashedNode = hasCrashedNode;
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
                    .failFast("a node has exited", hasCrashedNode)
                    .until(attempt, isAccepted);
        } catch (ConditionTimeoutException | TerminalFailureException e) {
            throw new AssertionError("gave up waiting until " + goal + ": " + e.getMessage() + logs(), e);
        }
    }

    void assertNoErrorIsLogged() {
        assertThat(logs()).contains("INFO").doesNotContain("ERROR");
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
}
