package dev.gyre.examples.txn;

import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.host.Flags;
import dev.gyre.core.host.Node;
import dev.gyre.core.kv.RegisterOp;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Totally available, read-committed transactions over registers. It shows how little ordering that isolation level
 * needs, and replication that retries until it is acknowledged. Each transaction is applied immediately on the replica
 * that receives it. The state is in memory, so it survives partitions but not crashes.
 *
 * <p>To test it, run this in the project's folder:
 *
 * <pre>
 * maelstrom-bin/maelstrom test -w txn-rw-register --bin maelstrom-bin/txn-rw-register --time-limit 10 \
 *     --consistency-models read-committed --availability total --nemesis partition
 * </pre>
 *
 * <p><b>Order.</b> A writing transaction gets a stamp: a Lamport time later than everything its replica has seen, and
 * the replica's id. Of two writes to a register, the one with the later stamp wins on every replica. Whatever a
 * transaction read or overwrote therefore has an earlier stamp than its own. Dependencies form no cycle (no G0 or G1c),
 * and a client that stays with one replica never sees a register go back.
 *
 * <p><b>Committed values.</b> A transaction sees its own writes while it runs. Others see only its last write to each
 * register, after it has ended (no G1b), and nothing of a rejected transaction (no G1a).
 *
 * <p><b>Replication.</b> A {@link PeerReplicator} for each other replica sends it the writes until it acknowledges
 * them.
 */
public final class TxnRwRegisterNode implements Service<TxnRwRegisterNode.Msg, TxnRwRegisterNode.Signal> {
    /** The messages of this node. */
    public sealed interface Msg {
        /** Requests a transaction. */
        record Txn(List<RegisterOp> txn) implements Msg {}

        /** The reply to a committed transaction: its operations, with the results of the reads filled in. */
        record TxnOk(List<RegisterOp> txn) implements Msg {}

        /** Sent between replicas: writes that may be new to the receiver. */
        record Merge(SortedMap<Long, Version> registers) implements Msg {}

        /** Acknowledges a {@link Merge}. */
        record MergeOk() implements Msg {}
    }

    /** A value with the stamp of the transaction that wrote it: a Lamport time and a replica. */
    public record Version(long value, long time, String node) {
        private static final Comparator<Version> BY_STAMP =
                Comparator.comparingLong(Version::time).thenComparing(Version::node);

        Version later(Version other) {
            return BY_STAMP.compare(this, other) >= 0 ? this : other;
        }
    }

    /** Local signals, from timers of this node. */
    public enum Signal {
        /** It is time to send writes to the other replicas. */
        REPLICATE
    }

    /** Long enough to collect many transactions per message, short enough that clients do not notice the delay. */
    private static final Duration REPLICATION_PERIOD = Duration.ofMillis(50);

    private final Network<Msg> network;
    private final SortedMap<Long, Version> registers = new TreeMap<>();
    private final List<PeerReplicator> peers;
    private long time;

    /** Creates a replica whose registers have no values. */
    public TxnRwRegisterNode(NodeContext<Msg, Signal> node) {
        network = node.network();
        peers = network.neighbours().stream().map(PeerReplicator::new).toList();
        node.timers().every(REPLICATION_PERIOD, Signal.REPLICATE);
    }

    @Override
    public void step(Event<Msg, Signal> event, Network<Msg> net) {
        switch (event) {
            case Event.Received(var message) -> receive(message);
            case Event.Signal(var signal) -> peers.forEach(peer -> peer.replicate(network));
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<Msg> message) {
        switch (message.payload()) {
            case Msg.Txn(var ops) -> network.reply(message, new Msg.TxnOk(run(ops)));
            case Msg.Merge(var theirs) -> {
                theirs.forEach(this::learn);
                network.reply(message, new Msg.MergeOk());
            }
            case Msg.TxnOk ok -> {}
            case Msg.MergeOk ok -> {}
        }
    }

    private List<RegisterOp> run(List<RegisterOp> ops) {
        var written = new TreeMap<Long, Version>();
        var done = ops.stream().map(op -> run(op, written)).toList();
        written.forEach(this::learn);
        peers.forEach(peer -> peer.add(written));
        return done;
    }

    private RegisterOp run(RegisterOp op, SortedMap<Long, Version> written) {
        if (op instanceof RegisterOp.Write(long key, long value)) {
            written.put(key, new Version(value, time + 1, network.nodeId()));
            return op;
        }
        var version = written.getOrDefault(op.key(), registers.get(op.key()));
        return new RegisterOp.Read(op.key(), version == null ? null : version.value());
    }

    private void learn(long key, Version version) {
        time = Math.max(time, version.time());
        registers.merge(key, version, Version::later);
    }

    /** Runs the node under Maelstrom. */
    public static void main(String[] args) {
        Node.run(Msg.class, TxnRwRegisterNode::new, Flags.none(args));
    }
}
