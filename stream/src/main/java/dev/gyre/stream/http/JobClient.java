package dev.gyre.stream.http;

import dev.gyre.core.Internal;
import dev.gyre.core.security.ClientCredentials;
import dev.gyre.stream.handle.JobHandle;
import dev.gyre.stream.routes.RemoteJob;
import java.net.URI;
import java.util.Optional;

/**
 * The factory of handles for jobs in other processes. A handle talks HTTP to a {@link JobServer}, or to the
 * {@code --http} address of any node of a cluster.
 *
 * <pre>{@code
 * JobHandle job = JobClient.connect(uri);
 * if (job.rescale(4).join() instanceof Answer.Refused refused) {
 *     System.err.println("not rescaled: " + refused.reason());
 * }
 * JobStatus last = job.whenStopped().join().orThrow();
 * }</pre>
 *
 * <p>A handle connects with its first request, and again whenever necessary. It holds no resources that have to be
 * closed. It always uses the one address; if that node is down, create a handle for another.
 *
 * @since 0.3.0
 */
public final class JobClient {
    private JobClient() {}

    /**
     * Returns a handle for a server that requires no credentials.
     *
     * @param server such as {@code http://localhost:8080}
     * @throws IllegalArgumentException unless {@code server} is an HTTP or HTTPS URL with a host and without a query
     */
    public static JobHandle connect(URI server) {
        return connect(server, ClientCredentials.NONE);
    }

    /**
     * Returns a handle like {@link #connect(URI)}, which uses credentials. Reading needs the role {@code read}, and
     * changes the role {@code admin}.
     *
     * @throws IllegalArgumentException also if the credentials have certificates, but the URL is not an HTTPS one
     */
    public static JobHandle connect(URI server, ClientCredentials credentials) {
        return remote(server, credentials, Optional.empty());
    }

    /** Returns a handle like {@link #connect(URI, ClientCredentials)} for one of a node's {@linkplain dev.gyre.stream.ClusterJobs several jobs}. */
    public static JobHandle connect(URI server, ClientCredentials credentials, String job) {
        return remote(server, credentials, Optional.of(job));
    }

    /**
     * Internal. Returns the client behind a handle, for the {@code job} command.
     *
     * @hidden
     */
    @Internal
    public static RemoteJob remote(URI server, ClientCredentials credentials, Optional<String> job) {
        return new RemoteJob(new HttpConnection(server, credentials), job);
    }
}
