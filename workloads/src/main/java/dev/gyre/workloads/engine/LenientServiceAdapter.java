package dev.gyre.workloads.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.workloads.json.Json;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a built-in service as lenient as Maelstrom's. A missing field is treated as {@code null}, unknown fields
 * (including {@code in_reply_to}) are ignored, and the reply echoes the request's {@code msg_id} whatever its type. The
 * adapter is single-threaded and relies on the service replying synchronously.
 */
final class LenientServiceAdapter implements SimulatedNetwork.Endpoint {
    private static final String MSG_ID = "msg_id";
    private static final String CREATE = "create_if_not_exists";

    private final Consumer<Letter> network;
    private @Nullable SimulatedNode<?, ?> service;
    /** The {@code msg_id} of the request being served. */
    private @Nullable JsonNode asked;

    /** Creates an adapter that sends the service's replies to {@code network}. */
    LenientServiceAdapter(Consumer<Letter> network) {
        this.network = network;
    }

    /** Sets the adapted service, which must send its messages to {@link #answer}. */
    void open(SimulatedNode<?, ?> behind) {
        service = behind;
    }

    private SimulatedNode<?, ?> service() {
        return Objects.requireNonNull(service);
    }

    @Override
    public void receive(Letter letter) {
        if (!(letter.payload() instanceof ObjectNode body)) {
            service().receive(letter);
            return;
        }
        asked = Objects.requireNonNullElse(body.get(MSG_ID), NullNode.getInstance());
        try {
            service().receive(Letter.ofBody(letter.src(), letter.dest(), request(letter.type(), body)));
        } finally {
            asked = null;
        }
    }

    private static ObjectNode request(String type, ObjectNode body) {
        var fields = switch (type) {
            case "read" -> List.of("key");
            case "write" -> List.of("key", "value");
            case "cas" -> List.of("key", "from", "to");
            default -> List.<String>of();
        };
        var request = Json.body(type).put(MSG_ID, 0);
        for (var field : fields) {
            request.set(field, Objects.requireNonNullElse(body.get(field), NullNode.getInstance()));
        }
        var create = body.path(CREATE);
        if (type.equals("cas") && !create.isMissingNode()) {
            request.put(CREATE, !create.isNull() && !(create.isBoolean() && !create.booleanValue()));
        }
        return request;
    }

    /** Forwards a message from the service, restoring the request's original {@code msg_id}. */
    void answer(Letter letter) {
        var number = asked;
        if (number == null) {
            network.accept(letter);
            return;
        }
        var body = letter.toBody().deepCopy();
        body.set("in_reply_to", number);
        network.accept(Letter.ofBody(letter.src(), letter.dest(), body));
    }

    @Override
    public Optional<String> refusal(Letter letter) {
        return service().refusal(letter);
    }
}
