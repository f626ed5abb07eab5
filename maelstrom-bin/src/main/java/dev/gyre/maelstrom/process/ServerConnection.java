package dev.gyre.maelstrom.process;

import dev.gyre.workloads.engine.NodeEvent;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;

/**
 * The connection from a run's clients to a node that is a TCP server. It is opened when the node prints its listening
 * address; until then, reads and writes block. Thread-safe.
 */
final class ServerConnection {
    /** Longer lines cannot be the one that announces the address. */
    private static final int LINE_MAX_BYTES = 1 << 10;

    /** A server closes a connection that stays silent at first, as that to a node without a worker would. */
    private static final byte[] PING = "{\"type\":\"gyre_ping\"}\n".getBytes(StandardCharsets.UTF_8);

    private final Pattern place;
    private final IntConsumer whenListening;
    private final CompletableFuture<Socket> socket = new CompletableFuture<>();

    /** Creates a connection that passes the node's port to {@code whenListening} before it connects. */
    ServerConnection(String node, IntConsumer whenListening) {
        this.place = Pattern.compile("(?:^|\\W)" + Pattern.quote(node) + " listens at \\S+:(\\d+)\\s*$");
        this.whenListening = whenListening;
    }

    /** Wraps the output of the node's process, so that reading it detects the listening address. */
    InputStream watch(InputStream output) {
        return new Watched(output);
    }

    /** Runs an action once the node listens. */
    void whenOpen(Runnable action) {
        var unused = socket.thenRun(action);
    }

    boolean isOpen() {
        return socket.isDone() && !socket.isCompletedExceptionally();
    }

    /** Returns whether an event is the answer to the ping. Only that comes from no client of the run, and so has the default name. */
    static boolean answersPing(NodeEvent event) {
        return event instanceof NodeEvent.Sent sent && sent.letter().dest().equals("c");
    }

    private Socket await() throws IOException {
        try {
            return socket.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /** Returns the stream of the node's messages to clients. */
    InputStream in() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                var one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            // The connection to a killed process may be reset. Treat that as the end of the stream.
            @Override
            public int read(byte[] buffer, int from, int length) {
                try {
                    return await().getInputStream().read(buffer, from, length);
                } catch (IOException e) {
                    return -1;
                }
            }
        };
    }

    /** Returns the stream for clients' messages to the node. */
    OutputStream out() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                await().getOutputStream().write(bytes, from, length);
            }
        };
    }

    private void connect(int port) {
        try {
            whenListening.accept(port);
            var made = new Socket(InetAddress.getLoopbackAddress(), port);
            made.setTcpNoDelay(true);
            made.getOutputStream().write(PING);
            socket.complete(made);
        } catch (IOException e) {
            socket.completeExceptionally(e);
        }
    }

    /** Scans each line until it finds the listening address. */
    private final class Watched extends FilterInputStream {
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        Watched(InputStream output) {
            super(output);
        }

        @Override
        public int read(byte[] buffer, int from, int length) throws IOException {
            int count = -1;
            try {
                count = super.read(buffer, from, length);
            } finally {
                if (count < 0) {
                    socket.completeExceptionally(new IOException("the process has ended"));
                }
            }
            for (int i = from; i < from + count && !socket.isDone(); i++) {
                if (buffer[i] != '\n') {
                    line.write(buffer[i]);
                } else {
                    look();
                }
            }
            return count;
        }

        private void look() {
            var found = place.matcher(line.toString(StandardCharsets.UTF_8));
            if (line.size() <= LINE_MAX_BYTES && found.find()) {
                connect(Integer.parseInt(found.group(1)));
            }
            line.reset();
        }
    }
}
