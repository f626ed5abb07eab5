package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Diverts what simulated nodes write to {@link System#out} and {@link System#err}, and attributes each line to a node
 * and a virtual time. This is a low-level class for custom test harnesses.
 *
 * <p>SLF4J has no means of intercepting a log, but the console backends write to these streams, so this covers their
 * lines too. Output of other threads, and of the calling thread while it runs no node, passes through unchanged.
 * Several threads may capture at the same time.
 *
 * @hidden
 */
@Internal
public final class NodeOutput implements AutoCloseable {
    /** Bounds the memory for a line. The rest of a longer line is dropped. */
    private static final int LINE_BYTES_MAX = 2000;

    private static final ThreadLocal<@Nullable NodeOutput> CURRENT = new ThreadLocal<>();
    private static final Diversion OUT = new Diversion(() -> System.out, System::setOut);
    private static final Diversion ERR = new Diversion(() -> System.err, System::setErr);

    private final Timeline timeline;
    private final Consumer<Line> receiver;
    private final @Nullable NodeOutput outer = CURRENT.get();
    private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
    private Optional<Origin> origin = Optional.empty();

    /**
     * A line that a node wrote.
     *
     * @param atNanos the virtual time at which the line began
     * @param node the id of the node
     * @param text the line without its terminator
     * @hidden
     */
    @Internal
    public record Line(long atNanos, String node, String text) {}

    private record Origin(long atNanos, String node, Charset charset) {}

    private NodeOutput(Timeline timeline, Consumer<Line> receiver) {
        this.timeline = timeline;
        this.receiver = receiver;
    }

    /**
     * Captures the output of the nodes that the calling thread runs on {@code timeline}, until that thread closes the
     * result.
     *
     * @param receiver is called for each line, and must not write to the standard streams
     */
    public static NodeOutput capture(Timeline timeline, Consumer<Line> receiver) {
        var output = new NodeOutput(timeline, receiver);
        CURRENT.set(output);
        OUT.open();
        ERR.open();
        return output;
    }

    private void write(String node, Charset charset, byte[] bytes, int from, int length) {
        if (origin.filter(begun -> !begun.node.equals(node)).isPresent()) {
            finishLine();
        }
        for (int i = from; i < from + length; i++) {
            if (origin.isEmpty()) {
                origin = Optional.of(new Origin(timeline.nowNanos(), node, charset));
            }
            if (bytes[i] == '\n') {
                finishLine();
            } else if (unfinished.size() < LINE_BYTES_MAX) {
                unfinished.write(bytes[i]);
            }
        }
    }

    private void finishLine() {
        origin.ifPresent(begun -> receiver.accept(new Line(
                begun.atNanos, begun.node, unfinished.toString(begun.charset).stripTrailing())));
        origin = Optional.empty();
        unfinished.reset();
    }

    /** Passes on an unfinished line, and stops capturing. */
    @Override
    public void close() {
        ERR.close();
        OUT.close();
        CURRENT.set(outer);
        finishLine();
    }

    /** Replaces one of the standard streams for as long as any thread captures. */
    private static final class Diversion {
        private final Supplier<PrintStream> getter;
        private final Consumer<PrintStream> setter;
        private int captures;

        Diversion(Supplier<PrintStream> getter, Consumer<PrintStream> setter) {
            this.getter = getter;
            this.setter = setter;
        }

        synchronized void open() {
            captures++;
            if (!(getter.get() instanceof Diverted)) {
                setter.accept(new Diverted(getter.get()));
            }
        }

        synchronized void close() {
            if (--captures == 0 && getter.get() instanceof Diverted diverted) {
                setter.accept(diverted.original);
            }
        }
    }

    private static final class Diverted extends PrintStream {
        final PrintStream original;

        Diverted(PrintStream original) {
            super(new Router(original), true, original.charset());
            this.original = original;
        }
    }

    private static final class Router extends OutputStream {
        private final PrintStream original;

        Router(PrintStream original) {
            this.original = original;
        }

        @Override
        public void write(int oneByte) {
            write(new byte[] {(byte) oneByte}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            var output = CURRENT.get();
            if (output != null && output.timeline.runningNode().isPresent()) {
                output.write(output.timeline.runningNode().orElseThrow(), original.charset(), bytes, from, length);
            } else {
                original.write(bytes, from, length);
            }
        }

        @Override
        public void flush() {
            original.flush();
        }
    }
}
