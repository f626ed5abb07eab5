package dev.gyre.stream;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A source without records, which ends when the test says so. */
final class IdleSource implements Source<Long> {
    volatile boolean isOver;
    volatile List<Problem> findings = List.of();

    @Override
    public List<String> partitions() {
        return List.of("only");
    }

    @Override
    public List<Problem> sourceFindings() {
        return findings;
    }

    @Override
    public Partition<Long> open(String name, Optional<Object> position) {
        return new Partition<>() {
            @Override
            public Polled poll(Output<Long> out, int max) {
                return isOver ? Polled.FINISHED : Polled.later(Duration.ofMillis(100));
            }

            @Override
            public Object position() {
                return 0L;
            }
        };
    }
}
