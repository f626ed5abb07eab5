package dev.gyre.stream.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsExchange;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.RpcError;
import dev.gyre.core.log.LogText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.core.loop.LogLimiter;
import dev.gyre.core.page.LivePage;
import dev.gyre.core.page.OriginGuard;
import dev.gyre.core.security.Authentication;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.routes.JobRoute;
import dev.gyre.stream.routes.JobRoutes;
import dev.gyre.stream.routes.MountedJob;
import dev.gyre.stream.routes.RouteReply;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;

/** Serves the live page and the {@link JobRoutes} of a local job on the JDK's HTTP server. Thread-safe. */
final class RequestHandler implements HttpHandler {
    /** The most requests that may wait for a change. Half of the threads stay free for other requests. */
    static final int MAX_WAITING = ServerThreads.MAX_REQUESTS / 2;

    /** The most queries in progress. Readers can thus keep out neither changes nor status requests. */
    private static final int MAX_QUERIES = ServerThreads.MAX_REQUESTS / 4;

    /** The longest unwanted body that the JDK's server skips to keep a connection open. Longer ones close it. */
    private static final long MAX_SKIPPED_BYTES = 64 * 1024;

    private static final Logger log = SafeLogger.of(RequestHandler.class);

    private final MountedJob job;
    private final String jobName;
    private final OriginGuard guard;
    private final AccessGuard access;
    private final LogLimiter logLimiter;
    private final Duration timeout;
    private final Semaphore waitingSlots = new Semaphore(MAX_WAITING);
    private final Semaphore querySlots = new Semaphore(MAX_QUERIES);

    /**
     * Creates the handler for a job.
     *
     * @param timeout how long a request waits for the job
     */
    RequestHandler(LocalJob running, OriginGuard guard, AccessGuard access, Duration timeout) {
        this.job = running.mounted();
        this.jobName = running.job().name();
        this.guard = guard;
        this.access = access;
        this.logLimiter = new LogLimiter(log, "job \"" + jobName + "\"", "HTTP requests", System::nanoTime);
        this.timeout = timeout;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        send(reply(exchange), exchange);
        if (bodyBytes(exchange) > MAX_SKIPPED_BYTES) {
            // makes the server close the connection without reading more
            throw new IOException("the request has a large body, which is not read");
        }
        exchange.close();
    }

    private Optional<RouteReply> originRefusal(HttpExchange exchange, Authentication sender) {
        var reach = OriginGuard.Reach.OWN_NAMES;
        if (exchange instanceof HttpsExchange) {
            reach = OriginGuard.Reach.HTTPS_ONLY;
        } else if (sender instanceof Authentication.Accepted(Principal.Client client)) {
            reach = OriginGuard.Reach.ANY_NAME;
        }
        var hosts = exchange.getRequestHeaders().getOrDefault("Host", List.of());
        var origins = exchange.getRequestHeaders().getOrDefault("Origin", List.of());
        return guard.refusal(exchange.getRequestMethod(), hosts, origins, reach)
                .map(problem -> RouteReply.problem(new RpcError(ErrorCode.PERMISSION_DENIED, problem)));
    }

    private RouteReply reply(HttpExchange exchange) throws IOException {
        try {
            var sender = access.authenticate(exchange);
            var refusal = originRefusal(exchange, sender);
            return refusal.isPresent() ? refusal.get() : dispatch(exchange, sender);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server is being closed");
        } catch (ExecutionException | RuntimeException e) {
            if (logLimiter.tryAcquire()) {
                log.error("{} failed", describe(exchange), e);
            }
            return RouteReply.problem(RouteReply.FAILED, "internal error, see the server's log: " + e);
        }
    }

    /** Describes a request for the log. The query is left out, because a client may have put a token into it. */
    private static String describe(HttpExchange exchange) {
        return LogText.of(exchange.getRequestMethod() + " "
                        + exchange.getRequestURI().getRawPath()) + " from " + exchange.getRemoteAddress();
    }

