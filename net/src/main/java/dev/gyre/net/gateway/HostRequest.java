package dev.gyre.net.gateway;

import dev.gyre.core.codec.Json;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/** The requests that the host answers itself, whatever the service is, and its replies to them. */
public enum HostRequest {
    /** Presents a bearer token for the rest of the connection. */
    AUTHENTICATE("authenticate"),
    /** Checks that the node's thread is running. */
    PING("gyre_ping");

    private final String type;

    HostRequest(String type) {
        this.type = type;
    }

    /** Returns the {@code type} of the request on the wire. */
    public String type() {
        return type;
    }

    boolean is(String messageType) {
        return type.equals(messageType);
    }

    /** Returns the line that confirms such a request. */
    byte[] confirmation(String node, String client, OptionalLong msgId) {
        return confirmation(node, client, msgId, false);
    }

    /** Returns a confirmation that may also tell the client that it can send {@link ClientFrame}s. */
    byte[] confirmation(String node, String client, OptionalLong msgId, boolean offersFrames) {
        var message = Json.MAPPER.createObjectNode().put("src", node).put("dest", client);
        var body = message.putObject("body").put("type", type + "_ok");
        msgId.ifPresent(id -> body.put("in_reply_to", id));
        if (offersFrames) {
            body.put(ClientProtocol.FRAMES_FIELD, ClientFrame.VERSION);
        }
        return (message + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
