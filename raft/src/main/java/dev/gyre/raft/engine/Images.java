package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.admin.Promises;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Encodes the state for snapshots and backups, on a background thread. Entries wait for that unless the state has made
 * a copy. One image is encoded at a time, so that the heap holds at most one copy.
 */
final class Images {
    /** The state as it was after the entry at {@code logIndex}. Its receiver has to {@link #release} it. */
    record Encoded(long logIndex, State.Image image) {}

    private record Request(Callable<StateHolder.Captured> capture, Promise<Encoded> result) {}

    /** A request is refused beyond this. One is for a snapshot, and the others are backups that are taken at once. */
    private static final int MAX_WAITING = 8;

    private final NodeContext<?, Runnable> node;
    private final State state;
    private final StateExecutor executor;
    private final StateQuota quota;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    /** Why the last attempt to encode the state has failed. */
    private Optional<Problem> problem = Optional.empty();

    Images(NodeContext<?, Runnable> node, State state, StateExecutor executor, StateQuota quota) {
        this.state = state;
        this.node = node;
        this.executor = executor;
        this.quota = quota;
    }

    /** @param capture captures the state when it is this request's turn */
    Promise<Encoded> encode(Callable<StateHolder.Captured> capture) {
        if (requests.size() == MAX_WAITING) {
            return Promises.unavailable(RaftProblem.GROUP_BUSY.problem(MAX_WAITING + " backups are already waiting"));
        }
        var request = new Request(capture, new Promise<>());
        requests.add(request);
        if (requests.size() == 1) {
            start(request);
        }
        return request.result;
    }

    private void start(Request request) {
        // Only an obstacle is an answer. Any other failure to capture is one of the disk, and stops the node.
        Callable<Outcome<StateHolder.Captured>> capture = () -> {
            try {
                return new Outcome.Ok<>(request.capture.call());
            } catch (RpcError obstacle) {
                return Outcome.of(obstacle);
            }
        };
        executor.update(() -> "capture the state", false, capture, outcome -> {
            switch (outcome) {
                case Outcome.Ok<StateHolder.Captured>(var captured) -> encode(captured);
                case Outcome.Failed<StateHolder.Captured>(var error) -> finish(Outcome.of(error));
                case Outcome.Unknown<StateHolder.Captured>(var error) -> finish(Outcome.of(error));
            }
        });
    }

    /** Runs work that makes a copy of a state on the heap, after any other such work. There is room for only one. */
    static <T> T exclusively(State state, Callable<T> work) throws Exception {
        if (state instanceof State.OnDisk) {
            return work.call();
        }
        synchronized (state) {
            return work.call();
        }
    }

    private void encode(StateHolder.Captured captured) {
        Callable<State.Image> encoding =
                () -> exclusively(state, captured.capture().encoding());
        if (captured.capture().isCopy()) {
            Background.run(node, encoding, image -> encoded(captured, image));
        } else {
            executor.scanNext("encode the state", encoding, image -> encoded(captured, image));
        }
    }

    private void encoded(StateHolder.Captured captured, Attempt<State.Image> result) {
        problem = result.failure()
                .map(failure -> RaftProblem.STATE_NOT_ENCODABLE.problem(
                        "no snapshot or backup can be taken, so the log keeps growing: " + Attempt.describe(failure)));
        if (problem.isPresent()) {
            finish(Outcome.of(new RpcError(ErrorCode.ABORT, problem.get())));
            return;
        }
        var image = result.get();
        image.sizeBytes()
                .ifPresent(bytes -> executor.read(() -> {
                    quota.measuredAt(captured.mark(), bytes);
                    return true;
                }));
        finish(new Outcome.Ok<>(new Encoded(captured.logIndex(), image)));
    }

    private void finish(Outcome<Encoded> outcome) {
        var finished = requests.removeFirst();
        var next = requests.peekFirst();
        finished.result.complete(outcome);
        if (next != null) {
            start(next);
        }
    }

    /** Closes an image that is no longer needed. */
    void release(Encoded encoded) {
        executor.update(
                () -> "close the checkpoint at index " + encoded.logIndex,
                false,
                () -> {
                    encoded.image.close();
                    return true;
                },
                closed -> {});
    }

    /** Takes note that the state has been replaced. */
    void replaced() {
        problem = Optional.empty();
    }

    Optional<Problem> problem() {
        return problem;
    }
}
