/**
 * TLS and authentication for Gyre's servers and their clients.
 *
 * <p>Applications need only {@link dev.gyre.core.security.ClientCredentials}, which they pass to a client such as
 * {@code NetClient}:
 *
 * <pre>{@code
 * var credentials = ClientCredentials.NONE.trusting(caFile).withTokenFile(tokenFile);
 * }</pre>
 *
 * <p>The internal classes {@code ServerTls} and {@code Authenticator} are the server's side. A node creates them from its
 * settings.
 *
 * <p>All three classes read their files again when these change, so certificates and tokens can be replaced without a
 * restart. The manual describes the setup in {@code docs/reference/security.md}.
 */
@NullMarked
package dev.gyre.core.security;

import org.jspecify.annotations.NullMarked;
