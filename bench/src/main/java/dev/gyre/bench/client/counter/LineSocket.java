package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.Writer;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A hand-written client of a {@link CounterNode}: one socket with pipelined JSON lines, and no failover. A thread reads
 * the replies. The requests that one batch of replies gives rise to are sent together.
 */
final class LineSocket implements Writer, Closeable {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final byte[] BEFORE_COMMAND = ascii("{\"type\":\"add\",\"command\":\"");
    private static final byte[] BEFORE_ID = ascii("\",\"msg_id\":");
    private static final byte[] END = ascii("}\n");
    private static final String IN_REPLY_TO = "\"in_reply_to\":";
    private static final String TOTAL = "\"total\":";

    private final Socket socket;
    private final OutputStream out;
    private final Map<Long, Completion> open = new ConcurrentHashMap<>();

    LineSocket(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
        Thread.ofPlatform().daemon().name("replies").start(this::readReplies);
    }

    int port() {
        return socket.getPort();
    }

    @Override
    public synchronized void write(long number, Completion completion) {
        open.put(number, completion);
        try {
            out.write(BEFORE_COMMAND);
            out.write(Payload.bytes(number));
            out.write(BEFORE_ID);
            out.write(ascii(Long.toString(number)));
            out.write(END);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void idle(long nanos) {
        flush();
        Writer.super.idle(nanos);
    }

    private synchronized void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void readReplies() {
        byte[] buffer = new byte[BUFFER_BYTES];
        var rest = "";
        try {
            var in = socket.getInputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                var text = rest.concat(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
                int from = 0;
                for (int end = text.indexOf('\n'); end >= 0; from = end + 1, end = text.indexOf('\n', from)) {
                    complete(text.substring(from, end));
                }
                rest = text.substring(from);
                flush();
            }
            failAll("the node has closed the connection");
        } catch (IOException | UncheckedIOException e) {
            failAll(e.toString());
        }
    }

    private void complete(String reply) throws IOException {
        int from = reply.indexOf(IN_REPLY_TO) + IN_REPLY_TO.length();
        int to = from;
        while (to < reply.length() && Character.isDigit(reply.charAt(to))) {
            to++;
        }
        var completion = to == from ? null : open.remove(Long.parseLong(reply, from, to, 10));
        if (completion == null) {
            throw new IOException("this line answers no open request: " + reply);
        }
        if (reply.contains(TOTAL)) {
            completion.acknowledged();
        } else {
            completion.failed(reply);
        }
    }

    private void failAll(String reason) {
        open.values().forEach(completion -> completion.failed(reason));
        open.clear();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
