package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.StateStorage;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.Retention;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.api.SubKey;
import dev.gyre.stream.api.Trigger;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.checkpoint.SavepointLocation;
import dev.gyre.stream.checkpoint.SnapshotReaders;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.lookup.StateQueries;
import dev.gyre.stream.query.KeyRange;
import dev.gyre.stream.query.Query;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;

/** Compares the answers from a snapshot on disk with those from the same state on the heap. */
@Slow
class DiskQueriesTest {
    private static final long RECORDS = 3000;
    private static final long MILLI = 1_000_000;
    private static final long HEAP_BYTES = 1 << 30;
    private static final StateSpec<MapState<Object, Long>> MAP = StateSpec.map("map");
    private static final Query.Target LARGE_MAP = Query.of("map", new Even(0));
    private static final Query<String> HUGE = Query.of("huge", new Even(0)).value(String.class);

    @TempDir
    static Path folder;

    record Even(long number) {}

    record Odd(long number) {}

    private record Seen() implements ProcessFunction<Even, Long, Long> {
        @Override
        public List<StateSpec<?>> states() {
            return List.of(MAP);
        }

        @Override
        public void onRecord(Long number, ProcessContext<Even, Long> context) {
            context.state(MAP).put(number % 2 == 0 ? new Even(number) : new Odd(number), number);
        }
    }

    /** Returns the job, or a version in which the types have each other's numbers. Their names sort unlike their classes. */
    private static Job job(Source<Long> source, boolean isRenumbered) {
        return Job.named("queries", 4, flow -> {
            var typed = isRenumbered
                    ? flow.types("A", Odd.class).types("B", Even.class)
                    : flow.types("B", Even.class).types("A", Odd.class);
            var numbers = typed.source("numbers", source)
                    .assignMillis(number -> number)
                    .inOrder();
            var together = numbers.keyBy("all", number -> new Even(0));
            together.process("map", new Seen()).values().discard();
            together.window(Windows.tumbling(Duration.ofMillis(7)))
                    .withRetention(Retention.of(Duration.ofDays(1)))
                    .aggregate("windows", Aggregate.count(), Trigger.everyRecords(1))
                    .changes()
                    .values()
                    .discard();
            together.filter(number -> number == 0)
                    .fold("huge", "", (old, number) -> "x".repeat(1_100_000))
                    .values()
                    .discard();
            numbers.keyBy("odd", Odd::new)
                    .fold("last", 0L, (old, number) -> number)
                    .values()
                    .discard();
            numbers.keyBy("extreme", number -> Long.MAX_VALUE - 100 + number)
                    .asTable("rows")
                    .changes()
                    .values()
                    .discard();
        });
    }

    @BeforeAll
    static void writeSavepoints() throws InterruptedException {
        for (var name : List.of("heap", "disk")) {
            var source = new GatedSource(Long.MAX_VALUE, () -> RECORDS);
            var storage = name.equals("heap")
                    ? StateStorage.heap()
                    : StateStorage.rocksDb().in(folder);
            try (var running = LocalJob.start(job(source, false).stateIn(storage), JobSettings.workers(1))) {
                Awaitility.await().until(() -> source.position() == RECORDS);
                assertThat(running.savepoint(folder.resolve(name)).join()).isInstanceOf(Answer.Done.class);
            }
        }
    }

    private static StateQueries queries(String name, boolean isRenumbered, long heapBytes) {
        var job = job(Sources.range(0, 0), isRenumbered);
        var savepoint = new SavepointLocation(folder.resolve(name));
        var snapshot = new StateQueries.Snapshot(savepoint.open().snapshot(), savepoint.store(Background.INLINE));
        return new StateQueries(
                job.plan(),
                job.types(),
                () -> Promises.ok(Optional.of(snapshot)),
                Mockito.mock(SnapshotReaders.class),
                Background.INLINE,
                heapBytes);
    }

    private static String answer(StateQueries queries, Query<?> query) {
        return queries.answer(query).outcome().orThrow().value().orElseThrow().toString();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void answersEqualThoseFromTheHeapAlsoForAnotherProgram(boolean isRenumbered) {
        var few = KeyRange.all().limit(80);
        var window = new SubKey<>(new Even(0), 700 * MILLI);
        var onHeap = queries("heap", false, HEAP_BYTES);
        var onDisk = queries("disk", isRenumbered, HEAP_BYTES);
        for (var query : List.of(
                LARGE_MAP.entry(new Odd(777), Long.class),
                LARGE_MAP.entry(new Even(778), Long.class),
                HUGE,
                LARGE_MAP.map(Object.class, Long.class),
                LARGE_MAP.entries(few.from(new Odd(2951)), Object.class, Long.class),
                LARGE_MAP.entries(few.from(new Even(2950)), Object.class, Long.class),
                Query.of("last", new Odd(5)).value(Long.class),
                Query.range("last", few.after(new Odd(5))).map(Odd.class, Long.class),
                Query.range("rows", few.from(Long.MAX_VALUE - 5)).map(Long.class, Long.class),
                Query.range("rows", few.from(Long.MIN_VALUE)).map(Long.class, Long.class),
                Query.range("rows", few.from(0L)).map(Long.class, Long.class),
                Query.of("windows", window).value(Object.class),
                Query.of("windows", new Even(0)).entries(few.from(700 * MILLI), Long.class, Object.class),
                Query.range("windows", few.after(window)).map(Object.class, Object.class))) {
            assertThat(answer(onDisk, query)).isEqualTo(answer(onHeap, query));
        }
    }

    @Test
    void onlyAnAnswerThatIsTooLargeForTheHeapIsRefused() {
        var queries = queries("disk", false, 200_000);
        assertThat(answer(queries, LARGE_MAP.entry(new Odd(777), Long.class))).isEqualTo("777");
        assertThat(answer(queries, Query.range("last", KeyRange.all().limit(1)).map(Odd.class, Long.class)))
                .isEqualTo(Map.of(new Odd(0), 0L).toString());
        for (var query : List.of(
                HUGE,
                LARGE_MAP.map(Object.class, Long.class),
                Query.range("last", KeyRange.all()).map(Odd.class, Long.class))) {
            assertThat(Outcomes.error(queries.answer(query).outcome()).map(RpcError::code))
                    .contains(ErrorCode.PRECONDITION_FAILED);
        }
    }
}
