package dev.gyre.net;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The first line in each direction of a connection between nodes; frames follow. It is JSON, so that a later release can add to it, and begins as no
 * message of a client does.
 *
 * @param version the newest protocol that the sender speaks
 * @param oldest the oldest one that it still speaks
 * @param cluster the name of the cluster
 * @param node the sender's id
 * @param life a number that no other life of that node has
 * @param port the port that the sender listens at, or 0 if it cannot be called back
 * @param host the host that the sender listens at, unless that is a wildcard. It is separate from the port so that a
 *     proxy which replaces the port redirects this address too.
 * @param advertised the address at which the sender's operator wants it to be reached
 */
record Hello(
        int version,
        int oldest,
        String cluster,
        String node,
        long life,
        int port,
        Optional<String> host,
        Optional<Address> advertised) {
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

    static Hello of(String cluster, String node, long life, Address listening, Optional<Address> advertised) {
        var host = Optional.of(listening).filter(PeerAddresses::isConnectable).map(Address::host);
        return new Hello(VERSION, OLDEST, cluster, node, life, listening.port(), host, advertised);
    }

    /** Returns the sender's port at the given host, if it can be called back. */
    Optional<Address> at(String hostName) {
        return port > 0 ? Optional.of(new Address(hostName, port)) : Optional.empty();
    }

    byte[] line() {
        var json = JSON.createObjectNode()
                .put("gyre", version)
                .put("oldest", oldest)
                .put("cluster", cluster)
                .put("node", node)
                .put("life", life)
                .put("port", port);
        host.ifPresent(name -> json.put("host", name));
        advertised.ifPresent(address -> json.put("advertise", address.toString()));
        return line(json);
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
        try {
            var hello = new Hello(
                    version,
                    json.path("oldest").asInt(version),
                    json.path("cluster").asText(),
                    json.path("node").textValue(),
                    json.path("life").asLong(),
                    json.path("port").asInt(),
                    Optional.ofNullable(json.path("host").textValue()),
                    Optional.ofNullable(json.path("advertise").textValue()).map(Address::parse));
            var unused = hello.at(hello.host.orElse("localhost")); // checks host and port
            return hello;
        } catch (IllegalArgumentException e) {
            throw new Refused("its hello has a malformed address");
        }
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
