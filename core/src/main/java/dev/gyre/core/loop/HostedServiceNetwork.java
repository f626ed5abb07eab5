package dev.gyre.core.loop;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Network;
import dev.gyre.core.Principal;
import dev.gyre.core.Promise;
import dev.gyre.core.Request;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.MessageTooLarge;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.codec.ValueGate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** The node's network as seen by one protocol. Each instance has its own list of neighbours. */
final class HostedServiceNetwork<M> implements Network<M>, Gate {
    private final NodeLoop node;
    private final PayloadTypes<M> types;
    private List<String> neighbours;

    HostedServiceNetwork(NodeLoop node, PayloadTypes<M> types) {
        this.node = node;
        this.types = types;
        // A Topology would not work for an auxiliary service, which is not in nodeIds.
        this.neighbours = others(node.nodeIds);
    }

    @Override
    public String nodeId() {
        return node.nodeId;
    }

    @Override
    public List<String> nodeIds() {
        return node.nodeIds;
    }

    @Override
    public Optional<Principal> principal() {
        node.requireOwnThread("principal()");
        return Optional.ofNullable(node.scopes.sender());
    }

    @Override
    public void send(String dest, M payload) {
        node.requireOwnThread("network().send");
        admit(dest, payload);
        node.port.send(dest, OptionalLong.empty(), OptionalLong.empty(), payload, types);
    }

    @Override
    public void reply(Request request, M payload) {
        node.requireOwnThread("network().reply");
        admit(request.src(), payload);
        try {
            if (node.scopes.admitReply(request, true)) {
                node.port.send(request.src(), OptionalLong.empty(), request.msgId(), payload, types);
            }
        } catch (MessageTooLarge e) {
            // The request has been executed, so the error must not be a definite one.
            node.answer(request, new RpcError(ErrorCode.CRASH, "the reply cannot be sent: " + e.getMessage()));
        }
    }

    @Override
    public void reply(Request request, ErrorCode code, String text) {
        reply(request, new RpcError(code, text));
    }

    @Override
    public void reply(Request request, RpcError error) {
        node.requireOwnThread("network().reply");
        if (node.scopes.admitReply(request, false)) {
            node.answer(request, error);
        }
    }

    @Override
    public Promise<M> rpc(String dest, M payload, Duration timeout) {
        node.requireOwnThread("network().rpc");
        admit(dest, payload);
        return node.calls.call(dest, payload, timeout, types);
    }

    @Override
    public List<String> neighbours() {
        return neighbours;
    }

    @Override
    public void useNeighbours(Collection<String> chosen) {
        node.requireOwnThread("network().useNeighbours");
        for (var neighbour : chosen) {
            if (!node.nodeIds.contains(neighbour)) {
                throw new IllegalArgumentException(neighbour + " is not a node of the cluster " + node.nodeIds);
            }
        }
        neighbours = others(chosen);
    }

    /**
     * Refuses a payload that a node would not receive as it is. A client, or a service outside the cluster, may read it
     * as another type, so it is not read back for them. For a client, a null is simply omitted.
     */
    private void admit(String dest, Object payload) {
        if (!node.access.isClient(dest)) {
            boolean isEncoded = node.port.maxMessageBytes() < Integer.MAX_VALUE;
            ValueGate.admitMessage(payload, isEncoded && node.nodeIds.contains(dest));
        }
    }

    private List<String> others(Collection<String> ids) {
        return ids.stream().filter(id -> !id.equals(node.nodeId)).distinct().toList();
    }

    @Override
    public Optional<RpcError> check(String type, Role required, Supplier<?> request, String group) {
        // The envelope of another node has passed the check of its type.
        return principal()
                .filter(sender -> !(sender instanceof Principal.Peer))
                .map(client -> node.access.checkClient(client, type, required, request, group));
    }
}
