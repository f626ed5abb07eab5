package dev.gyre.raft;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.Storage;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.storage.SnapshotWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Raft in a node: what is proposed at any node of a group is, once committed, handed to every node of it, in one order.
 *
 * <pre>{@code
 * CounterNode(NodeContext<Msg, RaftEvent<Op>> node) {
 *     raft = RaftService.embed(node, Op.class);
 * }
 * public void step(Event<Msg, RaftEvent<Op>> event, Network<Msg> network) {
 *     switch (event) {
 *         case Received(var message) -> raft.propose(Op.of(message));
 *         case Signal(Committed(var index, var term, var op, var here)) -> apply(op, here);
 *         …
 *     }
 * }
 * }</pre>
 *
 * <p>All that it says to its peers, its timers and its files are its own affair; the service around sees {@link RaftEvent}s alone. A group of which a
 * majority runs and can talk makes progress; what was committed is never lost, as long as disks keep what they have synced.
 *
 * <p>For the node's thread only.
 *
 * @param <E> the values that are replicated; they must not change once proposed
 */
public final class RaftService<E> {
    private final GroupMultiplexer part;
    private final Group<E> group;

    RaftService(GroupMultiplexer part, Group<E> group) {
        this.part = part;
        this.group = group;
    }

    /**
     * Makes a durable group of all nodes a part of a node. To be called while the node's service is made.
     *
     * @param records a sealed interface of records: the values
     * @throws dev.gyre.core.StorageException when the log on the disk is damaged, incomplete or another's: names file and offset
     */
    public static <M, E> RaftService<E> embed(NodeContext<M, RaftEvent<E>> node, Class<E> records) {
        return embed(node, RaftOptions.of(records), Function.identity());
    }

    /**
     * Makes a group a part of a node. To be called while the node's service is made.
     *
     * @param toSignal what the group has to tell, as a signal of the service around
     * @throws dev.gyre.core.StorageException when the log on the disk is damaged, incomplete or another's: names file and offset
     */
    public static <M, S, E> RaftService<E> embed(
            NodeContext<M, S> node, RaftOptions<E> options, Function<RaftEvent<E>, S> toSignal) {
        var service = RaftGroups.embed(node).add(options, toSignal);
        SimulationHooks.of(node).administer(new SimulatedRaft(service));
        return service;
    }

    /**
     * Proposes an entry. Entries of one node may be committed in another order, where the network lets messages overtake each other. Exactly one event follows, after the present one: {@link RaftEvent.Committed} with {@code here}, {@link
     * RaftEvent.ProposalFailed}, or {@link RaftEvent.ProposalUnknown}. It fails at once where it could not be answered soon, since this node is behind: see {@link #load}.
     *
     * @throws IllegalArgumentException when the codec cannot encode it, or cannot decode what it has encoded
     */
    public void propose(E entry) {
        group.propose(entry);
    }

    /**
     * What to answer whoever has asked for an entry that has failed: {@link ErrorCode#MALFORMED_REQUEST} when it is too large and would fail each time, at any node; else {@link
     * ErrorCode#TEMPORARILY_UNAVAILABLE}, since it may be proposed again.
     */
    public ErrorCode code(RaftEvent.ProposalFailed<E> failed) {
        return group.options.codec().encode(failed.entry()).length > group.options.maxEntryBytes()
                ? ErrorCode.MALFORMED_REQUEST
                : ErrorCode.TEMPORARILY_UNAVAILABLE;
    }

    /**
     * Asks when a read may be served here so that it is linearizable (thesis §6.4): it then sees all that was committed before it was asked for. No entry
     * is written; a quorum is asked once for all reads of a turn, and of a node that does not lead its leader.
     *
     * @return the index up to which entries were handed to the service around, and taken by it, when this is told: read now. Failed, if within the time that
     *     proposals have no leader has confirmed it, or this node has not caught up; never unknown
     */
    public Promise<Long> read() {
        return part.node().guarded(group.read());
    }

    /**
     * Gives the group a snapshot of the state, so that it can drop the log before it. It is written beside the node's thread, where the host has another one.
     *
     * @param index the last entry that the state contains, as {@link RaftEvent.SnapshotRequested} or the last {@link RaftEvent.Committed} told it
     * @param state not changed afterwards
     * @throws IllegalArgumentException when that entry was not handed on yet
     */
    public void snapshot(long index, byte[] state) {
        group.snapshot(index, SnapshotWriter.of(state));
    }

    /**
     * Gives the group a snapshot of the state as a stream, of any length:
     *
     * <pre>{@code
     * case SnapshotRequested(var index) -> {
     *     var frozen = state.copy();
     *     raft.snapshot(index, out -> frozen.writeTo(out));
     * }
     * }</pre>
     *
     * <p>Hosts with threads call the writer on another one than the node's, which goes on meanwhile, and applies what is committed: so what is written
     * must be a copy, or unchangeable. An exception of the writer ends the node. Of several snapshots that wait to be written only the latest is.
     *
     * @param index as with {@link #snapshot(long, byte[])}
     * @return that index, once the writer is used no more
     * @throws IllegalArgumentException when that entry was not handed on yet
     */
    public Promise<Long> snapshot(long index, SnapshotWriter writer) {
        return part.node().guarded(group.snapshot(index, writer));
    }

