package dev.gyre.raft;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Internal;
import dev.gyre.core.NodeContext;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.ResultPolicy;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.StorageException;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.group.Group;
import dev.gyre.raft.group.GroupInternals;
import dev.gyre.raft.group.MembershipEditor;
import dev.gyre.raft.node.Embedding;
import dev.gyre.raft.node.GroupMultiplexer;
import dev.gyre.raft.node.SimulatedRaft;
import dev.gyre.raft.shared.GroupCensus;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.storage.SnapshotWriter;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/**
 * A replicated log, embedded in a node. A value that is proposed at any node of a group is, once committed, delivered
 * to every node of the group in the same order.
 *
 * <p>The service that embeds Raft, called the <i>enclosing service</i>, owns the state machine. It calls
 * {@link #propose} to request a change, and changes its state only when it receives {@link RaftEvent.Committed}. Raft
 * handles its own messages, timers and files; the enclosing service sees only {@link RaftEvent}s, which arrive in its
 * {@code step} method as signals, that is, as events from within the node.
 *
 * <pre>{@code
 * Counter(NodeContext<Msg, RaftEvent<Op>> node) {
 *     raft = RaftService.embed(node, Op.class);
 * }
 * // …
 * private void receive(Message<Msg> message, Network<Msg> network) {
 *     if (message.payload() instanceof Msg.Add(long delta)) {
 *         raft.propose(new Op(message.request(), delta));
 *     } else {
 *         // …
 *     }
 * }
 *
 * private void onRaftEvent(RaftEvent<Op> event, Network<Msg> network) {
 *     switch (event) {
 *         case Committed(var index, var term, var op, var here) -> {
 *             total += op.delta();
 *             if (here) {
 *                 network.reply(op.client(), new Msg.Total(total));
 *             }
 *         }
 *         // …
 *     }
 * }
 * }</pre>
 *
 * <p>A complete service also answers proposals that failed or have an unknown outcome, provides snapshots, and restores
 * them. {@code dev.gyre.replica.Replica} does all of that for a plain state machine. For more than one
 * group in a node, use {@link RaftGroups}.
 *
 * <h2>Guarantees</h2>
 *
 * <p>A group makes progress while a majority of its voters is running and connected. In a durable group, a committed
 * entry is never lost as long as the disks keep what they have synced. The state machine is not stored, unless it
 * {@linkplain #persistsItself persists itself}: after a restart, the service receives the latest snapshot and then the
 * committed entries that follow it. Applying an entry must therefore be deterministic, and its side effects may be
 * repeated.
 *
 * <h2>Lifecycle</h2>
 *
 * <p>A group may still be reading its log when {@code embed} returns; see {@link #isRunning}. It runs until the node
 * stops, or until it is stopped through {@link RaftGroups}. When the node shuts down gracefully, a leader first hands over its
 * leadership. The node waits about a second for open proposals and reads, and then reports the rest as failed or
 * unknown.
 *
 * <h2>Threads</h2>
 *
 * <p>This class is not thread-safe. Call its methods only on the node's thread: in the service's factory, in its
 * {@code step} method, or in the callback of a promise. Events are delivered and promises are completed on that thread
 * too. No method waits for another node. A returned promise may already be complete, typically when the request was
 * refused. Only snapshot writers and readers may run on another thread. Whether they do depends on the <i>host</i>,
 * which is the runtime that runs the node: the simulator has neither threads nor a real network.
 *
 * @param <E> the type of the replicated values, which must not be modified after they have been proposed
 */
public final class RaftService<E> {
    private final Embedding embedding;
    private final GroupMultiplexer multiplexer;
    private final NodeContext<?, ?> node;
    private final Group<E> group;

    RaftService(Embedding embedding, Group<E> group) {
        this.embedding = embedding;
        this.multiplexer = embedding.multiplexer();
        this.node = multiplexer.node();
        this.group = group;
    }

