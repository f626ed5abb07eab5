package dev.gyre.workloads.engine;

import dev.gyre.core.nemesis.Agenda;
import dev.gyre.workloads.engine.Script.Request;
import dev.gyre.workloads.spec.MalformedReply;
import dev.gyre.workloads.spec.StoredHistoryEvent;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/** Starts the operations of a {@link Script}, each at its time. A worker that is still busy then begins it as soon as it is idle. */
final class ReplayOperationScheduler<I, O> implements OperationScheduler {
    private final Agenda agenda;
    private final List<ClientWorker<I, ?>> workers;
    private final List<Due<I>> operations = new ArrayList<>();
    private final List<Queue<Due<I>>> waiting = new ArrayList<>();
    private boolean isStopped;

    private record Due<I>(Request request, I input) {}

    /**
     * Creates a scheduler for the given requests.
     *
     * @throws IllegalArgumentException if a request names an unknown operation or worker
     */
    ReplayOperationScheduler(
            Agenda agenda, List<ClientWorker<I, ?>> workers, WorkloadSpec<I, O> workload, List<Request> requests) {
        this.agenda = agenda;
        this.workers = workers;
        for (var request : requests) {
            if (request.worker() < 0 || request.worker() >= workers.size()) {
                throw new IllegalArgumentException("operation " + operations.size() + " of the schedule is for worker "
                        + request.worker() + ", but the workers are numbered from 0 to " + (workers.size() - 1));
            }
            operations.add(new Due<>(request, input(workload, request)));
        }
        workers.forEach(worker -> waiting.add(new ArrayDeque<>()));
    }

    private I input(WorkloadSpec<I, O> workload, Request request) {
        try {
            return workload.readInput(new StoredHistoryEvent(request.function(), request.value(), request.details()));
        } catch (MalformedReply e) {
            throw new IllegalArgumentException(
                    "operation " + operations.size() + " of the schedule cannot be read: " + e.problem(), e);
        }
    }

    @Override
    public void start() {
        for (var operation : operations) {
            if (operation.request.atNanos() == 0) {
                due(operation);
            } else {
                agenda.after(operation.request.atNanos(), () -> due(operation));
            }
        }
    }

    private void due(Due<I> operation) {
        waiting.get(operation.request.worker()).add(operation);
        freed();
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public void freed() {
        if (agenda.isSuspended()) {
            agenda.after(0, this::freed);
            return;
        }
        for (var worker : workers) {
            var queue = waiting.get(worker.index());
            if (!isStopped && !worker.isBusy() && !queue.isEmpty()) {
                var next = queue.remove();
                worker.invoke(next.input, next.request.newClient());
            }
        }
    }
}
