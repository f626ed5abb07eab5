package dev.gyre.bench.client;

/**
 * The evidence that a period of load contains snapshots. A snapshot counts only if it covers an entry that was written
 * during the period, so that it was both begun and completed within it. Thread-safe.
 */
final class SnapshotWindow {
    private final Progress first;
    private Progress last;
    private int snapshots;
    private volatile boolean isComplete;

    SnapshotWindow(Progress first) {
        this.first = first;
        last = first;
    }

    synchronized void observe(Progress now) {
        for (int server = 0; server < now.snapshotIndexes().size(); server++) {
            long known = Math.max(first.lastIndex(), last.snapshotIndexes().get(server));
            if (now.snapshotIndexes().get(server) > known) {
                snapshots++;
            }
        }
        last = now;
        isComplete = now.snapshotIndexes().stream().allMatch(index -> index > first.lastIndex());
    }

    /** Returns whether every server has a snapshot that counts. */
    boolean isComplete() {
        return isComplete;
    }

    /** Returns the number of snapshots that were observed at all servers together. */
    synchronized int snapshots() {
        return snapshots;
    }

    /** Returns the number of new terms, which is an upper bound of the changes of leader. */
    synchronized long terms() {
        return last.term() - first.term();
    }
}
