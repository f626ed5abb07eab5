package dev.gyre.maelstrom.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.maelstrom.json.Json;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a service and the JSON of nodes, which may ask more loosely than the service's protocol has it, as under
 * Maelstrom: a field that is missing is {@code null}; fields that do not belong there are ignored, {@code in_reply_to} included;
 * and the reply repeats {@code msg_id} whatever it is, or {@code null}. For one thread, on which a service answers at once.
 */
final class LenientServiceAdapter implements SimulatedNetwork.Endpoint {
    private static final String MSG_ID = "msg_id";
    private static final String CREATE = "create_if_not_exists";

    private final Consumer<Letter> network;
    private @Nullable SimulatedNode<?, ?> service;
    /** The number of the request that is being served. */
    private @Nullable JsonNode asked;

    /** @param network takes what the service answers */
    LenientServiceAdapter(Consumer<Letter> network) {
        this.network = network;
    }

    /** Sets the service behind it, whose messages go to {@link #answer}. */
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

    /** Passes on what the service answers. */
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
