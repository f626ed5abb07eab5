package dev.gyre.raft;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Farewell;
import dev.gyre.core.Internal;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.StorageException;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.group.Group;
import dev.gyre.raft.node.Embedding;
import dev.gyre.raft.node.GroupMultiplexer;
import dev.gyre.raft.node.Placement;
import dev.gyre.raft.shared.GroupCensus;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;

/**
 * Several Raft groups in one node, each with its own members, leader and log. Use it to shard a replicated state. A
 * node with a single group needs only {@link RaftService#embed}.
 *
 * <pre>{@code
 * Shards(NodeContext<Msg, ShardEvent> node) {
 *     groups = RaftGroups.embed(node);
 *     addShard("east");
 *     addShard("west");
 * }
 *
 * private void addShard(String name) {
 *     var options = RaftOptions.of(Op.class).named(name);
 *     var raft = groups.add(options, event -> new ShardEvent(name, event));
 *     shards.put(name, new Shard(raft));
 * }
 * }</pre>
 *
 * <p>Entries of different groups are not ordered relative to each other. The groups share the node's resources, so that
 * many idle groups cost little more than one. Their heartbeats to a peer travel in one message. With 8 or more groups,
 * they share one fsync per turn, and idle groups stop sending heartbeats. With 32 or more, leadership is balanced over
 * the nodes, which may undo a {@link RaftService#transferLeadership}.
 *
 * <p>The set of groups is not stored or replicated. The application has to add a group at each of its members, and
 * again after every restart; {@link #storedNames} lists the groups that the node has files of. A group may have any
 * subset of the nodes as its {@linkplain RaftOptions#members(Membership) members}, and the other nodes need not know of
 * it. Groups can be added, {@linkplain #stop stopped} and {@linkplain #delete deleted} while the node runs. Calls for one
 * name take effect in the order in which they are made, so there is no need to wait for a promise before the next call.
 *
 * <p>This class is not thread-safe. Call its methods only on the node's thread.
 *
 * @param <S> the type of the enclosing service's signals
 */
public final class RaftGroups<S> {
    private final NodeContext<?, S> service;
    private final Embedding embedding;
    private final GroupMultiplexer multiplexer;

    RaftGroups(NodeContext<?, S> service, Embedding embedding) {
        this.service = service;
        this.embedding = embedding;
        this.multiplexer = embedding.multiplexer();
    }

    /**
     * Embeds Raft in a node, with no groups yet. Call this in the service's factory.
     *
     * <p>A node has one Raft transport, which every embedding shares, so this method and {@link RaftService#embed} may be
     * called several times, in any order. The names of groups must be unique in the node. Each result lists and controls
     * only the groups that were added through it; {@link #drain} concerns the whole node.
     *
     * @param node the context of the enclosing service, which receives the events of the groups
     * @throws IllegalStateException if the node is already running
     */
    public static <S> RaftGroups<S> embed(NodeContext<?, S> node) {
        return embed(node, GroupCensus.MANY_GROUPS);
    }

    /** Embeds Raft with another threshold for the optimizations for many groups, so that tests can reach them. */
    static <S> RaftGroups<S> embed(NodeContext<?, S> node, int manyGroups) {
        return new RaftGroups<>(node, Embedding.in(node, manyGroups));
    }

    /**
     * Returns a view of the same groups for another service that is embedded in the same node. A group that is added
     * through the view delivers its events to that service. All views list the same groups, and names must be unique among them.
     *
     * @param other the context of the other service
     */
    public <T> RaftGroups<T> in(NodeContext<?, T> other) {
        return new RaftGroups<>(other, embedding);
    }

    /** Returns the names of the groups that were added here and are not stopped, in ascending order, as a copy. */
    public List<String> names() {
        return embedding.names();
    }

    /**
     * Returns the names of the groups that have a log in this node's folder, in ascending order, whether they are
     * running, stopped, or have not been added since the node started. Groups that are being deleted are left out,
     * and so are those that another {@linkplain #embed embedding} has added by now.
     */
    public List<String> storedNames() {
        return embedding.storedNames();
    }

    /**
     * Returns this node's {@linkplain RaftService#status view} of a group, or an empty result if the group is not
     * {@linkplain RaftService#isRunning running} yet.
     *
     * @throws IllegalArgumentException if this node has no group of that name
     */
    public Optional<RaftStatus> status(String group) {
        var named = embedding.group(group);
        return named.isRunning() ? Optional.of(named.status()) : Optional.empty();
    }

