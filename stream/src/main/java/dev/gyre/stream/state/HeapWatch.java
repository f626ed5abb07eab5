package dev.gyre.stream.state;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.Types;
import java.lang.ref.WeakReference;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One worker's guard against state that outgrows the heap. It fails the job permanently, since a restart would restore
 * the same state and read the same records, and names the operator with the largest state.
 *
 * <p>A worker with little state never takes the blame: the heap may have been filled by the rest of the application, or
 * by another worker, which then fails the job itself.
 */
public final class HeapWatch {
    /**
     * State is blamed from one serialized byte per this many bytes of heap. Objects take up to ten times their serialized
     * size, and many workers may share the heap.
     */
    private static final long HEAP_PER_STATE = 256;

    /** A state of this size is blamed in any heap, because the estimate falls short if a few keys hold most of it. */
    private static final long LARGE_STATE_BYTES = 1 << 20;

    private static final double MEGABYTE = 1 << 20;

    static final String ADVICE_ON_HEAP =
            "Keyed state moves to disk if its directory can be written, but its index, broadcast state and"
                    + " unanswered lookups stay on the heap, and so do snapshots unless they go to a folder or a bucket."
                    + " So does all state of one key while it is stored, which matters if a few keys are very large: raise"
                    + " -Xmx, spread the job over more processes, let state expire with ttlMap, timers or windows, or keep"
                    + " it on disk with JobSettings.withState(StateStorage.rocksDb())";

    private static final String ADVICE_ON_DISK = "The job keeps its keyed state on disk, but broadcast state and"
            + " unanswered lookups stay on the heap, where they take several times that size: raise -Xmx, lower the"
            + " cache with withCacheBytes, or replace a large broadcast state by a join with a table";

    private final String advice;
    private final Types types;
    private final HeapGauge gauge;
    private final long heapBytes;
    private long seenAlarms;
    /** Is cleared by the next collection. Nothing can be learnt about the heap before that. */
    private WeakReference<Object> sinceCollection = new WeakReference<>(null);

    private record Size(String operator, long bytes) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "\"%s\" %.1f MB", operator, bytes / MEGABYTE);
        }
    }

    /** Creates a guard for the heap of this process. */
    public HeapWatch(Types types, boolean isStateOnDisk) {
        this(types, isStateOnDisk ? ADVICE_ON_DISK : ADVICE_ON_HEAP);
    }

    /** Creates a guard for the heap of another engine's process, whose failures end with {@code advice}. */
    public HeapWatch(Types types, String advice) {
        this(types, HeapGauge.PROCESS, Runtime.getRuntime().maxMemory(), advice);
    }

    HeapWatch(Types types, HeapGauge gauge, long heapBytes, String advice) {
        this.advice = advice;
        this.types = types;
        this.gauge = gauge;
        this.heapBytes = heapBytes;
        this.seenAlarms = gauge.alarms();
    }

    /**
     * Checks the heap after a step of the worker. This costs nothing unless there has been a garbage collection.
     *
     * @throws PermanentFailure if the heap is exhausted and the worker has much state
     */
    public void check(Supplier<? extends List<? extends SizedState>> states) {
        if (sinceCollection.refersTo(null)) {
            sinceCollection = new WeakReference<>(new Object());
            long alarms = gauge.examine();
            if (alarms != seenAlarms) {
                seenAlarms = alarms;
                blame(states.get(), null).ifPresent(failure -> {
                    throw failure;
                });
            }
        }
    }

    /** Returns a permanent failure if {@code failure} is a lack of heap and the worker has much state; otherwise itself. */
    public RuntimeException explain(RuntimeException failure, List<? extends SizedState> states) {
        if (PermanentFailure.in(failure).isPresent() || !isLackOfHeap(failure)) {
            return failure;
        }
        return blame(states, failure).<RuntimeException>map(known -> known).orElse(failure);
    }

    /** Returns a permanent failure if {@code error} is a lack of heap and the worker has much state. */
    public Optional<PermanentFailure> explain(OutOfMemoryError error, List<? extends SizedState> states) {
        return isLackOfHeap(error) ? blame(states, error) : Optional.empty();
    }

    /** Returns a permanent failure if {@code error} is a lack of heap, which has arisen while an operator's state was loaded. */
    public Optional<PermanentFailure> explain(OutOfMemoryError error, String operator) {
        return isLackOfHeap(error)
                ? Optional.of(new PermanentFailure(
                        operator,
                        "cannot load its state into a heap of " + (heapBytes >> 20) + " MB. " + advice,
                        error))
                : Optional.empty();
    }

    /** The JVM throws the same error for threads, direct buffers and metaspace, so only the message tells them apart. */
    private static boolean isLackOfHeap(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            var message = String.valueOf(cause.getMessage());
            if (cause instanceof OutOfMemoryError
                    && (message.startsWith("Java heap space") || message.startsWith("GC overhead"))) {
                return true;
            }
        }
        return false;
    }

    private Optional<PermanentFailure> blame(List<? extends SizedState> states, @Nullable Throwable cause) {
        var sizes = states.stream()
                .map(state -> new Size(state.name(), state.estimateBytes(types)))
                .sorted(Comparator.comparingLong(Size::bytes).reversed())
                .toList();
        if (sizes.stream().mapToLong(Size::bytes).sum() < Math.min(LARGE_STATE_BYTES, heapBytes / HEAP_PER_STATE)) {
            return Optional.empty();
        }
        var operator = sizes.getFirst().operator();
        var reason = "has the largest state of a worker that has run out of its heap of " + (heapBytes >> 20)
                + " MB (estimated serialized sizes at this worker: "
                + sizes.stream().map(Size::toString).collect(Collectors.joining(", "))
                + "). " + advice;
        return Optional.of(
                cause == null ? new PermanentFailure(operator, reason) : new PermanentFailure(operator, reason, cause));
    }
}
