package dev.gyre.stream.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.operator.Operator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests the watermarks that a hosted source stage derives from the clock. Its only record has the value 0. */
class HostedClockTimeTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long STEP = Duration.ofMillis(50).toNanos();

    private long nowNanos;
    private long watermark = Operator.NO_TIME;

    private record OneRecord() implements Source<Long> {
        @Override
        public List<String> partitions() {
            return List.of("only");
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private boolean isRead;

                @Override
                public Polled poll(Output<Long> out, int max) {
                    if (!isRead) {
                        isRead = true;
                        out.emit(0L);
                    }
                    return Polled.later(Duration.ofNanos(STEP));
                }

                @Override
                public Object position() {
                    return isRead;
                }
            };
        }
    }

    private HostedSourceStage stage(UnaryOperator<Stream<Long>> timing) {
        var job = Job.named(
                "clock",
                2,
                flow -> timing.apply(flow.source("numbers", new OneRecord()))
                        .keyBy("all", number -> 0)
                        .window(Windows.tumbling(Duration.ofSeconds(1)))
                        .count("count")
                        .values()
                        .discard());
        var site =
                new HostedStage.Site(Assignment.of(0, 2, List.of(0)), 0, 0, new TreeMap<>(), SinkEnvironment.UNKNOWN);
        HostedStage.Sender sender = (edge, to, item) -> {
            if (item instanceof Item.Epoch(long time)) {
                watermark = time;
            }
        };
        return new HostedSourceStage(
                job.plan(), job.plan().stages().getFirst(), job.types(), site, sender, () -> nowNanos);
    }

    /** Calls the stage whenever it asks for that, as a host does. */
    private void runFor(long nanos, HostedSourceStage stage) {
        long end = nowNanos + nanos;
        var host = new SoloHost(stage);
        while (host.wakeAt() <= end) {
            nowNanos = Math.max(nowNanos, host.wakeAt());
            host.work(nowNanos);
        }
        nowNanos = end;
    }

    @Test
    void arrivalTimeAdvancesWithoutPartitions() {
        var stage = stage(Stream::assignArrivalTime);
        stage.assigned(true);

        runFor(SECOND, stage);

        assertThat(watermark).isEqualTo(SECOND - 1);
    }

    @Test
    void silentSourceAdvancesAtThePaceOfTheClock() {
        var stage = stage(numbers -> numbers.assignMillis(number -> number)
                .advanceWhenIdle(Duration.ofSeconds(1))
                .inOrder());
        stage.open("only", Optional.empty());
        stage.assigned(false);

        runFor(11 * SECOND, stage);

        assertThat(watermark).isBetween(10 * SECOND - 4 * STEP, 10 * SECOND);
    }
}
