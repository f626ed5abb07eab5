package dev.gyre.core.explain;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A recorded message, and what became of it. */
public final class Transmission {
    private static final List<String> HEADER = List.of("type", "msg_id", "in_reply_to");
    private static final int BODY_MAX = 600;
    private static final int SUMMARY_MAX = 64;

    /** Bounds the search for keys in a large body. */
    private static final int KEYS_MAX = 16;

    final String src;
    final String dest;
    final String type;
    final String body;
    final long sentNanos;

    /** The {@code msg_id} and the {@code in_reply_to}, or -1 for one that is absent. */
    final long id;

    final long inReplyTo;

    /** Whether this is an error that leaves the outcome of its request unknown. */
    final boolean isIndefinite;

    /** The keys of the store that the body mentions. */
    final List<String> keys;

    /** The steps that handled the message: several if it was duplicated, and none if a client received it. */
    final List<Step> deliveries = new ArrayList<>(1);

    @Nullable Step sender;

    @Nullable String loss;

    /** Whether an embedded Raft group has sent the message to a peer. It then only links two steps. */
    boolean isOfRaft;

    /** Whether the application's code or a client has sent this message, or the request that it answers. */
    boolean isOfApplication;

    /** The request of the application that this message answers. */
    @Nullable Transmission request;

    /** Whether the application still waits for the reply to this message. */
    private boolean isAwaited;

    /** Creates a message whose sender is unknown. {@link Recorder#sent} creates the others. */
    public Transmission(long sentNanos, String src, String dest, JsonNode json) {
        this.sentNanos = sentNanos;
        this.src = src;
        this.dest = dest;
        this.type = Text.abridged(json.path("type").asText(), SUMMARY_MAX);
        this.id = json.path("msg_id").asLong(-1);
        this.inReplyTo = json.path("in_reply_to").asLong(-1);
        int code = type.equals("error") ? json.path("code").asInt(-1) : -1;
        this.isIndefinite = code >= 0 && !new ErrorCode(code).definite();
        var fields = Json.MAPPER.createObjectNode();
        json.properties().forEach(field -> fields.set(field.getKey(), field.getValue()));
        fields.remove(HEADER);
        this.body = fields.isEmpty() ? "" : ValueText.of(fields, BODY_MAX);
        var found = new ArrayList<>(json.findValues("key"));
        json.findValues("txn").forEach(txn -> txn.forEach(operation -> found.add(operation.path(1))));
        this.keys = found.stream()
                .filter(JsonNode::isValueNode)
                .map(key -> Text.abridged(key.asText(), SUMMARY_MAX))
                .distinct()
                .limit(KEYS_MAX)
                .toList();
    }

    /** Records that the network has dropped the message. */
    public void dropped(String reason) {
        loss = reason;
    }

    /** Records that the sender begins or ceases to wait for the reply. */
    void setAwaited(boolean awaits) {
        if (sender != null && awaits != isAwaited) {
            sender.openRequests += awaits ? 1 : -1;
        }
        isAwaited = awaits;
    }

    boolean isFromClient() {
        return isClient(src);
    }

    boolean isToClient() {
        return isClient(dest);
    }

    boolean answers(Transmission request) {
        return inReplyTo >= 0 && inReplyTo == request.id && dest.equals(request.src);
    }

    /** Returns whether the receiving node had not handled the message by the time of {@code step}. */
    boolean isMissingAt(Step step) {
        return !isToClient() && (deliveries.isEmpty() || deliveries.getFirst().number > step.number);
    }

    String content() {
        return body.isEmpty() ? type : type + " " + body;
    }

    String summary() {
        return body.isEmpty() ? type : type + " " + Text.abridged(body, SUMMARY_MAX);
    }

    static boolean isClient(String id) {
        return IncomingMessage.isReservedId(id);
    }
}
