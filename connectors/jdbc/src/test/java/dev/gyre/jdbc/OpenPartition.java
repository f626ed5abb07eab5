package dev.gyre.jdbc;

import static org.awaitility.Awaitility.await;

import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A partition that stays open while a test changes its table, which a partition in a {@code SourceKit} does not. */
final class OpenPartition<T> implements Output<T>, AutoCloseable {
    final Source.Partition<T> reader;
    final List<T> values = new ArrayList<>();
    private Polled last = Polled.MORE;

    OpenPartition(Source<T> source) {
        this(source, "0", Optional.empty());
    }

    OpenPartition(Source<T> source, String name, Optional<Object> position) {
        this.reader = source.open(name, position);
    }

    void pollUntil(BooleanSupplier condition) {
        await().atMost(Duration.ofSeconds(30))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    last = reader.poll(this, 5_000);
                    return condition.getAsBoolean();
                });
    }

    void pollUntilCount(int count) {
        pollUntil(() -> values.size() >= count);
    }

    void pollUntilFinished() {
        pollUntil(() -> last instanceof Polled.Finished);
    }

    void pollUntilPause(Duration atLeast) {
        pollUntil(() -> last instanceof Polled.Later later && later.waitNanos() >= atLeast.toNanos());
    }

    void pollUntilCaughtUp() {
        pollUntil(() -> reader.statusAfterPoll() == ReadStatus.CAUGHT_UP);
    }

    void pollUntilWarning(OperatorProblem code, String value) {
        pollUntil(() -> reader.partitionFindings().stream()
                .anyMatch(warning -> warning.is(code) && warning.text().contains(value)));
    }

    @Override
    public void emit(T value) {
        values.add(value);
    }

    @Override
    public void emit(T value, long time) {
        values.add(value);
    }

    @Override
    public void close() {
        reader.close();
    }
}
