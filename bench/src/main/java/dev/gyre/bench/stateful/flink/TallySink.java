package dev.gyre.bench.stateful.flink;

import dev.gyre.bench.stateful.engine.Meter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;

/** A Flink sink that passes results to the {@link Meter}. */
record TallySink<T>() implements Sink<T> {
    @Override
    public SinkWriter<T> createWriter(WriterInitContext context) {
        var tally = Meter.newTally();
        return new SinkWriter<>() {
            @Override
            public void write(T result, Context context) {
                tally.add(result);
            }

            @Override
            public void flush(boolean endOfInput) {}

            @Override
            public void close() {}
        };
    }
}
