package dev.gyre.net.training;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.net.Address;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/** Blocking requests over JSON lines and HTTP, with which a training run plays the clients that are not in Java. */
final class PlainClient {
    private PlainClient() {}

    /** Sends each line, and waits for its reply. */
    static void exchange(Address node, List<String> lines, Duration timeout) throws IOException {
        try (var socket = connect(node, timeout)) {
            var replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            for (var line : lines) {
                socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
                if (replies.readLine() == null) {
                    throw new EOFException(node + " closed the connection instead of answering " + line);
                }
            }
        }
    }

    /** Gets a path over HTTP, and returns whether the status is 200. */
    static boolean get(Address node, String path, Duration timeout) throws IOException {
        try (var socket = connect(node, timeout)) {
            var request = "GET " + path + " HTTP/1.1\r\nHost: " + node + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8).startsWith("HTTP/1.1 200");
        }
    }

    private static Socket connect(Address node, Duration timeout) throws IOException {
        var socket = new Socket(node.host(), node.port());
        socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
        return socket;
    }
}
