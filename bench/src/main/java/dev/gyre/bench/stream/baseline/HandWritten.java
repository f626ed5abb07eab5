package dev.gyre.bench.stream.baseline;

import dev.gyre.bench.stream.Feed;
import dev.gyre.bench.stream.StreamContender;
import dev.gyre.bench.stream.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * The hand-written contenders. One passes records as objects, as an engine must. The other passes numbers in arrays, to
 * show the limit of the machine.
 */
public final class HandWritten {
    /** With records that are objects. */
    public static final StreamContender OBJECTS = new StreamContender(
            "hand",
            "two threads, batches of " + ShufflingWorker.BATCH
                    + " objects by rings, open addressing, snapshots copy tables",
            workload -> run(workload, false));

    /** Without objects. */
    public static final StreamContender PRIMITIVES = new StreamContender(
            "hand-primitive",
            "the same without objects",
            workload -> gapUnless(workload == Workload.SUM || workload == Workload.STATELESS),
            workload -> run(workload, true));

    private HandWritten() {}

    private static Optional<String> gapUnless(boolean isWritten) {
        return isWritten ? Optional.empty() : Optional.of("not written");
    }

    /** Runs a worker for each partition, each on a thread of its own, until all have ended. */
    private static void run(Workload workload, boolean isPrimitive) throws InterruptedException, ExecutionException {
        var link = new ShufflingWorker.Link();
        try (var threads = Executors.newFixedThreadPool(Feed.PARTITIONS)) {
            List<Future<Boolean>> running = new ArrayList<>();
            for (int i = 0; i < Feed.PARTITIONS; i++) {
                running.add(threads.submit(worker(workload, isPrimitive, i, link)));
            }
            for (var each : running) {
                each.get();
            }
        }
    }

    private static Callable<Boolean> worker(
            Workload workload, boolean isPrimitive, int index, ShufflingWorker.Link link) {
        return switch (workload) {
            case SUM, SUM_WITH_SNAPSHOTS ->
                isPrimitive ? new PrimitiveSumWorker(index, link) : new SumWorker(index, link);
            case WINDOWS, LATENCY -> new WindowWorker(index, link);
            case STATELESS -> new StatelessWorker(index, isPrimitive);
        };
    }
}
