package dev.gyre.stream.window;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.gyre.stream.api.Windows;
import dev.gyre.stream.graph.Operators;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.process.TtlFunction;
import dev.gyre.stream.state.GroupSnapshotOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that exactly the watermarks which fire or drop something count as changes for the next snapshot. */
class QuietWatermarksTest {
    private static final Duration TEN = Duration.ofNanos(10);

    private static boolean hasChanged(WindowRun run) {
        run.operator.beginSnapshot(mock(GroupSnapshotOutput.class));
        run.operator.endSnapshot();
        return run.operator.hadChangedAtBarrier();
    }

    /** Returns the watermarks that change the state after a record at time 1. */
    private static List<Integer> changes(WindowRun run) {
        assertThat(hasChanged(run.records(1))).isTrue();
        var times = new ArrayList<Integer>();
        for (int time = 1; time < 50; time++) {
            if (hasChanged(run.watermark(time))) {
                times.add(time);
            }
        }
        return times;
    }

    @Test
    void windowsChangeWhenTheyFireAndClose() {
        assertThat(changes(WindowRun.counting(Windows.tumbling(TEN), 3))).containsExactly(9, 12);
        assertThat(changes(WindowRun.counting(Windows.sliding(TEN, TEN.dividedBy(2)), 3)))
                .containsExactly(4, 7, 9, 12, 14); // the last drops the slice
    }

    @Test
    void sessionAlsoChangesWhenItsKeyIsForgotten() {
        assertThat(changes(WindowRun.counting(Windows.session(TEN), 3)))
                .startsWith(10, 13)
                .hasSize(3);
    }

    @Test
    void timersAndJoinsChangeWhenStateExpires() {
        var function =
                new TtlFunction<Object, Object, Object, Object>(10, (key, value, state, out) -> state.set(value));
        var timers = new WindowRun(
                (site, next) -> List.of(Operators.timers("t", function).create(site, next)));
        var join = new WindowRun(TimeOperators.join(
                WindowSettings.of("j", 0, false), new IntervalBounds(10, 10), (left, right) -> left));
        assertThat(changes(timers)).containsExactly(11);
        assertThat(changes(join)).containsExactly(11);
    }
}
