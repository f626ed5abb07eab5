package dev.gyre.bench.stream.baseline;

import dev.gyre.bench.stream.StreamContender;
import dev.gyre.bench.stream.Workload;
import java.util.Optional;

/** Written by hand: with records that are objects, as an engine has to take them; or with numbers in arrays, which is what the machine can do. */
public final class HandWritten implements StreamContender {
    private final boolean isPrimitive;

    /** @param isPrimitive whether there are no objects */
    public HandWritten(boolean isPrimitive) {
        this.isPrimitive = isPrimitive;
    }

    @Override
    public String name() {
        return isPrimitive ? "hand-primitive" : "hand";
    }

    @Override
    public String settings() {
        return isPrimitive
                ? "the same without objects"
                : "two threads, batches of " + Worker.BATCH
                        + " objects by rings, open addressing, snapshots copy tables";
    }

    @Override
    public Optional<String> gap(Workload workload) {
        boolean isWritten =
                isPrimitive ? workload == Workload.SUM || workload == Workload.STATELESS : !workload.isNexmark();
        return isWritten ? Optional.empty() : Optional.of("not written");
    }

    @Override
    public void run(Workload workload) throws Exception {
        var link = new Worker.Link();
        switch (workload) {
            case SUM, SUM_WITH_SNAPSHOTS ->
                ThreadPerPartition.run(
                        index -> isPrimitive ? new PrimitiveSumWorker(index, link) : new SumWorker(index, link));
            case WINDOWS, LATENCY -> ThreadPerPartition.run(index -> new WindowWorker(index, link));
            case STATELESS -> ThreadPerPartition.run(index -> new StatelessWorker(index, isPrimitive));
            case Q0, Q1, Q2, Q3, Q5, Q7, Q8 -> throw new IllegalArgumentException(workload + " is not written");
        }
    }
}
