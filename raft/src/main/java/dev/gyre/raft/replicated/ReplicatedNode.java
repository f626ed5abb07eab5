package dev.gyre.raft.replicated;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.codec.Json;
import dev.gyre.core.explain.Inspector;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.core.types.Immutability;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftEvent.Committed;
import dev.gyre.raft.RaftEvent.ProposalFailed;
import dev.gyre.raft.RaftEvent.ProposalUnknown;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.adapter.CommandCodec;
import dev.gyre.raft.adapter.ControlCodec;
import dev.gyre.raft.adapter.RecordState;
import dev.gyre.raft.admin.AdministeredGroup;
import dev.gyre.raft.admin.NodeAdmin;
import dev.gyre.raft.comparison.ComparedMember;
import dev.gyre.raft.comparison.HashComparison;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.engine.Attempt;
import dev.gyre.raft.engine.Checksum;
import dev.gyre.raft.engine.Control;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.ReplyDigest;
import dev.gyre.raft.engine.StateQuota;
import dev.gyre.raft.engine.TypeShape;
import dev.gyre.raft.group.Promises;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A service that runs one replica of a {@link StateMachine}. Start the same service on several nodes, usually three or
 * five. They form a Raft group, which serves clients as long as a majority of the nodes can reach each other. It is for
 * a service with a protocol of its own, such as a Maelstrom workload. Applications are better served by
 * {@code dev.gyre.replica.Replica}, which runs on the same engine, and also applies each command exactly once.
 *
 * <pre>{@code
 * sealed interface Msg {
 *     record Add(long amount) implements Msg {}
 *
 *     record Read() implements Msg {}
 *
 *     record Value(long value) implements Msg {}
 * }
 *
 * record Counter(AtomicLong sum) implements StateMachine<Msg> {
 *     @Override
 *     public boolean isRead(Msg request) {
 *         return request instanceof Msg.Read;
 *     }
 *
 *     @Override
 *     public Msg serve(Msg request) {
 *         return new Msg.Value(request instanceof Msg.Add(var amount) ? sum.addAndGet(amount) : sum.get());
 *     }
 * }
 *
 * static ReplicatedNode<Msg, Counter> replica(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
 *     return new ReplicatedNode<>(node, Msg.class, Counter.class, new Counter(new AtomicLong()));
 * }
 * }</pre>
 *
 * <p><b>Requests.</b> A client may call any member. A write is appended to the log, and is answered once it is
 * committed and the called node has applied it. A {@linkplain StateMachine#isRead read} writes nothing: the node
 * confirms with the leader that it is up to date, and answers from its own state. Requests are therefore linearizable.
 * An acknowledged write survives crashes, provided that the host stores the node's files on disk.
 *
 * <p><b>Errors.</b> In addition to the errors of the state machine, a client may receive:
 * <ul>
 *   <li>{@link ErrorCode#TEMPORARILY_UNAVAILABLE} if there is no leader or the group is overloaded. Nothing was done,
 *       and the request can be retried.
 *   <li>{@link ErrorCode#TIMEOUT} if the outcome of a write is unknown. The node does not propose it again and does not
 *       recognize a retry, so a write that the client repeats may be applied twice. Make such writes idempotent, or
 *       embed a {@link RaftService} and use {@link dev.gyre.raft.session.Sessions}.
 *   <li>{@link ErrorCode#ABORT} if the state exceeds its {@linkplain ReplicaFlags quota}, or the disks are full.
 *   <li>{@link ErrorCode#MALFORMED_REQUEST} if the write is larger than a log entry may be, by default 1 MiB.
 * </ul>
 *
 * <p><b>Snapshots.</b> The node stores the state when the log has grown and when it stops gracefully, and restores it after a
 * restart. If the state could not be restored exactly, the node logs an error, keeps its log and continues to serve. The state is
 * encoded and decoded on a background thread. Meanwhile the node keeps its leadership, votes and replicates. It
 * also applies writes and answers reads if the state can be frozen; see {@link StateMachine#copyForSnapshot}.
 *
 * <p><b>Divergence.</b> The members compare their replies, and once a minute their states. One that differs from the majority stops
 * serving with {@code state-diverged}, and repairs itself from the others. One that gives other replies after a restart than it gave
 * before stops serving with {@code replies-changed}.
 *
 * <p><b>Access control.</b> A request without a {@link dev.gyre.core.Requires} annotation requires the read role if it
 * is a read, and otherwise the write role.
 *
 * <p><b>Administration.</b> Every replica also serves the {@link Admin}, {@link Maintenance} and {@link Replicas}
 * protocols, and reads the {@link ReplicaFlags} of its node.
 *
 * <p>The constructors and all methods must be called on the node's thread.
 *
 * @param <M> the sealed interface of the requests and replies
 * @param <S> the record that holds the state
 */
public class ReplicatedNode<M, S extends StateMachine<M>> implements Service<M, RaftEvent<Command<M>>> {
    /** A pass over the state is too costly for each entry, and a divergence lasts until it is found. */
    private static final Duration HASH_INTERVAL = Duration.ofMinutes(1);

    private final String group;
    private final ControlCodec<M> codec;
    private final UnaryOperator<M> asLogged;
    private final RecordState<M, S> state;
    private final StateQuota quota;
    private final RaftService<Command<M>> raft;
    private final AdministeredGroup admin;
    private final Engine engine;
    private final SimulationHooks hooks;
    private final Inspector inspector;
    private final JsonRecords<M> replies;
    private final ReplyDigest digest;
    private final HashComparison hashes;

    /** The last entry that the state includes. */
    private long appliedIndex;

    /** Whether an entry has been delivered since the last comparison of the states. */
    private boolean hasChanged;

    /** The result of the step of a restore that was delivered last. */
    private Promise<Control.Result> lastControl = new Promise<>();

    /**
     * Creates a replica with the default settings, which then reads its log and contacts its peers. Call this from the
     * node's service factory.
     *
     * @param messages the sealed interface of requests and replies
     * @param states the record class of the state
     * @param first the state before the first request. It must be equal on every node, and each node needs its own
     *     instance, because the replica changes it
     * @throws IllegalArgumentException if one of the {@link ReplicaFlags} has a malformed value, or if the state has a
     *     type that a snapshot cannot restore
     * @throws dev.gyre.core.StorageException if the log on disk cannot be used, for example because it belongs to
     *     another node
     */
    public ReplicatedNode(NodeContext<M, RaftEvent<Command<M>>> node, Class<M> messages, Class<S> states, S first) {
        this(node, messages, states, first, RaftSettings.defaults());
    }

    /**
     * Creates a replica with the given timeouts, limits and snapshot thresholds. The other parameters are those of
     * {@link #ReplicatedNode(NodeContext, Class, Class, StateMachine)}.
     */
    public ReplicatedNode(
            NodeContext<M, RaftEvent<Command<M>>> node,
            Class<M> messages,
            Class<S> states,
            S first,
            RaftSettings settings) {
        this(node, messages, states, first, options -> options.settings(settings));
    }

    /**
     * Creates a replica with customized options for its group, such as its name or its founding members. The other
     * parameters are those of {@link #ReplicatedNode(NodeContext, Class, Class, StateMachine)}.
     *
     * @param change receives the default options, and returns the options to use
     */
    public ReplicatedNode(
            NodeContext<M, RaftEvent<Command<M>>> node,
            Class<M> messages,
            Class<S> states,
            S first,
            UnaryOperator<RaftOptions<Command<M>>> change) {
        var flags = ReplicaFlags.of(node);
        var json = new CommandCodec<>(messages);
        var chosen = change.apply(RaftOptions.of(json));
        asLogged = json.equals(chosen.codec()) ? json::asLogged : UnaryOperator.identity();
        group = chosen.group();
        codec = new ControlCodec<>(chosen.codec());
        var options = withCodec(chosen, codec);
        // A group in memory may start again from index 1, so its states cannot be compared by index.
        hooks = options.durability().isDurable() ? SimulationHooks.of(node) : SimulationHooks.NONE;
        inspector = Inspector.of(node);
        replies = JsonRecords.of(messages);
        digest = new ReplyDigest(Json.MAPPER.constructType(messages), true);
        state = new RecordState<>(messages, states, first, inspector);
        inspector.hosts("state(" + group + ")", () -> Optional.of(state.machine()));
        quota = new StateQuota(flags.quotaBytes(node.memoryBytes()), state::measure, node::nowNanos);
        node.requireRoles(request -> state.machine().isRead(request) ? Role.READ : Role.WRITE);
        raft = RaftService.embed(node, options, Function.identity());
        admin = NodeAdmin.embed(node, raft, options, this::problems).main();
        var driver = new Driver();
        try {
            engine = new Engine(group, raft, admin, state, quota, driver);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        hashes = new HashComparison(
                raft, admin, engine, driver, new ComparedMember.Traits(1, TypeShape.withNames(states), true));
        admin.node().timers().after(HASH_INTERVAL, this::compareStates);
    }

    private final class Driver implements Engine.Driver, ComparedMember {
        @Override
        public Promise<Control.Result> propose(Control control) {
            // Raft completes its promise directly after it has delivered the entry.
            return Promises.andThen(raft.submit(ControlCodec.commandOf(control)), index -> lastControl);
        }

        @Override
        public void restored(long index) {
            appliedIndex = index;
            hooks.restored(group, index, state.machine());
        }

        @Override
        public void repliesChanged(long index, Checksum given) {
            hashes.repliesChanged(index, given);
        }

        @Override
        public Promise<?> confirmReplies() {
            return hashes.confirmReplies();
        }

        @Override
        public Class<?> machineClass() {
            return state.machine().getClass();
        }

        @Override
        public long appliedIndex() {
            return appliedIndex;
        }

        @Override
        public Promise<?> proposeNothing() {
            return raft.submit(ControlCodec.commandOf(ControlCodec.COMPARISON));
        }
    }

    private List<Problem> problems() {
        return Stream.concat(engine.problems().stream(), hashes.problems().stream())
                .toList();
    }

    private void compareStates() {
        admin.node().timers().after(hashes.interval(HASH_INTERVAL), this::compareStates);
        if ((hasChanged || hashes.isContested()) && raft.isRunning()) {
            var core = raft.status().core();
            if (core.leadership().role() == RoleName.LEADER
                    && core.membership().all().size() > 1) {
                var unused = raft.submit(
                        ControlCodec.commandOf(ControlCodec.COMPARISON)); // the next round makes up for a failure
            }
        }
    }

    private static <M> RaftOptions<Command<M>> withCodec(RaftOptions<Command<M>> options, ControlCodec<M> codec) {
        return new RaftOptions<>(
                options.group(),
                codec,
                options.members(),
                options.settings(),
                options.proposals(),
                options.durability(),
                options.isAdmitting(),
                options.inspectedBytesPerSecond());
    }

    /** Returns the Raft group of this replica, for example to query its status, or to {@linkplain RaftService#setResultPolicy set its policy} in a constructor. */
    protected final RaftService<Command<M>> raft() {
        return raft;
    }

    /**
     * Takes a linearizable copy of the state: it includes every write that was acknowledged before this call, and no
     * partial write.
     *
     * @return a promise of the state as JSON, which {@link JsonRecords} of the state's record can read. It fails if no
     *     leader confirms the read in time
     */
    protected final Promise<byte[]> copyOfState() {
        return engine.copyOfState();
    }

    /**
     * Serves an {@link Admin} request as if a client had sent it, for a subclass that offers it under a name of its
     * own. The subclass's message must {@linkplain dev.gyre.core.Requires require} the same role, because this method
     * does not check it.
     *
     * @return a promise of the reply. If a callback of the promise throws an {@link RpcError}, that error is sent as
     *     the reply to the message that is being handled
     * @throws RpcError if the request is refused immediately
     */
    protected final Promise<Admin> administer(Admin request) {
        return admin.serve(request, true);
    }

    /** Handles a client's request or an event of the Raft group. Only the host calls this method. */
    @Override
    public final void step(Event<M, RaftEvent<Command<M>>> event, Network<M> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message, network);
            case Event.Signal(var signal) -> follow(signal, network);
            case Event.EndOfInput() -> engine.recordStop();
        }
    }

    private void receive(Message<M> message, Network<M> network) {
        var request = message.payload();
        if (state.machine().isRead(request)) {
            var read = asLogged.apply(request);
            engine.readCurrent(() -> state.machine().serve(read))
                    .whenDone(reply -> network.reply(message, reply.orThrow().get()));
        } else if (engine.replies().isHeld() || engine.objection().isPresent()) {
            // This member answers the write itself, so it must first be fit to answer a read.
            engine.readCurrent(() -> true).whenOk(isFit -> write(message, network));
        } else {
            write(message, network);
        }
    }

    private void write(Message<M> message, Network<M> network) {
        var request = message.payload();
        if (quota.restrictsRequests()) {
            var admitted = engine.read(() -> {
                quota.admit(request, state.machine().growthOf(request));
                return new Command<>(message.request(), request);
            });
            admin.node()
                    .guarded(admitted)
                    .whenDone(command -> submit(command.orThrow().get(), network));
        } else {
            submit(new Command<>(message.request(), request), network);
        }
    }

    /** Proposes a write. Unlike an event, the promise names the problem code of a failure. */
    private void submit(Command<M> command, Network<M> network) {
        raft.submit(command).whenDone(outcome -> {
            switch (outcome) {
                case Outcome.Ok<Long> committed -> {} // answered when it is applied
                case Outcome.Failed<Long>(var error) -> network.reply(command.client(), error);
                case Outcome.Unknown<Long>(var error) -> network.reply(command.client(), error.code(), error.text());
            }
        });
    }

    private void follow(RaftEvent<Command<M>> event, Network<M> network) {
        switch (event) {
            case Committed(var index, var term, var command, var here) -> apply(index, term, command, here, network);
            // These two report the proposals of a subclass.
            case ProposalFailed<Command<M>> failed ->
                network.reply(failed.entry().client(), raft.code(failed), failed.reason());
            case ProposalUnknown(var command, var why) -> network.reply(command.client(), ErrorCode.TIMEOUT, why);
            case RaftEvent.LeaderChanged<Command<M>> changed -> {
                engine.onEvent(event);
                hashes.leaderChanged(changed.leader());
                if (changed.leader().isPresent() && engine.replies().isHeld()) {
                    engine.readCurrent(() -> true).whenDone(outcome -> {}); // spares the first write that wait
                }
            }
            case RaftEvent.MembershipChanged<Command<M>> changed -> {
                engine.onEvent(event);
                hashes.membersChanged(changed.members());
            }
            default -> engine.onEvent(event);
        }
    }

    private void apply(long index, long term, Command<M> command, boolean here, Network<M> network) {
        var control = ControlCodec.controlOf(command);
        hasChanged = !ControlCodec.COMPARISON.equals(control);
        if (!hasChanged) {
            engine.apply(index, () -> false, () -> new Engine.Applied<>(true, Optional.empty()), result -> {});
            hashes.compute(index);
            return;
        }
        if (control != null) {
            var result = new Promise<Control.Result>();
            lastControl = result;
            engine.applyControl(index, control, () -> {}, outcome -> {
                applied(index);
                result.complete(outcome);
            });
            return;
        }
        long bytes = codec.takeAppliedBytes();
        long history = Checksum.mix(engine.groupNumber(), term);
        Callable<Engine.Applied<Outcome<M>>> work = () -> {
            var outcome = serve(command.request(), bytes);
            return new Engine.Applied<>(outcome, checksumOf(outcome, history));
        };
        engine.apply(index, () -> false, work, result -> {
            applied(index);
            if (here) {
                boolean isTrusted = result.isPresent() && engine.objection().isEmpty();
                replyWhenRecorded(command, isTrusted ? result.get() : Engine.skipped(), network);
            }
        });
    }

    private void applied(long index) {
        if (engine.objection().isEmpty()) { // otherwise the state may have skipped the entry
            appliedIndex = index;
            hooks.applied(group, index, state.machine());
        }
        hashes.scheduleBatch();
    }

    private Optional<Checksum> checksumOf(Outcome<M> outcome, long history) {
        switch (outcome) {
            case Outcome.Ok<M>(var reply) -> {
                var json = Attempt.of(() -> replies.encode(reply));
                if (json.failure().isEmpty()) { // otherwise no client gets it, and sending it reports why
                    digest.add(0, reply, json.get());
                }
            }
            case Outcome.Failed<M>(var refusal) ->
                digest.addRefusal(0, refusal.code().value());
            case Outcome.Unknown<M>(var refusal) ->
                digest.addRefusal(0, refusal.code().value());
        }
        return digest.take(history);
    }

    /** Lets the checksums of a round of entries share one write, unless the next entry could change the reply. */
    private void replyWhenRecorded(Command<M> command, Outcome<M> outcome, Network<M> network) {
        if (outcome instanceof Outcome.Ok<M>(var reply) && Immutability.isValue(reply)) {
            admin.node().signals().send(() -> reply(command, outcome, network));
        } else {
            engine.replies().flush();
            reply(command, outcome, network);
        }
    }

    private void reply(Command<M> command, Outcome<M> outcome, Network<M> network) {
        switch (outcome) {
            case Outcome.Ok<M>(var reply) -> network.reply(command.client(), reply);
            case Outcome.Failed<M>(var refusal) -> network.reply(command.client(), refusal);
            case Outcome.Unknown<M>(var refusal) -> network.reply(command.client(), refusal);
        }
    }

    private Outcome<M> serve(M request, long bytes) {
        var machine = state.machine();
        boolean isTrial = quota.isExceeded() && quota.beginTrial(request, growthForTrial(request));
        try {
            return new Outcome.Ok<>(machine.serve(request));
        } catch (RpcError refusal) {
            return Outcome.of(refusal);
        } finally {
            if (isTrial) {
                quota.endTrial(request);
            } else {
                quota.applied(1, bytes);
            }
        }
    }

    /** Only members above their quota ask, so a failure must have no effect on the request. Admission reports it. */
    private Growth growthForTrial(M request) {
        var growth = Attempt.of(() -> state.machine().growthOf(request));
        growth.failure()
                .filter(failure -> !(failure instanceof RpcError))
                .ifPresent(failure ->
                        inspector.threw("growthOf for " + request.getClass().getSimpleName(), failure));
        return growth.failure().isPresent() ? Growth.POSSIBLE : growth.get();
    }
}
