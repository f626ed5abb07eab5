package dev.gyre.core.loop;

import dev.gyre.core.Network;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import java.util.Optional;
import java.util.function.Supplier;

/** The access control of a node, for a service that checks the requests in an {@link Envelope}. */
@FunctionalInterface
public interface Gate {
    /** Returns the gate of the host to which a network belongs. Only Gyre's hosts control access. */
    static Gate of(Network<?> network) {
        return network instanceof Gate gate ? gate : (type, required, request) -> Optional.empty();
    }

    /**
     * Returns the error for the sender of the current message if it may not make a request.
     *
     * @param type the wire name of the request
     * @param request supplies the request, which only a custom authorizer needs
     */
    Optional<RpcError> check(String type, Role required, Supplier<?> request);
}
