package dev.gyre.net.http;

import dev.gyre.core.Authorizer;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Principal;
import dev.gyre.core.Problem;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.Json;
import dev.gyre.core.page.LivePage;
import dev.gyre.core.page.OriginGuard;
import dev.gyre.core.security.Authentication;
import dev.gyre.net.Address;
import dev.gyre.net.channel.Addresses;
import dev.gyre.net.security.NodeSecurity;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Decides how to serve an HTTP request, from its method, target and headers alone. Thread-safe. */
final class HttpRoutes {
    /** A target in absolute form or origin form (RFC 9112, section 3.2), with groups for its authority, path and query. */
    private static final Pattern TARGET = Pattern.compile("(?i)(?:https?://([^/?]*))?([^?]*)\\??(.*)", Pattern.DOTALL);

    private static final Set<String> PROBES = Set.of("/health/live", "/health/ready", "/metrics");

    /** The path of the readiness of a Raft group, without its name. */
    private static final String GROUP_PROBE = "/health/ready/";

    /** The way in which a request is served. */
    sealed interface Route {
        /**
         * The body is ignored. The reply is computed once all earlier requests of the connection have been answered.
         */
        record Reply(Supplier<HttpReply> reply) implements Route {}

        /** The body, or else {@code job}, is passed to the service as a request of {@code principal}. */
        record Submit(Principal principal, Optional<JobRequest> job) implements Route {}
    }

    private final NodeReport report;
    private final NodeSecurity security;
    private final OriginGuard guard;
    private final OriginGuard.Reach reach;
    private final boolean isProbePort;

    HttpRoutes(NodeReport report, NodeSecurity security, Address address, boolean isProbePort) {
        this.report = report;
        this.security = security;
        this.guard = new OriginGuard(address.host());
        this.reach = Addresses.resolvesToLoopback(address) ? OriginGuard.Reach.OWN_NAMES : OriginGuard.Reach.ANY_NAME;
        this.isProbePort = isProbePort;
    }

    /**
     * Returns the route of a request.
     *
     * @param client authenticates the sender; it is called only for routes that need credentials
     */
    Route route(HttpRequest request, Supplier<Authentication> client) {
        var target = TARGET.matcher(request.uri());
        if (!target.matches()) {
            throw new AssertionError("the pattern matches any text");
        }
        var headers = request.headers();
        var hosts = target.group(1) != null ? List.of(target.group(1)) : headers.getAll(HttpHeaderNames.HOST);
        var path = target.group(2).isEmpty() ? "/" : target.group(2);
        var refusal = guard.refusal(request.method().name(), hosts, headers.getAll(HttpHeaderNames.ORIGIN), reach);
        if (refusal.isPresent()) {
            return reply(HttpReply.error(403, new RpcError(ErrorCode.PERMISSION_DENIED, refusal.get())));
        }
        if (!isProbePort && path.startsWith(JobRequest.PREFIX + "/")) {
            return HttpUtil.isTransferEncodingChunked(request) || HttpUtil.getContentLength(request, 0L) > 0
                    ? reply(
                            HttpReply.error(
                                    413,
                                    ErrorCode.MALFORMED_REQUEST,
                                    "the routes of a job take no body: pass parameters in the query, as in /job/rescale?workers=4"))
                    : submit(
                            client.get(),
                            Optional.of(new JobRequest(
                                    request.method().name(),
                                    path.substring(JobRequest.PREFIX.length()),
                                    target.group(3))));
        }
        var file = LivePage.file(path);
        boolean isOfGroup = path.startsWith(GROUP_PROBE);
        if (!PROBES.contains(path) && !isOfGroup && (isProbePort || !(path.equals("/status") || file.isPresent()))) {
            return reply(notFound(path));
        }
        var method = request.method();
        if (method.equals(HttpMethod.POST) && path.equals("/")) {
            return submit(client.get(), Optional.empty());
        }
        if (!method.equals(HttpMethod.GET) && !method.equals(HttpMethod.HEAD)) {
            var allowed = path.equals("/") ? "GET, HEAD, POST" : "GET, HEAD";
            return reply(HttpReply.error(405, ErrorCode.NOT_SUPPORTED, path + " allows only " + allowed)
                    .withHeader("Allow", allowed));
        }
        if (isOfGroup) {
            return new Route.Reply(() -> report.notReadyReasons(path.substring(GROUP_PROBE.length()))
                    .map(HttpRoutes::health)
                    .orElseGet(() -> HttpReply.error(
                            404, ErrorCode.NOT_SUPPORTED, "this node runs no Raft group of that name")));
        }
        return switch (path) {
            case "/health/live" -> new Route.Reply(() -> health(report.notLiveReasons()));
            case "/health/ready" -> new Route.Reply(() -> health(report.notReadyReasons()));
            case "/status" -> forReaders(client.get(), path, () -> HttpReply.json(200, report.status()));
            case "/metrics" ->
                isProbePort ? new Route.Reply(this::metrics) : forReaders(client.get(), path, this::metrics);
            default -> reply(HttpReply.of(file.orElseThrow()));
        };
    }

    private Route submit(Authentication client, Optional<JobRequest> job) {
        return client instanceof Authentication.Accepted(var principal) && security.maySubmit(principal)
                ? new Route.Submit(principal, job)
                : reply(unauthenticated(client));
    }

    /**
     * Requires the role {@code read}. A custom authorizer is not consulted: it runs on the node's thread, and these
     * routes must work while that thread is blocked.
     */
    private static Route forReaders(Authentication client, String path, Supplier<HttpReply> reply) {
        return client instanceof Authentication.Accepted(var principal)
                        && Authorizer.BY_ROLE.allows(principal, Role.READ, path)
                ? new Route.Reply(reply)
                : reply(unauthenticated(client));
    }

    private static HttpReply unauthenticated(Authentication client) {
        var text = client instanceof Authentication.Rejected(var reason)
                ? reason
                : "authentication is required: send the header \"Authorization: Bearer TOKEN\", or present a client"
                        + " certificate from the node's authority";
        return HttpReply.error(401, ErrorCode.UNAUTHENTICATED, text);
    }

    private HttpReply metrics() {
        return new HttpReply(200, "text/plain; version=0.0.4; charset=utf-8", report.metrics(), Map.of());
    }

    private static HttpReply health(List<Problem> reasons) {
        var body = Json.MAPPER.createObjectNode().put("status", reasons.isEmpty() ? "up" : "down");
        if (!reasons.isEmpty()) {
            reasons.stream().map(Problem::text).forEach(body.putArray("reasons")::add);
            body.set("findings", Json.MAPPER.valueToTree(reasons));
        }
        return HttpReply.json(reasons.isEmpty() ? 200 : 503, body.toString());
    }

    private HttpReply notFound(String path) {
        var routes = isProbePort
                ? "this port serves only /health/live, /health/ready and /metrics"
                : "POST the body of a message to /, or GET /, /health/live, /health/ready, /status, /metrics or, for a job, /job/status";
        return HttpReply.error(404, ErrorCode.NOT_SUPPORTED, "there is nothing at " + path + ": " + routes);
    }

    private static Route reply(HttpReply reply) {
        return new Route.Reply(() -> reply);
    }
}
