package dev.gyre.core.audit;

import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Matches the replies of one run with its requests, to find those that get none or two. Not thread-safe. */
public final class RequestAudit {
    private final Map<Id, Request> requests = new LinkedHashMap<>();

    private record Id(String sender, long msgId) {}

    /** The place of a request: its type, and the incarnation of its receiver. */
    private record Route(String type, String node, int incarnation) {}

    private static final class Request {
        final Route route;
        final long arrivedNanos;
        boolean isRepeated;
        boolean isAnswered;

        @Nullable ErrorBody error;

        Request(Route route, long arrivedNanos) {
            this.route = route;
            this.arrivedNanos = arrivedNanos;
        }
    }

    /**
     * A second reply to a request.
     *
     * @param contradicts whether a client would draw another conclusion from it than from the first
     */
    public record Repetition(String type, String description, boolean contradicts) {}

    RequestAudit() {}

    /** Takes note that an incarnation of a node handles a request. */
    public void received(String sender, long msgId, String type, String node, int incarnation, long nowNanos) {
        var earlier =
                requests.putIfAbsent(new Id(sender, msgId), new Request(new Route(type, node, incarnation), nowNanos));
        if (earlier != null) {
            earlier.isRepeated = true;
        }
    }

    /** Takes note of a reply, and describes it if neither a duplicated request nor a restart explains that it is the second. */
    public Optional<Repetition> replied(String receiver, long inReplyTo, Object payload, String node, int incarnation) {
        var request = requests.get(new Id(receiver, inReplyTo));
        if (request == null) {
            return Optional.empty();
        }
        var error = payload instanceof ErrorBody body ? body : null;
        if (!request.isAnswered) {
            request.isAnswered = true;
            request.error = error;
            return Optional.empty();
        }
        if (request.isRepeated || request.route.incarnation != incarnation || !request.route.node.equals(node)) {
            return Optional.empty();
        }
        var first = request.error;
        // An indefinite error leaves the outcome open, so a success may follow it.
        boolean contradicts =
                first == null ? error != null : error == null && first.toError().isDefinite();
        var description = node + " answered a \"" + request.route.type + "\" request of " + receiver + " twice: with "
                + describe(first) + ", and then with " + describe(error);
        return Optional.of(new Repetition(request.route.type, description, contradicts));
    }

    private static String describe(@Nullable ErrorBody error) {
        return error == null ? "a result" : "error " + error.code();
    }

    /**
     * Counts the clients' requests. One without a reply counts as unanswered only if the same incarnation of its node has
     * answered a later one of its type, since otherwise it may still be waiting for its turn.
     *
     * @param isStrict whether not even faults explain that a large share is unanswered
     */
    void sumUp(LongPredicate wasCalmAt, boolean isStrict, Observations observations) {
        var lastAnswered = new LinkedHashMap<Route, Long>();
        requests.values().stream()
                .filter(request -> request.isAnswered)
                .forEach(request -> lastAnswered.put(request.route, request.arrivedNanos));
        requests.forEach((id, request) -> {
            if (IncomingMessage.isReservedId(id.sender)) {
                boolean isUnanswered =
                        !request.isAnswered && lastAnswered.getOrDefault(request.route, 0L) > request.arrivedNanos;
                var example = isUnanswered
                        ? "the one from " + id.sender + " to " + request.route.node + " at "
                                + request.arrivedNanos / 1_000_000 + " ms"
                        : "";
                boolean isCalm = wasCalmAt.test(request.arrivedNanos);
                observations.requested(
                        new Observations.Load(request.route.type, isCalm, isCalm || isStrict), isUnanswered, example);
            }
        });
    }
}