    /**
     * Embeds a Raft group with the {@linkplain RaftOptions#of(Class) default options} in a node. The group is durable,
     * is named {@code raft}, and initially has all nodes of the cluster as voters. Call this once, in the service's
     * factory.
     *
     * @param node the context of the enclosing service, whose signals are the group's events
     * @param records the type of the values: a record or a sealed interface of records, which is stored as JSON
     * @throws IllegalArgumentException if the node already has a group named {@code raft}, as it does with a
     *     {@code Replica}, or if the type cannot be stored as JSON
     * @throws IllegalStateException if it is called after the service's factory has returned
     * @throws StorageException if the stored log is damaged beyond repair, is incomplete, or belongs to another node or
     *     group; the message names the file and the offset
     */
    public static <M, E> RaftService<E> embed(NodeContext<M, RaftEvent<E>> node, Class<E> records) {
        return embed(node, RaftOptions.of(records), Function.identity());
    }

    /**
     * Embeds a Raft group with the given options in a node. Call this in the service's factory. The group
     * may share the node with jobs, a {@code Replica} and other groups, which may be embedded before or after it.
     *
     * <pre>{@code
     * var options = RaftOptions.of(Op.class).named("counter");
     * raft = RaftService.embed(node, options, Signal.FromRaft::new);
     * }</pre>
     *
     * <p>In a simulation, this also allows the simulator to inject membership changes into the group, unless
     * the node has a job or has embedded Raft before.
     *
     * @param node the context of the enclosing service
     * @param toSignal wraps each event in a signal of the enclosing service, so that the service can have other signals
     *     too
     * @throws IllegalArgumentException if the node already has a group of that name
     * @throws IllegalStateException if it is called after the service's factory has returned
     * @throws StorageException if the stored log is damaged beyond repair, is incomplete, or belongs to another node or
     *     group; the message names the file and the offset
     */
    public static <M, S, E> RaftService<E> embed(
            NodeContext<M, S> node, RaftOptions<E> options, Function<RaftEvent<E>, S> toSignal) {
        var embedding = Embedding.in(node, GroupCensus.MANY_GROUPS);
        var group = embedding.add(node, options, toSignal, null);
        if (embedding.isFirst()) {
            SimulationHooks.of(node)
                    .administer(new SimulatedRaft(embedding.multiplexer().node(), group));
        }
        return new RaftService<>(embedding, group);
    }

    /**
     * Proposes a value for the log. Any member may propose. By default, a node that is not the leader forwards the
     * value to the leader, and waits for one to be elected if necessary.
     *
     * <p>This method returns immediately. Later, this node receives exactly one of these events for the proposal,
     * unless it crashes first:
     *
     * <ul>
     *   <li>{@link RaftEvent.Committed} with {@code here} set, which marks a proposal of this node: the value is
     *       committed, and every member applies it.
     *   <li>{@link RaftEvent.ProposalFailed}: the value has not been committed and never will be. This happens, for
     *       example, if the value is too large, if no leader is found within the {@linkplain RaftOptions.Proposing
     *       proposal timeout} (two seconds by default), or if this node is {@linkplain #load overloaded}, not a member,
     *       short of {@linkplain RaftProblem#DISK_FULL disk space} together with too many others,
     *       or not {@linkplain #isRunning running}.
     *   <li>{@link RaftEvent.ProposalUnknown}: the value may or may not be committed. If it is, it is delivered like
     *       the proposal of another node, without {@code here}.
     * </ul>
     *
     * <p>The event carries the value and no other identifier, so put whatever you need to answer the client into the
     * value. Each call adds the value to the log at most once. The proposals of one turn, that is, one iteration of the
     * node's event loop, are batched into one write. Proposals that are open at the same time may be committed in a
     * different order than they were made, if the network loses or reorders messages.
     *
     * @throws IllegalArgumentException if the codec cannot encode the value, or cannot decode what it has encoded; no
     *     event follows in that case
     */
    public void propose(E entry) {
        recommendLeader();
        group.propose(entry);
    }

    /** A node with several groups has no single leader, so its clients are left where they are. */
    private void recommendLeader() {
        var leadership = group.leadership();
        if (leadership.role() != RoleName.LEADER && multiplexer.hasOneGroup()) {
            leadership.leader().ifPresent(node.peers()::recommendNode);
        }
    }

