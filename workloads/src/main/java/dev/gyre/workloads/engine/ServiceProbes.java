package dev.gyre.workloads.engine;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.spec.Generator;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Probes whether nodes serve, with operations of the workload. A node must serve an operation that writes and one that only
 * reads, because either path can be stuck alone. The probes come after all checked operations, and are not part of the
 * history.
 */
final class ServiceProbes<I, O> implements RecoveryCheck.Cluster {
    /** After this many operations of one sort, the workload is taken not to have the other. */
    private static final int DRAWS_MAX = 40;

    private final Timeline timeline;
    private final ClusterHost host;
    private final WorkloadSpec<I, O> workload;
    private final Generator<I> generator;
    private final Map<String, Prober> probers = new TreeMap<>();

    /**
     * Creates the probes.
     *
     * @param workers one idle worker for each node, whose operations are recorded elsewhere than in the run's history
     */
    ServiceProbes(
            Timeline timeline,
            ClusterHost host,
            WorkloadSpec<I, O> workload,
            RandomGenerator random,
            List<ClientWorker<I, O>> workers) {
        this.timeline = timeline;
        this.host = host;
        this.workload = workload;
        this.generator = workload.probeGenerator(random);
        workers.forEach(worker -> probers.put(worker.node(), new Prober(worker)));
    }

    @Override
    public long nowNanos() {
        return timeline.nowNanos();
    }

    @Override
    public void after(long delayNanos, Runnable action) {
        timeline.after(delayNanos, action);
    }

    @Override
    public Promise<?> probe(String node) {
        return Objects.requireNonNull(probers.get(node)).next();
    }

    @Override
    public boolean reportsReady(String node) {
        return host.simulated(node).filter(SimulatedNode::reportsReady).isPresent();
    }

    private final class Prober {
        private final ClientWorker<I, O> worker;
        private boolean hasRead;
        private boolean hasWritten;

        Prober(ClientWorker<I, O> worker) {
            this.worker = worker;
        }

        /** Runs operations until both sorts have been served, or until one is not. */
        Promise<Boolean> next() {
            var input = hasRead && hasWritten ? Optional.<I>empty() : drawUnproven();
            if (input.isEmpty()) {
                return Promise.of(new Outcome.Ok<>(true));
            }
            return worker.perform(input.get()).then(outcome -> {
                if (outcome instanceof Outcome.Failed<O>(var error) && !worker.isServed()) {
                    // As a failure, an error such as 22 would count as an answer, although this workload has none.
                    return Promise.of(new Outcome.Unknown<>(error));
                }
                if (!worker.isServed()) {
                    return Promise.of(outcome.map(unused -> false));
                }
                hasRead |= workload.readOnly(input.get());
                hasWritten |= !workload.readOnly(input.get());
                return next();
            });
        }

        /** Draws an operation of a sort that the node has not served yet, if the workload has one. */
        private Optional<I> drawUnproven() {
            for (int draw = 0; draw < DRAWS_MAX; draw++) {
                var input = generator.next(worker.index());
                if (input.isEmpty() || !(workload.readOnly(input.get()) ? hasRead : hasWritten)) {
                    return input;
                }
            }
            return Optional.empty();
        }
    }
}