    /**
     * Returns how far this node is behind in a group, as {@link RaftService#load} does.
     *
     * @throws IllegalArgumentException if this node has no group of that name
     */
    public RaftLoad load(String group) {
        return embedding.group(group).load();
    }

    /**
     * Returns the members of a group that are alive, as {@link RaftService#liveMembers} does.
     *
     * @throws IllegalArgumentException if this node has no group of that name
     */
    public SortedSet<String> liveMembers(String group) {
        return embedding.group(group).liveMembers();
    }

    /**
     * Drains this node, so that it leads nothing, for example before maintenance. The node hands over every group that
     * it leads, stops campaigning, and refuses transfers of leadership. The other nodes do not choose it when they
     * balance their leaders or shut down. It continues to vote, to replicate, and to serve proposals and reads as a
     * follower. This lasts until {@link #undrain} or a restart, and also applies to groups that are added later.
     *
     * <p>Draining never costs a group its availability. A node stays the leader as long as no other voter is alive and
     * not draining. If a group has had no leader for five election timeouts, for example because only this node has the
     * latest entries, the node campaigns after all, and hands over again as soon as it can.
     *
     * <p>The promise fails with one of these codes. After the first two, the node is still draining.
     *
     * <ul>
     *   <li>{@link ErrorCode#PRECONDITION_FAILED} if all that remains are groups whose only voter is this node;
     *   <li>{@link ErrorCode#TEMPORARILY_UNAVAILABLE} if no group could be handed over for ten election timeouts;
     *   <li>{@link ErrorCode#ABORT} if {@link #undrain} was called first.
     * </ul>
     *
     * @return a promise of the names of the groups that were handed over, which succeeds when this node leads none
     */
    public Promise<List<String>> drain() {
        return multiplexer.node().guarded(multiplexer.drain());
    }

