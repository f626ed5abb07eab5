package dev.gyre.stream.window;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.NoticeSource;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** What windows and joins remember: across restores, changes of the lateness, and the end of the input. */
class WindowStateTest {
    private static final Windows TUMBLING = new Windows.Aligned(10, 10);
    private static final Windows SLIDING = new Windows.Aligned(20, 10);
    private static final Windows SESSIONS = new Windows.Session(5);
    private static final EventTimeOperator.Settings DROPPING = WindowSettings.of("w", 0, false);

    /** Stored format 8: the counts of the records 1, 2, 12 and 25 at the watermark 21, with a lateness of 10. */
    private static final byte[] OLD_SLIDING = HexFormat.of()
            .parseHex(
                    "062a06060600062602060206020c0100000000000000030614063a01060206020c0100000000000000020628064e01060206020c010000000000000001");

    private static final byte[] OLD_SESSIONS =
            HexFormat.of().parseHex("062a06020602060406180620020c0100000000000000010632063a010c010000000000000001");

    @Test
    void wholeWindowsOfAnEarlierFormatContinueWithSlices() {
        var run = WindowRun.counting(SLIDING, 10).restore(OLD_SLIDING);
        run.records(13, 26, 35).watermark(Long.MAX_VALUE);

        assertThat(run.take()).containsExactly("[0,20)=4", "[10,30)=4", "[20,40)=3", "[30,50)=1");
    }

    @Test
    void sessionsOfAnEarlierFormatContinue() {
        var run = WindowRun.counting(SESSIONS, 10).restore(OLD_SESSIONS);
        run.records(13, 26).watermark(Long.MAX_VALUE);

        assertThat(run.take()).containsExactly("[12,18)=2", "[25,31)=2");
    }

    @Test
    void storedWindowsWithOtherBoundsAreRefused() {
        assertThatThrownBy(() ->
                        WindowRun.counting(new Windows.Aligned(30, 10), 10).restore(OLD_SLIDING))
                .isInstanceOf(PermanentFailure.class)
                .hasMessageContaining("\"w\" has a stored window")
                .hasMessageContaining("dropState");
    }

    @Test
    void higherLatenessOpensNoClosedWindow() {
        for (var windows : List.of(TUMBLING, SLIDING, SESSIONS)) {
            var stored =
                    WindowRun.counting(windows, 0).records(1, 2).watermark(20).stored();
            stored = WindowRun.counting(windows, 50)
                    .restore(stored)
                    .watermark(25)
                    .stored();

            assertThat(WindowRun.counting(windows, 60)
                            .restore(stored)
                            .records(3)
                            .take())
                    .as("%s", windows)
                    .containsExactly("late 3");
        }
    }

    @Test
    void higherLatenessAppliesToTheWindowsThatWereOpen() {
        var stored = WindowRun.counting(TUMBLING, 0).records(11).watermark(15).stored();
        var run = WindowRun.counting(TUMBLING, 50).restore(stored);
        run.watermark(68).records(12).watermark(69).records(13);

        assertThat(run.take()).containsExactly("[10,20)=1", "[10,20)=2", "late 13");
    }

    @Test
    void lowerLatenessClosesWindowsAtOnce() {
        for (var windows : List.of(TUMBLING, SLIDING, SESSIONS)) {
            var stored =
                    WindowRun.counting(windows, 50).records(1).watermark(20).stored();

            assertThat(WindowRun.counting(windows, 0).restore(stored).records(2).take())
                    .as("%s", windows)
                    .containsExactly("late 2");
        }
    }

    @Test
    void correctionAfterTheEndOfTheInputIsComplete() {
        for (var windows : List.of(TUMBLING, SLIDING, SESSIONS)) {
            var ended =
                    WindowRun.counting(windows, 50).records(1, 2).watermark(20).watermark(Long.MAX_VALUE);

            assertThat(WindowRun.counting(windows, 50)
                            .restore(ended.stored())
                            .records(2)
                            .take())
                    .isNotEmpty()
                    .allMatch(result -> result.endsWith("=3"));
        }
    }

    @Test
    void recordInAClosedSessionIsLate() {
        var stored = WindowRun.counting(SESSIONS, 0).records(0).watermark(6).stored();
        var run = WindowRun.counting(SESSIONS, 0).restore(stored).records(4, 5).watermark(20);

        assertThat(run.take()).containsExactly("late 4", "[5,10)=1");
    }

    @Test
    void sessionDoesNotGrowBackIntoOneThatIsForgotten() {
        var run = WindowRun.counting(SESSIONS, 0).records(0).watermark(8);
        run.records(10, 7, 4).watermark(20);

        assertThat(run.take()).containsExactly("[0,5)=1", "late 4", "[7,15)=2");
    }

    @Test
    void keyWithoutSessionsIsForgottenAfterAGap() {
        var empty = WindowRun.counting(SESSIONS, 0).watermark(8);

        assertThat(WindowRun.counting(SESSIONS, 0).records(0).watermark(8).stored())
                .isEqualTo(empty.stored());
    }

    @Test
    void latePartialResultCountsAsAllItsRecords() {
        var run = new WindowRun(DROPPING, TUMBLING, new Aggregates.Count<>()).watermark(20);
        run.records(9).record(0, new PreAggregatedValue(new long[] {5}, 5), 9);

        var notice = ((NoticeSource) run.operator).notices().getFirst();
        assertThat(notice.count()).isEqualTo(6);
        assertThat(notice.problem().text()).contains("one of the window up to 1970-01-01T00:00:00.000000009Z");
    }

    @Test
    @SuppressWarnings("NullAway") // a function may return null, whatever its signature says
    void nullRecordsWaitInJoinsAcrossARestore() {
        BiFunction<Object, Object, String> pair = (left, right) -> left + " and " + right;
        List<Vertex.PortsFactory> joins = List.of(
                TimeOperators.join(DROPPING, new IntervalBounds(5, 5), pair),
                TimeOperators.join(DROPPING, new Windows.Aligned(10, 10), pair));
        for (var join : joins) {
            var stored = new WindowRun(join).record(0, null, 1).stored();
            var run = new WindowRun(join).restore(stored).record(1, "right", 2).watermark(9);

            assertThat(run.take()).containsExactly("null and right");
        }
    }

    @Test
    void joinsReportTheTypesOfEachInput() {
        BiFunction<Object, Object, Object> first = (left, right) -> left;
        for (var join : List.of(
                TimeOperators.join(DROPPING, new IntervalBounds(5, 5), first),
                TimeOperators.join(DROPPING, new Windows.Aligned(10, 10), first))) {
            var stored = new WindowRun(join).record(0, 1L, 1).record(1, 1.0, 2).stored();
            var restored = new WindowRun(join).restore(stored).operator;

            assertThat(restored.types(Types.builtIn()).describeStates())
                    .endsWith("(List<Long> left, List<Double> right)");
        }
    }

    @Test
    void thousandsOfOpenWindowsFireInOrder() {
        int count = 5_000;
        for (var windows : List.of(TUMBLING, SESSIONS)) {
            var run = WindowRun.counting(windows, 0);
            for (long i = 0; i < 2L * count; i++) {
                run.records(i * 7919 % count * 10);
            }
            var results = WindowRun.counting(windows, 0)
                    .restore(run.stored())
                    .watermark(10L * count)
                    .take();

            assertThat(results).hasSize(count);
            for (int i = 0; i < count; i++) {
                assertThat(results.get(i)).startsWith("[" + i * 10 + ",").endsWith("=2");
            }
        }
    }
}
