package dev.gyre.stream.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.ListState;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.seeded.SeededJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests {@code onError} before a process function. */
class GuardedProcessTest {
    private static final StateSpec<State<List<Long>>> MUTABLE = StateSpec.value("mutable");
    private static final StateSpec<MapState<Long, List<Long>>> MAP = StateSpec.map("map");
    private static final StateSpec<ListState<Long>> LIST = StateSpec.list("list");

    /** Changes everything that it can, and then fails for a negative number. */
    private static final class Careless implements ProcessFunction<String, Long, String> {
        @Override
        public List<StateSpec<?>> states() {
            return List.of(MUTABLE, MAP, LIST);
        }

        @Override
        public void onRecord(Long number, ProcessContext<String, String> context) {
            var seen = context.state(MUTABLE).orElse(new ArrayList<>());
            seen.add(number);
            context.state(MUTABLE).set(seen);
            var map = context.state(MAP);
            map.first().ifPresent(first -> {
                first.getValue().add(number);
                map.put(first.getKey(), first.getValue());
            });
            map.put(number, new ArrayList<>());
            context.state(LIST).add(number);
            context.setTimer(100 + number);
            context.emit("record " + number);
            if (number < 0) {
                map.clear();
                context.state(LIST).pollFirst();
                context.cancelTimer(101);
                throw new IllegalArgumentException("negative");
            }
        }

        @Override
        public void onTimer(long time, ProcessContext<String, String> context) {
            context.emit("timer " + time);
        }

        @Override
        public void onEnd(ProcessContext<String, String> context) {
            var map = new ArrayList<>();
            context.state(MAP).forEach(map::add);
            context.emit("" + context.state(MUTABLE).orElse(List.of()) + map
                    + context.state(LIST).toList());
        }
    }

    @Test
    void failedRecordLeavesNoTraceAndIsDiverted() {
        var job = new SeededJob(flow -> SeededJob.<Long>source(flow, "in", number -> 1)
                .keyBy("one", number -> "one")
                .onError(failed -> failed.map(FailedRecord::record).sink("failed", SeededJob.sink("failed")))
                .process("careless", new Careless())
                .sink("out", SeededJob.sink("out")));

        var run = job.newRun(new Random(1))
                .partition("in", 0, List.of(-1L, 1L, -2L, 2L, -3L))
                .finish();

        assertThat(run.output("failed")).containsExactly(-1L, -2L, -3L);
        assertThat(run.output("out"))
                .containsExactly("record 1", "record 2", "timer 101", "timer 102", "[1, 2][1=[2], 2=[]][1, 2]");
    }
}
