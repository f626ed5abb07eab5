package dev.gyre.raft;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.StorageException;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.node.GroupMultiplexer;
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
 * again after every restart. A group cannot be removed from a running node. To retire one, stop adding it at startup;
 * its files, whose names start with the group's name and a dot, remain in the node's folder.
 *
 * <p>This class is not thread-safe. Call its methods only on the node's thread.
 *
 * @param <S> the type of the enclosing service's signals
 */
public final class RaftGroups<S> {
    private final NodeContext<?, S> service;
    private final GroupMultiplexer multiplexer;

    private RaftGroups(NodeContext<?, S> service, GroupMultiplexer multiplexer) {
        this.service = service;
        this.multiplexer = multiplexer;
    }

    /**
     * Embeds Raft in a node, with no groups yet. Call this once, in the service's factory.
     *
     * @param node the context of the enclosing service, which receives the events of the groups
     * @throws IllegalArgumentException if Raft is already embedded in the node, by this method or by
     *     {@link RaftService#embed}
     * @throws IllegalStateException if the node is already running
     */
    public static <S> RaftGroups<S> embed(NodeContext<?, S> node) {
        return embed(node, GroupCensus.MANY_GROUPS);
    }

    /** Embeds Raft with another threshold for the optimizations for many groups, so that tests can reach them. */
    static <S> RaftGroups<S> embed(NodeContext<?, S> node, int manyGroups) {
        return new RaftGroups<>(node, GroupMultiplexer.embed(node, manyGroups));
    }

    /**
     * Returns a view of the same groups for another service that is embedded in the same node. A group that is added
     * through the view delivers its events to that service. This lets a library add groups of its own, although Raft
     * can be embedded only once. All views list the same groups, and names must be unique among them.
     *
     * @param other the context of the other service
     */
    public <T> RaftGroups<T> in(NodeContext<?, T> other) {
        return new RaftGroups<>(other, multiplexer);
    }

    /** Returns the names of all groups that have been added at this node, in ascending order. The list is a copy. */
    public List<String> names() {
        return multiplexer.names();
    }

    /**
     * Returns this node's {@linkplain RaftService#status view} of a group, or an empty result if the group is not
     * {@linkplain RaftService#isRunning running} yet.
     *
     * @throws IllegalArgumentException if this node has no group of that name
     */
    public Optional<RaftStatus> status(String group) {
        var named = multiplexer.group(group);
        return named.isRunning() ? Optional.of(named.status()) : Optional.empty();
    }

    /**
     * Returns how far this node is behind in a group, as {@link RaftService#load} does.
     *
     * @throws IllegalArgumentException if this node has no group of that name
     */
    public RaftLoad load(String group) {
        return multiplexer.group(group).load();
    }

    /**
     * Returns the members of a group that are alive, as {@link RaftService#liveMembers} does.
     *
     * @throws IllegalArgumentException if this node has no group of that name
     */
    public SortedSet<String> liveMembers(String group) {
        return multiplexer.group(group).liveMembers();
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
        return multiplexer.node().guarded(multiplexer.group(group).changeMembership(target));
    }

    /**
     * Adds a group to this node and opens its log, or creates the log if there is none. This may be called in the
     * service's factory or later, while the node is running. Until a node has added a group, it drops that group's
     * messages, and to the other members it appears to be down.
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
        return new RaftService<>(multiplexer, multiplexer.add(service, options, toSignal));
    }
}