    /**
     * Registers a task that needs the groups when the node shuts down gracefully. They go on working as usual until the
     * task has finished or {@linkplain Farewell#farewellTimeout timed out}, and only then hand over their leadership and
     * refuse proposals. Call this method from the service's factory.
     */
    public void beforeShutdown(Farewell task) {
        multiplexer.beforeShutdown(task);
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
     * Changes the members of a group, for code that administers groups by name. This node must be the leader of that
     * group.
     *
     * @return a promise with the outcomes of {@link RaftService#changeMembership}
     * @throws IllegalArgumentException if this node has no group of that name
     */
    public Promise<Membership> changeMembership(String group, Membership target) {
        return multiplexer.node().guarded(embedding.group(group).changeMembership(target));
    }

    /**
     * Passes the leadership of a group to a voter, as {@link RaftService#transferLeadership(String)} does.
     *
     * @hidden
     * @since 0.6.0
     */
    @Internal
    public Promise<String> transferLeadership(String group, String target) {
        return multiplexer.node().guarded(embedding.group(group).transferLeadership(target));
    }

    /**
     * Adds a group to this node and opens its log, or creates the log if there is none. This may be called in the
     * service's factory or later, while the node is running. Until a node has added a group, it drops that group's
     * messages, and to the other members it appears to be down.
     *
     * <p>If a group of this name is still being stopped or deleted, the log is opened when that has finished. Damage is
     * then not reported by this method, but stops the node.
     *
     * @param options the options of the group, with a {@linkplain RaftOptions#named name} that is unique in this node
     * @param toSignal wraps each event of the group in a signal of the enclosing service. An event does not name its
     *     group, so the signal usually should.
     * @return the handle for proposals, reads and snapshots. The group may not be {@linkplain RaftService#isRunning
     *     running} yet.
     * @throws IllegalArgumentException if this node already has a group of that name
     * @throws StorageException if the stored log is damaged beyond repair, is incomplete, or belongs to another node or
     *     group; the message names the file and the offset
     */
    public <E> RaftService<E> add(RaftOptions<E> options, Function<RaftEvent<E>, S> toSignal) {
        return new RaftService<>(embedding, embedding.add(service, options, toSignal, null));
    }

    /**
     * Adds a group like {@link #add}, whose founders are not known yet.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    @SuppressWarnings("exports")
    public <E> RaftService<E> addPlaced(
            RaftOptions<E> options, Function<RaftEvent<E>, S> toSignal, Placement placement) {
        return new RaftService<>(embedding, embedding.add(service, options, toSignal, placement));
    }

    /**
     * Returns whether a name belongs to another {@linkplain #embed embedding} of this node.
     *
     * @hidden
     * @since 0.5.0
     */
    @Internal
    public boolean isTaken(String group) {
        return embedding.isTaken(group);
    }

    /**
     * Returns a handle of the group that {@code options} names, and first {@linkplain #add adds} the group if this node
     * does not have it. An existing group keeps its options, and its events keep going where they went.
     *
     * @param options must have the same type of values as those of an existing group; this is not checked
     * @throws StorageException as {@link #add} does
     */
    @SuppressWarnings("unchecked") // a codec does not reveal the type of its values
    public <E> RaftService<E> addIfAbsent(RaftOptions<E> options, Function<RaftEvent<E>, S> toSignal) {
        return embedding
                .find(options.group())
                .map(group -> new RaftService<>(embedding, (Group<E>) group))
                .orElseGet(() -> add(options, toSignal));
    }

    /**
     * {@linkplain RaftService#acknowledge Acknowledges} a problem with results in all running groups of {@link #names}.
     *
     * @return a promise of whether any of them had that problem, which never fails
     * @since 0.5.0
     */
    public Promise<Boolean> acknowledge(RaftProblem code) {
        var each = names().stream()
                .map(name -> embedding.group(name).results().acknowledge(code))
                .toList();
        return multiplexer
                .node()
                .guarded(Promise.all(each).map(outcomes -> outcomes.stream().anyMatch(Outcome::orThrow)));
    }

    /**
     * Stops a group at this node, and keeps its files, so that it resumes when it is {@linkplain #add added} again. The
     * node remains a member, and to the others it appears to be down.
     *
     * <p>The group disappears from {@link #names}, the metrics and the node's readiness immediately. If this node is the
     * leader, it hands over. Open proposals and reads get about a second to finish, and the rest are reported as failed
     * or unknown. Events continue to arrive until the promise completes; the last {@link RaftEvent.LeaderChanged} reports
     * a follower without a leader. A {@linkplain RaftService#holdDelivery hold} or a snapshot that is being written
     * delays the promise.
     *
     * <p>The group's handles remain safe to use, and never refer to a later group of the same name. They are no longer
     * {@linkplain RaftService#isRunning running}, fail proposals, reads and administrative requests, ignore snapshots,
     * and return the last status. An error of the disk stops the node.
     *
     * @return a promise of whether this node had the group. It succeeds when the service has handled all events of the
     *     group and the files are closed, and never fails.
     * @throws IllegalArgumentException if another {@linkplain #embed embedding} has added the group
     */
    public Promise<Boolean> stop(String group) {
        return multiplexer.node().guarded(embedding.stop(group));
    }

    /**
     * Deletes a group at this node: {@linkplain #stop stops} it if it is running, and removes its log, its snapshots and
     * its share of the journal. It also deletes a group that is stopped, or has not been added since the node started.
     * Files that the service has written itself are not touched. If the node crashes before the promise completes, the
     * group is afterwards either intact or gone.
     *
     * <p>No other node is affected. To delete a group for good, call this at every member. To move a replica away,
     * {@linkplain RaftService#removeMember remove} this node from the group first.
     *
     * <p>A group that is added under the same name afterwards starts on an empty folder. If the other members still have
     * the old group, it joins that, and does not vote until it has made up for what it has forgotten. If they have all
     * deleted it, they found a new group. If the name is reused while a member with the old group is unreachable, that
     * member is kept out of the new group, and reports this in {@link RaftService#problems} until it deletes the old one.
     *
     * @return a promise of whether this node had the group or files of it. It succeeds when the deletion is durable, and
     *     never fails.
     * @throws IllegalArgumentException if another {@linkplain #embed embedding} has added the group
     */
    public Promise<Boolean> delete(String group) {
        return multiplexer.node().guarded(embedding.delete(group));
    }

    /**
     * Returns the groups of all embeddings of the node.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("exports")
    public GroupMultiplexer multiplexer() {
        return multiplexer;
    }
}
