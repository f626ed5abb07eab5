package dev.gyre.core.security;

import dev.gyre.core.Principal;

/** The outcome of checking credentials. */
public sealed interface Authentication {
    /** The credentials are valid, or none were presented and the principal is {@link Principal.Anonymous}. */
    record Accepted(Principal principal) implements Authentication {}

    /**
     * The credentials are invalid.
     *
     * @param reason an explanation for the sender and the log; it has no secret, but may quote a certificate's names
     */
    record Rejected(String reason) implements Authentication {}
}
