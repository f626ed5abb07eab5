package dev.gyre.raft.replicated;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftEvent.Committed;
import dev.gyre.raft.RaftEvent.LeaderChanged;
import dev.gyre.raft.RaftEvent.MembershipChanged;
import dev.gyre.raft.RaftEvent.ProposalFailed;
import dev.gyre.raft.RaftEvent.ProposalUnknown;
import dev.gyre.raft.RaftEvent.RestoreSnapshot;
import dev.gyre.raft.RaftEvent.SnapshotRequested;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RaftSettings;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica of a {@link StateMachine}. Every member serves clients: a write goes through the log, and a read only
 * confirms that this replica is up to date. Requests are therefore linearizable, and an acknowledged write survives
 * crashes.
 *
 * <p>If the outcome of a write is unknown, the client is told so. The write is not proposed again, because it could then
 * be applied twice.
 *
 * <p>A request without a {@link dev.gyre.core.Requires} annotation requires the read role if it {@linkplain
 * StateMachine#isRead is a read}, and otherwise the write role.
 *
 * <p>Every replica also serves operators through the {@link Admin} and {@link Replicas} protocols, and reads the {@link
 * ReplicaFlags} from the arguments of its node.
 *
 * @param <M> the messages: requests of clients, and replies
 * @param <S> the state
 */
public class ReplicatedNode<M, S extends StateMachine<M>> implements Service<M, RaftEvent<Command<M>>> {
    private static final Logger log = LoggerFactory.getLogger(ReplicatedNode.class);

    private final String nodeId;
    private final String group;
    private final ControlCodec<M> codec;
    private final Replica<M, S> replica;
    private final RaftService<Command<M>> raft;
    private final AdminService<M, S> admin;
    private final SimulationHooks hooks;

    /**
     * Creates a replica, which then reads its log and contacts its peers.
     *
     * @param messages the sealed interface of requests and replies
     * @param states the record that is the state
     * @param first the state before the first request, which must be the same on every node
     * @throws IllegalArgumentException if one of the {@link ReplicaFlags} has a malformed value
     */
    public ReplicatedNode(NodeContext<M, RaftEvent<Command<M>>> node, Class<M> messages, Class<S> states, S first) {
        this(node, messages, states, first, RaftSettings.defaults());
    }

    /** Creates a replica with other Raft settings than the defaults. */
    public ReplicatedNode(
            NodeContext<M, RaftEvent<Command<M>>> node,
            Class<M> messages,
            Class<S> states,
            S first,
            RaftSettings settings) {
        this(node, messages, states, first, options -> options.settings(settings));
    }

    /**
     * Creates a replica with other options for its group than the defaults.
     *
     * @param change derives the options from the defaults
     */
    public ReplicatedNode(
            NodeContext<M, RaftEvent<Command<M>>> node,
            Class<M> messages,
            Class<S> states,
            S first,
            UnaryOperator<RaftOptions<Command<M>>> change) {
        var flags = ReplicaFlags.in(node.arguments());
        var chosen = change.apply(RaftOptions.of(new CommandCodec<>(messages)));
        nodeId = node.nodeId();
        group = chosen.group();
        codec = new ControlCodec<>(chosen.codec());
        var options = withCodec(flags.isJoining() ? chosen.members(Membership.NONE) : chosen, codec);
        // A group in memory may start again from index 1, so its states cannot be compared by index.
        hooks = options.durability().isDurable() ? SimulationHooks.of(node) : SimulationHooks.NONE;
        replica = new Replica<>(node, group, messages, states, first, flags.quotaBytes(node.memoryBytes()));
        node.requireRoles(request -> replica.state().isRead(request) ? Role.READ : Role.WRITE);
        raft = RaftService.embed(node, options, Function.identity());
        admin = node.<Admin, Runnable, AdminService<M, S>>embed(
                Admin.class, part -> new AdminService<>(part, raft, options, replica));
        node.<Replicas, Void, ReplicaStatusService>embed(Replicas.class, part -> new ReplicaStatusService(raft));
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

    /** Returns the Raft group of this replica. */
    protected final RaftService<Command<M>> raft() {
        return raft;
    }

    /**
     * Returns the state as JSON, which {@link JsonRecords} of its record can read. It includes every write that was
     * acknowledged before this call, and no part of a later one.
     */
    protected final Promise<byte[]> copyOfState() {
        return raft.read().map(index -> replica.encode());
    }

    /**
     * Serves an {@link Admin} request as if a client had sent it, for a subclass that offers it under a name of its own.
     * The subclass's message must {@linkplain dev.gyre.core.Requires require} the same role, because this method does not
     * check it.
     *
     * @return the reply. An {@link RpcError} that a callback of the promise throws answers the message at hand
     * @throws RpcError if the request is refused at once
     */
    protected final Promise<Admin> administer(Admin request) {
        return admin.serve(request, true);
    }

    @Override
    public final void step(Event<M, RaftEvent<Command<M>>> event, Network<M> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message, network);
            case Event.Signal(var signal) -> follow(signal, network);
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<M> message, Network<M> network) {
        var request = message.payload();
        if (replica.state().isRead(request)) {
            raft.read().whenDone(index -> {
                index.orThrow();
                network.reply(message, replica.state().serve(request));
            });
        } else {
            replica.admit(request);
            raft.propose(new Command<>(message.request(), request));
        }
    }

    private void follow(RaftEvent<Command<M>> event, Network<M> network) {
        switch (event) {
            case Committed(var index, var term, var command, var here) -> {
                apply(index, command, here, network);
                hooks.applied(group, index, replica.state());
            }
            case ProposalFailed<Command<M>> failed ->
                refuse(failed.entry(), raft.code(failed), failed.reason(), network);
            case ProposalUnknown(var command, var why) -> refuse(command, ErrorCode.TIMEOUT, why, network);
            case SnapshotRequested(var index) -> snapshot(index);
            case RestoreSnapshot(var index, var term, var bytes) -> {
                replica.replace(replica.decode(admin.restores().restoreFrom(bytes)));
                hooks.restored(group, index, replica.state());
            }
            case LeaderChanged<?> changed -> admin.leaderRequests().leaderChanged(changed.leader());
            case MembershipChanged<?> changed -> {
                if (changed.isSettled()) {
                    admin.leaderRequests().membershipSettled(changed.members());
                }
            }
        }
    }

    private void snapshot(long index) {
        try {
            raft.snapshot(index, admin.restores().snapshotOf(replica.encode()));
        } catch (RpcError unrestorable) {
            // The node keeps its log and goes on serving. Raft asks again when the log has grown further.
            log.error("{} at index {}: {}", nodeId, index, unrestorable.text());
        }
    }

    private void apply(long index, Command<M> command, boolean here, Network<M> network) {
        var entry = ControlCodec.controlOf(command);
        if (entry != null) {
            var outcome = admin.restores().apply(index, entry.control());
            if (here) {
                admin.restores().answer(entry, outcome);
            }
            return;
        }
        try {
            var reply = replica.apply(command.request(), codec.takeAppliedBytes());
            if (here) {
                network.reply(command.client(), reply);
            }
        } catch (RpcError refusal) {
            if (here) {
                network.reply(command.client(), refusal.code(), refusal.text());
            }
        }
    }

    private void refuse(Command<M> command, ErrorCode code, String reason, Network<M> network) {
        var entry = ControlCodec.controlOf(command);
        if (entry == null) {
            network.reply(command.client(), code, reason);
        } else {
            admin.restores().answer(entry, Outcome.of(new RpcError(code, reason)));
        }
    }
}
