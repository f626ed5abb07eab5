package dev.gyre.stream.node;

import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.state.DiskState;
import dev.gyre.stream.transport.EncodedState;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.TransportMode;
import dev.gyre.stream.worker.Worker;
import org.jspecify.annotations.Nullable;

/** The lease of a node's worker on the job's state on disk. For a job with state on the heap, it does nothing. */
final class WorkerStorage {
    private final JobSettings settings;
    private DiskState.@Nullable Lease lease;

    WorkerStorage(JobSettings settings) {
        this.settings = settings;
    }

    /** Opens the store for a new worker, and returns the plan whose operators use it. */
    Plan open(long generation) {
        close();
        var disk = settings.plan().disk();
        if (disk.isEmpty()) {
            return settings.plan();
        }
        lease = disk.get().open(generation);
        return settings.plan().withBackend(lease.backend());
    }

    /** Gives up the store, after the worker has been closed. */
    void close() {
        var held = lease;
        lease = null;
        if (held != null) {
            held.close();
        }
    }

    /** Returns a frame to send in place of {@code frame}. State that leaves the process is taken out of the store. */
    Frame outgoing(Frame frame) {
        return lease != null
                        && frame instanceof Frame.HandOver handOver
                        && settings.transportMode() instanceof TransportMode.OverLinks
                ? EncodedState.encodeAll(handOver, settings.types())
                : frame;
    }

    /** Returns a frame for {@code worker} in place of {@code frame}. State from another process is put into the store. */
    Frame incoming(Frame frame, Worker worker) {
        if (lease != null && frame instanceof Frame.HandOver handOver) {
            var operators = worker.stages().exchange(handOver.stage()).chain().keyedOperators();
            return EncodedState.decodeAll(handOver, operators, settings.types());
        }
        return frame;
    }
}