    /**
     * Proposes a value like {@link #propose}, and returns the outcome as a promise. No
     * {@link RaftEvent.ProposalFailed} or {@link RaftEvent.ProposalUnknown} event is delivered for it.
     *
     * <p>The promise succeeds right after the enclosing service has handled the entry's {@link RaftEvent.Committed}
     * event, which has {@code here} set, and before it handles the next event. Its callback therefore sees the state
     * that this entry has produced. If the callback throws an exception, the node answers the current request with it;
     * see {@link NodeContext#guarded}.
     *
     * @return a promise of the entry's index. If the value will never be committed, it fails with one of the codes of
     *     {@link #code}. If the value may or may not be committed, the outcome is {@link dev.gyre.core.Outcome.Unknown}
     *     with {@link ErrorCode#TIMEOUT}.
     * @throws IllegalArgumentException if the codec cannot encode the value, or cannot decode what it has encoded
     */
    public Promise<Long> submit(E entry) {
        recommendLeader();
        return Promise.fallible(node.guarded(group.submit(entry)));
    }

    /**
     * Pauses delivery until {@code until} completes, with any outcome. This provides backpressure for a state machine
     * that applies entries on another thread. Call it while handling the event that starts such work.
     *
     * <p>Events are delivered in rounds of limited size, and the rest of the current round still arrives. After that,
     * no entry, membership change or snapshot request is delivered, no snapshot is read or restored, and no
     * {@link #read} succeeds, as long as any hold is open. Failed and unknown proposals and
     * {@link RaftEvent.LeaderChanged} are still reported, ahead of the waiting entries.
     *
     * <p>The node continues to vote and to replicate. The time of a hold counts as time spent applying entries, so a
     * node whose state machine cannot keep up {@linkplain #load refuses proposals}.
     */
    public void holdDelivery(Promise<?> until) {
        group.holdDelivery(until);
    }

    /**
     * Returns the error code to send to the client whose proposal failed. Both codes tell the client that nothing was
     * done.
     *
     * @return {@link ErrorCode#MALFORMED_REQUEST} if the value is too large, so that a retry would fail at any node,
     *     and otherwise {@link ErrorCode#TEMPORARILY_UNAVAILABLE}
     */
    public ErrorCode code(RaftEvent.ProposalFailed<E> failed) {
        return group.isTooLarge(failed.entry()) ? ErrorCode.MALFORMED_REQUEST : ErrorCode.TEMPORARILY_UNAVAILABLE;
    }

    /**
     * Starts a linearizable read. The returned promise succeeds when the enclosing service has applied every entry that
     * was committed before this call. Read the local state in its callback:
     *
     * <pre>{@code
     * raft.read().whenOk(index -> network.reply(message, new Msg.Total(total)));
     * }</pre>
     *
     * <p>Any member can serve a read, and nothing is written to the log. This is the ReadIndex protocol (Raft thesis
     * §6.4): a follower asks the leader for its commit index, and the leader confirms with a majority that it is still
     * the leader. All reads of one turn share that exchange. By default, this does not depend on clocks. If
     * {@linkplain RaftSettings#leaseDrift leases} are enabled, the leader skips the confirmation while it holds one.
     *
     * <p>If the read fails or the callback throws an exception, and the service was handling a
     * request when it called this method, the node answers that request with the error. See
     * {@link NodeContext#guarded}.
     *
     * @return a promise of a log index up to which the state is current; the state may include later entries too. It
     *     fails with {@link ErrorCode#TEMPORARILY_UNAVAILABLE} if this node is not a member or is shutting down, if too
     *     many reads are waiting, or if the read cannot be served within the {@linkplain RaftOptions.Proposing proposal
     *     timeout}. Its outcome is never unknown. A read that is started before the group is {@linkplain #isRunning
     *     running} waits until it is.
     */
    public Promise<Long> read() {
        return Promise.fallible(node.guarded(group.read()));
    }

    /**
     * Provides a snapshot of the state machine, so that the group can discard the log up to {@code index}. Call this in
     * response to {@link RaftEvent.SnapshotRequested}, or at any other time. The snapshot is written in the background
     * on hosts with threads. It is ignored if the group already has one that is at least as recent.
     *
     * @param index the index of the last entry that the state includes, taken from {@link RaftEvent.SnapshotRequested}
     *     or from the last {@link RaftEvent.Committed} that was applied
     * @param state the serialized state, which must not be modified afterwards
     * @throws IllegalArgumentException if the entry at {@code index} has not been delivered yet, or the group is not
     *     running
     */
    public void snapshot(long index, byte[] state) {
        group.snapshot(index, SnapshotWriter.of(state));
    }

