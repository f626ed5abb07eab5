package dev.gyre.stream.http;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.gyre.core.security.Authenticator;
import dev.gyre.core.security.ServerTls;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.http.JobServerOptions.ClientCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP server through which clients inspect and control a running job.
 *
 * <pre>{@code
 * try (var running = LocalJob.start(job, LocalJob.Settings.workers(1).upTo(4));
 *         var server = JobServer.start(running, 8080)) {
 *     running.awaitComplete();
 * }
 * }</pre>
 *
 * <table>
 * <caption>Endpoints</caption>
 * <tr><th>request<th>role<th>answer
 * <tr><td>{@code GET /status}<td>read<td>the status: {@link dev.gyre.stream.control.Answer.Standing}
 * <tr><td>{@code POST /snapshot}<td>admin<td>when a snapshot is committed
 * <tr><td>{@code POST /rescale?workers=4}, {@code POST /rescale?onto=0,2,5}<td>admin<td>when those workers process records
 * <tr><td>{@code POST /suspend}, {@code POST /resume}<td>admin<td>when the job has stopped after a snapshot, or resumed
 * <tr><td>{@code POST /savepoint?folder=/new}<td>admin<td>when a snapshot has been copied into the new folder
 * <tr><td>{@code GET /graph}, {@code GET /graph.svg}<td>read<td>the job's operators, as text or as a drawing
 * <tr><td>{@code GET /}<td>none<td>a live page for the browser, which asks for a token if it needs one
 * </table>
 *
 * <p>An answer is a {@link dev.gyre.stream.control.Answer} or a {@link Problem} as JSON, with one of these statuses: 200
 * done; 400 invalid request; 401 missing or invalid credentials; 403 insufficient role, or a request from another site or
 * for another host; 404 or 405 no such endpoint; 409 impossible in the job's current state; 413 the request has a body;
 * 500 started but failed; 503 too many requests are waiting; 504 not decided yet, and may still be carried out.
 *
 * <p>The server listens on the loopback address unless it is given another. By default it has neither encryption nor
 * authentication, so anybody who can reach it may control the job. {@link JobServerOptions} configures both.
 *
 * <p>Thread-safe. Closing the server ends its threads and leaves the job running.
 */
public final class JobServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(JobServer.class);

    private final HttpServer http;
    private final InetSocketAddress bound;
    private final String hostName;
    private final ServerThreads threads = new ServerThreads();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private JobServer(LocalJob running, InetSocketAddress address, JobServerOptions options) throws IOException {
        var tls = options.identity.map(identity -> ServerTls.forServer(
                identity.certificate(), identity.key(), options.clients.map(ClientCertificates::authorities)));
        if (options.clients.isPresent() && tls.isEmpty()) {
            throw new IllegalArgumentException(
                    "client certificates require TLS: call JobServerOptions.withTls as well");
        }
        var authenticator = Authenticator.of(options.tokens, options.clients.map(ClientCertificates::roles), tls);
        try {
            http = tls.isPresent()
                    ? https(address, tls.get(), authenticator.acceptsCertificates())
                    : HttpServer.create(address, 0);
        } catch (IOException e) {
            throw new IOException(
                    "job \"" + running.job().name() + "\" cannot be served at " + address + ": " + e.getMessage()
                            + "; choose another port (0: any that is free) or address",
                    e);
        }
        bound = http.getAddress();
        hostName = bound.getAddress().isAnyLocalAddress() ? "localhost" : address.getHostString();
        var access = new AccessGuard(authenticator, options.authorizer);
        var routes = new Routes(running, new CrossSiteGuard(address.getHostString()), access, options.timeout);
        http.createContext("/", exchange -> {
            threads.received();
            routes.handle(exchange);
        });
        http.setExecutor(threads);
        http.start();
        if (!bound.getAddress().isLoopbackAddress()) {
            warnIfExposed(running.job().name(), authenticator.isEnabled(), tls.isPresent());
        }
    }

    private static HttpsServer https(InetSocketAddress address, ServerTls tls, boolean wantsCertificates)
            throws IOException {
        var server = HttpsServer.create(address, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls.serverContext()) {
            @Override
            public void configure(HttpsParameters connection) {
                var parameters = getSSLContext().getDefaultSSLParameters();
                parameters.setWantClientAuth(wantsCertificates);
                connection.setSSLParameters(parameters);
            }
        });
        return server;
    }

    private void warnIfExposed(String job, boolean hasAuthentication, boolean hasTls) {
        if (!hasAuthentication) {
            log.warn(
                    "job \"{}\" has no client authentication: anybody who can reach {} may control it."
                            + " Configure tokens or client certificates in JobServerOptions",
                    job,
                    bound);
        } else if (!hasTls) {
            log.warn(
                    "job \"{}\" accepts tokens at {} without TLS, so they can be read on the network."
                            + " Configure TLS in JobServerOptions",
                    job,
                    bound);
        }
    }

    /**
     * Serves a job at the loopback address.
     *
     * @param port 0: any that is free
     * @throws IOException when the port is taken; says so
     */
    public static JobServer start(LocalJob running, int port) throws IOException {
        return start(running, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    /**
     * Serves a job at an address of this machine.
     *
     * @param address with the name by which others know it, if they are to use one; port 0: any that is free
     * @throws IOException when it is taken, or is not this machine's; says so
     */
    public static JobServer start(LocalJob running, InetSocketAddress address) throws IOException {
        return start(running, address, JobServerOptions.defaults());
    }

    /**
     * Serves a job at an address of this machine.
     *
     * @param address as in {@link #start(LocalJob, InetSocketAddress)}
     * @param patience how long a request waits for the job before 504 is answered, above zero and below two minutes
     * @throws IOException as there
     */
    public static JobServer start(LocalJob running, InetSocketAddress address, Duration patience) throws IOException {
        return start(running, address, JobServerOptions.defaults().withTimeout(patience));
    }

    /**
     * Serves a job at an address of this machine, with TLS and authentication as configured.
     *
     * @param address as in {@link #start(LocalJob, InetSocketAddress)}
     * @throws IllegalArgumentException if a file of the options is unusable, or they have client certificates but no TLS
     * @throws IOException if the address is in use, or is not this machine's
     */
    public static JobServer start(LocalJob running, InetSocketAddress address, JobServerOptions options)
            throws IOException {
        return new JobServer(running, address, options);
    }

    /** Where it listens. */
    InetSocketAddress address() {
        return bound;
    }

    /** The port that is listened to. */
    public int port() {
        return bound.getPort();
    }

    /**
     * Returns the server's URI for clients on this machine. It has the numeric address or, with TLS, the host name that
     * the server was given, which a client checks against the certificate.
     */
    public URI uri() {
        var reached = bound.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound.getAddress();
        try {
            return http instanceof HttpsServer
                    ? new URI("https", null, hostName, port(), null, null, null)
                    : new URI("http", null, reached.getHostAddress(), port(), null, null, null);
        } catch (URISyntaxException e) {
            throw new IllegalStateException("an address that is no host: " + reached, e);
        }
    }

    /** Answers nobody any more, and lets go of the port. Requests that wait are cut off; what they have asked for may still be done. */
    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            http.stop(0);
            threads.close();
        }
    }
}
