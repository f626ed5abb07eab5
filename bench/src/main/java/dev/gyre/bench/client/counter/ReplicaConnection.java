package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.Shape;
import dev.gyre.bench.client.WrongResult;
import dev.gyre.bench.client.counter.CounterMachine.Add;
import dev.gyre.bench.client.counter.CounterMachine.Command;
import dev.gyre.bench.client.counter.ReplicaNode.Status;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.replica.ReplicaClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A connection that submits commands to a {@link CounterMachine}, through a remote client or an embedded replica. */
final class ReplicaConnection implements Client {
    /** A way to read the status of each member. */
    @FunctionalInterface
    interface Members {
        /** Returns the status of the member with the given index. */
        Status statusOf(int server) throws IOException;
    }

    private final ReplicaClient<Command, Long> client;
    private final IntFunction<ReplicaClient<Command, Long>> connector;
    private final Members members;
    private final IntPredicate mayLead;

    /** The further clients that have no open request. */
    private final Deque<ReplicaClient<Command, Long>> idle = new ConcurrentLinkedDeque<>();

    private Shape shape = Shape.ONE_CLIENT;
    private @Nullable Watchers watchers;

    /** The reply that every query must get. */
    private long count;

    private final AtomicLong wrongReplies = new AtomicLong();

    /**
     * Creates a connection that owns the client.
     *
     * @param connector creates further clients, which share connections only if they are created with the same number
     * @param mayLead whether the member with an index may be the leader during a measurement
     */
    ReplicaConnection(
            ReplicaClient<Command, Long> client,
            IntFunction<ReplicaClient<Command, Long>> connector,
            Members members,
            IntPredicate mayLead) {
        this.client = client;
        this.connector = connector;
        this.members = members;
        this.mayLead = mayLead;
    }

    @Override
    public void select(Shape next) throws IOException, InterruptedException {
        if (watchers != null) {
            watchers.verify();
            watchers.close();
            watchers = null;
        }
        shape = next;
        idle.forEach(ReplicaClient::close);
        idle.clear();
        if (shape.isQuery()) {
            count = members.statusOf(0).digest().count();
        }
        if (shape == Shape.WATCHED) {
            watchers = new Watchers(connector.apply(Shape.CLIENTS + 1));
        }
        while (shape.hasManyClients() && idle.size() < Shape.CLIENTS) {
            idle.push(connector.apply(shape == Shape.MANY_CONNECTIONS ? idle.size() + 1 : 0));
        }
    }

    private CompletableFuture<Long> send(ReplicaClient<Command, Long> sender, long number) {
        if (shape.isQuery()) {
            return sender.query(new CounterMachine.Count());
        }
        var text = Payload.text(number);
        return sender.submit(
                watchers == null ? new Add(text) : new CounterMachine.Announce(watchers.topicOf(number), text),
                TIMEOUT);
    }

    @Override
    public void write(long number, Completion completion) {
        var sender = shape.hasManyClients() ? idle.pop() : client;
        var unused = send(sender, number).whenComplete((reply, failure) -> {
            if (shape.hasManyClients()) {
                idle.push(sender);
            }
            if (failure == null) {
                if (shape.isQuery() && reply != count) {
                    wrongReplies.incrementAndGet();
                }
                completion.acknowledged();
            } else {
                completion.failed(failure.toString());
            }
        });
    }

    @Override
    public OptionalInt leader() throws IOException {
        // A drained member leads until another can take over, which counts as part of the election.
        return Layout.indexOf(members.statusOf(0).leader()).stream()
                .filter(mayLead)
                .findFirst();
    }

    @Override
    public void verify(long acknowledged, long sent) throws IOException {
        if (wrongReplies.get() > 0) {
            throw new WrongResult(wrongReplies + " queries did not return the current count");
        }
        List<AppliedDigest> digests = new ArrayList<>();
        for (int server = 0; server < Layout.SERVERS; server++) {
            var status = members.statusOf(server);
            if (!Layout.indexOf(status.leader()).stream().allMatch(mayLead)) {
                throw new WrongResult(status.leader() + " is drained, but has become the leader under load");
            }
            digests.add(status.digest());
        }
        Digests.verify(digests, acknowledged, sent);
    }

    @Override
    public void close() {
        if (watchers != null) {
            watchers.close();
        }
        idle.forEach(ReplicaClient::close);
        client.close();
    }
}
