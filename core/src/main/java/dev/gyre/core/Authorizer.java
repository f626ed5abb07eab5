package dev.gyre.core;

/**
 * Decides whether a client may send a request. It is called on the node's thread and must not block. It is never asked
 * about messages that require {@link Role#MEMBER} or {@link Role#PEER}: no client may send those.
 */
@FunctionalInterface
public interface Authorizer {
    /** Admits authenticated clients whose role is sufficient, and anonymous clients if the host trusts them. */
    Authorizer BY_ROLE = (principal, required, request) -> switch (principal) {
        case Principal.Client client -> client.role().compareTo(required) >= 0;
        case Principal.Anonymous anonymous -> anonymous.isTrusted();
        case Principal.Peer peer -> false;
    };

    /**
     * Returns whether the request may be delivered to the service.
     *
     * @param principal the client
     * @param required the role that the request {@linkplain Requires requires}
     * @param request the payload of the request
     */
    boolean allows(Principal principal, Role required, Object request);
}
