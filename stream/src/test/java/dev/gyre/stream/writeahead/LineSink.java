package dev.gyre.stream.writeahead;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The write-ahead sink of docs/reference/connectors/custom-sinks.md. */
record LineSink(LineStore store, WriteAheadOptions<String> options) implements Sink<String> {
    @Override
    public Writer<String> open(Context context) {
        return open(context, SinkEnvironment.UNKNOWN);
    }

    @Override
    public Writer<String> open(Context context, SinkEnvironment environment) {
        return WriteAheadWriter.open(context, environment, options, new LineBuffer(), new StoreDestination(store));
    }

    static final class LineBuffer implements RecordBuffer<String> {
        private List<byte[]> pieces = new ArrayList<>();
        private long bytes;

        @Override
        public void add(String line, long time) {
            pieces.add(line.getBytes(UTF_8)); // a real buffer packs many records into a piece
            bytes += pieces.getLast().length;
        }

        @Override
        public long bytes() {
            return bytes;
        }

        @Override
        public List<byte[]> take() {
            var taken = pieces;
            pieces = new ArrayList<>();
            bytes = 0;
            return taken;
        }
    }

    static class StoreDestination implements Destination<String> {
        private final LineStore store;
        private final String writer = UUID.randomUUID().toString();

        StoreDestination(LineStore store) {
            this.store = store;
        }

        @Override
        public String writer() {
            return writer;
        }

        @Override
        public String target() {
            return "the store";
        }

        @Override
        public void open() {}

        @Override
        public List<String> decode(StoredBatch batch, byte[] piece) {
            return List.of(new String(piece, UTF_8));
        }

        @Override
        public String describe(String line) {
            return "the line " + line;
        }

        @Override
        public long mark(StoredBatch batch) {
            return store.mark(batch.writer());
        }

        @Override
        public boolean commit(Transaction<String> next) {
            var letters = next.deadLetters().stream().map(RefusedRecord::record).toList();
            try {
                return store.append(next.batch().writer(), next.expectedMark(), next.mark(), next.records(), letters);
            } catch (IllegalArgumentException e) {
                throw new RefusalException(e);
            }
        }

        @Override
        public void close(boolean isComplete) {}
    }
}
