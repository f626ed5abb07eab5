package dev.gyre.raft.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import dev.gyre.core.SimulationHooks;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.bootstrap.JoinProtocol;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.group.Group;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.shared.GroupCensus;
import dev.gyre.raft.shared.SharedResources;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.RaftWire.Beat;
import dev.gyre.raft.wire.RaftWire.RaftBeats;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeatAck;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The embedded service that hosts all Raft groups of a node. Their messages and timers arrive here, and never reach the
 * enclosing service.
 *
 * <p>It routes each message to the group that it names. At the end of a turn, after the groups have finished theirs, it
 * flushes what they share: the journal, the folder, the memory budget and the outbox. Its signals are actions to run;
 * see {@link EventLoop}.
 */
public final class GroupMultiplexer implements Service<RaftWire, Runnable> {
    private static final Logger log = LoggerFactory.getLogger(GroupMultiplexer.class);

    /** Messages for a group that this node does not have are logged once per group, for up to this many groups. */
    private static final int UNKNOWN_GROUPS_MAX = 100;

    private final NodeContext<RaftWire, Runnable> node;
    private final SharedResources shared;
    private final GroupLogs logs;
    private final LeaderBalancer balancer;
    private final LogScrubber scrubber;
    private final Drainer drainer;

    /** The groups in the order of their names. */
    private final Map<String, Group<?>> groups = new TreeMap<>();

    /** The same groups in a hash table, because every message needs a look-up. */
    private final Map<String, Group<?>> groupIndex = new LinkedHashMap<>();

    private final Map<String, JoinProtocol<?>> joinProtocols = new TreeMap<>();
    private final TreeSet<String> unknownGroups = new TreeSet<>();

    private GroupMultiplexer(NodeContext<RaftWire, Runnable> node, int manyGroups) {
        this.node = node;
        this.shared = SharedResources.create(node, new GroupCensus(manyGroups), this::flush);
        this.logs = new GroupLogs(node::storage, shared.loop(), shared.census(), shared.memoryBudget());
        this.balancer = new LeaderBalancer(shared.loop(), node::nodeIds);
        this.scrubber = new LogScrubber(shared.loop());
        this.drainer = new Drainer(shared.loop(), shared.liveness(), groups.values());
        node.beforeEnd(this::shutDown);
    }

    /**
     * Embeds Raft in a node that is being constructed.
     *
     * @param manyGroups see {@link GroupCensus#GroupCensus}
     * @throws IllegalArgumentException if Raft is already embedded in the node
     */
    public static GroupMultiplexer embed(NodeContext<?, ?> node, int manyGroups) {
        try {
            return node.embed(
                    RaftWire.class, (NodeContext<RaftWire, Runnable> own) -> new GroupMultiplexer(own, manyGroups));
        } catch (IllegalArgumentException e) {
            if (!String.valueOf(e.getMessage())
                    .contains(RaftWire.class.getName() + " and " + RaftWire.class.getName())) {
                throw e;
            }
            throw new IllegalArgumentException(
                    "Raft is already embedded in this node. For several groups, call RaftGroups.embed(node) once, and"
                            + " add each group to the result under a name of its own",
                    e);
        }
    }

    /** Returns the context of this embedded service. */
    public NodeContext<?, ?> node() {
        return node;
    }

    // ---- groups

    /** Returns the names of the groups in ascending order. */
    public List<String> names() {
        return List.copyOf(groups.keySet());
    }

    /**
     * Returns the group with the given name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public Group<?> group(String name) {
        var group = groupIndex.get(name);
        if (group == null) {
            throw new IllegalArgumentException("there is no group \"" + name + "\"; this node has " + groups.keySet());
        }
        return group;
    }

    /**
     * Adds a group; see {@code RaftGroups.add}.
     *
     * @param service the context of the service that receives the group's events
     */
    public <E, S> Group<E> add(
            NodeContext<?, S> service, RaftOptions<E> requested, Function<RaftEvent<E>, S> toSignal) {
        if (groups.containsKey(requested.group())) {
            throw new IllegalArgumentException("this node already has a group \"" + requested.group()
                    + "\"; choose another name with RaftOptions.named");
        }
        requested.codec().prepare();
        var options = new MessageSizeLimit(node.maxMessageBytes())
                .fit(SimulatedRaft.withEarlySnapshots(requested, SimulationHooks.of(service)));
        var signals = service.vitalSignals();
        Consumer<RaftEvent<E>> events = event -> signals.send(toSignal.apply(event));
        var members = options.members().orElseGet(() -> Membership.of(node.nodeIds()));
        return options.isAdmitting() ? addAdmitting(options, members, events) : addPlain(options, members, events);
    }

    /** Adds a group that starts as soon as its log has been read. */
    private <E> Group<E> addPlain(RaftOptions<E> options, Membership members, Consumer<RaftEvent<E>> events) {
        var storage = logs.open(options, members);
        var group = new Group<>(options, shared, events, this::leadershipChanged);
        storage.recovered().whenDone(state -> shared.loop().runVital(() -> group.start(storage, state.orThrow())));
        register(group);
        return group;
    }

