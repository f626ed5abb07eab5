package dev.gyre.maelstrom.workload;

/**
 * Assigns workers of {@code lin-kv} to keys, and moves them on.
 *
 * <p>As in Maelstrom, a group has two workers per node, but here at most 20. If the number of workers is not a multiple of that, there are
 * as many groups of equal size as necessary. A group moves to a new key before a 21st logical process would use its key. Each operation
 * with an unknown outcome ends a process, and may take effect at any later time, which makes histories hard to judge.
 */
final class LinKvWorkerKeyAssignment {
    /** The most logical processes that use a key: Maelstrom's number. */
    static final int PROCESSES_MAX = 20;

    private static final int WORKERS_PER_NODE = 2;

    private final int workers;
    private final long[] keys;
    private final int[] processes;
    private long nextKey;

    LinKvWorkerKeyAssignment(int workers, int nodes) {
        this.workers = workers;
        int size = Math.min(WORKERS_PER_NODE * nodes, PROCESSES_MAX);
        int groups = (workers + size - 1) / size;
        keys = new long[groups];
        processes = new int[groups];
        for (int group = 0; group < groups; group++) {
            shift(group);
        }
    }

    /** The key that a worker is to use now. */
    long keyOf(int worker) {
        return keys[group(worker)];
    }

    /** Called when a worker continues as a new logical process after an operation on a key. */
    void newProcess(int worker, long key) {
        int group = group(worker);
        if (key != keys[group]) {
            return;
        }
        if (processes[group] == PROCESSES_MAX) {
            shift(group);
        } else {
            processes[group]++;
        }
    }

    private int group(int worker) {
        if (worker >= workers) {
            throw new IllegalArgumentException(
                    "worker " + worker + " of " + workers + ": a workload's settings name all workers of the run");
        }
        return (int) ((long) worker * keys.length / workers);
    }

    private void shift(int group) {
        keys[group] = nextKey++;
        processes[group] = 0;
        for (int worker = 0; worker < workers; worker++) {
            processes[group] += group(worker) == group ? 1 : 0;
        }
    }
}
