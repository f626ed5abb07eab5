package dev.gyre.stream.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import dev.gyre.core.Authorizer;
import dev.gyre.core.Principal;
import dev.gyre.core.Role;
import dev.gyre.core.security.Authentication;
import dev.gyre.core.security.Authenticator;
import dev.gyre.stream.routes.RouteReply;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;

/** Authenticates each request, and checks that its sender has the role that it requires. Thread-safe. */
record AccessGuard(Authenticator authenticator, Authorizer authorizer) {
    /** Identifies the sender from the {@code Authorization} header or the client certificate. */
    Authentication authenticate(HttpExchange exchange) {
        var token = Optional.ofNullable(exchange.getRequestHeaders().getFirst("Authorization"))
                .flatMap(Authenticator::bearerToken);
        return authenticator.authenticate(
                token, exchange instanceof HttpsExchange tls ? Optional.of(tls.getSSLSession()) : Optional.empty());
    }

    /** Returns the reply that refuses the request, or nothing if the sender may make it. */
    Optional<RouteReply> refusal(URI target, Authentication sender, Role required) {
        return switch (sender) {
            case Authentication.Rejected(var reason) -> Optional.of(unauthenticated(reason));
            case Authentication.Accepted(var principal) ->
                authorizer.allows(principal, required, target)
                        ? Optional.empty()
                        : Optional.of(denial(target.getPath(), principal, required));
        };
    }

    private static RouteReply denial(String path, Principal principal, Role required) {
        if (principal.equals(new Principal.Anonymous(false))) {
            return unauthenticated(path + " requires authentication: present a token or a client certificate");
        }
        var reason = principal instanceof Principal.Client(var name, var role) && role.compareTo(required) < 0
                ? path + " requires the " + nameOf(required) + " role, but client \"" + name + "\" has the "
                        + nameOf(role) + " role"
                : "the server's authorizer does not allow \"" + principal.name() + "\" this request to " + path;
        return RouteReply.problem(RouteReply.FORBIDDEN, reason);
    }

    private static RouteReply unauthenticated(String reason) {
        return RouteReply.problem(RouteReply.UNAUTHORIZED, reason).withHeader("WWW-Authenticate", "Bearer");
    }

    private static String nameOf(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }
}
