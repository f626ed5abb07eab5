package dev.gyre.raft.storage;

import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;

/**
 * Where a log stands between two batches: all that a segment needs to know of those before it.
 *
 * @param last the last entry, or that of the snapshot if none is behind it; behind a truncation its term may be given too high
 */
record LogStateAtBatchBoundary(
        HardState hardState, Snapshot snapshot, Position last, GroupIdentity identity, Roster roster) {
    long lastIndex() {
        return last.index();
    }

    LogStateAtBatchBoundary with(HardState newHardState) {
        return new LogStateAtBatchBoundary(newHardState, snapshot, last, identity, roster);
    }

    LogStateAtBatchBoundary with(Snapshot newSnapshot) {
        return new LogStateAtBatchBoundary(hardState, newSnapshot, last, identity, roster);
    }

    LogStateAtBatchBoundary endingAt(Position newLast) {
        return new LogStateAtBatchBoundary(hardState, snapshot, newLast, identity, roster);
    }

    LogStateAtBatchBoundary with(GroupIdentity newIdentity) {
        return new LogStateAtBatchBoundary(hardState, snapshot, last, newIdentity, roster);
    }

    LogStateAtBatchBoundary with(Roster newRoster) {
        return new LogStateAtBatchBoundary(hardState, snapshot, last, identity, newRoster);
    }

    /** Without what is behind an index: terms never fall along a log. */
    LogStateAtBatchBoundary cutTo(long newLastIndex) {
        return endingAt(new Position(newLastIndex, last.term()));
    }
}