    private RouteReply dispatch(HttpExchange exchange, Authentication sender)
            throws ExecutionException, InterruptedException {
        var uri = exchange.getRequestURI();
        var path = Objects.toString(uri.getPath(), "");
        boolean hasPrefix = path.startsWith(JobRoutes.PREFIX + "/");
        var route = new JobRoute(
                exchange.getRequestMethod(),
                hasPrefix ? path.substring(JobRoutes.PREFIX.length()) : path,
                Objects.toString(uri.getRawQuery(), ""));

        // The page contains nothing about the job, and has to load before it can ask for a token.
        var file = LivePage.file(path);
        if (file.isPresent()) {
            return JobRoutes.wrongMethod(route, "GET")
                    .orElseGet(() -> RouteReply.of(file.get().type(), file.get().text()));
        }
        var kind = JobRoutes.kindOf(route.path()).orElse(null);
        if (kind == null) {
            return JobRoutes.mismatch(route).orElseThrow();
        }

        // The rules of an authorizer hold for both forms of a path.
        var refusal = access.refusal(hasPrefix ? URI.create(route.target()) : uri, sender, kind.role());
        if (refusal.isPresent()) {
            if (logLimiter.tryAcquire()) {
                log.warn(
                        "refused {}: {}",
                        describe(exchange),
                        LogText.of(refusal.get().body().strip()));
            }
            return refusal.get();
        }
        if (bodyBytes(exchange) != 0 && JobRoutes.mismatch(route).isEmpty()) {
            return RouteReply.problem(
                            RouteReply.TOO_LARGE,
                            JobProblem.JOB_REQUEST_INVALID.problem(route.method() + " " + path
                                    + " takes no body: pass parameters in the query, as in /rescale?workers=4"))
                    .withHeader("Connection", "close");
        }

        return switch (kind) {
            case READ, DETAILS ->
                await(
                        route,
                        "the job did not answer within " + timeout
                                + ": a function, source or sink may be blocking its first worker; a thread dump shows where");
            case QUERY ->
                awaitIn(
                        querySlots,
                        route,
                        MAX_QUERIES + " queries are already in progress",
                        "the query was not answered within " + timeout);
            case CHANGE ->
                awaitIn(
                        waitingSlots,
                        route,
                        MAX_WAITING + " requests are already waiting for the job",
                        "no outcome within " + timeout + "; the request may still be carried out: check GET /status");
        };
    }

    private RouteReply awaitIn(Semaphore slots, JobRoute route, String ifFull, String ifLate)
            throws ExecutionException, InterruptedException {
        if (!slots.tryAcquire()) {
            return RouteReply.problem(
                    RouteReply.UNAVAILABLE, JobProblem.JOB_QUEUE_FULL.problem(ifFull + ": retry later"));
        }
        try {
            return await(route, ifLate);
        } finally {
            slots.release();
        }
    }

    private RouteReply await(JobRoute route, String ifLate) throws ExecutionException, InterruptedException {
        try {
            return JobRoutes.serve(route, this::named).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return RouteReply.problem(RouteReply.TIMED_OUT, JobProblem.JOB_REQUEST_TIMED_OUT.problem(ifLate));
        }
    }

    private Outcome<MountedJob> named(String name, boolean isAnyEnough) {
        return name.isEmpty() || name.equals(jobName) || isAnyEnough
                ? new Outcome.Ok<>(job)
                : new Outcome.Failed<>(new RpcError(
                        ErrorCode.NOT_SUPPORTED,
                        JobProblem.JOB_NOT_FOUND.problem("this server has no job of that name, but only \"" + jobName
                                + "\": check the address")));
    }

    /** Returns the length of the request's body, or {@link Long#MAX_VALUE} if it is not declared. */
    private static long bodyBytes(HttpExchange exchange) {
        var headers = exchange.getRequestHeaders();
        if (headers.containsKey("Transfer-Encoding")) {
            return Long.MAX_VALUE;
        }
        var length = headers.getFirst("Content-Length");
        return length == null ? 0 : Long.parseLong(length); // the server has already rejected non-numeric lengths
    }

    private static void send(RouteReply reply, HttpExchange exchange) throws IOException {
        var headers = exchange.getResponseHeaders();
        headers.set("Content-Type", reply.contentType());
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Content-Security-Policy", LivePage.POLICY);
        reply.headers().forEach(headers::set);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(reply.status(), -1);
            return;
        }

        byte[] bytes = reply.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(reply.status(), bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.getResponseBody().flush();
    }
}
