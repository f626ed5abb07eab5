package dev.gyre.net;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * The first line in each direction of a connection between nodes; frames follow. It is JSON, so that a later release can add to it, and begins as no
 * message of a client does.
 *
 * @param version the newest protocol that the sender speaks
 * @param oldest the oldest one that it still speaks
 * @param cluster the name of the cluster
 * @param node the sender's id
 * @param life a number that no other life of that node has
 * @param port where the sender listens, at the address that it calls from
 */
record Hello(int version, int oldest, String cluster, String node, long life, int port) {
    /** The newest protocol of this release. */
    static final int VERSION = 2;

    static final int OLDEST = 1;

    /** The first protocol with {@link dev.gyre.core.json.WireFeature#PACKED}. */
    static final int PACKED_SINCE = 2;

    /** How the line begins. */
    static final String START = "{\"gyre\":";

    /** Far above any hello, and little for a stranger to fill. */
    static final int MAX_BYTES = 4096;

    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** The other side does not want this connection, or this side does not; the reason is for people. */
    static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        Refused(String reason) {
            super(reason, null, false, false);
        }
    }

    static Hello of(String cluster, String node, long life, int port) {
        return new Hello(VERSION, OLDEST, cluster, node, life, port);
    }

    byte[] line() {
        return line(JSON.createObjectNode()
                .put("gyre", version)
                .put("oldest", oldest)
                .put("cluster", cluster)
                .put("node", node)
                .put("life", life)
                .put("port", port));
    }

    /** The answer to a hello that does not fit. */
    static byte[] refusal(String reason) {
        return line(JSON.createObjectNode().put("gyre", VERSION).put("refused", reason));
    }

    private static byte[] line(ObjectNode json) {
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Reads a line without its break.
     *
     * @throws Refused when it is no hello, or the answer of a node that refuses this one
     */
    static Hello read(byte[] line) throws Refused {
        JsonNode json;
        try {
            json = JSON.readTree(line);
        } catch (IOException e) {
            throw new Refused("its first line is no hello of a node");
        }
        if (json.has("refused")) {
            throw new Refused("it refuses this node: " + json.path("refused").asText());
        }
        if (!json.path("gyre").isInt() || !json.path("node").isTextual()) {
            throw new Refused("its first line is no hello of a node");
        }
        if (!json.path("node").textValue().matches(Storage.NAME_PATTERN)) {
            throw new Refused("its id is none of a node");
        }
        int version = json.path("gyre").intValue();
        return new Hello(
                version,
                json.path("oldest").asInt(version),
                json.path("cluster").asText(),
                json.path("node").textValue(),
                json.path("life").asLong(),
                json.path("port").asInt());
    }

    /**
     * Checks what both sides have to agree on; both do, and come to the same result.
     *
     * @throws Refused with what does not fit
     */
    void requireFit(Hello other) throws Refused {
        if (other.oldest > version || oldest > other.version) {
            throw new Refused(other.node + " speaks the protocols " + other.oldest + " to " + other.version + ", and "
                    + node + " " + oldest + " to " + version + ": update the older one");
        }
        if (!other.cluster.equals(cluster)) {
            throw new Refused(other.node + " belongs to the cluster \"" + other.cluster + "\", and " + node + " to \""
                    + cluster + "\"");
        }
    }
}
