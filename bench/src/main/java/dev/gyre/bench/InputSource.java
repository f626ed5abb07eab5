package dev.gyre.bench;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An {@link Input} as a Gyre source.
 *
 * @param <T> the record type
 * @param count the number of partitions
 */
public record InputSource<T>(Input<T> input, int count) implements Source<T> {
    private static final Polled LATER = Polled.later(Duration.ofMillis(5));

    @Override
    public List<String> partitions() {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        return new Partition<>() {
            private long next = position.map(Long.class::cast).orElse(Long.parseLong(name));

            @Override
            public Polled poll(Output<T> out, int max) {
                long from = next;
                next = input.readBatch(from, count, max, out::emit);
                if (next >= input.length()) {
                    return Polled.FINISHED;
                }
                return next > from ? Polled.MORE : LATER;
            }

            @Override
            public Object position() {
                return next;
            }
        };
    }
}
