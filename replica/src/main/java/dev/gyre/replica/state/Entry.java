package dev.gyre.replica.state;

import dev.gyre.raft.session.SessionRequest;
import dev.gyre.replica.Encoded;

/**
 * An entry of a replica's log. Only a leader that has applied all earlier terms creates entries, and it stamps them with
 * its own clock. This is what keeps the replicated time from jumping ahead of real time.
 *
 * @param group the identity of the group, which its first leader draws at random
 * @param term the term in which the leader stamped the entry; it has no effect if it is committed in another
 * @param timeNanos the replicated time
 */
public record Entry(long group, long term, long timeNanos, Operation operation) {
    /** The effect of an entry, after the time has advanced and the timers that are due have fired. */
    public sealed interface Operation {}

    /** Does nothing else. */
    public record Tick() implements Operation {}

    /** Opens a session. */
    public record Open() implements Operation {}

    /** Closes a session. */
    public record Close(long session) implements Operation {}

    /**
     * Applies a client's command.
     *
     * @param version the program version that the command needs, so that a member can refuse it without decoding it
     */
    public record Command(SessionRequest request, int version, Encoded command) implements Operation {}

    /** Raises the active program version, and sets the session timeout. */
    public record Configure(int version, long sessionTimeoutNanos) implements Operation {}

    /** Makes every member compute the hash of its state. */
    public record Hash() implements Operation {}
}
