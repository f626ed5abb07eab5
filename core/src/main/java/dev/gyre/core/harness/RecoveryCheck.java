package dev.gyre.core.harness;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The check of liveness: after the faults, each node must serve again within a limit.
 *
 * <p>Every healed node is probed until it serves. A node that is still faulty need not serve, but then it must not claim
 * that it can: it is probed for as long as it reports that it is ready. Not thread-safe.
 */
public final class RecoveryCheck {
    /** The default limit, which is many election timeouts, and longer than the usual maximum of a backoff. */
    public static final int DEFAULT_LIMIT_SECONDS = 30;

    /** The pause before a probe is repeated: long enough not to be a load, and short compared with an election. */
    public static final long RETRY_NANOS = 250_000_000;

    /** The kind of violation in which a healed node does not serve. */
    public static final String NO_RECOVERY = "no-recovery";

    /** The kind of violation in which a faulty node claims to be ready. */
    public static final String FALSELY_READY = "falsely-ready";

    /** The errors that describe the stored value, which only a node that has served the request can know. */
    private static final List<ErrorCode> ANSWERS =
            List.of(ErrorCode.KEY_DOES_NOT_EXIST, ErrorCode.KEY_ALREADY_EXISTS, ErrorCode.PRECONDITION_FAILED);

    private final Cluster cluster;
    private final long limitNanos;
    private final long deadlineNanos;
    private final List<String> faulty;
    private final SortedMap<String, String> stalled = new TreeMap<>();
    private final SortedMap<String, String> falselyReady = new TreeMap<>();
    private final Promise<Optional<Violation>> verdict = new Promise<>();
    private int undecided;

    /**
     * A violation of liveness.
     *
     * @param kind {@link #NO_RECOVERY} or {@link #FALSELY_READY}
     */
    public record Violation(String kind, String description) {}

    /** The cluster under test, and the time in which it runs. */
    public interface Cluster {
        /** Returns the current time in nanoseconds. */
        long nowNanos();

        /** Schedules an action. */
        void after(long delayNanos, Runnable action);

        /** Sends a node the requests that show whether it serves. The promise must complete, if only by a timeout. */
        Promise<?> probe(String node);

        /** Returns whether a node is running and reports that it is ready. */
        boolean reportsReady(String node);
    }

    private RecoveryCheck(Cluster cluster, long limitNanos, List<String> faulty, int nodes) {
        this.cluster = cluster;
        this.limitNanos = limitNanos;
        this.deadlineNanos = cluster.nowNanos() + limitNanos;
        this.faulty = faulty;
        this.undecided = nodes;
    }

    /**
     * Starts the check.
     *
     * @param nodes the nodes that must serve
     * @param faulty the nodes of any role that stay faulty. They must serve only if they report that they are ready
     * @return a promise of the violation, which is empty if there is none
     */
    public static Promise<Optional<Violation>> start(
            Cluster cluster, List<String> nodes, List<String> faulty, long limitNanos) {
        var check = new RecoveryCheck(cluster, limitNanos, faulty, nodes.size() + 1);
        nodes.forEach(node -> check.probe(node, !faulty.contains(node)));
        check.decided();
        return check.verdict;
    }

    /**
     * Returns whether a request was served: it succeeded, or was rejected because of the stored value. The result of
     * {@link Promise#all} is served only if all its parts are.
     */
    public static boolean isServed(Outcome<?> outcome) {
        return switch (decisive(outcome)) {
            case Outcome.Ok<?> ok -> true;
            case Outcome.Failed<?>(var error) -> ANSWERS.contains(error.code());
            case Outcome.Unknown<?> unknown -> false;
        };
    }

    /** Returns the first part of a combined outcome that was not served, or else the outcome itself. */
    private static Outcome<?> decisive(Outcome<?> outcome) {
        if (outcome instanceof Outcome.Ok<?>(List<?> parts)) {
            for (var part : parts) {
                if (part instanceof Outcome<?> inner && !isServed(inner)) {
                    return decisive(inner);
                }
            }
        }
        return outcome;
    }

    private void probe(String node, boolean isHealed) {
        if (!isHealed && !cluster.reportsReady(node)) {
            decided();
            return;
        }
        cluster.probe(node).whenDone(outcome -> {
            if (isServed(outcome) || (!isHealed && !cluster.reportsReady(node))) {
                decided();
            } else if (cluster.nowNanos() < deadlineNanos) {
                cluster.after(RETRY_NANOS, () -> probe(node, isHealed));
            } else {
                (isHealed ? stalled : falselyReady).put(node, describe(node, outcome));
                decided();
            }
        });
    }

    private String describe(String node, Outcome<?> last) {
        var error = switch (decisive(last)) {
            case Outcome.Failed<?>(var cause) -> cause.getMessage();
            case Outcome.Unknown<?>(var cause) -> cause.getMessage();
            case Outcome.Ok<?> ok -> throw new IllegalArgumentException(node + " has served the probe");
        };
        return "\n  " + node + (cluster.reportsReady(node) ? " reports that it is ready, but its" : ": the")
                + " last request ended with \"" + error + "\"";
    }

    private void decided() {
        if (--undecided == 0) {
            verdict.complete(new Outcome.Ok<>(violation()));
        }
    }

    private Optional<Violation> violation() {
        var limit = BigDecimal.valueOf(limitNanos, 9).stripTrailingZeros().toPlainString() + " s";
        if (!stalled.isEmpty()) {
            return Optional.of(new Violation(
                    NO_RECOVERY,
                    "The cluster does not recover: " + String.join(", ", stalled.keySet())
                            + " did not serve for " + limit + ", although "
                            + (faulty.isEmpty()
                                    ? "all faults were healed."
                                    : "a majority was healed, and only " + String.join(", ", faulty)
                                            + " stayed faulty.")
                            + String.join("", stalled.values())));
        }
        if (!falselyReady.isEmpty()) {
            return Optional.of(new Violation(
                    FALSELY_READY,
                    "A node is ready but cannot serve: " + String.join(", ", falselyReady.keySet())
                            + " did not serve for " + limit + ", and should have called Monitoring.notReady."
                            + String.join("", falselyReady.values())));
        }
        return Optional.empty();
    }
}
