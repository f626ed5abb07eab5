package dev.gyre.core.explain;

import dev.gyre.core.history.Operation;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An operation that a verdict names, which consists of the requests that a client sent within a period.
 *
 * @param node the node that received the requests, or the empty string if it is not known
 */
public record Blame(String node, long invokedNanos, long completedNanos) {
    /**
     * Returns the blames for the operations of a verdict.
     *
     * @param nodeOf returns the node that has received an operation, or the empty string
     */
    public static List<Blame> of(List<? extends Operation<?, ?>> named, Function<Operation<?, ?>, String> nodeOf) {
        // A concurrent operation that times out much later is not where the run went wrong.
        long failedNanos = named.stream()
                .filter(operation -> !operation.isUnknown())
                .mapToLong(operation -> operation.completedNanos())
                .max()
                .orElse(Long.MAX_VALUE);
        return named.stream()
                .map(operation -> new Blame(
                        nodeOf.apply(operation),
                        operation.invokedNanos(),
                        Math.min(failedNanos, operation.completedNanos())))
                .toList();
    }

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
