package dev.gyre.bench.nexmark;

import dev.gyre.bench.Input;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** An input that one run of a job may read only as far as the test allows, and that records how it was read. */
@SuppressWarnings("serial") // Gyre does not serialize sources
final class GatedInput implements Input<Event> {
    static final int PARTITIONS = 4;

    /** Small batches give the job many watermarks. */
    private static final int BATCH = 50;

    private static final long PATIENCE_SECONDS = 60;

    private final Input<Event> input;
    private final Map<Long, Long> firstPositions = new ConcurrentHashMap<>();
    private final Set<Thread> readers = ConcurrentHashMap.newKeySet();
    private final long[] nextPositions = new long[PARTITIONS];
    private volatile long limit;

    GatedInput(Input<Event> input) {
        this.input = input;
    }

    long positionAt(int percent) {
        return length() * percent / 100;
    }

    void openTo(int percent) {
        limit = positionAt(percent);
    }

    /** Opens the input up to a share of its length, and waits until all of that has been read. */
    synchronized void readTo(int percent) throws InterruptedException {
        openTo(percent);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            while (nextPositions[partition] < limit) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError("partition " + partition + " is stuck at " + nextPositions[partition]);
                }
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        }
    }

    /** Returns the position at which each partition was first polled. */
    Iterable<Long> firstPositions() {
        return firstPositions.values();
    }

    /** Returns the number of workers that have read events. */
    int readers() {
        return readers.size();
    }

    @Override
    public long length() {
        return input.length();
    }

    @Override
    public void read(long position, Consumer<? super Event> out) {
        readers.add(Thread.currentThread());
        input.read(position, out);
    }

    @Override
    public boolean isAvailable(long position) {
        return position < limit;
    }

    @Override
    public long readBatch(long from, int partitions, int max, Consumer<? super Event> out) {
        firstPositions.putIfAbsent(from % partitions, from);
        long next = Input.super.readBatch(from, partitions, Math.min(max, BATCH), out);
        synchronized (this) {
            nextPositions[(int) (from % partitions)] = next;
            notifyAll();
        }
        return next;
    }
}
