package dev.gyre.stream.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import dev.gyre.core.Principal;
import dev.gyre.core.Role;
import dev.gyre.core.loop.LogLimiter;
import dev.gyre.core.loop.LogText;
import dev.gyre.core.security.Authentication;
import dev.gyre.stream.JobException;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.node.MetricsGraph;
import dev.gyre.stream.query.KeyRange;
import dev.gyre.stream.query.QueryMessage;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoints of a {@link JobServer}, with the role that each requires. They only translate between HTTP and the
 * methods of {@link LocalJob}. Thread-safe.
 */
final class Routes implements HttpHandler {
    /** The most requests that may wait for a change. Half of the threads stay free for other requests. */
    static final int MAX_WAITING = ServerThreads.MAX_REQUESTS / 2;

    /** The most queries in progress. Readers can thus keep out neither changes nor status requests. */
    private static final int MAX_QUERIES = ServerThreads.MAX_REQUESTS / 4;

    /** The longest unwanted body that the JDK's server skips to keep a connection open. Longer ones close it. */
    private static final long MAX_SKIPPED_BYTES = 64 * 1024;

    /**
     * The timeout of a status request. The status is answered from memory, so a delay means that the node's thread is
     * stuck.
     */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(10);

    private static final String WORKERS = "workers";
    private static final String ONTO = "onto";
    private static final String FOLDER = "folder";
    private static final List<String> QUERY_PARAMETERS =
            List.of("operator", "key", "state", "entry", "from", "after", "to", "before", "limit");
    private static final String RESCALE_USAGE = "try POST /rescale?workers=4 or POST /rescale?onto=0,2,5";

    private static final Logger log = LoggerFactory.getLogger(Routes.class);

    private final LocalJob running;
    private final CrossSiteGuard guard;
    private final AccessGuard access;
    private final LogLimiter logLimiter;
    private final Duration timeout;
    private final Semaphore waitingSlots = new Semaphore(MAX_WAITING);
    private final Semaphore querySlots = new Semaphore(MAX_QUERIES);
    private final Map<String, Route> routes = new LinkedHashMap<>();

    /** The handler of one endpoint. */
    @FunctionalInterface
    private interface Action {
        HttpReply reply(QueryParameters query) throws BadRequest, InterruptedException;
    }

    /** An endpoint. One without a role is open to everybody. */
    private record Route(String method, Optional<Role> role, List<String> parameters, Action action) {}

    /**
     * Creates the endpoints for a job.
     *
     * @param timeout how long a request waits for the job
     */
    Routes(LocalJob running, CrossSiteGuard guard, AccessGuard access, Duration timeout) {
        this.running = running;
        this.guard = guard;
        this.access = access;
        this.logLimiter =
                new LogLimiter(log, "job \"" + running.job().name() + "\"", "HTTP requests", System::nanoTime);
        this.timeout = timeout;
        get("/status", query -> status());
        post("/snapshot", query -> change(running::snapshot));
        post("/rescale", this::rescale, WORKERS, ONTO);
        post("/suspend", query -> change(running::suspend));
        post("/resume", query -> change(running::resume));
        post("/savepoint", this::savepoint, FOLDER);
        get("/graph", query -> HttpReply.text(running.job().describe()));
        get("/graph.svg", query -> HttpReply.drawing(running.job().toSvg()));
        get("/metrics", query -> HttpReply.metrics(PrometheusText.of(running.metrics())));
        get("/metrics.json", query -> HttpReply.json(running.metrics().toJson()));
        var graph = new MetricsGraph(running.job().plan());
        get("/metrics.svg", query -> HttpReply.drawing(graph.draw(running.metrics())));
        routes.put("/query", new Route("GET", Optional.of(Role.READ), QUERY_PARAMETERS, this::query));
        // The page contains nothing about the job, and has to load before it can ask for a token.
        routes.put("/", new Route("GET", Optional.empty(), List.of(), query -> HttpReply.page()));
    }

    private void get(String path, Action action) {
        routes.put(path, new Route("GET", Optional.of(Role.READ), List.of(), action));
    }

