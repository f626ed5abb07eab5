package dev.gyre.stream.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.ListState;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.operator.LateRecord;
import dev.gyre.stream.operator.Terminal;
import dev.gyre.stream.process.ProcessDefinition.Input;
import dev.gyre.stream.process.ProcessDefinition.Late;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Drives one operator with exact records and watermarks. Each record is the code that the function runs for it. */
class ProcessOperatorTest {
    private static final int GROUPS = 2;
    private static final long END = Long.MAX_VALUE;
    private static final Duration TEN = Duration.ofNanos(10);
    private static final StateSpec<State<String>> VALUE = StateSpec.value("value");
    private static final StateSpec<MapState<Integer, String>> MAP = StateSpec.map("map");
    private static final StateSpec<State<String>> BRIEF_VALUE =
            StateSpec.<String>value("brief value").withTimeToLive(TEN);
    private static final StateSpec<ListState<String>> BRIEF_LIST =
            StateSpec.<String>list("brief list").withTimeToLive(TEN);

    /** The output as "value@time", and the forwarded watermarks. */
    private final List<String> output = new ArrayList<>();

    private Step onTimer = context -> context.emit("timer " + context.time());
    private Step onEnd = context -> {};
    private boolean firesTimersAtEnd = true;
    private ProcessOperator operator = create(Optional.empty(), true);

    private interface Step extends Consumer<ProcessContext<Object, Object>> {}

    private final class Steps implements ProcessFunction<Object, Step, Object> {
        @Override
        public List<StateSpec<?>> states() {
            return List.of(VALUE, MAP, BRIEF_VALUE, BRIEF_LIST);
        }

        @Override
        public void onRecord(Step step, ProcessContext<Object, Object> context) {
            step.accept(context);
        }

        @Override
        public void onTimer(long time, ProcessContext<Object, Object> context) {
            onTimer.accept(context);
        }

        @Override
        public void onEnd(ProcessContext<Object, Object> context) {
            onEnd.accept(context);
        }

        @Override
        public boolean firesTimersAtEnd() {
            return firesTimersAtEnd;
        }
    }

    /** Creates an operator, which is in time order if a treatment of late records is given. */
    private ProcessOperator create(Optional<Late> late, boolean hasTimestamps) {
        var function = new Steps();
        var inputs = List.of(new Input(Optional.empty(), late.orElse(Late.DROP)));
        var definition = ProcessDefinition.of(
                "steps", function, inputs, late.isPresent(), hasTimestamps, true, ProcessDefinition.Surroundings.NONE);
        var created = new FunctionCalls(
                definition, function, GROUPS, new HeapBackend(Types.builtIn()), Types.builtIn(), new Terminal() {
                    @Override
                    public void record(Object key, int hash, Object value, long time) {
                        output.add((value instanceof LateRecord ? "late" : value) + "@" + time);
                    }

                    @Override
                    public void watermark(long time) {
                        output.add(time == END ? "end" : "watermark " + time);
                    }
                });
        for (int group = 0; group < GROUPS; group++) {
            created.open(group);
        }
        return created;
    }

    private void inTimeOrder(Late late) {
        operator = create(Optional.of(late), true);
    }

    private void at(long time, Step step) {
        operator.record("key", KeyHash.of("key"), step, time);
    }

    private static Step emit(String value) {
        return context -> context.emit(value);
    }

    @Test
    void timersFireOnceEachAndInOrderUnlessCancelled() {
        at(1, context -> List.of(30L, 10L, 20L, 10L, 15L).forEach(context::setTimer));
        at(2, context -> context.cancelTimer(15));
        operator.watermark(20);
        operator.watermark(END);

        assertThat(output).containsExactly("timer 10@10", "timer 20@20", "watermark 20", "timer 30@30", "end");
    }

    @Test
    void timerInThePastEmitsOnTime() {
        operator.watermark(20);
        at(25, context -> context.setTimer(5));
        operator.watermark(21);

        assertThat(output).containsExactly("watermark 20", "timer 5@21", "watermark 21");
    }

    @Test
    void inTimeOrderTimerInThePastFiresBeforeTheNextRecord() {
        inTimeOrder(Late.DROP);
        at(8, emit("b"));
        at(7, context -> context.setTimer(5));
        operator.watermark(9);

        assertThat(output).containsExactly("timer 5@7", "b@8", "watermark 9");
    }

