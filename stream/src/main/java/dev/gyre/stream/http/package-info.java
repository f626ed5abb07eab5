/**
 * The control of jobs over HTTP. {@link dev.gyre.stream.http.JobServer} serves a running {@link dev.gyre.stream.LocalJob},
 * with the TLS and authentication of {@link dev.gyre.stream.http.JobServerOptions}.
 * {@link dev.gyre.stream.http.JobClient} connects to such a server, or to a node of a cluster.
 *
 * <pre>{@code
 * try (var running = LocalJob.start(job, JobSettings.workers(1).withMaxWorkers(4));
 *         var server = JobServer.start(running, port)) {
 *     System.out.println("job status at " + server.uri().resolve("/status"));
 *     running.awaitComplete();
 * }
 * }</pre>
 *
 * <p>The server is built on the JDK's {@code jdk.httpserver}. It uses sockets and threads, so it cannot run in the
 * simulator. A {@link dev.gyre.stream.ClusterJob} does not need it, because its nodes accept job requests on their own
 * ports.
 */
package dev.gyre.stream.http;
