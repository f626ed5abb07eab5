package dev.gyre.stream.window;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.LateRecord;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.Recorder;
import dev.gyre.stream.state.GroupStates;
import java.util.List;

/** One window operator or join that gets records of a single key, and whose state can be stored and restored. */
final class WindowRun {
    private static final Long KEY = 1L;
    private static final int HASH = KeyHash.of(KEY);
    private static final int GROUPS = 2;
    private static final int GROUP = HASH >>> 31;

    private final Recorder recorder = new Recorder();
    private final List<Operator> inputs;
    final KeyedStateOperator<?> operator;

    WindowRun(Vertex.PortsFactory factory) {
        inputs = factory.create(new Vertex.Site(0, GROUPS), recorder);
        operator = (KeyedStateOperator<?>) inputs.getFirst();
        operator.open(GROUP);
    }

    WindowRun(EventTimeOperator.Settings settings, Windows windows, Aggregate<?, ?, ?> aggregate) {
        this((site, next) ->
                List.of(TimeOperators.windows(settings, windows, aggregate).create(site, next)));
    }

    /** Returns a run that counts records, and emits the late ones. */
    static WindowRun counting(Windows windows, long lateness) {
        return new WindowRun(WindowSettings.of("w", lateness, true), windows, new Aggregates.Count<>());
    }

    /** Passes records whose values are their timestamps. */
    WindowRun records(long... times) {
        for (long time : times) {
            record(0, time, time);
        }
        return this;
    }

    WindowRun record(int input, Object value, long time) {
        inputs.get(input).record(KEY, HASH, value, time);
        return this;
    }

    WindowRun watermark(long time) {
        operator.watermark(time);
        return this;
    }

    byte[] stored() {
        return GroupStates.write(operator, GROUP, Types.builtIn()).orElseThrow();
    }

    WindowRun restore(byte[] stored) {
        operator.release(GROUP);
        var state = operator.read(new ValueReader(Types.builtIn(), new BytesIn(stored, "section")));
        operator.observeStored(state);
        operator.adopt(GROUP, state);
        return this;
    }

    /** Returns the output since the previous call, such as {@code [0,10)=3} and {@code late 4}. */
    List<String> take() {
        return recorder.take().stream()
                .map(out -> switch (out.value()) {
                    case WindowResult<?> result -> "[" + result.start() + "," + result.end() + ")=" + result.value();
                    case LateRecord late -> "late " + late.value();
                    default -> out.value().toString();
                })
                .toList();
    }
}
