package dev.gyre.core.security;

import dev.gyre.core.Principal;
import dev.gyre.core.Role;
import dev.gyre.core.security.Authentication.Accepted;
import dev.gyre.core.security.Authentication.Rejected;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Establishes who is at the other end of a connection, from a bearer token or a TLS certificate.
 *
 * <p>The file of tokens has lines {@code NAME ROLE TOKEN}, in which the token may be replaced by {@code sha256:} and its
 * hash in hexadecimal. The file of clients has lines {@code NAME ROLE}, in which the name is a certificate's common
 * name or, if it has none, its first URI, email or DNS name. Roles are {@code read}, {@code write} and {@code admin},
 * and {@code #} starts a comment.
 *
 * <p>Every call uses the files as they are at that moment, or the last usable ones. To revoke credentials on an open
 * connection, a server repeats the call from time to time. Thread-safe.
 */
public final class Authenticator {
    /** Admits every client as a trusted anonymous one. */
    public static final Authenticator NONE = of(Optional.empty(), Optional.empty(), Optional.empty());

    private static final String BEARER = "Bearer ";

    /** The key under which a session remembers the authorities by which its certificate was found to be a client's. */
    private static final String VERIFIED_BY = Authenticator.class.getName();

    private final Optional<Reloading<Tokens>> tokens;
    private final Optional<Reloading<Map<String, Role>>> clients;
    private final Optional<ServerTls> tls;

    private Authenticator(Optional<Path> tokenFile, Optional<Path> clientFile, Optional<ServerTls> tls) {
        this.tokens = tokenFile.map(file -> new Reloading<>(List.of(file), () -> new Tokens(file)));
        this.clients = clientFile.map(file -> new Reloading<>(List.of(file), () -> readClients(file)));
        this.tls = tls;
    }

    /**
     * Returns an authenticator for these files. Without either file, client authentication is disabled.
     *
     * @param tls the server's TLS configuration, which decides whose certificates count
     * @throws IllegalArgumentException if a file is unusable, or there is a file of clients but no authority for them
     */
    public static Authenticator of(Optional<Path> tokenFile, Optional<Path> clientFile, Optional<ServerTls> tls) {
        boolean hasAuthority =
                tls.isPresent() && !tls.get().current().clients().certificates().isEmpty();
        if (clientFile.isPresent() && !hasAuthority) {
            throw new IllegalArgumentException("the client certificates of " + clientFile.get()
                    + " need TLS and an authority that issues them: add --tls-cert, --tls-key and --tls-ca");
        }
        return new Authenticator(tokenFile, clientFile, tls);
    }

    private static Map<String, Role> readClients(Path file) {
        var roles = new HashMap<String, Role>();
        for (var line : AccessLine.readAll(file)) {
            int last = line.fields().size() - 1;
            if (last == 0) {
                throw line.error("expected NAME ROLE, but found one field");
            }
            // A common name may contain spaces.
            if (roles.put(String.join(" ", line.fields().subList(0, last)), line.role(last)) != null) {
                throw line.error("an earlier line has the same name");
            }
        }
        return roles;
    }

    /**
     * Returns the token in the value of an HTTP {@code Authorization} header, or nothing if its scheme is not {@code
     * Bearer}.
     */
    public static Optional<String> bearerToken(String authorization) {
        return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? Optional.of(authorization.substring(BEARER.length()).strip())
                : Optional.empty();
    }

    /** Returns whether clients have to authenticate. */
    public boolean isEnabled() {
        return tokens.isPresent() || clients.isPresent();
    }

    /** Returns whether clients may authenticate with certificates, so that the server should ask for one. */
    public boolean acceptsCertificates() {
        return clients.isPresent();
    }

    /**
     * Identifies a client. A token takes precedence over a certificate, and a kind of credential for which there is no
     * file is ignored. A client without credentials is accepted as {@link Principal.Anonymous}, which is trusted only
     * if authentication is disabled.
     *
     * @param session the connection's session after its handshake, if it uses TLS
     */
    public Authentication authenticate(Optional<String> token, Optional<SSLSession> session) {
        if (token.isPresent() && tokens.isPresent()) {
            return tokens.get()
                    .get()
                    .ownerOf(token.get())
                    .<Authentication>map(Accepted::new)
                    .orElseGet(() -> new Rejected("the token is unknown or has been revoked"));
        }
        if (session.isPresent() && clients.isPresent()) {
            var chain = chainOf(session.get());
            if (!chain.isEmpty()) {
                return authenticate(session.get(), chain, clients.get().get());
            }
        }
        return token.isPresent() && isEnabled()
                ? new Rejected("this server accepts client certificates, but no tokens")
                : new Accepted(new Principal.Anonymous(!isEnabled()));
    }

    private Authentication authenticate(SSLSession session, List<X509Certificate> chain, Map<String, Role> roles) {
        var name = CertificateNames.clientName(chain.getFirst()).orElse("");
        var certificate = "the certificate of \"" + name + "\"";
        var loaded = tls.orElseThrow().current();
        if (!loaded.clients().equals(session.getValue(VERIFIED_BY))) {
            if (loaded.objectionToNode(chain).isEmpty()) {
                return new Rejected(certificate + " could be a node's, and so is not accepted from a client: issue one"
                        + " with the extended key usage clientAuth only, or from the authority of --tls-client-ca");
            }
            var objection = loaded.clients().objectionToClient(chain);
            if (objection.isPresent()) {
                return new Rejected(certificate + " is not from an authority for clients: " + objection.get());
            }
            session.putValue(VERIFIED_BY, loaded.clients());
        }
        try {
            chain.getFirst().checkValidity();
        } catch (CertificateException e) {
            return new Rejected(certificate + " has expired");
        }
        var role = roles.get(name);
        return role == null
                ? new Rejected(certificate + " has no role: add its name to the file of --auth-clients")
                : new Accepted(new Principal.Client(name, role));
    }

    /**
     * Checks that the other end of a connection is the node that it claims to be.
     *
     * @throws java.util.NoSuchElementException if this authenticator has no TLS configuration
     */
    public Authentication authenticatePeer(String node, SSLSession session) {
        var claim = "it says that it is " + node;
        var chain = chainOf(session);
        if (chain.isEmpty()) {
            return new Rejected(claim + ", and has no certificate");
        }
        var ids = CertificateNames.nodeIds(chain.getFirst());
        if (!ids.contains(node)) {
            return new Rejected(claim + ", and its certificate is for " + (ids.isEmpty() ? "no node" : ids));
        }
        var loaded = tls.orElseThrow().current();
        var objection = loaded.objectionToNode(chain);
        if (objection.isPresent()) {
            return new Rejected(claim + ", and its certificate is not a node's: " + objection.get());
        }
        // A certificate that was meant for a client, but carelessly issued, is useless in both capacities.
        var name = CertificateNames.clientName(chain.getFirst());
        if (name.isPresent()
                && !name.equals(CertificateNames.clientName(loaded.own()))
                && clients.isPresent()
                && clients.get().get().containsKey(name.get())) {
            return new Rejected(claim + ", and --auth-clients lists its certificate as the client " + name.get());
        }
        return new Accepted(new Principal.Peer(node));
    }

    private static List<X509Certificate> chainOf(SSLSession session) {
        try {
            return Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }
}
