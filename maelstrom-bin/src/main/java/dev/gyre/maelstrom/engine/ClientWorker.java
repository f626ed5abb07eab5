package dev.gyre.maelstrom.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.maelstrom.workload.MalformedReply;
import dev.gyre.maelstrom.workload.Session;
import dev.gyre.maelstrom.workload.Session.Step;
import dev.gyre.maelstrom.workload.Workload;
import java.util.Optional;

/**
 * Runs operations one at a time, always on the same node. If the outcome of one is unknown, its logical process ends, and the worker
 * continues as a new process with a new connection, as in Jepsen. A workload may also replace a client between two operations.
 */
final class ClientWorker<I, O> {
    private final Staff<I, O> staff;
    private final int index;
    private final String node;
    private int process;
    private ClientConnection client;
    private Session<I, O> session;
    private boolean busy;

    /**
     * The common part of all workers.
     *
     * @param count how many there are
     * @param freed called when a worker has finished an operation
     */
    record Staff<I, O>(
            Workload<I, O> workload,
            ClientConnection.Factory clients,
            HistoryRecorder<I, O> recorder,
            Problems problems,
            int count,
            Runnable freed) {}

    ClientWorker(Staff<I, O> staff, int index, String node) {
        this.staff = staff;
        this.index = index;
        this.node = node;
        this.process = index;
        this.client = staff.clients.open();
        this.session = staff.workload.session();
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

    boolean isBusy() {
        return busy;
    }

    void invoke(I input) {
        invoke(input, staff.workload.breaksClient(input));
    }

    /** Begins an operation, if asked for with a new client. */
    void invoke(I input, boolean newClient) {
        if (newClient) {
            staff.recorder.crash(process);
            renew();
        }
        busy = true;
        var operation = staff.recorder.invoke(process, input);
        proceed(operation, session.begin(input));
    }

    private void proceed(HistoryRecorder.Open<I> operation, Step<O> step) {
        switch (step) {
            case Step.Ask<O> ask ->
                client.call(
                        node,
                        ask.body(),
                        staff.workload.clientTimeoutNanos(),
                        reply -> answered(operation, ask, reply));
            case Step.Done<O>(O output) -> finish(operation, new Outcome.Ok<>(output));
        }
    }

    private void answered(HistoryRecorder.Open<I> operation, Step.Ask<O> ask, Optional<ObjectNode> reply) {
        if (reply.isEmpty()) {
            finish(operation, unclear(operation, new RpcError(ErrorCode.TIMEOUT, "no reply from " + node)));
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
            complain(operation, body, "an error has a \"code\" that is an integer from 0");
        }
        // Without a code that is known, nobody knows whether it happened.
        var error = new RpcError(
                isCode ? new ErrorCode(code.intValue()) : ErrorCode.CRASH,
                body.path("text").asText());
        finish(operation, error.code().definite() ? new Outcome.Failed<>(error) : unclear(operation, error));
    }

    private void malformed(HistoryRecorder.Open<I> operation, ObjectNode body, String problem) {
        complain(operation, body, problem);
        // Whatever was asked: a node that answers nonsense may have done anything.
        finish(operation, new Outcome.Unknown<>(new RpcError(ErrorCode.CRASH, "malformed reply: " + problem)));
    }

    private void complain(HistoryRecorder.Open<I> operation, ObjectNode body, String problem) {
        String sentence =
                "answered " + staff.workload.function(operation.input()) + " with " + body + ", but " + problem;
        staff.problems.add(node, sentence);
    }

    private Outcome<O> unclear(HistoryRecorder.Open<I> operation, RpcError error) {
        return staff.workload.readOnly(operation.input()) ? new Outcome.Failed<>(error) : new Outcome.Unknown<>(error);
    }

    private void finish(HistoryRecorder.Open<I> operation, Outcome<O> outcome) {
        staff.recorder.complete(operation, outcome);
        staff.workload.ended(index, operation.input(), outcome);
        if (outcome instanceof Outcome.Unknown<O>) {
            renew();
        }
        busy = false;
        staff.freed.run();
    }

    private void renew() {
        process += staff.count;
        client.close();
        client = staff.clients.open();
        session = staff.workload.session();
    }
}
