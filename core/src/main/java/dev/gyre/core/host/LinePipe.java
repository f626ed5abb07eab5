package dev.gyre.core.host;

import dev.gyre.core.host.realtime.InboxMemory;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A pipe in memory for lines. Who writes never waits, so that two nodes that write to each other cannot wait for each other: what does not fit into memory is dropped. (The pipe
 * of the JDK makes them wait, and fails when the thread that wrote to it has ended.)
 */
final class LinePipe extends InputStream {
    private static final byte[] END = {};

    /** What a line takes besides its text. */
    private static final int LINE_BYTES = 64;

    private final LinkedBlockingQueue<byte[]> lines = new LinkedBlockingQueue<>();
    private final InboxMemory.Part room = InboxMemory.OF_PROCESS.part();

    /** What is left of the line at hand. This and {@link #isEnded} are for the thread that reads. */
    private ByteBuffer rest = ByteBuffer.allocate(0);

    private boolean isEnded;

    /** Adds a line, if there is room; says whether there was. */
    boolean write(String line) {
        var bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        return room.take(LINE_BYTES + bytes.length) && lines.add(bytes);
    }

    void end() {
        lines.add(END);
    }

    /** Nobody reads any more. */
    @Override
    public void close() {
        room.close();
    }

    @Override
    public int read() {
        return awaitBytes() ? rest.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int from, int length) {
        if (!awaitBytes()) {
            return -1;
        }
        int count = Math.min(length, rest.remaining());
        rest.get(target, from, count);
        return count;
    }

    /** Returns false at the end. */
    private boolean awaitBytes() {
        if (!rest.hasRemaining() && !isEnded) {
            try {
                rest = ByteBuffer.wrap(lines.take());
                isEnded = !rest.hasRemaining();
                room.giveBack(isEnded ? 0 : LINE_BYTES + rest.remaining());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                isEnded = true;
            }
        }
        return !isEnded;
    }
}
