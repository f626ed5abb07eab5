package dev.gyre.stream.window;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.BatchLoop;
import dev.gyre.stream.operator.Recorder;
import dev.gyre.stream.state.GroupStates;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests windows with so many keys in each key group that their tables are packed, and that fire in portions. */
class LargeWindowsTest {
    private static final int GROUPS = 64;
    private static final List<String> KEYS =
            IntStream.range(0, 100 * GROUPS).mapToObj(i -> "key " + i).toList();

    private final Recorder recorder = new Recorder();
    private EventTimeOperator<?> operator = newOperator();

    LargeWindowsTest() {
        IntStream.range(0, GROUPS).forEach(operator::open);
    }

    private EventTimeOperator<?> newOperator() {
        var settings = WindowSettings.of("w", 5, false);
        return (EventTimeOperator<?>)
                TimeOperators.windows(settings, Windows.tumbling(Duration.ofNanos(10)), new Aggregates.Count<>())
                        .create(new Vertex.Site(0, GROUPS), recorder);
    }

    private void recordForEachKey(long... times) {
        for (long time : times) {
            var batch = new Batch(KEYS.size());
            KEYS.forEach(key -> batch.add(key, KeyHash.of(key), "value", time));
            new BatchLoop.Loop(operator).feed(batch, 0, batch.size());
        }
    }

    private void restart() {
        var restored = newOperator();
        for (int group = 0; group < GROUPS; group++) {
            GroupStates.read(restored, group, GroupStates.write(operator, group, Types.builtIn()), Types.builtIn());
        }
        operator = restored;
    }

    private void assertResultForEachKey(long start, long count) {
        var results = recorder.take();
        assertThat(results.stream().map(Recorder.Out::key).sorted().toList())
                .isEqualTo(KEYS.stream().sorted().toList());
        assertThat(results.stream()
                        .map(result -> ((WindowResult<?>) result.value()))
                        .distinct()
                        .toList())
                .isEqualTo(List.of(new WindowResult<>(start, start + 10, count)));
    }

    @Test
    void countsSurviveRestartsAndCorrections() {
        recordForEachKey(1, 11, 2);
        restart();
        recordForEachKey(3, 12);
        operator.watermark(9);
        assertResultForEachKey(0, 3);
        recordForEachKey(4);
        assertResultForEachKey(0, 4);
        operator.watermark(15);
        recordForEachKey(21);
        operator.watermark(19);
        assertResultForEachKey(10, 2);
        operator.watermark(Long.MAX_VALUE);
        assertResultForEachKey(20, 1);
    }

    @Test
    void watermarkIsForwardedAfterTheLastPortion() {
        recordForEachKey(1);
        assertThat(operator.approachWatermark(20)).isTrue();
        assertThat(recorder.out.size()).isBetween(1, KEYS.size() / 2);
        assertThat(recorder.epochs).isEmpty();
        operator.watermark(20);
        assertResultForEachKey(0, 1);
        assertThat(recorder.epochs).containsExactly(15L);
    }
}
