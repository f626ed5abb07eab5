package dev.gyre.core.explain;

import org.jspecify.annotations.Nullable;

/**
 * An operation that a verdict names, which consists of the requests that a client sent within a period.
 *
 * @param node the node that received the requests, or the empty string if it is not known
 */
public record Blame(String node, long invokedNanos, long completedNanos) {
    /** Returns how well a request and its reply match this operation, where zero is exactly. */
    long distance(Transmission request, @Nullable Transmission reply) {
        long end = reply == null || reply.sentNanos > completedNanos ? 1 : completedNanos - reply.sentNanos;
        return Math.abs(request.sentNanos - invokedNanos) + Math.min(end, 1_000);
    }

    boolean covers(Transmission request) {
        return (node.isEmpty() || node.equals(request.dest))
                && request.sentNanos >= invokedNanos
                && request.sentNanos <= completedNanos;
    }
}
