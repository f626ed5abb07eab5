package dev.gyre.net;

import dev.gyre.core.Authorizer;
import dev.gyre.core.Principal;
import dev.gyre.core.security.Authentication;
import dev.gyre.core.security.Authenticator;
import dev.gyre.core.security.ServerTls;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a node encrypts its connections and decides who its clients are.
 *
 * @param warnings the weaknesses of this configuration, for the log and the status
 */
record NodeSecurity(
        Optional<TlsContexts> tls, Authenticator authenticator, Authorizer authorizer, List<String> warnings) {
    /**
     * Reads the files that the settings name.
     *
     * @throws IllegalArgumentException if a file is unusable, or the settings contradict each other
     */
    static NodeSecurity of(NetSettings settings, NetOptions options) {
        if (options.tlsClientCa().isPresent() && options.authClients().isEmpty()) {
            throw new IllegalArgumentException("--tls-client-ca alone admits no client and keeps none out: add"
                    + " --auth-clients with the names and roles of the client certificates");
        }
        var warnings = new ArrayList<String>();
        var tls = settings.tls().map(files -> load(files, options));
        if (tls.isPresent() && !tls.get().names().contains(settings.nodeId())) {
            var problem = "the certificate in " + settings.tls().orElseThrow().certificate() + " has the DNS names "
                    + tls.get().names() + ", so peers refuse it for " + settings.nodeId() + ": issue one with DNS:"
                    + settings.nodeId() + " among its subject alternative names";
            if (settings.nodeIds().size() > 1) {
                throw new IllegalArgumentException(problem);
            }
            warnings.add(problem); // a node without peers serves its clients all the same
        }
        var authenticator = Authenticator.of(options.authTokens(), options.authClients(), tls);
        var exposed = Stream.concat(Stream.of(settings.listen()), settings.http().stream())
                .filter(address -> !NetSettings.isLocal(address))
                .findFirst();
        if (exposed.isPresent() && !authenticator.isEnabled()) {
            warnings.add("no client authentication is configured, so anybody who can reach " + exposed.get()
                    + " may read, write and administer: add --auth-tokens or --auth-clients");
        } else if (exposed.isPresent() && tls.isEmpty()) {
            warnings.add("without TLS, tokens are sent to " + exposed.get() + " in clear text, and anybody can pose as"
                    + " a peer: add --tls-cert, --tls-key and --tls-ca");
        }
        return new NodeSecurity(
                tls.map(server -> new TlsContexts(server, authenticator)),
                authenticator,
                options.authorizer(),
                List.copyOf(warnings));
    }

    private static ServerTls load(Tls files, NetOptions options) {
        try {
            return ServerTls.forNode(files.certificate(), files.key(), files.authorities(), options.tlsClientCa());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the TLS files cannot be used: " + e.getMessage(), e);
        }
    }

    /** Identifies the client of a connection, whose TLS handshake, if any, is complete. */
    Authentication authenticate(Optional<String> token, Channel channel) {
        var session = Optional.ofNullable(channel.pipeline().get(SslHandler.class))
                .map(handler -> handler.engine().getSession());
        return authenticator.authenticate(token, session);
    }

    /** Returns whether a client has authenticated itself, or does not have to. */
    static boolean isTrusted(Principal principal) {
        return !(principal instanceof Principal.Anonymous anonymous) || anonymous.isTrusted();
    }

    /**
     * Returns whether the requests of a client are passed to the node. Only a custom authorizer can allow anything to
     * an untrusted client. Otherwise such requests are refused at once, and take no room in the node's inbox.
     */
    boolean mayAsk(Principal principal) {
        return isTrusted(principal) || !authorizer.equals(Authorizer.BY_ROLE);
    }
}
