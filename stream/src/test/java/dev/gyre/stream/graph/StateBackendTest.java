package dev.gyre.stream.graph;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.KeyedFunction;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.operator.Instances;
import dev.gyre.stream.process.TtlFunction;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.stream.state.SerializingBackend;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.window.Aggregates;
import dev.gyre.stream.window.EventTimeOperator;
import dev.gyre.stream.window.IntervalBounds;
import dev.gyre.stream.window.WindowSettings;
import dev.gyre.testsupport.EveryCommit;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every stateful operator gives the same output on the heap as with a backend that keeps its values as bytes. */
class StateBackendTest {
    private static final EventTimeOperator.Settings SETTINGS = WindowSettings.of("state", 0, false);

    /** Emits the sum of a key, and starts again when it gets large. */
    private static final KeyedFunction<Long, Long, Long, Long> SUM = (key, value, state, out) -> {
        state.set(state.orElse(0L) + value);
        out.emit(state.orElse(0L));
        if (state.orElse(0L) > 300) {
            state.clear();
        }
    };

    static Stream<Arguments> operators() {
        BiFunction<Long, Long, String> pair = (left, right) -> left + " and " + right;
        return Stream.of(
                unary("fold", Operators.fold("state", () -> 0L, (Long sum, Long value) -> sum + value)),
                unary("number fold", Operators.numberFold("state", 3, Long::sum)),
                unary("stateful", Operators.stateful("state", SUM)),
                unary("timers", Operators.timers("state", new TtlFunction<>(10, SUM))),
                unary("tumbling", windows(new Windows.Aligned(50, 50), new Aggregates.Count<Long>())),
                unary("sliding", windows(new Windows.Aligned(50, 20), new Aggregates.Collect<Long>())),
                unary("sessions", windows(new Windows.Session(10), new Aggregates.Reduce<Long>(Long::sum))),
                Arguments.of("window join", TimeOperators.join(SETTINGS, new Windows.Aligned(50, 50), pair), 2),
                Arguments.of("interval join", TimeOperators.join(SETTINGS, new IntervalBounds(10, 20), pair), 2));
    }

    private static Vertex.OperatorFactory windows(Windows windows, Aggregate<?, ?, ?> aggregate) {
        return TimeOperators.windows(SETTINGS, windows, aggregate);
    }

    private static Arguments unary(String name, Vertex.OperatorFactory factory) {
        Vertex.PortsFactory ports = (site, next) -> List.of(factory.create(site, next));
        return Arguments.of(name, ports, 1);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("operators")
    @EveryCommit
    void outputDoesNotDependOnTheBackend(String name, Vertex.PortsFactory factory, int inputs) {
        var onHeap = output(factory, inputs, new HeapBackend(Types.builtIn()));

        assertThat(output(factory, inputs, new SerializingBackend()))
                .as(name)
                .isNotEmpty()
                .isEqualTo(onHeap);
    }

    /** Runs fixed input through three workers, with state migrations and restores, and returns the sorted output. */
    private static List<String> output(Vertex.PortsFactory factory, int inputs, StateBackend backend) {
        var random = new Random(1);
        var site = new Vertex.Site(0, Instances.GROUPS, backend, Types.builtIn());
        var workers = new Instances<GroupState>(3, next -> factory.create(site, next));
        for (long time = 0; time < 1_000; time++) {
            long key = random.nextLong(12);
            workers.record(random.nextInt(inputs), key, KeyHash.of(key), random.nextLong(100), time);
            switch (random.nextInt(30)) {
                case 0 -> workers.move(random);
                case 1 -> workers.restore();
                case 2, 3, 4 -> workers.epoch(time);
                default -> {}
            }
        }
        workers.epoch(Long.MAX_VALUE);
        return workers.take().stream().map(Object::toString).sorted().toList();
    }
}
