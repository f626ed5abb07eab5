package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.disk.FileTrees;
import dev.gyre.core.log.LogText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.AdministeredGroup;
import dev.gyre.raft.admin.NodeAdmin;
import dev.gyre.raft.catalogue.Catalogue;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.State;
import dev.gyre.raft.group.GroupProblems;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.membership.NodeChanges;
import dev.gyre.replica.Machine;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.EntryFormat;
import dev.gyre.replica.state.MachineStorage;
import dev.gyre.replica.state.Program;
import dev.gyre.replica.wire.Wire;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The replicas of one node: a main group, and any number of further ones. It routes messages to their members. */
public final class ReplicaNode {
    private static final Logger log = SafeLogger.of(ReplicaNode.class);

    /** The name of the main Raft group, which is the one that the tools for logs assume. */
    private static final String MAIN_GROUP = "raft";

    private static final String MACHINE_FOLDER = "machine";

    private final NodeContext<ReplicaProtocol, Runnable> node;
    private final SteadyClock clock;
    private final OwnerNames owners = new OwnerNames();
    private final Requests requests;

    /** The members by their names in requests. A thread that closes their machines reads it after the node has ended. */
    private final SortedMap<String, Member<?, ?, ?>> members = Collections.synchronizedSortedMap(new TreeMap<>());

    /** The groups whose machines are still open, although they have been told to stop. */
    private final SortedSet<String> stopping = new TreeSet<>();

    /** For each further group in {@link #members}, the promise that its machine has been closed. */
    private final SortedMap<String, Promise<Boolean>> ends = new TreeMap<>();

    private @Nullable RaftGroups<Runnable> groups;
    private @Nullable NodeAdmin admin;
    private @Nullable Catalogue catalogue;

    /** Embeds the protocol of Java clients in a node that is being constructed. */
    public ReplicaNode(NodeContext<ReplicaProtocol, Runnable> node) {
        this.node = node;
        clock = new SteadyClock(node);
        requests = new Requests(node, this::member, this::refusalIfDropped, owners);
        node.<Wire, Void, Service<Wire, Void>>embed(Wire.class, part -> requests::step);
        node.requireRoles(request -> member(Wire.MAIN).roleOf(request));
    }

    // ---- groups

    /** Starts the main group, while the node is being constructed. */
    public <C, R, S extends Machine<C, R>> Member<C, R, S> startMain(
            Program<C, R, S> program, MemberSettings settings) {
        var host = new Member.Host() {
            @Override
            public RaftService<Entry> addRaft(RaftOptions<Entry> options, Consumer<RaftEvent<Entry>> events) {
                var raft = RaftService.embed(node, options, event -> () -> events.accept(event));
                groups = raft.groupsIn(node);
                catalogue = new Catalogue(node, raft, ReplicaNode.this::stopAndDelete);
                return raft;
            }

            @Override
            public AdministeredGroup administer(
                    RaftService<?> raft, RaftOptions<?> options, Supplier<List<Problem>> problems) {
                admin = NodeAdmin.embed(node, raft, options, () -> withFurtherProblems(problems.get()));
                admin.main().followedBy(catalogue()::followed);
                nodeChanges().useHosting(catalogue());
                return admin.main();
            }
        };
        return start(Wire.MAIN, host, options(MAIN_GROUP, Optional.empty(), program, settings), program, settings);
    }

    /**
     * Starts a further group.
     *
     * @param founders the members with which the group is founded, unless they are those of the main group
     * @throws IllegalArgumentException if the name is malformed or in use
     */
    public <C, R, S extends Machine<C, R>> Member<C, R, S> start(
            String name, Optional<List<String>> founders, Program<C, R, S> program, MemberSettings settings) {
        var options = options(name, founders, program, settings);
        requireUnused(name);
        var host = new Member.Host() {
            @Override
            public RaftService<Entry> addRaft(RaftOptions<Entry> options, Consumer<RaftEvent<Entry>> events) {
                return catalogue()
                        .add(
                                options,
                                founders,
                                () -> members.containsKey(name) && member(name).hasServed(),
                                event -> {
                                    if (members.containsKey(name)) { // otherwise its machine could not be opened
                                        events.accept(event);
                                    }
                                });
            }

            @Override
            public AdministeredGroup administer(
                    RaftService<?> raft, RaftOptions<?> options, Supplier<List<Problem>> problems) {
                var group = admin().add(raft, options, problems);
                group.checkNewcomersBy(newcomer -> catalogue().requireHosted(name, newcomer));
                return group;
            }
        };
        try {
            var member = start(name, host, options, program, settings);
            ends.put(name, new Promise<>());
            return member;
        } catch (RuntimeException e) {
            admin().remove(name);
            catalogue().stop(name);
            throw e;
        }
    }

