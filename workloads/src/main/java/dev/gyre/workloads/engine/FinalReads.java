package dev.gyre.workloads.engine;

import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.spec.Generator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Runs the final operations of a workload on every worker. One that is not served is repeated until a deadline, because a
 * node whose final read is missing would escape the checker.
 */
final class FinalReads<I, O> {
    private final Timeline timeline;
    private final Generator<I> generator;
    private final long deadlineNanos;
    private final SortedSet<String> unread = new TreeSet<>();

    /** Creates the final reads. They are repeated for {@code limitNanos} from now. */
    FinalReads(Timeline timeline, Generator<I> generator, long limitNanos) {
        this.timeline = timeline;
        this.generator = generator;
        this.deadlineNanos = limitNanos == 0 ? Long.MIN_VALUE : timeline.nowNanos() + limitNanos;
    }

    /** Starts the reads, and passes {@code whenDone} the nodes that did not serve one by the deadline. */
    void run(List<ClientWorker<I, O>> workers, Consumer<List<String>> whenDone) {
        var finished = new NodeLifecycle.Countdown(workers.size(), () -> whenDone.accept(List.copyOf(unread)));
        workers.forEach(worker -> next(worker, finished));
    }

    private void next(ClientWorker<I, O> worker, NodeLifecycle.Countdown finished) {
        generator.next(worker.index()).ifPresentOrElse(input -> perform(worker, input, finished), finished::countDown);
    }

    private void perform(ClientWorker<I, O> worker, I input, NodeLifecycle.Countdown finished) {
        worker.perform(input).whenDone(outcome -> {
            if (worker.isServed() || deadlineNanos == Long.MIN_VALUE) {
                next(worker, finished);
            } else if (timeline.nowNanos() < deadlineNanos) {
                timeline.after(RecoveryCheck.RETRY_NANOS, () -> perform(worker, input, finished));
            } else {
                unread.add(worker.node());
                finished.countDown();
            }
        });
    }
}
