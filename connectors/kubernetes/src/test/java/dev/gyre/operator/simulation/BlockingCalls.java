package dev.gyre.operator.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.node.MembershipAdminMessage;
import dev.gyre.stream.routes.Connection;
import dev.gyre.stream.routes.RouteMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the operator's blocking client in a simulation, which has no thread to block. A task is abandoned at its first call
 * that has no reply yet, and is run again from the beginning when the reply has arrived.
 */
final class BlockingCalls {
    private static final JsonRecords<RouteMessage> ROUTES = JsonRecords.of(RouteMessage.class);
    private static final JsonRecords<MembershipAdminMessage> MEMBERS = JsonRecords.of(MembershipAdminMessage.class);

    private final SimulatedClient<RouteMessage> routes;
    private final SimulatedClient<MembershipAdminMessage> members;
    private final List<Outcome<JsonNode>> replies = new ArrayList<>();
    private int position;

    /** Work that has no effects but its calls. */
    interface Task<T> {
        T run() throws IOException;
    }

    private static final class Blocked extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient Promise<JsonNode> reply;

        Blocked(Promise<JsonNode> reply) {
            super(null, null, false, false);
            this.reply = reply;
        }
    }

    BlockingCalls(SimulationRun<?> run) {
        routes = run.client(RouteMessage.class);
        members = run.client(MembershipAdminMessage.class);
    }

    Connection to(String node, BooleanSupplier listens) {
        return (message, timeout) -> {
            if (position < replies.size()) {
                return CompletableFuture.completedFuture(replies.get(position++));
            }
            throw new Blocked(
                    listens.getAsBoolean()
                            ? send(node, message, timeout)
                            : Promise.of(Outcome.of(new RpcError(ErrorCode.NODE_NOT_FOUND, "connection refused"))));
        };
    }

    private Promise<JsonNode> send(String node, ObjectNode message, Duration timeout) {
        byte[] json = message.toString().getBytes(StandardCharsets.UTF_8);
        return message.path("type").asText().equals("job_route")
                ? routes.call(node, ROUTES.decode(json), timeout).map(ROUTES::toTree)
                : members.call(node, MEMBERS.decode(json), timeout).map(MEMBERS::toTree);
    }

    /** Runs a task, after which another one may be started. */
    <T> void start(Task<T> task, Consumer<T> onResult, Consumer<String> onFailure) {
        replies.clear();
        attempt(task, onResult, onFailure);
    }

    private <T> void attempt(Task<T> task, Consumer<T> onResult, Consumer<String> onFailure) {
        position = 0;
        T result;
        try {
            result = task.run();
        } catch (Blocked blocked) {
            blocked.reply.whenDone(reply -> {
                replies.add(reply);
                attempt(task, onResult, onFailure);
            });
            return;
        } catch (IOException e) {
            onFailure.accept(String.valueOf(e.getMessage()));
            return;
        }
        onResult.accept(result);
    }
}
