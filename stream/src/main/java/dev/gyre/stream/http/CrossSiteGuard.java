package dev.gyre.stream.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import dev.gyre.stream.routes.RouteReply;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Keeps web pages of other sites away from the job. A browser sends whatever a page tells it to, also to the loopback
 * address, and with the user's client certificate.
 *
 * <p>A request that may change something is refused if its {@code Origin} is another site. A site whose name is made to
 * resolve to this machine after its page has loaded (DNS rebinding) is recognized by {@code Host}, which must be a
 * loopback address, the address that was connected to, or the name that the server was given. Such a site can neither
 * pass the browser's check of the server's certificate nor know a token, so any name will do with either of those.
 */
final class CrossSiteGuard {
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    private static final Pattern IPV6 = Pattern.compile("\\[[0-9a-f:.]+]");

    private static final Pattern HOST = Pattern.compile("(\\[[^\\]]*]|[^:\\[\\]]*)(:[0-9]*)?");

    private final String name;

    /** Creates a guard for a server that was bound to the host name or address {@code name}. */
    CrossSiteGuard(String name) {
        this.name = name.toLowerCase(Locale.ROOT);
    }

    /** Returns the reply that refuses a request, or nothing if it may be served. */
    Optional<RouteReply> refusal(HttpExchange exchange, boolean isAuthenticated) {
        boolean isTls = exchange instanceof HttpsExchange;
        var hosts = all(exchange.getRequestHeaders(), "Host");
        var local = exchange.getLocalAddress();
        if (hosts.size() != 1 || !(isTls || isAuthenticated || isOwn(hosts.getFirst(), local.getAddress()))) {
            return Optional.of(RouteReply.problem(
                    RouteReply.FORBIDDEN,
                    "the request is for the host " + hosts + ", but this server is "
                            + local.getAddress().getHostAddress()
                            + ": use that address, or localhost on the same machine"));
        }
        if (exchange.getRequestMethod().equals("GET")) {
            return Optional.empty(); // it changes nothing, and another site's page cannot read the reply
        }
        var own = (isTls ? "https://" : "http://") + hosts.getFirst();
        for (var origin : all(exchange.getRequestHeaders(), "Origin")) {
            if (!origin.equalsIgnoreCase(own)) {
                return Optional.of(RouteReply.problem(
                        RouteReply.FORBIDDEN,
                        "the request comes from a page of " + origin + ", which may not change this job: send it from "
                                + own + ", or without a browser"));
            }
        }
        return Optional.empty();
    }

    private static List<String> all(Headers headers, String name) {
        return Optional.ofNullable(headers.get(name)).orElse(List.of());
    }

    /**
     * Returns whether a {@code Host} header names this server.
     *
     * @param host the header's value. Its port is ignored, because the connection may have been forwarded
     * @param local the address at which the connection arrived
     */
    boolean isOwn(String host, InetAddress local) {
        var parts = HOST.matcher(host.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            return false;
        }
        var named = parts.group(1);
        return named.equals("localhost")
                || named.equals(name)
                || number(named)
                        .filter(address -> address.isLoopbackAddress() || address.equals(local))
                        .isPresent();
    }

    /** Parses a literal IP address, without any DNS lookup. */
    private static Optional<InetAddress> number(String host) {
        if (!IPV4.matcher(host).matches() && !IPV6.matcher(host).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
