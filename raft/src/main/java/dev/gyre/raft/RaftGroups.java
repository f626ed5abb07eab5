package dev.gyre.raft;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.SimulationHooks;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.storage.LogFileNames;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.MemoryLog;
import dev.gyre.raft.storage.RaftLog;
import dev.gyre.raft.storage.RaftLogSettings;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.ProposalCodec;
import dev.gyre.raft.wire.RaftWire;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Several Raft groups in one node, each with its own members, leader and log. They share the links between nodes: heartbeats of all groups travel
 * together, and those of idle groups stop, so that many idle groups cost little more than one.
 *
 * @param <S> the signals of the service around
 */
public final class RaftGroups<S> {
    private final NodeContext<?, S> around;
    private final GroupMultiplexer part;

    private RaftGroups(NodeContext<?, S> around, GroupMultiplexer part) {
        this.around = around;
        this.part = part;
    }

    /** Makes a node ready for groups. To be called once, while the node's service is made; a node with a single group needs only {@link RaftService#embed}. */
    public static <S> RaftGroups<S> embed(NodeContext<?, S> node) {
        try {
            return new RaftGroups<>(node, node.embed(RaftWire.class, GroupMultiplexer::new));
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

    /** For tests: with this many groups they share their syncs. */
    static <S> RaftGroups<S> embed(NodeContext<?, S> node, int journaledFrom) {
        return new RaftGroups<>(node, node.embed(RaftWire.class, part -> new GroupMultiplexer(part, journaledFrom)));
    }

    /** The same groups for another part of the node: what is added to these tells that part. */
    public <T> RaftGroups<T> in(NodeContext<?, T> other) {
        return new RaftGroups<>(other, part);
    }

    /** The names of the groups at this node, in order. */
    public List<String> names() {
        return part.names();
    }

    /**
     * How a group stands at this node; empty as long as it does not take part, since its log is being read or the others have not let it in.
     *
     * @throws IllegalArgumentException when there is no group of that name
     */
    public Optional<RaftStatus> status(String group) {
        var named = part.group(group);
        return named.isRunning() ? Optional.of(named.status()) : Optional.empty();
    }

    /**
     * How far a group is behind at this node.
     *
     * @throws IllegalArgumentException when there is no group of that name
     */
    public RaftLoad load(String group) {
        return part.group(group).admission.load();
    }

    /**
     * Changes who takes part in a group: {@link RaftService#changeMembership}, for who looks after all groups of a node.
     *
     * @throws IllegalArgumentException when there is no group of that name
     */
    public Promise<Membership> changeMembership(String group, Membership target) {
        return part.node().guarded(part.group(group).changeMembership(target));
    }

    /**
     * Adds a group.
     *
     * @param toSignal what the group has to tell, as a signal of the service around
     * @throws IllegalArgumentException when there is a group of that name
     * @throws dev.gyre.core.StorageException when the log on the disk is damaged, incomplete or another's: names file and offset
     */
    public <E> RaftService<E> add(RaftOptions<E> options, Function<RaftEvent<E>, S> toSignal) {
        part.requireFree(options.group());
        options.codec().prepare();
        var fitting = new MessageSizeLimit(part.node().maxMessageBytes())
                .fit(SimulatedRaft.withEarlySnapshots(options, SimulationHooks.of(around)));
        var signals = around.vitalSignals();
        Consumer<RaftEvent<E>> events = event -> signals.send(toSignal.apply(event));
        return new RaftService<>(
                part, fitting.isAdmitting() ? addAdmitting(fitting, events) : addOpened(fitting, events));
    }

    /** Adds a group that starts as soon as its log is read. */
    private <E> Group<E> addOpened(RaftOptions<E> options, Consumer<RaftEvent<E>> events) {
        var log = open(options, first(options));
        var group = new Group<>(options, part, events);
        log.recovered().whenDone(state -> part.vital(() -> group.start(log, state.orThrow())));
        part.add(group);
        return group;
    }

    /** Adds a group that starts when it is known how this node takes part. */
    private <E> Group<E> addAdmitting(RaftOptions<E> options, Consumer<RaftEvent<E>> events) {
        var group = new Group<>(options, part, events);
        var entrance = new GroupBootstrapOrJoin<>(part, group, first(options), members -> open(options, members));
        part.add(group);
        part.add(options.group(), entrance);
        var files = part.files(options.group());
        Supplier<Stream<String>> ofLog = () -> files.list().stream().filter(LogFileNames::isOfLog);
        boolean hasLog =
                options.durability().isDurable() && ofLog.get().findAny().isPresent();
        entrance.begin(hasLog, () -> ofLog.get().forEach(files::delete));
        return group;
    }

    private Membership first(RaftOptions<?> options) {
        return options.members().orElseGet(() -> Membership.of(part.node().nodeIds()));
    }

    private <E> LogStorage<Proposal<E>> open(RaftOptions<E> options, Membership members) {
        if (!options.durability().isDurable()) {
            return new MemoryLog<>(members);
        }
        var owner = options.group() + "/" + part.node().nodeId();
        var settings = options.durability().logOf(owner, members);
        if (part.hasManyGroups()) {
            settings = new RaftLogSettings(owner, settings.segmentBytes(), 0, members); // nobody waits for its syncs
        }
        return RaftLog.open(part.files(options.group()), settings, new ProposalCodec<>(options.codec()));
    }
}