    /**
     * Has a state that comes back, from a leader or at the start of the node, read as a stream. No {@link RaftEvent.RestoreSnapshot} is told then: the
     * service around is given what the reader made, in its place. To be called while the node's service is made:
     *
     * <pre>{@code
     * raft = RaftService.embed(node, Op.class);
     * raft.restoreBy(State::readFrom, restored -> state = restored);
     * }</pre>
     *
     * @param reader is called on another thread than the node's, on hosts with threads, while the node goes on: it makes a new state, and leaves the one in
     *     use alone. An exception ends the node
     * @param taker puts the new state in place of the old one, on the node's thread; entries behind it follow as committed
     */
    public <T> void restoreBy(SnapshotReader<T> reader, Consumer<? super T> taker) {
        group.restoreBy(reader, taker);
    }

    /**
     * Changes the members to {@code target} by joint consensus (thesis §4.3). Only the leader accepts a change, and only
     * one at a time. New voters catch up as learners first; they must have been started with {@link Membership#NONE}.
     * The change is aborted unless a majority of the target's voters answers the leader.
     *
     * @return a promise of the membership, once it is committed. It fails if this node is not the leader, or if the
     *     change was refused or aborted. Its outcome is unknown if leadership was lost: the change may still complete,
     *     or new voters may remain as learners
     */
    public Promise<Membership> changeMembership(Membership target) {
        return part.node().guarded(group.changeMembership(target));
    }

    /**
     * Adds a voter, or promotes a learner.
     *
     * @param address where the leader first tries the node, as {@code host:port}. It is not needed if the node has
     *     contacted the leader. Once connected, the node's advertised address is stored with the membership
     * @return a promise with the same outcomes as that of {@link #changeMembership}
     * @throws IllegalArgumentException if the id or the address is malformed
     */
    public Promise<Membership> addMember(String node, Optional<String> address) {
        if (!node.matches(Storage.NAME_PATTERN)) {
            throw new IllegalArgumentException("a node id consists of 1 to 200 letters, digits, '.', '_' and '-'");
        }
        return change(members -> {
            if (members.voters().contains(node)) {
                throw new RpcError(ErrorCode.PRECONDITION_FAILED, node + " is already a member");
            }
            address.ifPresent(at -> part.node().peers().introduce(node, at));
            var voters = new ArrayList<>(members.voters());
            voters.add(node);
            return new Membership(voters, List.of(), without(members.learners(), node));
        });
    }

    /**
     * Removes a voter or a learner.
     *
     * @return a promise with the same outcomes as that of {@link #changeMembership}
     */
    public Promise<Membership> removeMember(String node) {
        return change(members -> {
            if (!members.all().contains(node)) {
                throw new RpcError(
                        ErrorCode.PRECONDITION_FAILED, node + " is not a member; the members are " + members.all());
            }
            return new Membership(without(members.voters(), node), List.of(), without(members.learners(), node));
        });
    }

    private static List<String> without(List<String> nodes, String node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    /** Derives a change from the members, which only a leader with no change in progress knows for certain. */
    private Promise<Membership> change(UnaryOperator<Membership> change) {
        if (!isRunning()) {
            return Group.failed(ErrorCode.TEMPORARILY_UNAVAILABLE, "this node is still reading its log");
        }
        var core = group.loaded().core;
        var members = core.membership();
        if (core.status().leadership().role() != RoleName.LEADER) {
            return changeMembership(members.latest()); // is refused with the name of the leader
        }
        if (!members.isSettled() || members.latest().isJoint()) {
            return Group.failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    "another membership change is in progress; try again when it has finished");
        }
        try {
            return changeMembership(change.apply(members.latest()));
        } catch (RpcError refusal) {
            return Group.failed(refusal.code(), refusal.text());
        }
    }

    /**
     * Returns the replicated addresses of the members by node id. It is empty on hosts without a real network.
     *
     * @throws IllegalStateException if the log is still being read
     */
    public SortedMap<String, String> addresses() {
        return group.gate().roster().addresses();
    }

    /**
     * Hands leadership to another voter (thesis §3.10).
     *
     * @return its name, once it leads. Failed when this node does not lead, or the other did not take over within an election timeout
     */
    public Promise<String> transferLeadership(String target) {
        return part.node().guarded(group.transferLeadership(target));
    }

    /** Whether the log was read: before that nothing is committed, and what is proposed fails. */
    public boolean isRunning() {
        return group.isRunning();
    }

    /**
     * Where the log of this node ended before its disk lost the end of it; {@link Position#START} if nothing is missing. The node takes what is missing
     * from the others, and neither leads nor helps one to lead that has less.
     */
    public Position lacksUpTo() {
        return isRunning() ? group.loaded().core.lacksUpTo() : Position.START;
    }

    /**
     * What an operator has to look after at this node, so that the group serves and loses nothing; empty if all is well. Each is a sentence that says what is wrong, and what to do. The log of the
     * node has told it too.
     */
    public List<String> problems() {
        var problems = new ArrayList<>(isRunning() ? group.gate().problems() : List.<String>of());
        group.disk
                .damages()
                .forEach(damage -> problems.add(damage + ". The next snapshot takes its place: look after the disk"));
        return problems;
    }

    /**
     * How the group stands at this node.
     *
     * @throws IllegalStateException when the log is still being read
     */
    public RaftStatus status() {
        return group.status();
    }

    /** How far the group is behind at this node. */
    public RaftLoad load() {
        return group.admission.load();
    }
}
