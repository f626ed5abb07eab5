package dev.gyre.operator.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.operator.security.Access;
import dev.gyre.stream.routes.Connection;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * A client that sends JSON lines to the nodes of one job, on a new connection for each request.
 *
 * <p>It connects to a pod's IP address, so it does not depend on DNS records that may be stale. It verifies the node's
 * id against the certificate before it sends the token, because the address may have passed to another pod.
 */
final class NodeClient {
    /** The limit on connecting and on the handshake, after which another node is more likely to answer. */
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

    /** Far more than any status, and little enough that a faulty job cannot exhaust the operator's heap. */
    private static final int MAX_REPLY_BYTES = 1 << 20;

    private static final int REQUEST_ID = 2;

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxDocumentLength(MAX_REPLY_BYTES)
                    .build())
            .build());

    private final SSLSocketFactory sockets;
    private final String token;

    NodeClient(Access access) throws GeneralSecurityException, IOException {
        sockets = access.tls().getSocketFactory();
        token = access.token();
    }

    /** Returns the connection to a node. It blocks, and so returns only completed futures. */
    Connection to(String node, InetSocketAddress address) {
        return (message, timeout) -> {
            try {
                return CompletableFuture.completedFuture(new Outcome.Ok<>(call(node, address, message, timeout)));
            } catch (IOException e) {
                return CompletableFuture.completedFuture(
                        Outcome.of(new RpcError(ErrorCode.CRASH, String.valueOf(e.getMessage()))));
            }
        };
    }

    private JsonNode call(String node, InetSocketAddress address, ObjectNode message, Duration timeout)
            throws IOException {
        try (var plain = new Socket()) {
            plain.connect(address, CONNECT_TIMEOUT_MILLIS);
            plain.setSoTimeout(CONNECT_TIMEOUT_MILLIS);
            plain.setTcpNoDelay(true);
            try (var socket = (SSLSocket) sockets.createSocket(plain, node, address.getPort(), true)) {
                var parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.startHandshake();
                socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
                var login = JSON.createObjectNode()
                        .put("type", "authenticate")
                        .put("token", token)
                        .put("msg_id", 1);
                var lines = login + "\n" + message.deepCopy().put("msg_id", REQUEST_ID) + "\n";
                socket.getOutputStream().write(lines.getBytes(UTF_8));
                return awaitReply(socket);
            }
        }
    }

    private static JsonNode awaitReply(Socket socket) throws IOException {
        try (var replies = JSON.createParser(socket.getInputStream())) {
            while (replies.nextToken() != null) {
                var body = JSON.<JsonNode>readTree(replies).path("body");
                if (body.path("type").asText().equals("error")
                        || body.path("in_reply_to").asInt() == REQUEST_ID) {
                    return body;
                }
            }
        }
        throw new EOFException("the node closed the connection");
    }
}
