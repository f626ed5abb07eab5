package dev.gyre.replica.thread;

import dev.gyre.core.Promise;
import dev.gyre.core.host.LocalHost;
import dev.gyre.net.NetNode;
import dev.gyre.replica.ReplicaProtocol;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The handle of a node that a host runs.
 *
 * @param loop runs actions on the node's thread
 * @param stop shuts the node down gracefully, and waits for that
 * @param net the node if it runs on a network
 */
public record RunningNode(
        Executor loop, Runnable stop, CompletableFuture<Void> ended, Optional<NetNode<ReplicaProtocol, Runnable>> net) {
    public static RunningNode of(NetNode<ReplicaProtocol, Runnable> node) {
        return new RunningNode(node::signal, node::close, node.ended(), Optional.of(node));
    }

    /** Returns the handle of the node that has just been started with this id, and not of a later one. */
    public static RunningNode of(LocalHost host, String id) {
        var ended = host.ended(id);
        return new RunningNode(
                action -> {
                    if (!ended.isDone()) {
                        host.signal(id, action);
                    }
                },
                () -> {
                    if (!ended.isDone()) {
                        host.stop(id);
                    }
                },
                ended,
                Optional.empty());
    }

    /**
     * Returns the handle of a part of this node, which ends with it at the latest.
     *
     * @param stopper stops the part, on the node's thread
     */
    public RunningNode part(Supplier<Promise<?>> stopper) {
        var partEnded = new CompletableFuture<Void>();
        var unused = ended.whenComplete((done, failure) -> {
            if (failure == null) {
                partEnded.complete(null);
            } else {
                partEnded.completeExceptionally(failure);
            }
        });
        Runnable stopPart = () -> {
            loop.execute(() -> stopper.get().whenDone(stopped -> partEnded.complete(null)));
            partEnded.handle((done, failure) -> true).join();
        };
        return new RunningNode(loop, stopPart, partEnded, net);
    }
}
