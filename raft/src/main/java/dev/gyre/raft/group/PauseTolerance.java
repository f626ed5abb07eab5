package dev.gyre.raft.group;

import dev.gyre.core.PeerDirectory;
import dev.gyre.raft.core.Timing;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The distinction between a member that pauses and one that has failed. The default timeouts are shorter than a garbage collection of
 * a large heap. But the connections of a process stay open during a pause, whereas its operating system closes them when it dies. So
 * a member that is still connected gets more time, and a killed leader is replaced as fast as the timeouts say. A machine or a
 * network that fails closes nothing, and is noticed by that much later.
 *
 * <p>This only delays elections and the resignation of a leader, so it does not affect safety. Timeouts other than the defaults
 * are taken as they are.
 */
final class PauseTolerance {
    /** The time for which a connected member may be silent. It covers a pause of half a second and the heartbeats around it. */
    private static final long SILENCE_NANOS = 600_000_000;

    private final Timing timing;
    private final PeerDirectory peers;
    private final Supplier<RandomGenerator> random;
    private final boolean isEnabled;

    /** The time that this follower waits beyond that, so that not all campaign at once. It is drawn when it is first needed. */
    private OptionalLong staggerNanos = OptionalLong.empty();

    PauseTolerance(Timing timing, PeerDirectory peers, Supplier<RandomGenerator> random) {
        var defaults = Timing.defaults();
        this.timing = timing;
        this.peers = peers;
        this.random = random;
        this.isEnabled = timing.electionTimeoutMinNanos() == defaults.electionTimeoutMinNanos()
                && timing.electionTimeoutMaxNanos() == defaults.electionTimeoutMaxNanos();
    }

    /** Returns whether a follower postpones its election. */
    boolean awaitsLeader(String leader, long silenceNanos) {
        if (!isSilentButConnected(leader, silenceNanos)) {
            return false;
        }
        if (staggerNanos.isEmpty()) {
            long spread = timing.electionTimeoutMaxNanos() - timing.electionTimeoutMinNanos();
            staggerNanos =
                    OptionalLong.of(timing.priority() * spread + random.get().nextLong(spread));
        }
        return silenceNanos < SILENCE_NANOS + staggerNanos.getAsLong();
    }

    /** Returns whether a leader counts a member as alive although its answers are overdue. */
    boolean excuses(String member, long silenceNanos) {
        return silenceNanos < SILENCE_NANOS && isSilentButConnected(member, silenceNanos);
    }

    private boolean isSilentButConnected(String member, long silenceNanos) {
        return isEnabled && silenceNanos >= timing.electionTimeoutMinNanos() && peers.isConnected(member);
    }
}
