package dev.gyre.raft.storage;

import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;

/**
 * Where a log stands between two batches: all that a segment needs to know of those before it.
 *
 * @param last the last entry, or that of the snapshot if none is behind it; behind a truncation its term may be given too high
 */
record LogStateSummary(HardState hardState, Snapshot snapshot, Position last, GroupIdentity identity) {
    long lastIndex() {
        return last.index();
    }

    LogStateSummary with(HardState newHardState) {
        return new LogStateSummary(newHardState, snapshot, last, identity);
    }

    LogStateSummary with(Snapshot newSnapshot) {
        return new LogStateSummary(hardState, newSnapshot, last, identity);
    }

    LogStateSummary endingAt(Position newLast) {
        return new LogStateSummary(hardState, snapshot, newLast, identity);
    }

    LogStateSummary with(GroupIdentity newIdentity) {
        return new LogStateSummary(hardState, snapshot, last, newIdentity);
    }

    /** Without what is behind an index: terms never fall along a log. */
    LogStateSummary cutTo(long newLastIndex) {
        return endingAt(new Position(newLastIndex, last.term()));
    }
}