    /** Adds a group that starts when its join protocol has determined how this node takes part. */
    private <E> Group<E> addAdmitting(RaftOptions<E> options, Membership members, Consumer<RaftEvent<E>> events) {
        var group = new Group<>(options, shared, events, this::leadershipChanged);
        var join = new JoinProtocol<>(node, shared.loop(), options, members, group, first -> logs.open(options, first));
        register(group);
        joinProtocols.put(group.name(), join);
        join.start(logs.exists(options), () -> logs.delete(group.name()));
        return group;
    }

    private void register(Group<?> group) {
        groups.put(group.name(), group);
        groupIndex.put(group.name(), group);
        shared.census().addGroup();
        balancer.add(group.name(), new BalancedGroup(group));
        logs.groupAdded();
        scrubber.add(group);
    }

    private void leadershipChanged() {
        balancer.leadershipChanged();
        drainer.leadershipChanged();
    }

    private record BalancedGroup(Group<?> group) implements LeaderBalancer.Replica {
        @Override
        public Notice.LeadershipChanged leadership() {
            return group.leadership();
        }

        @Override
        public boolean canTransferTo(String target) {
            var status = group.coreStatus();
            return status.membership().isVoter(target)
                    && status.members().stream()
                            .anyMatch(member -> member.id().equals(target)
                                    && member.matchIndex() == status.last().index());
        }

        @Override
        public void transferTo(String target) {
            group.transferLeadership(target);
        }
    }

    // ---- draining

    /** See {@code RaftGroups.drain}. */
    public Promise<List<String>> drain() {
        return drainer.drain();
    }

    /** See {@code RaftGroups.undrain}. */
    public void undrain() {
        drainer.undrain();
    }

    public boolean isDraining() {
        return shared.liveness().isDraining();
    }

    // ---- events

    @Override
    public void step(Event<RaftWire, Runnable> event, Network<RaftWire> network) {
        try {
            if (event instanceof Event.Signal<RaftWire, Runnable>(var action)) {
                action.run();
            } else if (event instanceof Event.Received<RaftWire, Runnable>(var message)) {
                if (!receive(message.src(), message.payload())
                        && message.body().msgId().isPresent()) {
                    network.reply(
                            message,
                            ErrorCode.PERMISSION_DENIED,
                            message.src() + " is not a member of this Raft group");
                }
            } else {
                groups.values().forEach(Group::handOverLeadership); // the input has ended
            }
        } catch (Exception e) {
            throw shared.loop().fatalIfUnexpected(e);
        }
    }

    /** Routes a message. Returns false if it is refused because its sender is not a member. */
    private boolean receive(String src, RaftWire wire) {
        if (shared.census().hasManyGroups()) {
            shared.liveness().heard(src);
        }
        return switch (wire) {
            case RaftWire.RaftTimeoutNow refused
            when isDraining() -> node.peers().isMember(src);
            case RaftWire.OfGroup message -> route(src, message);
            case RaftWire.OfEntrance message -> {
                var join = joinProtocols.get(message.group());
                yield join == null ? node.peers().isMember(src) : join.receive(src, message);
            }
            case RaftBeats(var beats, var incarnation, var slow, var draining) -> {
                boolean isMember = node.peers().isMember(src);
                if (isMember) {
                    shared.liveness().announced(src, incarnation == null ? 0 : incarnation, slow != null);
                    shared.liveness().announcedDraining(src, draining != null);
                    if (draining == null) {
                        balancer.heard(src);
                    } else {
                        balancer.heardDraining(src);
                    }
                }
                // Each group checks the sender itself, as it may be a leader that the group does not know yet.
                beats.forEach(beat -> routeBeat(src, beat));
                yield isMember;
            }
        };
    }

    private void routeBeat(String src, Beat beat) {
        var group = groupIndex.get(beat.group());
        if (group == null) {
            route(src, unpack(beat));
        } else {
            group.receiveBeat(src, beat, () -> route(src, unpack(beat)));
        }
    }

    private static RaftWire.OfGroup unpack(Beat beat) {
        return beat.commit() == null
                ? new RaftHeartbeatAck(beat.group(), beat.term(), beat.round())
                : new RaftHeartbeat(
                        beat.group(), beat.term(), beat.commit(), beat.round(), beat.id(), null, beat.silent());
    }

    private boolean route(String src, RaftWire.OfGroup message) {
        var join = joinProtocols.get(message.group());
        if (join != null && join.intercepts(src, message)) {
            return true;
        }
        var group = groupIndex.get(message.group());
        if (group != null) {
            return group.receive(src, message);
        }
        boolean isMember = node.peers().isMember(src);
        if (isMember && unknownGroups.size() < UNKNOWN_GROUPS_MAX && unknownGroups.add(message.group())) {
            log.warn(
                    "{}: dropping messages from {} for the unknown group {}; this node has {}",
                    node.nodeId(),
                    src,
                    message.group(),
                    groups.keySet());
        }
        return isMember;
    }

    private void flush() {
        logs.flush();
        shared.memoryBudget().relieve(node::nowNanos);
        shared.outbox().flush();
    }

    private Promise<?> shutDown(boolean receivesMessages) {
        var done = GracefulShutdown.start(shared.loop(), groups.values(), receivesMessages);
        done.whenDone(outcome -> logs.writeThrough());
        return done;
    }
}
