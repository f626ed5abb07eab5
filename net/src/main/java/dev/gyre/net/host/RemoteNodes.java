package dev.gyre.net.host;

import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.loop.RemoteCalls;
import dev.gyre.net.Address;
import dev.gyre.net.NetClientOptions;
import dev.gyre.net.channel.NodeInbox;
import dev.gyre.net.client.Binding;
import dev.gyre.net.client.CallDispatcher;
import dev.gyre.net.client.ClientThread;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The nodes of other clusters that a service may call. The node connects to each as an ordinary client, so it has only the
 * rights of its credentials there, and nothing but replies can come back. For the node's thread.
 */
public final class RemoteNodes implements AutoCloseable {
    /** How long a reply is awaited. The node's loop keeps the call's own timeout, and does not pass it to its host. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** The way to one node. */
    public record Remote(Address address, NetClientOptions options) {}

    /**
     * The nodes outside the cluster.
     *
     * @param undeclared the nodes of the same application that this node's role does not call
     */
    public record Directory(Map<String, Remote> callable, Set<String> undeclared) {}

    private record Key(String id, Class<?> protocol) {}

    private final String nodeId;
    private final Map<String, Remote> remotes;
    private final Set<String> undeclared;
    private final NodeInbox inbox;
    private final Map<Key, CallDispatcher<?>> clients = new HashMap<>();
    private final Map<String, Binding> bindings = new HashMap<>();

    RemoteNodes(String nodeId, Directory directory, NodeInbox inbox) {
        this.nodeId = nodeId;
        this.remotes = directory.callable();
        this.undeclared = directory.undeclared();
        this.inbox = inbox;
    }

    boolean includes(String id) {
        return (!remotes.isEmpty() && remotes.containsKey(id)) || undeclared.contains(id);
    }

    /** Sends a request once, and puts its outcome into the inbox. */
    <M> void send(String dest, OptionalLong msgId, M payload, PayloadTypes<M> types) {
        RemoteCalls.requireCall(nodeId, dest, msgId.isPresent(), !undeclared.contains(dest));
        var binding = bindings.computeIfAbsent(dest, absent -> Binding.of(Optional.empty(), ""));
        var unused = clientOf(dest, types).startOnce(binding, payload, MAX_WAIT).thenAccept(outcome -> {
            Object body = switch (outcome) {
                case Outcome.Ok<M>(var reply) -> reply;
                case Outcome.Failed<M>(var error) -> ErrorBody.of(error);
                case Outcome.Unknown<M>(var error) -> ErrorBody.of(error);
            };
            var type =
                    body instanceof ErrorBody ? ErrorBody.TYPE : types.of(body).name();
            // If the inbox is full or closed, the reply is lost like any other message, and the call times out.
            var ignored = inbox.offerLocal(new Reply(dest, nodeId, type, msgId, body));
        });
    }

    @SuppressWarnings("unchecked") // The key includes the protocol.
    private <M> CallDispatcher<M> clientOf(String id, PayloadTypes<M> types) {
        return (CallDispatcher<M>) clients.computeIfAbsent(new Key(id, types.protocol()), absent -> {
            var remote = Objects.requireNonNull(remotes.get(id));
            var checked = types.requireWire();
            return new CallDispatcher<>(List.of(remote.address()), ClientThread.shared(), checked, remote.options());
        });
    }

    @Override
    public void close() {
        clients.values().forEach(CallDispatcher::close);
    }

    /** The outcome of a call. Being a reply, it can do nothing but complete that call. */
    private record Reply(String src, String dest, String type, OptionalLong inReplyTo, Object body)
            implements IncomingMessage {
        @Override
        public Principal principal() {
            return new Principal.Peer(src);
        }

        @Override
        public OptionalLong msgId() {
            return OptionalLong.empty();
        }

        @Override
        public ErrorBody error() throws MalformedPayload {
            return payload(ErrorBody.TYPES);
        }

        @Override
        public <P> P payload(PayloadTypes<P> wanted) throws MalformedPayload {
            return wanted.take(type, body);
        }

        @Override
        public String where() {
            return "the remote node " + src;
        }
    }
}
