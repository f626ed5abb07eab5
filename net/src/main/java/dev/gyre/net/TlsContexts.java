package dev.gyre.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes connections secure with the certificates of a node, as they are in its files at the moment: TLS 1.3 alone. For any thread. */
final class TlsContexts {
    private static final String PROTOCOL = "TLSv1.3";

    /** In a certificate's subject alternative names: the name of a host, or here of a node. */
    private static final Integer DNS_NAME = 2;

    private static final Logger log = LoggerFactory.getLogger(TlsContexts.class);

    private final Tls files;
    private volatile Loaded loaded;

    /** What was made of the files, and when they were written. */
    private record Loaded(SslContext server, SslContext client, List<Long> written) {}

    /**
     * Reads the files.
     *
     * @throws IllegalArgumentException when they are not what they should be
     */
    TlsContexts(Tls files) {
        this.files = files;
        try {
            this.loaded = load();
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("the certificates " + files + " cannot be used: " + reason(e), e);
        }
    }

    private static String reason(Throwable error) {
        var cause = error;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.toString();
    }

    private Loaded load() throws IOException {
        var written = written(); // before they are read: a change meanwhile is seen the next time
        var certificate = files.certificate().toFile();
        var key = files.key().toFile();
        var authorities = files.authorities().toFile();
        var server = SslContextBuilder.forServer(certificate, key)
                .trustManager(authorities)
                .clientAuth(
                        ClientAuth.OPTIONAL) // clients need none; of nodes it is asked for once they say who they are
                .protocols(PROTOCOL)
                .build();
        var client = SslContextBuilder.forClient()
                .keyManager(certificate, key)
                .trustManager(authorities)
                .endpointIdentificationAlgorithm(null) // a node is known by its id, and may be at any host
                .protocols(PROTOCOL)
                .build();
        rehearse(server.newHandler(ByteBufAllocator.DEFAULT), client.newHandler(ByteBufAllocator.DEFAULT));
        return new Loaded(server, client, written);
    }

    /**
     * Has the node shake hands with itself: a key of another certificate, one that has expired or that the own authorities have not signed shows here, and not when a
     * peer calls.
     */
    private static void rehearse(SslHandler accepting, SslHandler calling) throws SSLException {
        var server = new EmbeddedChannel(accepting);
        var client = new EmbeddedChannel(calling);
        boolean isMoving = true;
        while (isMoving) {
            isMoving = move(client, server) || move(server, client);
        }
        if (!accepting.handshakeFuture().isSuccess()
                || !calling.handshakeFuture().isSuccess()) {
            throw new SSLException("the key does not belong to the certificate, or that is none of the authorities'");
        }
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
    }

    private static boolean move(EmbeddedChannel from, EmbeddedChannel to) {
        boolean hasMoved = false;
        for (ByteBuf next = from.readOutbound(); next != null; next = from.readOutbound()) {
            to.writeInbound(next);
            hasMoved = true;
        }
        return hasMoved;
    }

    private List<Long> written() throws IOException {
        return List.of(written(files.certificate()), written(files.key()), written(files.authorities()));
    }

    private static long written(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toMillis();
    }

    /** The files as they are now; as they were, if they cannot be used now. */
    private Loaded current() {
        var before = loaded;
        try {
            if (!written().equals(before.written())) {
                loaded = load();
                log.info("new certificates are in use: {}", files);
            }
        } catch (IOException | RuntimeException e) {
            log.warn("new certificates cannot be used, and the ones before stay: {}", reason(e));
            try {
                loaded = new Loaded(before.server(), before.client(), written()); // told once
            } catch (IOException missing) {
                // told again at the next connection: files that are not there do not come back unseen
            }
        }
        return loaded;
    }

    /** For a connection that somebody has made to this node. */
    SslHandler accepting(ByteBufAllocator allocator) {
        return current().server().newHandler(allocator);
    }

    /** For a connection that this node makes. */
    SslHandler calling(ByteBufAllocator allocator) {
        return current().client().newHandler(allocator);
    }

    /**
     * Checks that the other side's certificate is that of a node. Its signature was checked before.
     *
     * @throws Hello.Refused when it has none, or that of another
     */
    static void requireNode(SslHandler connection, String node) throws Hello.Refused {
        try {
            var certificate = connection.engine().getSession().getPeerCertificates()[0];
            Collection<List<?>> names =
                    certificate instanceof X509Certificate x509 ? x509.getSubjectAlternativeNames() : List.of();
            if (names == null || !names.contains(List.of(DNS_NAME, node))) {
                throw new Hello.Refused("it says that it is " + node + ", and its certificate is for "
                        + (names == null
                                ? "nobody"
                                : names.stream().map(name -> name.get(1)).toList()));
            }
        } catch (SSLPeerUnverifiedException e) {
            throw new Hello.Refused("it says that it is " + node + ", and has no certificate");
        } catch (CertificateParsingException e) {
            throw new Hello.Refused("its certificate is damaged: " + e.getMessage());
        }
    }

    /** Why a secure connection did not come about, in a line. */
    static String explain(Throwable cause) {
        return cause.getCause() instanceof SSLException tls
                ? "TLS: " + tls.getMessage()
                : String.valueOf(cause.getMessage());
    }
}