    private void post(String path, Action action, String... parameters) {
        routes.put(path, new Route("POST", Optional.of(Role.ADMIN), List.of(parameters), action));
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        reply(exchange).send(exchange);
        if (bodyBytes(exchange) > MAX_SKIPPED_BYTES) {
            // makes the server close the connection without reading more
            throw new IOException("the request has a large body, which is not read");
        }
        exchange.close();
    }

    private HttpReply reply(HttpExchange exchange) throws IOException {
        try {
            var sender = access.authenticate(exchange);
            var refusal = guard.refusal(exchange, sender instanceof Authentication.Accepted(Principal.Client client));
            return refusal.isPresent() ? refusal.get() : dispatch(exchange, sender);
        } catch (BadRequest e) {
            return HttpReply.problem(HttpReply.BAD_REQUEST, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server is being closed");
        } catch (RuntimeException e) {
            if (logLimiter.tryAcquire()) {
                log.error("{} failed", describe(exchange), e);
            }
            return HttpReply.problem(HttpReply.FAILED, "internal error, see the server's log: " + e);
        }
    }

    /** Describes a request for the log. The query is left out, because a client may have put a token into it. */
    private static String describe(HttpExchange exchange) {
        return LogText.of(exchange.getRequestMethod() + " "
                        + exchange.getRequestURI().getRawPath()) + " from " + exchange.getRemoteAddress();
    }

    private HttpReply dispatch(HttpExchange exchange, Authentication sender) throws BadRequest, InterruptedException {
        var path = exchange.getRequestURI().getPath();
        var route = routes.get(path);
        if (route == null) {
            return HttpReply.problem(
                    HttpReply.NOT_FOUND,
                    "no endpoint at " + QueryParameters.quote(path) + "; the endpoints are " + list());
        }
        var refusal = route.role.flatMap(role -> access.refusal(exchange, sender, role));
        if (refusal.isPresent()) {
            if (logLimiter.tryAcquire()) {
                log.warn(
                        "refused {}: {}",
                        describe(exchange),
                        LogText.of(refusal.get().body().strip()));
            }
            return refusal.get();
        }
        var where = route.method + " " + path;
        var method = exchange.getRequestMethod();
        if (!method.equals(route.method) && !(method.equals("HEAD") && route.method.equals("GET"))) {
            return HttpReply.problem(
                    HttpReply.WRONG_METHOD,
                    path + " requires " + route.method + ", not " + method,
                    Map.of("Allow", route.method));
        }
        if (bodyBytes(exchange) != 0) {
            return HttpReply.problem(
                    HttpReply.TOO_LARGE,
                    where + " takes no body: pass parameters in the query, as in /rescale?workers=4",
                    Map.of("Connection", "close"));
        }
        return route.action.reply(QueryParameters.of(exchange.getRequestURI().getRawQuery(), where, route.parameters));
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

    private String list() {
        var all = new ArrayList<String>();
        routes.forEach((path, route) -> all.add(route.method + " " + path
                + (route.parameters.isEmpty() ? "" : " (" + String.join(", ", route.parameters) + ")")));
        return String.join(", ", all);
    }

    private HttpReply status() throws InterruptedException {
        var within = timeout.compareTo(STATUS_TIMEOUT) < 0 ? timeout : STATUS_TIMEOUT;
        return awaitAnswer(
                running.status(),
                within,
                "the job did not report its status within " + within
                        + ": a function, source or sink may be blocking its"
                        + " first worker; a thread dump shows where");
    }

    private HttpReply rescale(QueryParameters query) throws BadRequest, InterruptedException {
        var workers = query.value(WORKERS);
        var onto = query.value(ONTO);
        if (workers.isPresent() && onto.isPresent()) {
            throw new BadRequest("POST /rescale: workers and onto are both given; remove one");
        }
        if (workers.isPresent()) {
            int count = QueryParameters.number(
                    workers.get(),
                    1,
                    "POST /rescale: workers must be an integer of at least 1, but was "
                            + QueryParameters.quote(workers.get()) + "; " + RESCALE_USAGE);
            return change(() -> running.rescale(count));
        }
        if (onto.isEmpty()) {
            throw new BadRequest("POST /rescale: either workers or onto is required; " + RESCALE_USAGE);
        }
        var set = QueryParameters.numbers(
                onto.get(),
                "POST /rescale: onto must be a comma-separated list of distinct worker numbers from 0, but was "
                        + QueryParameters.quote(onto.get()) + "; " + RESCALE_USAGE);
        return change(() -> running.rescale(set));
    }

    private HttpReply savepoint(QueryParameters query) throws BadRequest, InterruptedException {
        var folder = query.value(FOLDER).orElse("");
        if (folder.indexOf(0) >= 0 || !new File(folder).isAbsolute()) {
            throw new BadRequest("POST /savepoint: folder must be the absolute path of a new folder, but was "
                    + QueryParameters.quote(folder));
        }
        return change(() -> running.savepoint(Path.of(folder)));
    }

    private HttpReply query(QueryParameters query) throws BadRequest, InterruptedException {
        var operator = query.value("operator");
        var key = query.key("key");
        var entry = query.key("entry");
        var range = query.range().map(KeyRange::toJson);
        if (operator.isEmpty() || (key.isEmpty() && range.isEmpty())) {
            throw new BadRequest("GET /query: operator and key are required; try GET /query?operator=total&key=alice,"
                    + " or GET /query?operator=total&limit=10 for a range of keys");
        }
        if (entry.isPresent() && range.isPresent()) {
            throw new BadRequest("GET /query: entry cannot be combined with a range; remove one");
        }
        var request = new QueryMessage.JobQuery(
                null,
                operator.get(),
                key.orElseGet(range::orElseThrow),
                query.value("state").orElse(null),
                key.isEmpty() ? null : entry.or(() -> range).orElse(null));
        if (!querySlots.tryAcquire()) {
            return HttpReply.problem(
                    HttpReply.UNAVAILABLE, MAX_QUERIES + " queries are already in progress: retry later");
        }
        try {
            return HttpReply.ofQuery(running.query(request).get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return HttpReply.problem(HttpReply.TIMED_OUT, "the query was not answered within " + timeout);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the query failed: " + e.getCause(), e.getCause());
        } finally {
            querySlots.release();
        }
    }

    private HttpReply change(Supplier<? extends Future<Answer>> request) throws InterruptedException {
        if (!waitingSlots.tryAcquire()) {
            return HttpReply.problem(
                    HttpReply.UNAVAILABLE, MAX_WAITING + " requests are already waiting for the job: retry later");
        }
        try {
            return awaitAnswer(
                    request.get(),
                    timeout,
                    "no outcome within " + timeout + "; the request may still be carried out: check GET /status");
        } finally {
            waitingSlots.release();
        }
    }

    private HttpReply awaitAnswer(Future<Answer> asked, Duration within, String timeoutReason)
            throws InterruptedException {
        try {
            var answer = asked.get(within.toNanos(), TimeUnit.NANOSECONDS);
            return answer instanceof Answer.Elsewhere
                    ? HttpReply.problem(HttpReply.TIMED_OUT, timeoutReason)
                    : reply(withFailure(answer));
        } catch (TimeoutException e) {
            return HttpReply.problem(HttpReply.TIMED_OUT, timeoutReason);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the request to the job failed: " + e.getCause(), e.getCause());
        }
    }

    private HttpReply reply(Answer answer) {
        return answer instanceof Answer.Standing standing
                ? HttpReply.status(standing, running.sources())
                : HttpReply.of(answer);
    }

    /** Adds the job's latest failure to the notices of a status, because a restart would otherwise go unnoticed. */
    private Answer withFailure(Answer answer) {
        var failure = running.failure();
        if (!(answer instanceof Answer.Standing standing)
                || failure.isEmpty()
                || standing.notices().contains(failure.get().getMessage())) {
            return answer;
        }
        var notice = failure.get() instanceof JobException
                ? String.valueOf(failure.get().getMessage())
                : "a worker failed, and the job restarted from its last snapshot: " + failure.get();
        return standing.with(List.of(notice));
    }
}
