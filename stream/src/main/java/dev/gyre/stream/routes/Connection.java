package dev.gyre.stream.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The way from a {@link RemoteJob} to a server. Its futures never complete exceptionally. */
@FunctionalInterface
public interface Connection {
    /** Sends a message to a node, and returns the body of its reply, which may be an error. */
    CompletableFuture<Outcome<JsonNode>> send(ObjectNode message, Duration timeout);

    /** Sends a request. A node that has no routes is reported by a response with the status 404. */
    default CompletableFuture<Outcome<RouteReply>> request(JobRoute route, Duration timeout) {
        return send(Replies.ROUTES.toTree(route), timeout).thenApply(outcome -> outcome.flatMap(Replies::unwrap));
    }
}