    /**
     * Provides a snapshot of the state machine as a stream, which may be of any length. It has the same effect as
     * {@link #snapshot(long, byte[])}.
     *
     * <pre>{@code
     * case SnapshotRequested(var index) -> {
     *     long frozen = total;
     *     raft.snapshot(index, out -> new DataOutputStream(out).writeLong(frozen));
     * }
     * }</pre>
     *
     * <p>On hosts with threads, the writer runs on another thread while the node continues to apply entries. It must
     * therefore write from a copy of the state, or from an immutable one. An exception from the writer stops the node.
     * If the disk has no room, the group keeps its log and asks again later.
     *
     * <p>One snapshot is written at a time. The writer is never called if a later snapshot is provided while it is
     * waiting, or if the group already has a snapshot that is at least as recent.
     *
     * @param index the index of the last entry that the state includes
     * @return a promise of {@code index} that completes when the writer is no longer needed, so that its copy of the
     *     state can be released. It never fails, and it does not mean that the snapshot is durable yet.
     * @throws IllegalArgumentException if the entry at {@code index} has not been delivered yet, or the group is not
     *     running
     */
    public Promise<Long> snapshot(long index, SnapshotWriter writer) {
        return node.guarded(group.snapshot(index, writer));
    }

    /**
     * Registers a streaming reader for snapshots. When one is registered, {@link RaftEvent.RestoreSnapshot} events are
     * not delivered; {@code consumer} is called in their place. A snapshot of 2 GiB or more can be restored only in
     * this way.
     *
     * <pre>{@code
     * raft.restoreBy(in -> new DataInputStream(in).readLong(), restored -> total = restored);
     * }</pre>
     *
     * <p>Call this right after {@code embed} or {@link RaftGroups#add}, in the same factory or step, so that it applies
     * to the snapshot from which the group starts. A later call applies to the snapshots that are read after it.
     *
     * @param reader builds a new state from the bytes of a snapshot; it need not read them to the end. On hosts with
     *     threads it runs on another thread, so it must not touch the current state. An exception from it stops the
     *     node.
     * @param consumer replaces the current state with the new one. It runs on the node's thread, before the entries
     *     that follow the snapshot are delivered.
     */
    public <T> void restoreBy(SnapshotReader<T> reader, Consumer<? super T> consumer) {
        group.restoreBy(reader, (state, index) -> consumer.accept(state));
    }

    /**
     * Registers a streaming reader for snapshots like {@link #restoreBy}, for a service that needs to know the index of
     * the last entry that a snapshot includes.
     *
     * @param consumer receives the new state and that index
     */
    public <T> void restoreWithIndexBy(SnapshotReader<T> reader, ObjLongConsumer<? super T> consumer) {
        group.restoreBy(reader, consumer);
    }

    /**
     * Declares that the state machine keeps its state in files of its own, such as a database. A restart then neither
     * replays nor copies the state. Call this once, together with {@link #restoreBy}, right after {@code embed} or
     * {@link RaftGroups#add}. The service then has these duties:
     *
     * <ul>
     *   <li>It stores the index of each {@link RaftEvent.Committed} entry atomically with the entry's effects.
     *   <li>It answers {@link RaftEvent.SnapshotRequested} by syncing its files and calling {@link #persisted}.
     *       That includes what it has read at its start, which a killed process may have left unsynced.
     *   <li>It answers each call of {@code checkpointNeeded}, immediately or later, with one call of
     *       {@link #snapshot(long, SnapshotWriter)} at the index that it has applied. This checkpoint must include that
     *       index. It is sent to the members that need it, and is then deleted.
     *   <li>It restores snapshots so that a crash leaves the old state, the new one, or an empty one with index 0. A
     *       {@code SnapshotRequested} follows each restore, and the answer lets the group delete the snapshot.
     * </ul>
     *
     * <p>Entries are delivered only when this node's log has them durably. The node stops with a
     * {@link StorageException} if the log was cut after {@code appliedIndex}, which means that the machine's files were
     * deleted or rolled back. It also stops if it finds that the group has not committed {@code appliedIndex}. A node
     * that has lost only its log cannot tell whether the group is still the same, and stops with
     * {@link RaftProblem#STATE_ORIGIN_UNKNOWN}. Prefer {@link #persistsItself(long, long, Runnable)}, which checks that.
     *
     * @param appliedIndex the index of the last entry whose effects are in the machine's files, or 0. No entry
     *     or snapshot at or below it is delivered.
     * @param checkpointNeeded runs on the node's thread, in order with the events, when this node is the leader and a
     *     member needs entries that have been discarded
     * @throws IllegalArgumentException if {@code appliedIndex} is negative, or is positive in a group that is not
     *     durable
     * @throws IllegalStateException if it has been called before, or if entries have already been delivered
     */
    public void persistsItself(long appliedIndex, Runnable checkpointNeeded) {
        persistsItself(appliedIndex, 0, checkpointNeeded);
    }

