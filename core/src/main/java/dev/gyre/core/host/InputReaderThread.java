package dev.gyre.core.host;

import dev.gyre.core.codec.LineDecoder;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.core.log.SafeLogger;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/**
 * The task of the reader thread. It decodes input lines and passes them to the {@link StdioInbox} in batches until the
 * input ends.
 */
final class InputReaderThread implements Runnable, LineReader.Sink {
    private static final Logger log = SafeLogger.of(InputReaderThread.class);

    private final LineReader reader;
    private final LineDecoder decoder;
    private final StdioInbox inbox;
    private List<LineMessage> batch = new ArrayList<>();

    InputReaderThread(InputStream in, LineDecoder decoder, StdioInbox inbox) {
        this.reader = new LineReader(in, StdioHost.MAX_LINE_BYTES);
        this.decoder = decoder;
        this.inbox = inbox;
        decoder.trustNodes();
    }

    @Override
    public void run() {
        try {
            pump();
            inbox.nodeInbox().complete();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pump() throws InterruptedException {
        boolean isOpen = true;
        while (isOpen) {
            try {
                isOpen = reader.read(this);
            } catch (IOException e) {
                log.warn("reading the input failed ({}); treating this as the end of the input", e.getMessage());
                isOpen = false;
            }
            if (!batch.isEmpty()) {
                isOpen &= inbox.put(batch);
                batch = new ArrayList<>(batch.size());
            }
        }
    }

    @Override
    public void line(byte[] bytes, int from, int to, long number) {
        try {
            batch.add(decoder.decode(bytes, from, to, number));
        } catch (MalformedLine e) {
            log.warn("line {}: skipped, not a valid message: {}", number, e.getMessage());
        }
    }

    @Override
    public void tooLong(long number, long bytes) {
        log.warn("line {}: skipped: its {} bytes exceed the limit of {}", number, bytes, StdioHost.MAX_LINE_BYTES);
    }
}
