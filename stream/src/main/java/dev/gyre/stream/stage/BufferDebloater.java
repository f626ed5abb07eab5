package dev.gyre.stream.stage;

/**
 * The size of the credit window of a stage's senders: as many records as the stage processes in a quarter of a second.
 * Barriers and markers queue behind those records, so this keeps snapshots and rescales fast when user functions are
 * slow. Flink calls the technique buffer debloating.
 *
 * <p>Throughput is measured from the end of one batch to the end of the next, provided that the next was already
 * waiting. So it reflects backpressure from downstream as well as the stage's own speed.
 *
 * <p>The window is also bounded in bytes, by a sample of each batch that arrives.
 */
public final class BufferDebloater {
    /** The time to process a full window: far longer than a credit round trip, and a short delay for a snapshot. */
    private static final long TARGET_NANOS = 250_000_000;

    /** Measurements are halved whenever they cover more than this time. */
    private static final long HORIZON_NANOS = 2 * TARGET_NANOS;

    /** The smallest window, in records. */
    private static final int MIN_WINDOW = 8;

    /** The heap that the records of one sender may take while they wait. */
    private static final long MAX_WINDOW_BYTES = 4 << 20;

    /** The estimated size of a record. It rises at once, and falls by an eighth with each batch. */
    private long recordBytes = 1;

    private long records;
    private long nanos;
    private long lastEnd;
    private boolean isIdle = true;

    /** The window regardless of throughput, or 0 if there is none. */
    private long fixedWindow;

    /** Returns an instance that measures nothing, for a stage that knows how many records it needs in flight. */
    static BufferDebloater fixed(long window) {
        var debloater = new BufferDebloater();
        debloater.fixedWindow = window;
        return debloater;
    }

    /** Records that the stage has no input waiting. */
    void idle() {
        isIdle = true;
    }

    /** Records that a number of records were processed between two times, in nanoseconds. */
    void record(int count, long begin, long end) {
        records += count;
        nanos += end - (isIdle ? begin : lastEnd);
        lastEnd = end;
        isIdle = false;
        while (nanos > HORIZON_NANOS) {
            nanos /= 2;
            records = (records + 1) / 2;
        }
    }

    /** Records the size of a record that has arrived. */
    void weigh(long bytes) {
        recordBytes = Math.max(Math.max(1, bytes), recordBytes - recordBytes / 8);
    }

    /** Returns the largest window that the size of the records allows. */
    public int maxWindowBySize() {
        return (int) Math.max(MIN_WINDOW, MAX_WINDOW_BYTES / recordBytes);
    }

    /**
     * Returns the window of each sender, in records.
     *
     * @param senders the number of senders that share the throughput, at least 1
     * @param maxWindow the largest window
     */
    public int window(int senders, int maxWindow) {
        if (fixedWindow > 0) {
            return Math.clamp(fixedWindow, MIN_WINDOW, maxWindow);
        }
        long nanosPerRecord = nanos / Math.max(1, records) * senders;
        int limit = Math.min(maxWindow, maxWindowBySize());
        return nanosPerRecord == 0 ? limit : Math.clamp(TARGET_NANOS / nanosPerRecord, MIN_WINDOW, limit);
    }
}
