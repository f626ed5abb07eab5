package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.WrongResult;
import dev.gyre.bench.client.counter.CounterMachine.Add;
import dev.gyre.bench.client.counter.ReplicaNode.Status;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.replica.ReplicaClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntPredicate;

/** A connection that submits commands to a {@link CounterMachine}, through a remote client or an embedded replica. */
final class ReplicaConnection implements Client {
    /** A way to read the status of each member. */
    @FunctionalInterface
    interface Members {
        /** Returns the status of the member with the given index. */
        Status statusOf(int server) throws IOException;
    }

    private final ReplicaClient<Add, Long> client;
    private final Members members;
    private final IntPredicate mayLead;

    /**
     * Creates a connection that owns the client.
     *
     * @param mayLead whether the member with an index may be the leader during a measurement
     */
    ReplicaConnection(ReplicaClient<Add, Long> client, Members members, IntPredicate mayLead) {
        this.client = client;
        this.members = members;
        this.mayLead = mayLead;
    }

    @Override
    public void write(long number, Completion completion) {
        var unused = client.submit(new Add(Payload.text(number)), TIMEOUT).whenComplete((count, failure) -> {
            if (failure == null) {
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
        client.close();
    }
}
