package dev.gyre.raft.core;

import dev.gyre.core.InvariantViolation;

/** Tracks which writes the host has been asked to make, and which of them it has reported as durable. */
final class DurabilityTracker {
    /** The writes in flight: the token of each, and the last index of the log once it is durable. */
    private final LongPairQueue pending = new LongPairQueue();

    private long lastToken;
    private long durableToken;
    private long durableIndex;
    private long hardStateToken;

    /** Creates a tracker for storage that holds the log up to {@code durableIndex} and has no write in flight. */
    DurabilityTracker(long durableIndex) {
        this.durableIndex = durableIndex;
    }

    /** Returns the index up to which the durable log equals the log in memory. */
    long index() {
        return durableIndex;
    }

    /** Returns the token of the latest write. */
    long lastToken() {
        return lastToken;
    }

    long durableToken() {
        return durableToken;
    }

    /** Returns whether every write is durable. */
    boolean isIdle() {
        return durableToken == lastToken;
    }

    /** Returns whether the latest term and vote are durable. */
    boolean isHardStateDurable() {
        return hardStateToken <= durableToken;
    }

    /** Registers a write after which the log ends at {@code logEnd}, and returns its token. */
    long begin(long logEnd, boolean hasHardState) {
        lastToken++;
        pending.add(lastToken, logEnd);
        if (hasHardState) {
            hardStateToken = lastToken;
        }
        return lastToken;
    }

    /** Records a truncation. Writes in flight no longer make the entries from {@code index} on durable. */
    void truncateFrom(long index) {
        durableIndex = Math.min(durableIndex, index - 1);
        // The log ends of the pending writes ascend, so only the latest ones can be affected.
        for (int i = pending.size() - 1; i >= 0 && pending.value(i) >= index; i--) {
            pending.setValue(i, index - 1);
        }
    }

    /** Records that a durable snapshot covers the log up to {@code index}. */
    void coveredUpTo(long index) {
        durableIndex = Math.max(durableIndex, index);
    }

    /** Records that all writes up to and including {@code token} are durable. */
    void persisted(long token) {
        if (token > lastToken) {
            throw new InvariantViolation(
                    "write " + token + " was reported durable, but the latest write is " + lastToken);
        }
        durableToken = Math.max(durableToken, token);
        while (!pending.isEmpty() && pending.key(0) <= token) {
            durableIndex = Math.max(durableIndex, pending.removeFirst());
        }
    }
}
