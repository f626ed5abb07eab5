package dev.gyre.replica.lead;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.explain.Inspector;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.NodeLead;
import dev.gyre.replica.client.ClientCore;
import dev.gyre.replica.client.LocalTransport;
import dev.gyre.replica.node.Member;
import dev.gyre.replica.state.Codecs;
import dev.gyre.replica.wire.Wire;
import java.util.Optional;

/**
 * A period of a {@link NodeTask}, with a client whose requests reach the member only while the period is active.
 *
 * <p>That suffices as a fence. During a period the member is the serving leader, so it neither forwards nor queues a
 * request. It stamps the entry with its term, and an entry that is committed in another term is not applied.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies
 */
public final class FencedLead<C, R> implements NodeLead<C, R> {
    private final NodeContext<?, Runnable> node;
    private final LeaderTask.Period period;
    private final Member<C, R, ?> member;
    private final ClientCore<C, R> client;
    private final Promise<String> end = new Promise<>();
    private int unanswered;

    public FencedLead(
            NodeContext<?, Runnable> node, LeaderTask.Period period, Member<C, R, ?> member, Codecs<C, R> codecs) {
        this.node = node;
        this.period = period;
        this.member = member;
        client = new ClientCore<>(new LocalTransport(node, () -> this::serve), member.address(), codecs);
    }

    private Promise<Wire> serve(Wire.Request request) {
        return isActive() || request instanceof Wire.Close ? member.serveLocally(request) : refusal();
    }

    private <T> Promise<T> refusal() {
        return Promise.of(Outcome.of(new RpcError(
                ErrorCode.PRECONDITION_FAILED,
                RaftProblem.NOT_LEADER.problem("the lead with the fencing token " + fencingToken() + " has ended: "
                        + endReason().orElseThrow()))));
    }

    @Override
    public Promise<R> submit(C command) {
        var bytes = client.encode(command);
        if (!isActive()) {
            return refusal();
        }
        unanswered++;
        var reply = client.submit(
                bytes, ClientCore.DEFAULT_TIMEOUT, Inspector.of(node).requests(command, /* isQuery= */ false));
        reply.whenDone(outcome -> {
            unanswered--;
            closeIfFinished();
        });
        return Promise.fallible(node.guarded(reply));
    }

    /** Reports the end of the period to the task. */
    void end() {
        Inspector.of(node).notifies("the lead ends, whose fencing token is", fencingToken());
        end.complete(new Outcome.Ok<>(endReason().orElseThrow()));
        closeIfFinished();
    }

    private void closeIfFinished() {
        if (end.isDone() && unanswered == 0) {
            var unused = client.close(); // a session that cannot be closed expires
        }
    }

    @Override
    public Promise<String> ended() {
        return node.guarded(end.map(reason -> reason)); // a copy, because the task could complete it
    }

    @Override
    public long deadlineNanos() {
        return period.deadlineNanos();
    }

    @Override
    public long fencingToken() {
        return period.fencingToken();
    }

    @Override
    public boolean isActive() {
        return period.isActive();
    }

    @Override
    public Optional<String> endReason() {
        return period.endReason();
    }
}
