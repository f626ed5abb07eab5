package dev.gyre.stream.testing;

import dev.gyre.stream.api.Sink;
import java.util.Optional;

/**
 * A sink that wraps another as a program for an earlier release does: it passes on no environment, and forwards only the
 * methods of the commit protocol.
 */
public record PlainWrapper<T>(Sink<T> wrapped) implements Sink<T> {
    @Override
    public Writer<T> open(Context context) {
        var writer = wrapped.open(context);
        return new Writer<>() {
            @Override
            public void write(T value, long time) {
                writer.write(value, time);
            }

            @Override
            public boolean isReady() {
                return writer.isReady();
            }

            @Override
            public Optional<Object> prepare(long snapshot) {
                return writer.prepare(snapshot);
            }

            @Override
            public void committed(long snapshot) {
                writer.committed(snapshot);
            }

            @Override
            public void commit(Object prepared) {
                writer.commit(prepared);
            }

            @Override
            public boolean hasShown() {
                return writer.hasShown();
            }

            @Override
            public void close() {
                writer.close();
            }
        };
    }
}
