package dev.gyre.raft.replicated;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the {@link Admin} protocol. Its signals are the actions of its timers. */
final class AdminService implements Service<Admin, Runnable> {
    private static final Logger log = LoggerFactory.getLogger(AdminService.class);

    private final NodeContext<Admin, Runnable> node;
    private final RaftService<?> raft;
    private final Supplier<List<String>> serviceProblems;
    private final LeaderRequests leaderRequests;
    private StateAdmin state = StateAdmin.NONE;

    AdminService(
            NodeContext<Admin, Runnable> node,
            RaftService<?> raft,
            RaftOptions<?> options,
            Supplier<List<String>> serviceProblems) {
        this.node = node;
        this.raft = raft;
        this.serviceProblems = serviceProblems;
        leaderRequests = new LeaderRequests(
                node, raft, Duration.ofNanos(options.settings().timing().catchUpTimeoutNanos()));
    }

    LeaderRequests leaderRequests() {
        return leaderRequests;
    }

    /** Passes the requests that concern the state to the object that {@code factory} creates, and returns it. */
    <T extends StateAdmin> T manageState(Function<NodeContext<Admin, Runnable>, T> factory) {
        var created = factory.apply(node);
        state = created;
        return created;
    }

    List<String> problems() {
        var problems = new ArrayList<>(raft.problems());
        problems.addAll(serviceProblems.get());
        return List.copyOf(problems);
    }

    @Override
    public void step(Event<Admin, Runnable> event, Network<Admin> network) {
        switch (event) {
            case Event.Received(var message) -> {
                // Only a client's request is forwarded, so that nodes that disagree on the leader do not loop.
                boolean isFromClient = !(network.principal().orElse(null) instanceof Principal.Peer);
                serve(message.payload(), isFromClient).whenDone(reply -> network.reply(message, reply.orThrow()));
            }
            case Event.Signal(var action) -> action.run();
            case Event.EndOfInput() -> {}
        }
    }

    /** Serves a request of the enclosing service, and reports even an immediate refusal through the promise. */
    Promise<Admin> serveOrFail(Admin request) {
        try {
            return serve(request, true);
        } catch (RpcError refusal) {
            return node.guarded(Promise.of(Outcome.of(refusal)));
        }
    }

    /** Serves a request. An error that a callback of the returned promise throws answers the current message. */
    Promise<Admin> serve(Admin request, boolean mayForward) {
        if (!raft.isRunning()) {
            var text = new ArrayList<>(raft.problems());
            text.addFirst("this node is still reading its log");
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, String.join("; ", text));
        }
        if (request instanceof Admin.AddMember
                || request instanceof Admin.RemoveMember
                || request instanceof Admin.Transfer
                || request instanceof Admin.RestoreCommit) {
            return logged(request, dispatch(request, mayForward));
        }
        return dispatch(request, mayForward);
    }

    /** Records who made a change. Only completed changes are logged, so a client cannot fill the log with refusals. */
    private Promise<Admin> logged(Admin request, Promise<Admin> reply) {
        var client = node.principal().filter(principal -> !(principal instanceof Principal.Peer));
        reply.whenDone(outcome -> {
            if (client.isPresent() && outcome instanceof Outcome.Ok<Admin>(var done)) {
                log.info(
                        "{}: {} by {}: {}",
                        node.nodeId(),
                        request.getClass().getSimpleName(),
                        client.get().name(),
                        done);
            }
        });
        return reply;
    }

    private Promise<Admin> dispatch(Admin request, boolean mayForward) {
        return node.guarded(
                switch (request) {
                    case Admin.Status() -> Promise.of(new Outcome.Ok<>(status()));
                    case Admin.AddMember add -> leaderRequests.add(add, mayForward);
                    case Admin.RemoveMember remove -> leaderRequests.remove(remove, mayForward);
                    case Admin.Transfer transfer -> leaderRequests.transfer(transfer, mayForward);
                    case Admin.Backup backup -> state.serve(backup);
                    case Admin.RestoreBegin begin -> state.serve(begin);
                    case Admin.RestorePart part -> state.serve(part);
                    case Admin.RestoreCommit commit -> state.serve(commit);
                    case Admin.RestoreCheck check -> state.serve(check);
                    default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
                });
    }

    private Admin status() {
        var status = raft.status();
        var core = status.core();
        var addresses = raft.addresses();
        var members = core.membership().all().stream()
                .map(id -> new Admin.Member(id, core.membership().isVoter(id), Optional.ofNullable(addresses.get(id))))
                .toList();
        long stateBytes = state.sizeBytes(); // measuring can reveal or resolve a problem, so it comes first
        return new Admin.StatusOk(
                core.id(),
                core.leadership().role().toString().toLowerCase(Locale.ROOT),
                core.leadership().term(),
                core.leadership().leader(),
                members,
                core.last().index(),
                core.commitIndex(),
                status.appliedIndex(),
                core.snapshot().last().index(),
                stateBytes,
                state.quotaBytes(),
                problems());
    }
}
