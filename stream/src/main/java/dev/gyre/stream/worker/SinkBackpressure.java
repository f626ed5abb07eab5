package dev.gyre.stream.worker;

import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.stage.OperatorChain;
import dev.gyre.stream.stage.Stages;
import java.util.List;

/**
 * Decides when a sink that is {@linkplain PendingOutput#FULL full} of output for the next snapshot stops its stage.
 *
 * <p>A source stage can always stop, because barriers and markers enter the graph there. In an exchange stage they queue
 * behind records, and the sink would wait for a snapshot that waits for the sink. Such a stage therefore runs from the
 * beginning of a snapshot until its barrier has passed, which overfills the sink by no more than the records in flight.
 * It also runs throughout a rescale, during which no snapshot can begin.
 *
 * <p>A worker with a full sink therefore stops its sources as well. Otherwise a long rescale, or one failed snapshot
 * after another, would let ever more records through.
 */
final class SinkBackpressure {
    private final Stages stages;
    private final List<Gate> gates;
    /** The latest snapshot that has begun, or 0 if it was aborted. */
    private long snapshot;

    private boolean isRescaling;

    /** The chain of an exchange stage, and the last barrier that has passed it. */
    private static final class Gate {
        final OperatorChain chain;
        long passed;

        Gate(OperatorChain chain) {
            this.chain = chain;
        }
    }

    SinkBackpressure(Stages stages) {
        this.stages = stages;
        this.gates = stages.exchanges().stream()
                .map(stage -> new Gate(stage.chain()))
                .toList();
        stages.sinks().forEach(sink -> sink.setWaitsForSnapshots(true));
    }

    void snapshotBegun(long begun) {
        snapshot = begun;
        update();
    }

    void snapshotAborted(long aborted) {
        if (aborted == snapshot) {
            snapshot = 0;
            update();
        }
    }

    /** Notes a barrier, which may arrive from other workers before this one learns that its snapshot has begun. */
    @SuppressWarnings("ReferenceEquality") // chains are compared by identity
    void barrierPassed(long barrier, OperatorChain chain) {
        gates.stream().filter(gate -> gate.chain == chain).forEach(gate -> gate.passed = barrier);
        update();
    }

    void setRescaling(boolean isInProgress) {
        isRescaling = isInProgress;
        update();
    }

    private void update() {
        for (var gate : gates) {
            boolean waits = !isRescaling && gate.passed >= snapshot;
            gate.chain.sinks().forEach(sink -> sink.setWaitsForSnapshots(waits));
        }
    }

    /** Returns whether the worker must not read its sources. */
    boolean holdsSources() {
        return stages.pendingOutput() == PendingOutput.FULL;
    }
}
