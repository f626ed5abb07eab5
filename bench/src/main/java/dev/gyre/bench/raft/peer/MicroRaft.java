package dev.gyre.bench.raft.peer;

import dev.gyre.bench.raft.AbstractGroupUnderTest;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.bench.raft.Completion;
import dev.gyre.bench.raft.DurabilityMode;
import dev.gyre.bench.raft.RaftContender;
import dev.gyre.bench.raft.ReplicaEndpoints;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.RaftMessage;
import io.microraft.statemachine.StateMachine;
import io.microraft.store.sqlite.RaftSqliteStore;
import io.microraft.transport.Transport;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The MicroRaft contender. MicroRaft provides no transport, so within one JVM messages and operations are passed by
 * reference, at the cost of only a queue. Each node has the default single-threaded executor. Durable mode uses
 * MicroRaft's SQLite store.
 */
public final class MicroRaft {
    /** As a contender. */
    public static final RaftContender CONTENDER = new RaftContender(
            "microraft",
            "MicroRaft 0.7, by reference in one JVM, else on plain sockets; default executor; durable: its SQLite store",
            Replicas::new);

    private MicroRaft() {}

    record Endpoint(Integer number) implements RaftEndpoint, Serializable {
        @Override
        public Object getId() {
            return number;
        }
    }

    private static final class Replicas extends AbstractGroupUnderTest<Replica> {
        Replicas(DurabilityMode mode, Path dir, ReplicaEndpoints placement) throws IOException {
            List<RaftEndpoint> members = IntStream.range(0, REPLICAS)
                    .<RaftEndpoint>mapToObj(Endpoint::new)
                    .toList();
            for (int i : placement.here()) {
                var replica = new Replica(i, replicas);
                var builder = RaftNode.newBuilder()
                        .setGroupId("bench")
                        .setLocalEndpoint(members.get(i))
                        .setInitialGroupMembers(members)
                        .setTransport(placement.isApart() ? new MicroRaftSockets(placement, replica::receive) : replica)
                        .setStateMachine(replica);
                if (mode == DurabilityMode.DURABLE) {
                    var models = new DefaultRaftModelFactory();
                    var file = dir.resolve("replica-" + i + ".db").toFile();
                    builder.setStore(RaftSqliteStore.create(file, models, new MicroRaftStoreSerializer()));
                }
                replica.node = builder.build();
                replicas.add(replica);
            }
            replicas.forEach(replica -> replica.node().start().join());
        }

        @Override
        protected void propose(int target, byte[] value, Completion completion) {
            var unused = replicas.get(target).node().replicate(value).whenComplete((result, failure) -> {
                if (failure != null) {
                    leader(); // the next operation may have to go elsewhere
                }
                completion.done(failure == null);
            });
        }

        @Override
        protected boolean leads(Replica replica) {
            var known = replica.node().getTerm().getLeaderEndpoint();
            return known != null && known.equals(replica.node().getLocalEndpoint());
        }

        @Override
        public void close() {
            replicas.forEach(replica -> replica.node().terminate().join());
        }
    }

    private static final class Replica extends AbstractGroupUnderTest.Member implements Transport, StateMachine {
        private final List<Replica> replicas;
        private volatile @Nullable RaftNode node;

        Replica(int number, List<Replica> replicas) {
            super(number);
            this.replicas = replicas;
        }

        RaftNode node() {
            return Objects.requireNonNull(node, "not built yet");
        }

        void receive(RaftMessage message) {
            if (node != null) {
                node().handle(message);
            }
        }

        @Override
        public void send(RaftEndpoint target, RaftMessage message) {
            replicas.get(((Endpoint) target).number()).node().handle(message);
        }

        @Override
        public boolean isReachable(RaftEndpoint endpoint) {
            return true;
        }

        @Override
        public Object runOperation(long commitIndex, Object operation) {
            if (operation instanceof byte[] value) {
                tally.apply(value);
            }
            return "";
        }

        @Override
        public void takeSnapshot(long commitIndex, Consumer<Object> snapshotChunkConsumer) {
            snapshotChunkConsumer.accept(tally.applied());
        }

        @Override
        public void installSnapshot(long commitIndex, List<Object> snapshotChunks) {
            tally.install((AppliedDigest) snapshotChunks.get(0));
        }

        @Override
        public Object getNewTermOperation() {
            return "new term";
        }
    }
}