    /**
     * Declares a state machine like {@link #persistsItself(long, Runnable)}, and names the group that its files belong
     * to. A node that has lost its log then stops with {@link RaftProblem#FOREIGN_STATE} instead of joining or
     * founding another group, whose entries would be applied to the wrong state.
     *
     * <pre>{@code
     * raft.persistsItself(state.index, state.groupNumber, this::checkpoint);
     * }</pre>
     *
     * @param groupNumber the {@link #groupNumber} that was stored with {@code appliedIndex}, or 0 if there is none
     * @since 0.4.0
     */
    public void persistsItself(long appliedIndex, long groupNumber, Runnable checkpointNeeded) {
        group.persistsItself(appliedIndex, groupNumber, checkpointNeeded);
    }

    /**
     * Returns the random number that distinguishes this group from others of the same name, for
     * {@link #persistsItself(long, long, Runnable)}. Once an entry or a snapshot has been delivered, only
     * {@code raft-recover} changes it. It is 0 if the group has none.
     *
     * @throws IllegalStateException if the log is still being read
     * @since 0.4.0
     */
    public long groupNumber() {
        return group.number();
    }

    /**
     * Reports that a state machine that {@linkplain #persistsItself persists itself} has synced the effects of all
     * entries up to {@code index}, so that the group may discard them. Call this in response to
     * {@link RaftEvent.SnapshotRequested}. It is cheap enough to be called after every sync; the
     * log is cut only when a snapshot is due.
     *
     * @param index the index of a {@link RaftEvent.Committed} or {@link RaftEvent.SnapshotRequested} event, or of a
     *     restored snapshot. After any restart, the service must pass at least this index to {@code persistsItself}.
     * @throws IllegalArgumentException if the entry at {@code index} has not been delivered yet
     * @throws IllegalStateException if {@code persistsItself} has not been called
     */
    public void persisted(long index) {
        group.persisted(index);
    }

    /**
     * Changes the members of the group to {@code target} by joint consensus (Raft thesis §4.3). Only the leader accepts
     * a change, and only one at a time; the request is not forwarded.
     *
     * <p>New members must have been started with {@link Membership#NONE} as their
     * {@linkplain RaftOptions#members(Membership) initial members}. New voters first catch up as learners. The change
     * is aborted if that exceeds the {@linkplain Timing#catchUpTimeoutNanos catch-up timeout}, or if a majority of the
     * target's voters does not answer the leader. A leader that is not a voter in {@code target} hands over its
     * leadership after the change.
     *
     * <p>The promise fails with one of these codes:
     *
     * <ul>
     *   <li>{@link ErrorCode#TEMPORARILY_UNAVAILABLE} if this node is not the leader, or if another change or a
     *       leadership transfer is in progress;
     *   <li>{@link ErrorCode#PRECONDITION_FAILED} if {@code target} is joint, has no voter, or equals the current
     *       membership;
     *   <li>{@link ErrorCode#ABORT} if the change was aborted.
     * </ul>
     *
     * <p>The promise completes with {@link dev.gyre.core.Outcome.Unknown} if this node loses its leadership during the
     * change. The next leader may still complete it, or the new voters may remain as learners; check {@link #status}.
     *
     * @return a promise of the new membership, which succeeds when that is committed
     */
    public Promise<Membership> changeMembership(Membership target) {
        return Promise.fallible(node.guarded(group.changeMembership(target)));
    }