    private void requireUnused(String name) {
        catalogue().checkName(name);
        if (members.containsKey(name)) {
            throw new IllegalArgumentException(
                    node.nodeId() + " is running a group \"" + name + "\": close its replica first");
        }
    }

    private RaftOptions<Entry> options(
            String name, Optional<List<String>> founders, Program<?, ?, ?> program, MemberSettings settings) {
        var defaults = RaftOptions.Proposing.defaults();
        var timeout = Duration.ofNanos(Math.max(
                defaults.timeout().toNanos(), 2 * settings.raft().timing().electionTimeoutMaxNanos()));
        // Requests are forwarded instead of entries, because only the leader may stamp an entry.
        var options = RaftOptions.of(new EntryFormat(program.codecs().commands()))
                .named(name)
                .settings(settings.raft())
                .proposals(new RaftOptions.Proposing(timeout, defaults.waitingMax(), false));
        if (founders.isPresent()) {
            return options.members(
                    founders.get().contains(node.nodeId()) ? Membership.of(founders.get()) : Membership.NONE);
        }
        return options;
    }

    private Optional<Path> machineFolder(String address) {
        var name = address.equals(Wire.MAIN) ? MACHINE_FOLDER : MACHINE_FOLDER + "-" + address;
        return node.storage().folder().map(folder -> folder.resolve(name));
    }

    private <C, R, S extends Machine<C, R>> Member<C, R, S> start(
            String address,
            Member.Host host,
            RaftOptions<Entry> options,
            Program<C, R, S> program,
            MemberSettings settings) {
        boolean isSimulated = !SimulationHooks.of(node).equals(SimulationHooks.NONE);
        var storage = MachineStorage.open(program, machineFolder(address), isSimulated);
        try {
            var member = new Member<>(
                    node, host, clock, owners, address, options, program, storage, settings, this::hasSeveralGroups);
            members.put(address, member);
            return member;
        } catch (IOException e) {
            throw new UncheckedIOException("the machine cannot continue from its last commit: " + e.getMessage(), e);
        } finally {
            if (!members.containsKey(address) && storage.state() instanceof State.OnDisk opened) {
                closeQuietly(opened);
            }
        }
    }

    private RaftGroups<Runnable> groups() {
        return Objects.requireNonNull(groups);
    }

    public Catalogue catalogue() {
        return Objects.requireNonNull(catalogue);
    }

    public NodeChanges nodeChanges() {
        return admin().main().nodeChanges().orElseThrow();
    }

    private NodeAdmin admin() {
        return Objects.requireNonNull(admin);
    }

    /** Stops a further group at this node, and keeps its files. */
    public Promise<Boolean> stop(Member<?, ?, ?> member) {
        var name = member.address();
        if (!member.equals(members.get(name)) || !stopping.add(name)) {
            return ended(member);
        }
        admin().remove(name);
        return Promises.andThen(catalogue().stop(name), stopped -> member.stop())
                .map(closed -> {
                    stopping.remove(name);
                    members.remove(name);
                    Objects.requireNonNull(ends.remove(name)).complete(new Outcome.Ok<>(true));
                    return true;
                });
    }

    /** Returns a promise that a further group has stopped, because it was closed or dropped. */
    public Promise<Boolean> ended(Member<?, ?, ?> member) {
        var end = member.equals(members.get(member.address())) ? ends.get(member.address()) : null;
        return end == null ? Promises.ok(false) : end;
    }

    private Promise<Boolean> stopAndDelete(String name) {
        var member = members.get(name);
        return member == null ? deleteFiles(name) : Promises.andThen(stop(member), stopped -> stopAndDelete(name));
    }

    /** Deletes this node's replica of a further group that is not running, and returns a promise of whether it had a log. */
    public Promise<Boolean> delete(String name) {
        return Promises.andThen(
                deleteFiles(name), hadLog -> catalogue().discarded(name).map(recorded -> hadLog));
    }

