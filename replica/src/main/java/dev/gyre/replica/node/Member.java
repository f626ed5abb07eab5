package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.Promise;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.SimulationHooks;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.replicated.GroupAdmin;
import dev.gyre.raft.replicated.ReplicaFlags;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.Machine;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Codecs;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.ReplicatedState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One member of a replicated state machine. It assembles the parts, and routes requests and Raft's events to them.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 * @param <S> the class of the machine
 */
public final class Member<C, R, S extends Machine<C, R>> {
    /** The name of the Raft group, which is the one that the tools for logs assume. */
    static final String GROUP = "raft";

    private final Codecs<C, R> codecs;
    private final ReplicatedState<C, R, S> state;
    private final MemberSettings settings;
    private final RaftService<Entry> raft;
    private final Applier applier;
    private final Persistence persistence;
    private final HashComparison hashes;
    private final Leadership leadership;
    private final Watches watches;
    private final GroupAdmin admin;

    /**
     * Embeds Raft in a node, and starts to apply its log to {@code state}.
     *
     * @throws IOException if a machine on disk cannot report its last commit
     */
    public Member(
            NodeContext<ReplicaProtocol, Runnable> node,
            Codecs<C, R> codecs,
            ReplicatedState<C, R, S> state,
            MemberSettings settings)
            throws IOException {
        this.codecs = codecs;
        this.state = state;
        this.settings = settings;
        long recoveredIndex = state.recover();
        var options = options(node, settings.raft());
        var raft = RaftService.embed(node, options, event -> () -> onRaftEvent(event));
        var executor = new StateExecutor(node, raft::holdDelivery, state.isOnDisk());
        var applier = new Applier(raft, state, executor, SimulationHooks.of(node));
        var hashes = new HashComparison(node, raft, state, executor, settings.hashInterval());
        this.raft = raft;
        this.applier = applier;
        this.hashes = hashes;
        persistence = new Persistence(node, raft, state, executor, recoveredIndex, applier::restored);
        leadership = new Leadership(
                node,
                raft,
                applier,
                term -> new Leader(node, raft, applier, hashes, settings, term),
                options.proposals().timeout());
        watches = new Watches(node, state, executor, applier);
        admin = GroupAdmin.embed(node, raft, options, this::ownProblems);
        node.requireRoles(this::requiredRole);
        codecs.commands().prepare();
        codecs.replies().prepare();
    }

    private static RaftOptions<Entry> options(NodeContext<?, ?> node, RaftSettings settings) {
        var defaults = RaftOptions.Proposing.defaults();
        var timeout = Duration.ofNanos(
                Math.max(defaults.timeout().toNanos(), 2 * settings.timing().electionTimeoutMaxNanos()));
        // Requests are forwarded instead of entries, because only the leader may stamp an entry.
        var options = RaftOptions.of(Entry.class)
                .named(GROUP)
                .settings(settings)
                .proposals(new RaftOptions.Proposing(timeout, defaults.waitingMax(), false));
        return ReplicaFlags.isJoining(node.arguments()) ? options.members(Membership.NONE) : options;
    }

    private void onRaftEvent(RaftEvent<Entry> event) {
        admin.onEvent(event);
        switch (event) {
            case RaftEvent.Committed<Entry>(long index, long term, var entry, boolean here) -> {
                applier.apply(index, term, entry);
                persistence.delivered(index);
                if (entry.operation() instanceof Entry.Hash) {
                    hashes.compute(index);
                }
            }
            case RaftEvent.SnapshotRequested<Entry>(long index) -> persistence.snapshotRequested(index);
            case RaftEvent.LeaderChanged<Entry> changed -> {
                if (changed.role() == RoleName.LEADER) {
                    persistence.checkLeaderHasLog();
                }
                leadership.changed(changed);
            }
            case RaftEvent.MembershipChanged<Entry> changed -> hashes.membersChanged(changed.members());
            default -> throw new InvariantViolation("a replica that uses promises and streams has received " + event);
        }
    }

