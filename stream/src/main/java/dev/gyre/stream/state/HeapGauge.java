package dev.gyre.stream.state;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.SoftReference;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The detector of an exhausted heap, which all workers of a process share. It raises an alarm in two cases, neither of
 * which a process that fits its heap gets into:
 *
 * <ul>
 *   <li><b>The reserve is gone.</b> Once the heap is half full, the gauge holds a softly reachable array. The JVM frees it
 *       before it would throw an {@link OutOfMemoryError} in any thread, which leaves room to report the failure.
 *   <li><b>The JVM does little but collect garbage</b> in a heap that stays full, for several seconds. It can go on like
 *       that for hours without ever throwing.
 * </ul>
 *
 * <p>This class reads the real clock, but has no effect on a job until the process is out of memory, so simulations stay
 * deterministic. Thread-safe.
 */
final class HeapGauge {
    static final HeapGauge PROCESS = new HeapGauge(new Jvm());

    /** The share of the heap in use from which the reserve is held. Most processes never pay for it. */
    private static final double HALF_FULL = 0.5;

    /** The share in use from which the heap counts as full. It is low because a collector may keep a third for new objects. */
    private static final double FULL = 0.65;

    /** The share in use that confirms why the reserve was freed. The JVM may also free it after a long time without use. */
    private static final double EXHAUSTED = 0.85;

    /** The share of time spent in collections from which a job makes no useful progress. */
    private static final double THRASHING = 0.9;

    /** The time over which that share is measured. */
    private static final long PERIOD_MILLIS = 5_000;

    /** The fewest collections in that time. One long collection of a large heap is no sign of trouble. */
    private static final long MIN_COLLECTIONS = 5;

    private final Heap heap;
    private boolean hasReserve;
    /** Whether the heap has stayed exhausted since an alarm. A new reserve would take the room for reporting that. */
    private boolean isExhausted;

    private @Nullable Reading fullSince;
    private long alarms;

    /** The heap as the gauge sees it. */
    interface Heap {
        /** Returns the share of the largest possible heap that is in use, from 0 to 1. */
        double used();

        Reading read();

        /** Sets memory aside, which the JVM frees when it has no other. Returns false if there is no room. */
        boolean reserve();

        boolean isReserveFreed();
    }

    /** The time, and the totals of the collections that have stopped the application. */
    record Reading(long nowMillis, long collections, long collectingMillis) {}

    HeapGauge(Heap heap) {
        this.heap = heap;
    }

    /** Returns the number of alarms so far. */
    synchronized long alarms() {
        return alarms;
    }

    /** Examines the heap, shortly after a collection, and returns the number of alarms so far. */
    synchronized long examine() {
        double used = heap.used();
        if (hasReserve && heap.isReserveFreed()) {
            hasReserve = false;
            if (used >= EXHAUSTED) {
                raiseAlarm();
            }
        }
        isExhausted &= used >= EXHAUSTED;
        // One collection can take the heap from less than half full to nearly full, so there is no upper bound here.
        if (!hasReserve && !isExhausted && used >= HALF_FULL) {
            hasReserve = heap.reserve();
            if (!hasReserve) {
                raiseAlarm();
            }
        }
        if (used < FULL) {
            fullSince = null;
        } else {
            measureCollections();
        }
        return alarms;
    }

    private void raiseAlarm() {
        isExhausted = true;
        alarms++;
    }

    private void measureCollections() {
        var now = heap.read();
        var since = fullSince;
        if (since == null) {
            fullSince = now;
            return;
        }
        long millis = now.nowMillis - since.nowMillis;
        if (millis >= PERIOD_MILLIS && now.collections - since.collections >= MIN_COLLECTIONS) {
            alarms += now.collectingMillis - since.collectingMillis >= THRASHING * millis ? 1 : 0;
            fullSince = now;
        }
    }

    /** The heap of this JVM. */
    private static final class Jvm implements Heap {
        /** The reserve is this fraction of the heap. */
        private static final int HEAP_PER_RESERVE = 32;

        /** The largest reserve, which is ample for failing a job. */
        private static final int MAX_RESERVE_BYTES = 32 << 20;

        private final Runtime runtime = Runtime.getRuntime();
        private @Nullable SoftReference<byte[]> reserve;

        @Override
        public double used() {
            return (double) (runtime.totalMemory() - runtime.freeMemory()) / runtime.maxMemory();
        }

        @Override
        public Reading read() {
            long collections = 0;
            long millis = 0;
            for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
                if (!isConcurrent(collector)) {
                    collections += Math.max(0, collector.getCollectionCount());
                    millis += Math.max(0, collector.getCollectionTime());
                }
            }
            return new Reading(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), collections, millis);
        }

        /** ZGC and Shenandoah report the cycles that run beside the application apart from their pauses. */
        private static boolean isConcurrent(GarbageCollectorMXBean collector) {
            return collector.getName().endsWith("Cycles");
        }

        /**
         * Holds no reserve under a concurrent collector, which frees soft references whenever it falls behind, however
         * much of the heap is garbage. There the {@link OutOfMemoryError} itself is the only sure sign.
         */
        @Override
        public boolean reserve() {
            if (ManagementFactory.getGarbageCollectorMXBeans().stream().anyMatch(Jvm::isConcurrent)) {
                return true;
            }
            int bytes = (int) Math.min(MAX_RESERVE_BYTES, runtime.maxMemory() / HEAP_PER_RESERVE);
            try {
                reserve = new SoftReference<>(new byte[bytes]);
                return true;
            } catch (OutOfMemoryError noRoom) {
                return false;
            }
        }

        @Override
        public boolean isReserveFreed() {
            return reserve != null && reserve.get() == null; // get() also marks it as recently used
        }
    }
}