    /**
     * Adds a voter to the group, or promotes a learner to a voter. This is a {@linkplain #changeMembership membership
     * change}, so it must be called at the leader, and a new node must have been started with {@link Membership#NONE}.
     *
     * @param node the id of the node: 1 to 200 letters, digits, {@code .}, {@code _} and {@code -}
     * @param address the {@code host:port} at which the leader first tries to reach the node. It may be empty if the
     *     node has already contacted the leader, or on a host without a real network. Once they are connected, the
     *     address that the node advertises is stored with the membership.
     * @return a promise with the outcomes of {@link #changeMembership}. It fails with
     *     {@link ErrorCode#PRECONDITION_FAILED} if the node is already a voter.
     * @throws IllegalArgumentException if the id or the address is malformed
     */
    public Promise<Membership> addMember(String node, Optional<String> address) {
        return new MembershipEditor(this.node, group).add(node, address);
    }

    /**
     * Removes a voter or a learner from the group. This is a {@linkplain #changeMembership membership change}, so it
     * must be called at the leader, which may remove itself. The removed node keeps running and keeps its files, but
     * fails all proposals and reads once it has learned of its removal.
     *
     * @return a promise with the outcomes of {@link #changeMembership}. It fails with
     *     {@link ErrorCode#PRECONDITION_FAILED} if the node is not a member or is the only voter.
     */
    public Promise<Membership> removeMember(String node) {
        return new MembershipEditor(this.node, group).remove(node);
    }

    /**
     * Returns the replicated {@code host:port} addresses of the members by node id, as far as this node knows them. The
     * map is a copy. It is empty on hosts without a real network.
     *
     * @throws IllegalStateException if the group is not {@linkplain #isRunning running}
     */
    public SortedMap<String, String> addresses() {
        return group.addresses();
    }

    /**
     * Transfers leadership from this node to another voter (Raft thesis §3.10). The leader brings {@code target} up to
     * date and asks it to start an election. Proposals that reach the leader during the transfer fail, and may be
     * retried.
     *
     * <p>The promise fails with one of these codes:
     *
     * <ul>
     *   <li>{@link ErrorCode#TEMPORARILY_UNAVAILABLE} if this node is not the leader, or if another transfer or a
     *       membership change is in progress;
     *   <li>{@link ErrorCode#PRECONDITION_FAILED} if {@code target} is this node or is not a voter;
     *   <li>{@link ErrorCode#ABORT} if {@code target} did not take over within the longest election timeout (a
     *       distant one is given three round trips, up to six such timeouts), or if
     *       another node won the election.
     * </ul>
     *
     * @return a promise of {@code target}, which succeeds when this node learns that {@code target} has become the
     *     leader
     */
    public Promise<String> transferLeadership(String target) {
        return Promise.fallible(node.guarded(group.transferLeadership(target)));
    }

    /**
     * Drains this node, so that it leads nothing, for example before maintenance. This concerns all groups of the node;
     * see {@link RaftGroups#drain} for the details and the outcomes.
     *
     * @return a promise of the names of the groups that were handed over
     */
    public Promise<List<String>> drain() {
        return node.guarded(multiplexer.drain());
    }

    /** Lets this node lead again after {@link #drain}. It has no effect on a node that is not draining. */
    public void undrain() {
        multiplexer.undrain();
    }

    /** Returns whether {@link #drain} has been called since the node started, and not undone by {@link #undrain}. */
    public boolean isDraining() {
        return multiplexer.isDraining();
    }

    /**
     * Returns the ids of the voters and learners that are alive, as far as this node knows. It may be called at any
     * member, and sends no message.
     *
     * <ul>
     *   <li>The leader counts a member as alive unless it has left a heartbeat unanswered for the longest election
     *       timeout, 300 ms by default. A member that lags behind is alive; one that has stopped the group is not.
     *   <li>A follower returns what the leader has reported with its latest heartbeat.
     *   <li>A node that hears no leader returns itself and the members that it has heard from within that timeout, except
     *       its last leader.
     * </ul>
     *
     * <p>The result is a hint for placing work and for monitoring. A member that is missing may be running, but slow or
     * cut off from the leader, so the result must not decide who owns a resource.
     *
     * @return a new set, which is empty if the group is not {@linkplain #isRunning running}
     */
    public SortedSet<String> liveMembers() {
        return group.liveMembers();
    }

    /**
     * Returns whether the group has started at this node: its log has been read and, if the group
     * {@linkplain RaftOptions#admitting admits new nodes by itself}, the node has founded or joined it. Until then,
     * proposals fail, reads wait, and no entries are delivered. Once true, the result stays true until the group
     * is stopped through {@link RaftGroups}.
     *
     * <p>It does not mean that a leader is known or that the state is up to date. A successful {@link #read} proves
     * both.
     */
    public boolean isRunning() {
        return group.isRunning();
    }