    private Promise<Boolean> deleteFiles(String name) {
        requireUnused(name);
        var folders = machineFolder(name).stream()
                .flatMap(folder -> Stream.of(folder, MachineStorage.metadataFolder(folder)))
                .toList();
        // A log without its machine is refused at the start, whereas a machine without its log could pass for new.
        Promise<Boolean> machine = folders.isEmpty() ? Promises.ok(true) : node.background(() -> deleteAll(folders));
        return Promises.andThen(
                machine,
                deleted -> members.containsKey(name)
                        ? Promises.unavailable(RaftProblem.GROUP_STARTING.problem(
                                "the group \"" + name + "\" was started while it was being deleted"))
                        : groups().delete(name));
    }

    private static boolean deleteAll(List<Path> folders) throws IOException {
        for (var folder : folders) {
            FileTrees.delete(folder);
        }
        return true;
    }

    /** Returns whether the calling thread, which may be any, is running code of a machine or a reader of one. */
    public boolean isInsideMachine() {
        return Engine.isInsideTask(admin().main().node());
    }

    /** Returns the names of the further groups that have a log at this node. */
    public List<String> storedGroups() {
        return groups().storedNames().stream()
                .filter(name -> !name.equals(MAIN_GROUP) && !name.equals(Catalogue.GROUP))
                .toList();
    }

    /** Adds the further groups that do not serve to the problems of the main group, which operators look at. */
    private List<Problem> withFurtherProblems(List<Problem> own) {
        var problems = new ArrayList<>(own);
        problems.addAll(catalogue().problems());
        var byGroup = new TreeMap<String, List<Problem>>();
        // A member that has stopped because of its machine reports that itself.
        var running = new TreeSet<>(groups().names());
        members.forEach((name, member) -> {
            if (!name.equals(Wire.MAIN) && member.leader().isEmpty() && running.contains(name)) {
                byGroup.put(
                        name,
                        List.of(RaftProblem.NO_LEADER.problem(node.nodeId()
                                + " knows no leader. If this lasts, check that a majority of its members has added it."
                                + " A new group may also wait until all nodes run")));
            }
        });

        storedGroups().stream()
                .filter(name -> !running.contains(name) && !members.containsKey(name))
                .forEach(name -> byGroup.put(
                        name,
                        List.of(RaftProblem.GROUP_STOPPED.problem("it has files at " + node.nodeId()
                                + ", but is not running there. Add it again, or delete it"))));
        problems.addAll(GroupProblems.merge(byGroup));
        return problems;
    }

    // ---- messages

    private Member<?, ?, ?> member(String name) {
        var member = members.get(name.equals(MAIN_GROUP) ? Wire.MAIN : name);
        if (member == null) {
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.UNKNOWN_GROUP.problem(node.nodeId() + " has no group \"" + LogText.truncate(name)
                            + "\": check the name, or ask another node"));
        }
        return member;
    }

    /** Returns the reply to any request for a group that has been dropped, unless the program is adding its successor. */
    public Optional<Promise<Wire>> refusalIfDropped(String name) {
        return catalogue().isDropped(name) && (!members.containsKey(name) || stopping.contains(name))
                ? Optional.of(catalogue().refuseDropped(name))
                : Optional.empty();
    }

    /** Handles a message of the public protocol, which is for the main group. */
    public void receive(Message<ReplicaProtocol> message, Network<ReplicaProtocol> network) {
        requests.receive(message, network);
    }

    /** Returns the function that serves one client in this node, for any one group. Any thread may call this. */
    public Function<Wire.Request, Promise<Wire>> newLocalServer() {
        return new LocalBinding(this::member)::serve;
    }

    // ---- the end of the node

    /** Commits and closes the machines, when the node has handled its last event. */
    public void shutDown() {
        List.copyOf(members.values()).forEach(Member::shutDown);
    }

    /** Closes the machines that are still open, after the node has ended or has failed to start. For any thread. */
    public void close() {
        List.copyOf(members.values()).forEach(member -> closeQuietly(member::close));
    }

    private static void closeQuietly(Closeable machine) {
        try {
            machine.close();
        } catch (IOException e) {
            log.warn("the machine could not be closed", e);
        }
    }

    private boolean hasSeveralGroups() {
        var names = nodeChanges().groupNames();
        return names.size() > (names.contains(Catalogue.GROUP) ? 2 : 1);
    }
}
