package dev.gyre.workloads.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.workloads.spec.MalformedReply;
import dev.gyre.workloads.spec.Session;
import dev.gyre.workloads.spec.Session.Step;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.util.Optional;

/**
 * Runs operations one at a time, always on the same node. If the outcome of one is unknown, its logical process ends, and the worker
 * continues as a new process with a new connection, as in Jepsen. A workload may also replace a client between two operations.
 */
final class ClientWorker<I, O> {
    private final Shared<I, O> shared;
    private final int index;
    private final String node;
    private int process;
    private ClientConnection client;
    private Session<I, O> session;
    private Optional<Promise<O>> running = Optional.empty();
    private long patienceNanos = Long.MAX_VALUE;
    private boolean hasBeenServed;
    private boolean isServed;

    /**
     * The state that all workers share.
     *
     * @param count the number of workers
     * @param freed called when a worker has finished an operation
     */
    record Shared<I, O>(
            WorkloadSpec<I, O> workload,
            ClientConnection.Factory clients,
            HistoryRecorder<I, O> recorder,
            Problems problems,
            int count,
            Runnable freed) {}

    ClientWorker(Shared<I, O> shared, int index, String node) {
        this.shared = shared;
        this.index = index;
        this.node = node;
        this.process = index;
        this.client = shared.clients.open();
        this.session = shared.workload.session();
    }

    int index() {
        return index;
    }

    String node() {
        return node;
    }

    ClientConnection client() {
        return client;
    }

    /** Sets the longest time to wait for a reply, which applies if it is shorter than the workload's timeout. */
    void setPatience(long nanos) {
        patienceNanos = nanos;
    }

    boolean isBusy() {
        return running.isPresent();
    }

    /** Returns whether the node served the latest operation of this worker. */
    boolean isServed() {
        return isServed;
    }

    /** Returns whether the node has served an operation of this worker, but not the latest. */
    boolean isNoLongerServed() {
        return hasBeenServed && !isServed;
    }

    void invoke(I input) {
        invoke(input, shared.workload.breaksClient(input));
    }

    /** Invokes an operation, first replacing the client if {@code newClient} is true. */
    void invoke(I input, boolean newClient) {
        begin(input, newClient, new Promise<>());
    }

    /** Invokes an operation, and returns a promise of its outcome. The worker is idle again when that completes. */
    Promise<O> perform(I input) {
        var outcome = new Promise<O>();
        begin(input, shared.workload.breaksClient(input), outcome);
        return outcome;
    }

    private void begin(I input, boolean newClient, Promise<O> outcome) {
        if (newClient) {
            shared.recorder.crash(process);
            renew();
        }
        running = Optional.of(outcome);
        proceed(shared.recorder.invoke(process, input), session.begin(input));
    }

    private void proceed(HistoryRecorder.Open<I> operation, Step<O> step) {
        switch (step) {
            case Step.Ask<O> ask ->
                client.call(
                        node,
                        ask.body(),
                        Math.min(patienceNanos, shared.workload.clientTimeoutNanos(operation.input())),
                        reply -> answered(operation, ask, reply));
            case Step.Done<O>(O output) -> finish(operation, new Outcome.Ok<>(output));
        }
    }

    private void answered(HistoryRecorder.Open<I> operation, Step.Ask<O> ask, Optional<ObjectNode> reply) {
        if (reply.isEmpty()) {
            finish(operation, indefinite(operation, new RpcError(ErrorCode.TIMEOUT, "no reply from " + node)));
        } else if (reply.get().path("type").asText().equals("error")) {
            error(operation, reply.get());
        } else {
            try {
                proceed(operation, ask.next(reply.get()));
            } catch (MalformedReply e) {
                malformed(operation, reply.get(), e.problem());
            }
        }
    }

    private void error(HistoryRecorder.Open<I> operation, ObjectNode body) {
        var code = body.path("code");
        boolean isCode = code.isInt() && code.intValue() >= 0;
        if (!isCode) {
            reportMalformed(operation, body, "an error must have a \"code\" that is a non-negative integer");
        }
        // Without a valid code, the outcome is unknown.
        var kind = isCode ? new ErrorCode(code.intValue()) : ErrorCode.CRASH;
        var text = body.path("text").asText();
        boolean isDeclared = body.path("definite").booleanValue()
                && !kind.equals(ErrorCode.TIMEOUT)
                && !kind.equals(ErrorCode.CRASH);
        var error = isDeclared ? RpcError.definite(kind, text) : new RpcError(kind, text);
        finish(operation, error.isDefinite() ? new Outcome.Failed<>(error) : indefinite(operation, error));
    }

    private void malformed(HistoryRecorder.Open<I> operation, ObjectNode body, String problem) {
        reportMalformed(operation, body, problem);
        // The outcome is unknown even for a read: a node that sends a malformed reply may have done anything.
        finish(operation, new Outcome.Unknown<>(new RpcError(ErrorCode.CRASH, "malformed reply: " + problem)));
    }

    private void reportMalformed(HistoryRecorder.Open<I> operation, ObjectNode body, String problem) {
        String sentence =
                "answered " + shared.workload.function(operation.input()) + " with " + body + ", but " + problem;
        shared.problems.add(node, sentence);
    }

    private Outcome<O> indefinite(HistoryRecorder.Open<I> operation, RpcError error) {
        return shared.workload.readOnly(operation.input()) ? new Outcome.Failed<>(error) : new Outcome.Unknown<>(error);
    }

    private void finish(HistoryRecorder.Open<I> operation, Outcome<O> outcome) {
        shared.recorder.complete(operation, outcome);
        shared.workload.ended(index, operation.input(), outcome);
        if (outcome instanceof Outcome.Unknown<O>) {
            renew();
        }
        isServed = shared.workload.isServed(outcome);
        hasBeenServed |= isServed;
        var promise = running.orElseThrow();
        running = Optional.empty();
        promise.complete(outcome);
        shared.freed.run();
    }

    private void renew() {
        process += shared.count;
        client.close();
        client = shared.clients.open();
        session = shared.workload.session();
    }
}
