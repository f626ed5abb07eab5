/**
 * TLS and client authentication for servers and their clients. A server combines a {@link
 * dev.gyre.core.security.ServerTls} with an {@link dev.gyre.core.security.Authenticator}; a client has {@link
 * dev.gyre.core.security.ClientCredentials}. All of them read their files again when these change.
 */
@NullMarked
package dev.gyre.core.security;

import org.jspecify.annotations.NullMarked;
