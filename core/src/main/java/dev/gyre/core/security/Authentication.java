package dev.gyre.core.security;

import dev.gyre.core.Internal;
import dev.gyre.core.Principal;

/**
 * The result of checking credentials with an {@link Authenticator}.
 *
 * @hidden
 */
@Internal
public sealed interface Authentication {
    /**
     * The result for valid credentials, and for a client that has presented none. Acceptance alone therefore permits
     * nothing: the caller must still check the principal.
     *
     * @param principal the identity of the other party; {@link Principal.Anonymous} if it has not authenticated itself
     * @hidden
     */
    @Internal
    record Accepted(Principal principal) implements Authentication {}

    /**
     * The result for credentials that are invalid, expired or revoked.
     *
     * @param reason an explanation for the sender and the log. It contains no secret, but may quote the names in a
     *     certificate.
     * @hidden
     */
    @Internal
    record Rejected(String reason) implements Authentication {}
}
