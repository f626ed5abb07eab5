package dev.gyre.stream.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.graph.Operators;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.Recorder;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.window.IntervalBounds;
import dev.gyre.stream.window.WindowSettings;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The stored form of timed functions and interval joins. During an upgrade, workers of both releases restore it. */
class ColumnGroupTest {
    /** The bytes that release 0.5.0 writes for the input of {@link #timedFunctionWritesWhatThePreviousReleaseReads}. */
    private static final String TIMED =
            "0606060106040a05656e7472790a0576616c75650a0571756575650a0d736574206f662074696d65727306020602060415030a01620622061e06020602062c061e0600000600";

    /** The bytes that release 0.5.0 writes for the input of {@link #intervalJoinWritesWhatThePreviousReleaseReads}. */
    private static final String JOINED =
            "0606060106060a046c6566740a036d61700a0572696768740a036d61700a066578706972790a0d736574206f662074696d657273060206020606060a15010a01610626060e15010a016206020602064c061e0600000600";

    private static final long KEY = 1;
    private static final int HASH = KeyHash.of(KEY);
    private static final int GROUP = HASH >>> 31;
    private static final Vertex.Site SITE = new Vertex.Site(0, 2);

    private final Recorder recorder = new Recorder();

    private ProcessOperator timed() {
        var function = new TtlFunction<Object, Object, Object, Object>(10, (key, value, state, out) -> {
            out.emit(state.orElse("none"));
            state.set(value);
        });
        return (ProcessOperator) Operators.timers("state", function).create(SITE, recorder);
    }

    private ProcessOperator join() {
        var settings = WindowSettings.of("state", 0, false);
        return (ProcessOperator)
                TimeOperators.join(settings, new IntervalBounds(10, 10), (left, right) -> left + "+" + right)
                        .create(SITE, recorder)
                        .getFirst();
    }

    private static String stored(ProcessOperator operator) {
        return HexFormat.of()
                .formatHex(GroupStates.write(operator, GROUP, Types.builtIn()).orElseThrow());
    }

    private static ValueReader section(@Nullable Object... values) {
        var bytes = new BytesOut();
        var out = new ValueWriter(Types.builtIn(), bytes, "section");
        for (var value : values) {
            out.write(value);
        }
        return new ValueReader(Types.builtIn(), new BytesIn(bytes.toBytes(), "section"));
    }

    @Test
    void timedFunctionWritesWhatThePreviousReleaseReads() {
        var operator = timed();
        operator.open(GROUP);
        operator.watermark(3);
        operator.record(KEY, HASH, "a", 5);
        operator.record(KEY, HASH, "b", 7);
        assertThat(stored(operator)).isEqualTo(TIMED);
    }

    @Test
    void intervalJoinWritesWhatThePreviousReleaseReads() {
        var operator = join();
        operator.open(GROUP);
        operator.watermark(3);
        operator.record(KEY, HASH, "a", 5);
        operator.rightInput().record(KEY, HASH, "b", 7);
        assertThat(stored(operator)).isEqualTo(JOINED);
    }

    @Test
    void listedChangeOfATimedFunctionReplacesItsStateAndTimer() {
        var operator = timed();
        operator.adopt(GROUP, operator.read(List.of(section(3L, 1L, KEY, "a", 15L), section(4L, 1L, KEY, "b", 17L))));
        operator.watermark(15);
        assertThat(operator.stateEntries()).isOne();
        operator.record(KEY, HASH, "c", 16);
        assertThat(recorder.out).extracting(Recorder.Out::value).containsExactly("b");
        operator.watermark(26);
        assertThat(operator.stateEntries()).isZero();
    }

    @Test
    void listedRemovalLeavesNoTimer() {
        var operator = timed();
        operator.adopt(GROUP, operator.read(List.of(section(3L, 1L, KEY, "a", 15L), section(4L, 1L, KEY, null, null))));
        assertThat(((ProcessGroup) operator.release(GROUP).orElseThrow()).store.isEmpty())
                .isTrue();
    }

    @Test
    void listedRecordsOfAJoinFindPartnersUntilTheyExpire() {
        var operator = join();
        operator.adopt(GROUP, operator.read(section(3L, 1L, KEY, 2L, 5L, "a", 5L, "b", 0L)));
        operator.watermark(14);
        operator.rightInput().record(KEY, HASH, "c", 15);
        assertThat(recorder.out).extracting(Recorder.Out::value).containsExactly("a+c", "b+c");
        operator.watermark(25);
        assertThat(operator.stateEntries()).isZero();
    }
}
