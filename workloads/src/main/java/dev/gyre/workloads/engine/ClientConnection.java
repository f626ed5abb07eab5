package dev.gyre.workloads.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.IdCounter;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.core.simulation.Timeline.Handle;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client's connection to the network, with at most one request outstanding. Late replies are dropped. */
final class ClientConnection implements SimulatedNetwork.Endpoint {
    private final String id;
    private final SimulatedNetwork network;
    private final Timeline timeline;
    private final Problems problems;
    private final IdCounter messageIds = new IdCounter();
    private @Nullable Call pending;

    private record Call(long messageId, Handle timeout, Consumer<Optional<ObjectNode>> handler) {}

    private ClientConnection(String id, SimulatedNetwork network, Timeline timeline, Problems problems) {
        this.id = id;
        this.network = network;
        this.timeline = timeline;
        this.problems = problems;
    }

    /** Opens connections with unique ids: {@code c0}, {@code c1} and so on. */
    static final class Factory {
        private final SimulatedNetwork network;
        private final Timeline timeline;
        private final Problems problems;
        private int next;

        Factory(SimulatedNetwork network, Timeline timeline, Problems problems) {
            this.network = network;
            this.timeline = timeline;
            this.problems = problems;
        }

        ClientConnection open() {
            var client = new ClientConnection("c" + next++, network, timeline, problems);
            network.attach(client.id, client);
            return client;
        }
    }

    /**
     * Adds a {@code msg_id} to a request and sends it. The handler receives the reply, which may be an error, or empty
     * after a timeout.
     */
    void call(String node, ObjectNode body, long timeoutNanos, Consumer<Optional<ObjectNode>> handler) {
        if (pending != null) {
            throw new IllegalStateException(id + " already has an outstanding request");
        }
        long messageId = messageIds.next();
        var timeout = timeline.after(timeoutNanos, () -> finish(Optional.empty()));
        pending = new Call(messageId, timeout, handler);
        network.send(Letter.ofBody(id, node, body.put("msg_id", messageId)));
    }

    /** Closes the connection. Later messages are dropped. */
    void close() {
        if (pending != null) {
            pending.timeout.cancel();
            pending = null;
        }
        network.detach(id);
    }

    @Override
    public void receive(Letter letter) {
        if (letter.inReplyTo().isEmpty()) {
            problems.add(letter.src(), "sent " + id + " a message without \"in_reply_to\": " + letter.toBody());
        } else if (pending != null && letter.inReplyTo().getAsLong() == pending.messageId) {
            finish(Optional.of(letter.toBody()));
        }
    }

    private void finish(Optional<ObjectNode> reply) {
        var call = pending;
        if (call != null) {
            pending = null;
            call.timeout.cancel();
            call.handler.accept(reply);
        }
    }
}