    // ---- requests

    private Role requiredRole(ReplicaProtocol request) {
        return switch (request) {
            case ReplicaProtocol.Submit submit ->
                codecs.roleOf(decode(submit.command())).orElse(Role.WRITE);
            case ReplicaProtocol.Query query ->
                codecs.roleOf(decode(query.command())).orElse(Role.READ);
            default -> Role.MEMBER;
        };
    }

    private C decode(Encoded command) {
        try {
            return command.decode(codecs.commands());
        } catch (IllegalArgumentException e) {
            throw new RpcError(
                    ErrorCode.MALFORMED_REQUEST,
                    "this is not a command of version " + state.supportedVersion() + " of the program: "
                            + e.getMessage());
        }
    }

    /** Handles a message from a client or from another member. */
    public void receive(Message<ReplicaProtocol> message, Network<ReplicaProtocol> network) {
        if (message.payload() instanceof ReplicaProtocol.StateHash hash) {
            hashes.receive(message.src(), hash);
            return;
        }
        boolean isFromClient = !(network.principal().orElse(null) instanceof Principal.Peer);
        serve(message.payload(), isFromClient).whenDone(outcome -> {
            switch (outcome) {
                case Outcome.Ok<ReplicaProtocol>(var reply) -> network.reply(message, reply);
                case Outcome.Failed<ReplicaProtocol>(var error) -> network.reply(message, error.code(), error.text());
                case Outcome.Unknown<ReplicaProtocol>(var error) -> network.reply(message, error.code(), error.text());
            }
        });
    }

    /** Serves a request of a client in this node. The callbacks of the promise must not throw. */
    public Promise<ReplicaProtocol> serve(ReplicaProtocol request) {
        try {
            return serve(request, true);
        } catch (RpcError refusal) {
            return Promise.of(Outcome.of(refusal));
        }
    }

    private Promise<ReplicaProtocol> serve(ReplicaProtocol request, boolean mayForward) {
        return switch (request) {
            case ReplicaProtocol.Submit(long session, long sequence, long acknowledged, var command) ->
                leadership.serve(
                        request,
                        mayForward,
                        leader -> leader.submit(new Entry.Command(
                                new SessionRequest(session, sequence, acknowledged),
                                codecs.versionOf(decode(command)),
                                command)));
            case ReplicaProtocol.OpenSession() ->
                leadership.serve(request, mayForward, leader -> leader.propose(new Entry.Open()));
            case ReplicaProtocol.CloseSession(long session) ->
                leadership.serve(request, mayForward, leader -> leader.propose(new Entry.Close(session)));
            case ReplicaProtocol.Query(var encoded) -> {
                var command = decode(encoded);
                yield applier.readCurrent(() -> state.query(command));
            }
            case ReplicaProtocol.Watch watch -> watches.serve(watch);
            case ReplicaProtocol.ProgramVersion() ->
                Promise.of(new Outcome.Ok<>(new ReplicaProtocol.ProgramVersionOk(settings.version())));
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        };
    }

    /** Returns a promise of the result of {@code reader} on a state that includes every acknowledged command. */
    public <T> Promise<T> read(Function<? super S, ? extends T> reader) {
        return applier.readCurrent(() -> state.read(reader));
    }

    // ---- status

    public RaftService<?> raft() {
        return raft;
    }

    public GroupAdmin admin() {
        return admin;
    }

    public Optional<String> leader() {
        return leadership.leaderId();
    }

    /** Registers a listener for the term in which this member leads and has caught up, starting with the current one. */
    public void onLeadership(Consumer<OptionalLong> listener) {
        leadership.onChange(listener);
        if (leadership.term().isPresent()) {
            listener.accept(leadership.term());
        }
    }

    private List<String> ownProblems() {
        return Stream.concat(persistence.problem().stream(), hashes.problems().stream())
                .toList();
    }

    /** Ends this member's work, when the node has handled its last event. */
    public void shutDown() {
        leadership.resign();
        persistence.shutDown();
    }
}