    @Test
    @Sweep
    void orderOfRecordsAndTimersDoesNotDependOnWhetherASnapshotHasStoredThem() {
        Seeds.of(30, 300).forEachRandom(random -> {
            var times = random.longs(40, 1, 30).boxed().toList();
            var orders = new ArrayList<List<String>>();
            for (boolean isStoring : List.of(false, true)) {
                inTimeOrder(Late.DROP);
                for (int i = 0; i < times.size(); i++) {
                    var name = "record " + i;
                    long delay = i % 7 - 2L;
                    at(times.get(i), context -> {
                        context.emit(name);
                        context.setTimer(context.time() + delay);
                    });
                    if (isStoring && random.nextInt(10) == 0) {
                        operator.completeGroups();
                    }
                }
                List.of(10L, 20L, 40L).forEach(operator::watermark);
                orders.add(List.copyOf(output));
                output.clear();
            }
            assertThat(orders.getLast()).hasSizeGreaterThan(times.size()).isEqualTo(orders.getFirst());
        });
    }

    @Test
    void lateRecordsAreDroppedDivertedOrDelivered() {
        for (var late : Late.values()) {
            inTimeOrder(late);
            operator.watermark(10);
            at(10, context -> context.emit("seen at " + context.watermark()));

            assertThat(operator.lateRecords()).isEqualTo(1);
            assertThat(operator.notices().isEmpty()).isEqualTo(late == Late.DIVERT);
        }
        assertThat(output).containsExactly("watermark 10", "watermark 10", "late@10", "watermark 10", "seen at 10@10");
    }

    @Test
    void watermarkWithMuchWorkIsApproachedInPortions() {
        inTimeOrder(Late.DROP);
        for (int time = 5_000; time > 0; time--) {
            at(time, emit("r"));
        }

        assertThat(operator.approachWatermark(5_000)).isTrue();
        assertThat(output).hasSizeBetween(1, 2_000);
        operator.watermark(5_000);
        assertThat(output).hasSize(5_001).endsWith("r@5000", "watermark 5000");
    }

    @Test
    void periodicTimerRunsUntilTheLastRecordIfItChecksForTheEnd() {
        inTimeOrder(Late.DROP);
        onTimer = context -> {
            context.emit("tick");
            if (!context.hasInputEnded()) {
                context.setTimer(context.time() + 10);
            }
        };
        at(1, context -> context.setTimer(10));
        at(25, emit("last"));
        operator.watermark(END);

        assertThat(output).containsExactly("tick@10", "tick@20", "last@25", "tick@30", "end");
    }

    @Test
    void timerThatNeverStopsFailsTheJobAtTheEnd() {
        onTimer = context -> context.setTimer(context.time() + 1);
        at(1, context -> context.setTimer(10));

        assertThatThrownBy(() -> operator.watermark(END))
                .isInstanceOf(PermanentFailure.class)
                .hasMessageContaining("only if hasInputEnded() is false");
    }

    @Test
    void timerCannotSetItselfAgainForTheSameTime() {
        onTimer = context -> context.setTimer(context.time());
        at(1, context -> context.setTimer(10));

        assertThatThrownBy(() -> operator.watermark(10)).hasMessageContaining("set it for a later time");
    }

    @Test
    void timersThatDoNotFireAtTheEndStillKeepTheirPlaceAmongRecords() {
        firesTimersAtEnd = false;
        inTimeOrder(Late.DROP);
        at(1, context -> List.of(5L, 50L).forEach(context::setTimer));
        at(9, emit("last"));
        operator.watermark(END);

        assertThat(output).containsExactly("timer 5@5", "last@9", "end");
        assertThat(operator.stateEntries()).isEqualTo(1);
    }

    @Test
    void endIsHandledAfterTheTimersAndAgainOnlyAfterMoreInput() {
        onEnd = context -> context.emit("final " + context.state(VALUE).orElse(""));
        at(1, context -> context.state(VALUE).set("a"));
        at(2, context -> context.setTimer(7));
        operator.watermark(END);
        operator.watermark(END);
        at(9, context -> context.state(VALUE).set("b"));
        operator.watermark(END);

        assertThat(output).containsExactly("timer 7@7", "final a@7", "end", "final b@9");
    }

    @Test
    void timersFireDuringASilenceUnlessTheInputIsOrdered() {
        at(1, context -> List.of(15L, 40L).forEach(context::setTimer));
        operator.watermark(10);
        assertThat(operator.fireAfter(5)).isEqualTo(30);

        inTimeOrder(Late.DROP);
        at(1, context -> context.setTimer(15));
        operator.watermark(10);
        assertThat(operator.fireAfter(5)).isEqualTo(Long.MAX_VALUE);

        assertThat(output).containsExactly("watermark 10", "timer 15@15", "watermark 10");
    }

