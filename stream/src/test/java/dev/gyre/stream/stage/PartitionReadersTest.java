package dev.gyre.stream.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.gyre.stream.Job;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.operator.AbstractWatermarkGenerator;
import dev.gyre.stream.operator.SourceOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests which partition is polled, and when. */
class PartitionReadersTest {
    private static final long LATER_NANOS = 100;

    private final TreeSet<String> held = new TreeSet<>();
    private final List<String> read = new ArrayList<>();
    private final PartitionReaders partitions = partitions();

    /** A source whose partitions emit their own names, one at a time. */
    private static final class Names implements Source<String> {
        @Override
        public List<String> partitions() {
            return List.of("a", "b");
        }

        @Override
        public Partition<String> open(String name, Optional<Object> position) {
            return new Partition<>() {
                @Override
                public Polled poll(Output<String> out, int max) {
                    out.emit(name);
                    return Polled.later(Duration.ofNanos(LATER_NANOS));
                }

                @Override
                public Object position() {
                    return 0L;
                }
            };
        }
    }

    private PartitionReaders partitions() {
        var end = new SinkOperator("end", (value, time) -> {});
        var holder = mock(AbstractWatermarkGenerator.class);
        when(holder.isPaused(anyString())).thenAnswer(call -> held.contains(call.<String>getArgument(0)));
        var chain = new OperatorChain(
                List.of(holder),
                List.of(),
                List.of(),
                List.of(end),
                List.of(holder),
                List.of(),
                Map.of(),
                List.of(),
                Map.of());
        var output = new SourceOutput(new SinkOperator("read", (value, time) -> read.add((String) value)));
        var times = PartitionTimes.of(
                Job.named("names", flow -> flow.source("names", new Names()).discard())
                        .plan(),
                chain);
        var made = new PartitionReaders("names", new Names(), output, name -> {}, chain, times, chain::isPaused);
        made.open("a", Optional.empty());
        made.open("b", Optional.empty());
        return made;
    }

    @Test
    void partitionsTakeTurns() {
        partitions.poll(0, 1024);
        partitions.poll(0, 1024);
        assertThat(partitions.poll(0, 1024)).as("both wait").isFalse();
        assertThat(partitions.wakeAt()).isEqualTo(LATER_NANOS);
        partitions.poll(LATER_NANOS, 1024);
        partitions.poll(LATER_NANOS, 1024);
        assertThat(read).containsExactly("b", "a", "b", "a");
    }

    @Test
    void onePartitionIsHeld() {
        held.add("a");
        partitions.poll(0, 1024);
        assertThat(partitions.poll(0, 1024)).isFalse();
        assertThat(read).containsExactly("b");
        assertThat(partitions.wakeAt())
                .as("of the other, not of the one that is held")
                .isEqualTo(LATER_NANOS);
        held.add("b");
        assertThat(partitions.wakeAt()).as("nothing to wait for by the clock").isEqualTo(Long.MAX_VALUE);
        held.clear();
        assertThat(partitions.poll(0, 1024)).isTrue();
        assertThat(read).containsExactly("b", "a");
    }
}
