package dev.gyre.net;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Keeps web pages out: a browser lets any page send requests to any address, this machine's own included. It names the page's site in {@code Origin}, and what the page
 * takes this server for in {@code Host}.
 *
 * @param isLocal whether the node listens for this machine alone: then a name that is not this machine's is a page's trick
 */
record HttpOriginGuard(boolean isLocal) {
    private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "[::1]");

    /** Why a request is refused, if it is. */
    Optional<String> refusal(HttpHeaders headers) {
        var host = headers.get(HttpHeaderNames.HOST, "");
        var origin = headers.get(HttpHeaderNames.ORIGIN);
        if (isLocal && !LOCAL.contains(host.replaceFirst(":\\d*$", "").toLowerCase(java.util.Locale.ROOT))) {
            return Optional.of("this is localhost, not \"" + host + "\"");
        }
        if (origin != null && !host.equalsIgnoreCase(authority(origin))) {
            return Optional.of("pages of " + origin + " may not ask this node");
        }
        return Optional.empty();
    }

    private static String authority(String origin) {
        try {
            return String.valueOf(URI.create(origin).getAuthority());
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
