package dev.gyre.compatibility;

import static org.awaitility.Awaitility.await;

import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A wrapper that hides commits from a sink, like a crash just after a snapshot, so that a sample has uncommitted output.
 * Snapshots hold the output and the identity of the wrapped sink, which resumes from them without this wrapper.
 *
 * @param lastCommit the number of the last snapshot whose output is committed, or 0 for none
 */
record WithholdingSink<T>(Sink<T> sink, long lastCommit) implements Sink<T> {
    @Override
    public Map<String, String> snapshotIdentity() {
        return sink.snapshotIdentity();
    }

    @Override
    public boolean needsOrderPerKey() {
        return sink.needsOrderPerKey();
    }

    @Override
    public Writer<T> open(Context context) {
        return open(context, SinkEnvironment.UNKNOWN);
    }

    @Override
    public Writer<T> open(Context context, SinkEnvironment environment) {
        var writer = sink.open(context, environment);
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
                // The content of the snapshot must not depend on the speed of the sink's background thread.
                await().atMost(Duration.ofMinutes(1))
                        .pollInSameThread()
                        .until(() -> writer.hasArrived() && writer.hasShown());
                return writer.prepare(snapshot);
            }

            @Override
            public void committed(long snapshot) {
                if (snapshot <= lastCommit) {
                    writer.committed(snapshot);
                }
            }

            @Override
            public void close() {
                writer.close();
            }
        };
    }
}
