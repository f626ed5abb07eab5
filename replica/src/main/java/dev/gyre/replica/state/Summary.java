package dev.gyre.replica.state;

import dev.gyre.core.Problem;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.wire.Format;
import java.util.Optional;

/**
 * What the node's thread needs to know about a state that another thread may be changing.
 *
 * @param isBinary whether the group has had a {@linkplain Entry binary entry}
 * @param format the {@link Format} of the group
 * @param group the identity of the group, or 0 before its first entry
 * @param logIndex the last entry that has been applied completely
 * @param index the index of the last command
 * @param timeNanos the replicated time
 * @param version the active program version
 * @param nextDeadlineNanos the time at which the machine has to be called next, or {@link Long#MAX_VALUE}
 * @param lastEventIndex the index of the latest event or restore, or 0
 * @param observesSessions whether the machine of this member overrides {@code sessionEnded}
 * @param evictions the number of sessions that this process has seen evicted
 * @param failure the call on which the machine has halted, if it has
 */
public record Summary(
        boolean isBinary,
        int format,
        long group,
        long logIndex,
        long index,
        long timeNanos,
        int version,
        long fencingToken,
        long sessionTimeoutNanos,
        long nextDeadlineNanos,
        long lastEventIndex,
        int sessions,
        boolean observesSessions,
        long evictions,
        int timers,
        long eventBytes,
        Optional<Failure> failure) {
    /** The reason for refusing a new session. */
    public static final Problem SESSIONS_FULL =
            RaftProblem.SESSIONS_FULL.problem("there is no room for another session (the limit is "
                    + Ledger.MAX_SESSIONS + "): close clients that are no longer needed, and share one client among"
                    + " the threads of a process. The session of an abandoned client ends after the session timeout");

    /** Returns whether the group has switched to a {@link Format}, or to a later one. */
    public boolean uses(int wanted) {
        return format >= wanted;
    }

    /** Returns how many sessions can be opened before the next one evicts another, or is refused. */
    public int freeSessions() {
        return Ledger.MAX_SESSIONS - sessions;
    }
}