    /**
     * Returns the position up to which this node has to fetch entries that it may once have acknowledged, or
     * {@link Position#START} if there are none or the group is not running. Entries are missing in this sense after
     * damage to the disk, or after a start on an empty or outdated folder; a follower that merely lags lacks none.
     * Until it has them, the node does not campaign, and does not vote for a candidate whose log ends before this
     * position. This keeps a node that has lost entries from electing a leader that lacks a committed one.
     */
    public Position lacksUpTo() {
        return group.lacksUpTo();
    }

    /**
     * Returns the conditions at this node that need an operator's attention, or an empty list if there are none. Each
     * element says what is wrong and what to do; it is meant for people, not for parsing. Examples are a damaged file,
     * lost entries, an entry that cannot be decoded, and a peer that belongs to another group of the same name. The
     * mere absence of a leader is not reported here.
     */
    public List<String> problems() {
        return findings().stream().map(Problem::text).toList();
    }

    /**
     * Returns the {@link #problems} with their codes, which are those of {@link RaftProblem} and {@link NodeProblem}.
     *
     * @since 0.4.0
     */
    public List<Problem> findings() {
        return group.findings();
    }

    /**
     * Sets which problems with results stop this node. By default, all of them do. The flag {@code --accept-findings} accepts further codes.
     *
     * <p>Call this right after {@code embed} or {@link RaftGroups#add}, in the same factory or step. The members of a group
     * may have different policies.
     *
     * @since 0.5.0
     */
    public void setResultPolicy(ResultPolicy policy) {
        group.results().setPolicy(policy);
    }

    /**
     * Removes a problem with results from this node's {@link #findings}. Until then, a problem whose impact
     * {@linkplain dev.gyre.core.ResultImpact#needsAcknowledgement needs an acknowledgement} outlasts its cause and, in a
     * durable group, restarts. It returns if it occurs again. Other members are not affected.
     *
     * @return a promise of whether the {@linkplain #isRunning running} group had that problem, which succeeds when the
     *     acknowledgement is durable, and never fails
     * @since 0.5.0
     */
    public Promise<Boolean> acknowledge(RaftProblem code) {
        return node.guarded(group.results().acknowledge(code));
    }

    /**
     * Returns this node's current view of the group: its role, term, log indices, members and counters. No other node
     * is consulted, so the view may be out of date. In particular, a node that reports itself as the leader may have
     * been deposed, or may not have applied all committed entries yet.
     *
     * @throws IllegalStateException if the group is not {@linkplain #isRunning running}
     */
    public RaftStatus status() {
        return group.status();
    }

    /**
     * Returns how far this node is behind in applying committed entries, and how much memory its logs use. The node
     * refuses proposals while its backlog would take more than a quarter of the {@linkplain RaftOptions.Proposing
     * proposal timeout} to apply. It also refuses them while its logs fill half of its
     * {@linkplain NodeContext#memoryBytes memory}, which on a real host is the maximum heap size.
     */
    public RaftLoad load() {
        return group.load();
    }

    /**
     * Returns the operations that only the engine of replicated state machines uses.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("exports")
    public GroupInternals internals() {
        return new GroupInternals(group);
    }

    /**
     * Lets the simulated operator change the members of this group, together with those of the node's other groups on which
     * this method is called. It has no effect outside a simulation.
     *
     * @hidden
     * @since 0.5.0
     */
    @Internal
    public void administerInCohort() {
        multiplexer.administerInCohort(group);
    }

    /**
     * Declares that Gyre itself manages the state of this group. A simulation then does not compare its snapshots, and a
     * graceful stop does not ask for one. Its proposals may use the reserve of the disk.
     *
     * @hidden
     * @since 0.5.0
     */
    @Internal
    public void declareOwnState() {
        group.sampleSnapshotsBy(Optional.empty());
        group.allowUseOfReserve();
        group.storeAtStopBy(() -> Promise.of(new Outcome.Ok<>(false)));
    }

    /**
     * Returns the groups of the same embedding, to which {@code service} can add further ones.
     *
     * @hidden
     */
    @Internal
    public <S> RaftGroups<S> groupsIn(NodeContext<?, S> service) {
        return new RaftGroups<>(service, embedding);
    }
}
