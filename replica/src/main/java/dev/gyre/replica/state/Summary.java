package dev.gyre.replica.state;

/**
 * What the node's thread needs to know about a state that another thread may be changing.
 *
 * @param group the identity of the group, or 0 before its first entry
 * @param index the index of the last {@link Entry} that was applied
 * @param timeNanos the replicated time
 * @param version the active program version
 * @param nextDeadlineNanos the deadline of the next timer, or {@link Long#MAX_VALUE} if none is pending
 * @param lastEventIndex the index of the latest event, or 0
 */
public record Summary(
        long group,
        long index,
        long timeNanos,
        int version,
        long sessionTimeoutNanos,
        long nextDeadlineNanos,
        long lastEventIndex) {}
