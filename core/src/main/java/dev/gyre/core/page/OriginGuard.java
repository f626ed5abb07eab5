package dev.gyre.core.page;

import dev.gyre.core.NodeProblem;
import dev.gyre.core.Problem;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The defence of an HTTP server against the pages of other web sites. A browser sends whatever a page tells it to, also
 * to a loopback address, and with the user's client certificate.
 *
 * <p>A request that may change something is refused if its {@code Origin} is not the server that it names. Other
 * requests are served, because a browser hides their replies from other sites.
 *
 * <p>A site can also make its own name resolve to this machine after its page has loaded (DNS rebinding). So
 * {@code Host} must be the server's name, {@code localhost} or an IP address, which cannot be rebound. Its port is
 * ignored, because the connection may have been forwarded. A request without a host does not come from a browser.
 *
 * @param ownHost the name or address at which the server listens
 */
public record OriginGuard(String ownHost) {
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IP_ADDRESS =
            Pattern.compile(OCTET + "(\\." + OCTET + "){3}|\\[[\\p{XDigit}:.]+(%[\\w.-]+)?]");
    private static final Pattern PORT = Pattern.compile(":\\d*$");

    /** The addresses under which a server may be reached. */
    public enum Reach {
        /** Its own name, {@code localhost} and IP addresses. */
        OWN_NAMES,
        /** Any name, because the server cannot know its names, or the request has a token that other sites lack. */
        ANY_NAME,
        /** Any name, but only with {@code https}. The browser checks the name against the server's certificate. */
        HTTPS_ONLY
    }

    /**
     * Returns why a request is refused, if it is.
     *
     * @param hosts the values of its {@code Host} headers
     * @param origins the values of its {@code Origin} headers
     */
    public Optional<Problem> refusal(String method, List<String> hosts, List<String> origins, Reach reach) {
        var host = String.join(", ", hosts);
        if (hosts.size() > 1 || (reach == Reach.OWN_NAMES && !isOwn(host))) {
            return Optional.of(NodeProblem.FOREIGN_HOST.problem("this port answers to " + ownHost
                    + ", localhost and IP addresses such as 127.0.0.1, but not to \"" + host + "\""));
        }
        if (method.equals("GET") || method.equals("HEAD")) {
            return Optional.empty();
        }
        return origins.stream()
                .filter(origin -> !isPageOf(host, origin, reach))
                .findFirst()
                .map(origin -> NodeProblem.FOREIGN_ORIGIN.problem("the request comes from a page of " + origin
                        + ", which may not change anything here: send it from " + host + ", or without a browser"));
    }

    private boolean isOwn(String host) {
        var name = PORT.matcher(host).replaceFirst("");
        return name.isEmpty()
                || name.equalsIgnoreCase(ownHost)
                || name.equalsIgnoreCase("localhost")
                || IP_ADDRESS.matcher(name).matches();
    }

    /** Accepts {@code https} on any connection, because a proxy may have ended the encryption. */
    private static boolean isPageOf(String host, String origin, Reach reach) {
        return origin.equalsIgnoreCase("https://" + host)
                || (reach != Reach.HTTPS_ONLY && origin.equalsIgnoreCase("http://" + host));
    }
}
