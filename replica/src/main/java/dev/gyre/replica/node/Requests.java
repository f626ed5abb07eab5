package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.loop.Gate;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.JsonProtocol;
import dev.gyre.replica.wire.Owner;
import dev.gyre.replica.wire.Wire;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Passes the messages that a node receives to its members, together with their senders, and sends the replies. */
final class Requests {
    private final NodeContext<ReplicaProtocol, Runnable> node;
    private final Function<String, Member<?, ?, ?>> members;
    private final Function<String, Optional<Promise<Wire>>> refusals;

    private final OwnerNames owners;

    /** The latest sender. The requests of a connection arrive in runs, which then share one digest. */
    private Principal lastPrincipal = Principal.Anonymous.TRUSTED;

    private long lastOwner = Owner.NONE;

    /**
     * @param members returns the member of a group, or throws the {@link RpcError} for a request to it
     * @param refusals returns the reply for a group that has been dropped
     */
    Requests(
            NodeContext<ReplicaProtocol, Runnable> node,
            Function<String, Member<?, ?, ?>> members,
            Function<String, Optional<Promise<Wire>>> refusals,
            OwnerNames owners) {
        this.owners = owners;
        this.node = node;
        this.members = members;
        this.refusals = refusals;
    }

    private static Member.Origin originOf(Network<?> network) {
        return network.principal().orElse(null) instanceof Principal.Peer ? Member.Origin.MEMBER : Member.Origin.CLIENT;
    }

    private long ownerOf(Network<?> network) {
        var principal = network.principal().orElse(Principal.Anonymous.TRUSTED);
        if (!principal.equals(lastPrincipal)) {
            lastOwner = owners.register(principal);
            lastPrincipal = principal;
        }
        return lastOwner;
    }

    /** Handles a message of a Java client or a member. */
    void step(Event<Wire, Void> event, Network<Wire> network) {
        if (!(event instanceof Event.Received<Wire, Void>(var message))) {
            return;
        }
        var refusal = refusals.apply(groupOf(message.payload()));
        if (refusal.isPresent()) {
            reply(message, refusal.get(), network);
            return;
        }
        switch (message.payload()) {
            case Wire.Request request -> {
                var member = members.apply(request.group());
                var reply = originOf(network) == Member.Origin.MEMBER
                        ? member.serve(request, Member.Origin.MEMBER)
                        : member.serveClient(request.from(ownerOf(network)), Gate.of(network));
                reply(message, reply, network);
            }
            case Wire.KeepAlive(long session) -> keepAlive(members.apply(Wire.MAIN), session, message, network);
            case Wire.InGroup envelope -> {
                var member = members.apply(envelope.group());
                var content = JsonProtocol.unwrap(envelope);
                if (content instanceof ReplicaProtocol request) {
                    member.authorize(request, Gate.of(network));
                    member.serve(request, originOf(network), ownerOf(network))
                            .ifPresent(reply -> reply(message, reply, node.network()));
                } else {
                    keepAlive(member, ((Wire.KeepAlive) content).session(), message, network);
                }
            }
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    private static String groupOf(Wire message) {
        return switch (message) {
            case Wire.Request request -> request.group();
            case Wire.InGroup envelope -> envelope.group();
            default -> Wire.MAIN;
        };
    }

    private void keepAlive(Member<?, ?, ?> member, long session, Message<?> message, Network<Wire> network) {
        var request = new Wire.Submit(member.address(), session, 1, 0, false, List.of()).from(ownerOf(network));
        member.serveClient(request, Gate.of(network)).whenDone(outcome -> {
            if (!(outcome instanceof Outcome.Ok<Wire>(Wire.Answers(var answers)))) {
                reply(message, Promise.of(outcome), network);
            } else if (answers.isEmpty()) {
                reply(message, member.sessionTerms(), network);
            } else if (answers.getFirst() instanceof Answer.Rejected rejected) {
                network.reply(message, rejected.toError());
            } else {
                node.network().reply(message, new ReplicaProtocol.SessionExpired());
            }
        });
    }

    /** Handles a message of the public protocol, which is for the main group. */
    void receive(Message<ReplicaProtocol> message, Network<ReplicaProtocol> network) {
        members.apply(Wire.MAIN)
                .serve(message.payload(), originOf(network), ownerOf(network))
                .ifPresent(reply -> reply(message, reply, network));
    }

    private static <M> void reply(Message<?> message, Promise<M> reply, Network<M> network) {
        reply.whenDone(outcome -> {
            switch (outcome) {
                case Outcome.Ok<M>(var payload) -> network.reply(message, payload);
                case Outcome.Failed<M>(var error) -> network.reply(message, error);
                case Outcome.Unknown<M>(var error) -> network.reply(message, error);
            }
        });
    }
}
