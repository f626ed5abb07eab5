package dev.gyre.net;

import dev.gyre.core.security.ClientCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A client as anybody writes one: a socket and lines. */
final class LineClient implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 10_000;

    private final Socket socket;

    LineClient(Address node) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), node.port());
        socket.setSoTimeout(PATIENCE_MILLIS);
    }

    /** Connects with TLS. */
    LineClient(Address node, ClientCredentials credentials) throws IOException {
        socket = credentials
                .sslContext()
                .orElseThrow()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), node.port());
        socket.setSoTimeout(PATIENCE_MILLIS);
    }

    void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /**
     * Makes the last HTTP request of this connection, without a {@code Host}, and returns the whole response.
     *
     * @param request the method and the target
     * @param headers further header lines, each with its line break
     */
    String http(String request, String headers, String body) throws IOException {
        send(request + " HTTP/1.0\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n" + body);
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    void send(String text) throws IOException {
        send(text.getBytes(StandardCharsets.UTF_8));
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Sends a line, and returns the next that comes. */
    String ask(String line) throws IOException {
        send(line + "\n");
        return next().orElseThrow();
    }

    /** The next line, or nothing when the node has closed the connection. */
    Optional<String> next() throws IOException {
        var line = new StringBuilder();
        InputStream in = socket.getInputStream();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                return Optional.empty();
            }
            line.append((char) b);
        }
        return Optional.of(line.toString());
    }

    /** Whether the node has closed the connection, after whatever it has sent; waits for it. */
    boolean isClosedByNode() throws IOException {
        try {
            while (next().isPresent()) {
                // what it still had to say
            }
            return true;
        } catch (java.net.SocketTimeoutException e) {
            return false;
        } catch (java.net.SocketException e) {
            return true; // reset, since not all was read that had been sent
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
