package dev.gyre.core.loop;

import dev.gyre.core.Authorizer;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.Principal;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.LocalMessage;
import dev.gyre.core.log.LogText;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may send which message, by the rules that {@link dev.gyre.core.Requires} documents.
 *
 * <p>A decision has two stages. {@link #checkType} runs before the payload is read and settles everything that does not
 * depend on it. {@link #checkRequest} runs afterwards, for roles that the service computes and for a custom {@link
 * Authorizer}. Both return null to admit the message, and otherwise the error to answer it with.
 */
final class AccessControl {
    private final HostPort port;
    private final String nodeId;
    private final List<String> nodeIds;
    private final PeerDirectory members;

    /** Nodes whose ids look like those of clients. */
    private final Set<String> clientLikeNodes;

    AccessControl(HostPort port, String nodeId, List<String> nodeIds, PeerDirectory members) {
        this.port = port;
        this.nodeId = nodeId;
        this.nodeIds = List.copyOf(nodeIds);
        this.members = members;
        this.clientLikeNodes =
                nodeIds.stream().filter(IncomingMessage::isClientId).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the sender of a message. */
    Principal principalOf(IncomingMessage message) {
        var principal = message.principal();
        return isTrustedAnonymous(principal) && isKnownNode(message.src())
                ? new Principal.Peer(message.src())
                : principal;
    }

    /**
     * Returns the sender of a request. Hosts without a network know a sender only by the id that it gives, and let a
     * program choose any id. There, a sender that is not a node of the cluster may make the requests of a client.
     */
    Principal principalOf(IncomingMessage request, Route route) {
        var principal = principalOf(request);
        var declared = route.declared();
        boolean isOutsider = declared != null
                && !isForNodes(declared)
                && principal instanceof Principal.Peer(var id)
                && !members.isMember(id)
                && !nodeIds.contains(id)
                && (request instanceof LocalMessage || request instanceof LineMessage);
        return isOutsider ? Principal.Anonymous.TRUSTED : principal;
    }

    /** Returns whether an id belongs to a client. */
    boolean isClient(String id) {
        return IncomingMessage.isClientId(id) && !isKnownNode(id);
    }

    private boolean isKnownNode(String id) {
        return clientLikeNodes.contains(id) || port.knowsNode(id);
    }

    /** Decides as much as the type of a message allows. */
    @Nullable RpcError checkType(Principal sender, String type, Route route) {
        var declared = route.declared();
        if (declared == null) {
            return route.hasComputedRole() ? checkComputedType(sender, type) : checkUndeclared(sender, type, route);
        }
        if (sender instanceof Principal.Peer(var peer)) {
            return declared == Role.PEER ? null : checkMember(peer, type);
        }
        if (isForNodes(declared)) {
            return internal(type);
        }
        return hasCustomAuthorizer() ? null : checkRole(sender, type, declared);
    }

    /** Decides on a message that has passed {@link #checkType}, and that requires the given role. */
    @Nullable RpcError checkRequest(Principal sender, String type, Route route, Role required, Object request) {
        if (sender instanceof Principal.Peer(var peer)) {
            // Without annotations and without client authentication, a node may do what any client may do.
            boolean isOpen = !isForNodes(required) && route.isProtocolUndeclared() && !port.authenticatesClients();
            return required == Role.PEER || isOpen ? null : checkMember(peer, type);
        }
        return request instanceof Envelope && !isForNodes(required)
                ? null
                : checkClient(
                        sender,
                        type,
                        required,
                        () -> request,
                        request instanceof GroupScoped scoped ? scoped.name() : "");
    }

    /** Decides on a request of a client, which may have arrived in an {@link Envelope}. */
    @Nullable RpcError checkClient(Principal sender, String type, Role required, Supplier<?> request, String group) {
        if (isForNodes(required)) {
            return internal(type);
        }
        if (!hasCustomAuthorizer()) {
            return checkRole(sender, type, required);
        }
        var payload = request.get();
        if (port.authorizer()
                .allows(sender, required, payload instanceof Alias alias ? alias.standsFor() : payload, group)) {
            return null;
        }
        var byRole = checkRole(sender, type, required);
        return byRole != null
                ? byRole
                : denied("the authorizer of " + nodeId + " does not allow " + describe(sender) + " this \"" + type
                        + "\" request");
    }

    /**
     * Decides whether the sender of an unreadable payload may learn what is wrong with it. Such a message never reaches
     * {@link #checkRequest}, so the sender's role alone decides.
     */
    @Nullable RpcError checkUnreadable(Principal sender, String type, Route route) {
        if (sender instanceof Principal.Peer) {
            return null;
        }
        var declared = route.declared();
        return checkRole(sender, type, declared == null ? Role.READ : declared);
    }

    /** Returns whether the error for an unknown type may name this type to the sender. */
    boolean isListed(Principal sender, String type, Route route) {
        return checkType(sender, type, route) == null && checkUnreadable(sender, type, route) == null;
    }

    private @Nullable RpcError checkComputedType(Principal sender, String type) {
        return sender instanceof Principal.Peer || hasCustomAuthorizer() ? null : checkRole(sender, type, Role.READ);
    }

    private @Nullable RpcError checkUndeclared(Principal sender, String type, Route route) {
        if (sender instanceof Principal.Peer(var peer)) {
            return route.isProtocolUndeclared() ? null : checkMember(peer, type);
        }
        if (route.isProtocolUndeclared() && isTrustedAnonymous(sender)) {
            return null;
        }
        return denied("clients may not send \"" + type + "\", because the service does not declare who may."
                + " If it is a request, annotate its record with @Requires(Role.READ), Role.WRITE or Role.ADMIN");
    }

    private @Nullable RpcError checkMember(String peer, String type) {
        return members.isMember(peer) || peer.equals(nodeId)
                ? null
                : denied(LogText.truncate(peer) + " may not send \"" + type + "\", because " + nodeId
                        + " does not know it as a member of the cluster");
    }

    private @Nullable RpcError checkRole(Principal client, String type, Role required) {
        if (Authorizer.BY_ROLE.allows(client, required, type)) {
            return null;
        }
        if (client instanceof Principal.Client(var name, var role)) {
            return denied("\"" + type + "\" requires the " + nameOf(required) + " role, but " + describe(client)
                    + " has the " + nameOf(role) + " role");
        }
        return new RpcError(
                ErrorCode.UNAUTHENTICATED,
                nodeId + " requires authentication for \"" + type + "\": present a token or a client certificate");
    }

    /** The default authorizer ignores the request, so it can be applied before the payload is read. */
    private boolean hasCustomAuthorizer() {
        return !port.authorizer().equals(Authorizer.BY_ROLE);
    }

    private static RpcError internal(String type) {
        return denied("\"" + type + "\" is an internal message between nodes, and no client may send it");
    }

    private static RpcError denied(String text) {
        return new RpcError(ErrorCode.PERMISSION_DENIED, text);
    }

    private static boolean isForNodes(Role role) {
        return role == Role.MEMBER || role == Role.PEER;
    }

    private static boolean isTrustedAnonymous(Principal principal) {
        return principal instanceof Principal.Anonymous(boolean isTrusted) && isTrusted;
    }

    private static String describe(Principal client) {
        return client instanceof Principal.Client
                ? "client \"" + LogText.truncate(client.name()) + "\""
                : "an anonymous client";
    }

    private static String nameOf(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }
}