    @Test
    void idleInputReleasesRecordsOnlyIfLateOnesAreDelivered() {
        for (var late : List.of(Late.DROP, Late.DELIVER)) {
            inTimeOrder(late);
            at(5, emit(late.name()));
            operator.idle();
        }
        at(4, context -> context.emit("overtaken by " + context.watermark()));
        operator.idle();
        assertThat(output).containsExactly("DELIVER@5", "overtaken by 5@4");
        assertThat(operator.lateRecords()).isEqualTo(1);
    }

    @Test
    void stateExpiresByTheTimeOfTheRecordAndIsRemovedByTheWatermark() {
        Step show = context -> context.emit(context.state(BRIEF_VALUE).orElse("-")
                + context.state(BRIEF_LIST).toList());
        at(0, context -> context.state(BRIEF_VALUE).set("v"));
        at(0, context -> context.state(BRIEF_LIST).add("a"));
        at(5, context -> context.state(BRIEF_LIST).add("b"));
        at(9, show);
        at(10, show);
        operator.watermark(20);

        assertThat(output).containsExactly("v[a, b]@9", "-[b]@10", "watermark 20");
        assertThat(operator.stateEntries()).isZero();
    }

    @Test
    void laterRecordDoesNotRemoveWhatAnEarlierOneCanStillSee() {
        at(0, context -> context.state(BRIEF_LIST).add("a"));
        at(20, context -> context.emit(context.state(BRIEF_LIST).toList()));
        at(5, context -> context.emit(context.state(BRIEF_LIST).toList()));
        assertThat(output).containsExactly("[]@20", "[a]@5");
    }

    @Test
    void sizeOfALargeListWithATimeToLiveEqualsTheNumberOfItsElements() {
        var random = new Random(1);
        var sizes = new TreeSet<Long>();
        for (int time = 0; time < 3_000; time++) {
            at(time / 20 + random.nextInt(8), context -> {
                var list = context.state(BRIEF_LIST);
                switch (random.nextInt(500)) {
                    case 0 -> list.clear();
                    case 1, 2, 3, 4, 5, 6, 7, 8, 9 -> list.pollFirst();
                    default -> list.add("a");
                }
                assertThat(list.size()).isEqualTo(list.toList().size());
                sizes.add(list.size());
            });
            operator.watermark(time / 20 - 1);
        }
        assertThat(sizes.last()).isGreaterThan(100);
    }

    @Test
    void endOfTheInputExpiresNothing() {
        onTimer = context -> context.emit(context.state(BRIEF_LIST).size());
        at(0, context -> context.state(BRIEF_LIST).add("a"));
        at(0, context -> context.setTimer(100));
        operator.watermark(END);
        at(9, context -> context.emit(context.state(BRIEF_LIST).toList()));

        assertThat(output).containsExactly("0@100", "end", "[a]@9");
    }

    @Test
    void mapIsNavigableAndMayChangeWhileItIsIterated() {
        at(1, context -> {
            var map = context.state(MAP);
            List.of(30, 10, 20).forEach(key -> map.put(key, "v" + key));
            assertThat(List.of(map.first(), map.last(), map.floor(20), map.lower(20), map.ceiling(20), map.higher(20)))
                    .map(entry -> entry.orElseThrow().getKey())
                    .containsExactly(10, 30, 20, 10, 20, 30);
            assertThat(map.descendingFrom(25)).map(Map.Entry::getKey).containsExactly(20, 10);
            for (var entry : map.ascendingFrom(20)) {
                context.emit(entry.getValue());
                map.remove(30);
                map.put(25, "new");
            }
            for (var entries = map.iterator(); entries.hasNext(); entries.remove()) {
                entries.next();
            }
            context.emit(map.size());
        });

        assertThat(output).containsExactly("v20@1", "new@1", "0@1");
        assertThat(operator.stateEntries()).isZero();
    }

    @Test
    void withoutWatermarksTheFunctionSeesNoTimeButItsOutputKeepsThatOfTheSource() {
        operator = create(Optional.empty(), false);
        at(7, context -> context.emit(context.time() == Long.MIN_VALUE));

        assertThat(output).containsExactly("true@7");
    }

    @Test
    void mistakesAreExplained() {
        assertThatThrownBy(() -> at(1, context -> context.state(StateSpec.list("other"))))
                .hasMessageContaining("uses the state \"other\", which its function does not declare");
        onEnd = context -> context.setTimer(5);
        at(1, context -> context.state(VALUE).set("a"));
        assertThatThrownBy(() -> operator.watermark(END)).hasMessageContaining("sets a timer in onEnd");
        operator = create(Optional.empty(), false);
        assertThatThrownBy(() -> at(1, context -> context.setTimer(5))).hasMessageContaining("have no timestamps");
    }
}
