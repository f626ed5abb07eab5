package dev.gyre.core.health;

import dev.gyre.core.NodeProblem;
import java.util.Locale;

/** A part of a node that has to make progress. Its limit is a multiple of the node's stall timeout. */
public enum Part {
    /** One turn of the node's thread. */
    THREAD(NodeProblem.THREAD_STALLED, 1, Severity.NOT_READY, true),

    /** One sync of the node's files. */
    DISK(NodeProblem.DISK_STALLED, 1, Severity.NOT_READY, true),

    /** The commit of the next entry in a log. Its limit is longer, so that a stalled disk is reported first. */
    COMMIT(NodeProblem.COMMIT_STALLED, 2, Severity.NOT_READY, false),

    /** The application of the next committed entry, or another task of a state machine. */
    APPLY(NodeProblem.APPLY_STALLED, 2, Severity.NOT_READY, false),

    /** A snapshot, from the request until it is written. The node serves meanwhile, but its log grows. */
    SNAPSHOT(NodeProblem.LOG_SNAPSHOT_STALLED, 12, Severity.WARNING, false);

    /** After this many stall timeouts, a part that a restart may cure fails the liveness probe. */
    private static final int FATAL_TIMEOUTS = 24;

    private final NodeProblem stall;
    private final int timeouts;
    private final Severity severity;
    private final boolean mayRestartHelp;

    Part(NodeProblem stall, int timeouts, Severity severity, boolean mayRestartHelp) {
        this.stall = stall;
        this.timeouts = timeouts;
        this.severity = severity;
        this.mayRestartHelp = mayRestartHelp;
    }

    /** Returns the name of this part in metrics and reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    NodeProblem stall() {
        return stall;
    }

    long limitNanos(long stallTimeoutNanos) {
        return timeouts * stallTimeoutNanos;
    }

    Severity severityAfter(long stalledNanos, long stallTimeoutNanos) {
        return mayRestartHelp && stalledNanos >= FATAL_TIMEOUTS * stallTimeoutNanos ? Severity.NOT_LIVE : severity;
    }
}
