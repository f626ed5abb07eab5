package dev.gyre.replica.client;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.replica.ReplicaProtocol;
import java.time.Duration;
import java.util.function.Function;

/** The transport of a client in the same node as a member. */
public final class LocalTransport implements Transport {
    private final NodeContext<?, Runnable> node;
    private final Function<ReplicaProtocol, Promise<ReplicaProtocol>> member;

    /** @param member serves a request, and has timeouts of its own */
    public LocalTransport(NodeContext<?, Runnable> node, Function<ReplicaProtocol, Promise<ReplicaProtocol>> member) {
        this.node = node;
        this.member = member;
    }

    @Override
    public Promise<ReplicaProtocol> call(ReplicaProtocol request, Duration timeout) {
        var reply = new Promise<ReplicaProtocol>();
        // The application's callbacks run in a signal of their own, and not in the middle of the member's work.
        member.apply(request).whenDone(outcome -> node.signals().send(() -> reply.complete(outcome)));
        return reply;
    }

    @Override
    public Runnable after(Duration delay, Runnable action) {
        return node.timers().after(delay, action)::cancel;
    }
}
