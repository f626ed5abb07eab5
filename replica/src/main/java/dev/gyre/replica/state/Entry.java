package dev.gyre.replica.state;

import dev.gyre.raft.engine.Control;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.replica.legacy.Suspect;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Command;
import dev.gyre.replica.wire.Format;
import dev.gyre.replica.wire.Owner;
import dev.gyre.replica.wire.Wire;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a replica's log. Only a leader that has applied all earlier terms creates entries, and it stamps them with
 * its own clock. This is what keeps the replicated time from jumping ahead of real time.
 *
 * @param isBinary false for an entry that was stored as {@linkplain dev.gyre.replica.legacy.JsonEntry JSON}. Those that precede the
 *     first binary entry have rules of their own, so that a log always yields the same state
 * @param group the identity of the group, which its first leader draws at random
 * @param term the term in which the leader stamped the entry; it has no effect if it is committed in another
 * @param timeNanos the replicated time
 * @param wallClockMicros the leader's time of day. It only keeps numbers rising where a history has been lost.
 */
public record Entry(
        boolean isBinary, long group, long term, long timeNanos, long wallClockMicros, Operation operation) {
    /** The effect of an entry, after the time has advanced and the timers that are due have fired. */
    public sealed interface Operation {}

    /** Does nothing else. */
    public record Tick() implements Operation {}

    /**
     * Opens a session for an {@link Owner}.
     *
     * @param evicts whether the session may evict another, and may itself be evicted, because the machine ignores the end of
     *     sessions. The leader decides that, since the members may run different programs. Earlier formats always evict.
     */
    public record Open(long owner, boolean evicts) implements Operation {}

    /** Closes a session, unless it has another {@link Owner}. */
    public record Close(long session, long owner) implements Operation {}

    /**
     * Applies consecutive commands of a session, as {@link Wire.Submit} describes them. A leader proposes them within a {@link Turn}.
     *
     * @param owner the {@link Owner} that has sent them, which is stored only within a {@link Turn}
     * @param version the program version that they need
     * @param decoded at the leader, the commands as it has decoded them to check them; otherwise empty. Each is taken
     *     out when it is applied, because the machine may change it.
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Commands(
            SessionRequest first,
            long owner,
            boolean isOrdered,
            int version,
            List<Command> commands,
            @Nullable Object[] decoded)
            implements Operation {}

    /** Applies the commands of several requests, which the leader has received in one turn. */
    public record Turn(List<Commands> requests) implements Operation {}

    /**
     * Announces commands that may well throw. The leader replies to no later command until a {@link Passed} covers this entry, so
     * that a successor can refuse one without an operator.
     */
    public record Trial() implements Operation {}

    /** Ends the trials before {@code index}, up to which the leader has applied the log. */
    public record Passed(long index) implements Operation {}

    /** Switches the group to a {@link Format} for good. */
    public record Upgrade(int format) implements Operation {}

    /** Raises the active program version, and sets the session timeout. */
    public record Configure(int version, long sessionTimeoutNanos) implements Operation {}

    /** Makes every member compute the hash of its state. */
    public record Hash() implements Operation {}

    /** Makes every member take a snapshot, and perhaps compare the hash that it yields. */
    public record Snapshot(boolean isCompared) implements Operation {}

    /**
     * Begins a leadership, and draws its fencing token.
     *
     * @param logNumber Raft's number of the group. It changes when the log is recovered from a copy.
     */
    public record Lead(Configure settings, long logNumber) implements Operation {}

    /** A step of a restore. It is valid in any term, and does not advance the time. */
    public record Restore(Control control) implements Operation {}

    /**
     * The decision that a call in an earlier entry is not made. It is valid in any term, and does not advance the time. The
     * term of its entry is 0 if a client may have had a reply to the call.
     *
     * @param suspects later commands that are refused with it. Only a stored entry lists any.
     * @param postpones whether the commands between the call and the next decision or leadership are left out, so that a burst of bad
     *     ones costs one rollback. No client has had a reply to them, so each is sent again.
     */
    public record Refuse(Call call, String reason, List<Suspect> suspects, boolean postpones) implements Operation {}
}
