package dev.gyre.stream.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.raft.membership.ReplyTimeouts;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.node.JobMessage.Answered;
import dev.gyre.stream.node.JobMessage.JobLastCommitOk;
import dev.gyre.stream.node.JobNode.Signal;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The wait of one request for a suspension, from the commit of its snapshot until the sinks have committed that
 * snapshot's output. No later snapshot would wait for them, and the caller may stop the nodes when it has the answer.
 *
 * <p>The node that has accepted the request asks each worker of the snapshot itself. Neither the leader nor the log is
 * involved, so an election does not disturb the wait.
 *
 * <p>A worker that is lost, or has restarted without a {@link CommitReceipt}, fails the request.
 */
final class SuspensionWait {
    /** How long the sinks are given. They keep trying afterwards. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The usual timeout of one question, and the longest pause before the next. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(500);

    /** The first pause, which doubles. Most workers only have to learn that the snapshot is committed. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(5);

    private static final String NOT_COMMITTED = "the job is suspended, but its last output is not committed: ";

    private final NodeContext<JobMessage, Signal> node;
    private final ControlState state;
    private final List<String> nodes;
    private final CommittedSnapshot snapshot;
    private final long begunNanos;
    private final ReplyTimeouts timeouts;

    /**
     * Creates the wait for a job that is suspended at its last snapshot.
     *
     * @param nodes the nodes in the order of their worker numbers
     */
    SuspensionWait(NodeContext<JobMessage, Signal> node, ControlState state, List<String> nodes) {
        this.node = node;
        this.state = state;
        this.nodes = nodes;
        this.snapshot = state.lastCommitted().orElseThrow();
        this.begunNanos = node.nowNanos();
        this.timeouts = new ReplyTimeouts(node, ATTEMPT_TIMEOUT);
    }

    /** Returns the final answer to the request that the log has answered with {@code done}. */
    Promise<Answered> confirm(Answer.Done done) {
        var results = snapshot.parts().stream()
                .filter(part -> part.worker() < nodes.size()) // a local job may have been restarted with fewer nodes
                .map(part -> ask(part.worker(), FIRST_PAUSE))
                .toList();
        return Promise.all(results)
                .map(all -> all.stream()
                        .flatMap(result -> result.orThrow().stream())
                        .findFirst()
                        .map(problem -> Answered.failed(done.request(), problem))
                        .orElseGet(() -> new Answered(done)));
    }

    /** Asks a worker until it has a result, and returns the problem that fails the request, if any. */
    private Promise<Optional<Problem>> ask(int worker, Duration pause) {
        var name = nodes.get(worker);
        var question = new JobMessage.JobLastCommit(snapshot.snapshot());
        var reply = timeouts.call(name, timeout -> node.network().rpc(name, question, timeout));
        return reply.then(outcome -> {
            if (outcome instanceof Outcome.Ok<JobMessage>(JobLastCommitOk(var progress, var failure))) {
                return switch (progress) {
                    case PENDING -> askLater(worker, pause);
                    case ENDED ->
                        Promises.ok(
                                failure.map(why -> OperatorProblem.SINK_COMMIT_FAILED.problem(NOT_COMMITTED + why)));
                    case UNKNOWN -> unknownAt(name);
                };
            }
            // A sink that blocks its node also gets its worker declared lost.
            return state.isAlive(worker) ? askLater(worker, pause) : unknownAt(name);
        });
    }

    private Promise<Optional<Problem>> askLater(int worker, Duration pause) {
        if (node.nowNanos() - begunNanos >= TIMEOUT.toNanos()) {
            return Promises.ok(Optional.of(OperatorProblem.SINK_COMMIT_PENDING.problem(
                    NOT_COMMITTED + "the sinks are still trying; see the job's status at " + nodes.get(worker))));
        }
        var later = new Promise<Optional<Problem>>();
        var next = Collections.min(List.of(pause.multipliedBy(2), ATTEMPT_TIMEOUT));
        node.timers().after(pause, new Signal.Deferred(() -> ask(worker, next).whenDone(later::complete)));
        return later;
    }

    private static Promise<Optional<Problem>> unknownAt(String name) {
        return Promises.ok(
                Optional.of(JobProblem.LAST_OUTPUT_UNCONFIRMED.problem("the job is suspended, but the worker at " + name
                        + " has ended, and cannot confirm its last output. Resume the job to commit that output")));
    }
}
