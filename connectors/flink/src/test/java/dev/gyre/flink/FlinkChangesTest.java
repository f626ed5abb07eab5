package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.gyre.stream.Job;
import dev.gyre.stream.KeyedStream;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.io.Sinks;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.api.common.JobID;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.util.ExceptionUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts changed programs from a Flink savepoint, which was taken after half of the input. */
@Slow
@ParameterizedClass
@EnumSource(names = {"HEAP", "UNCACHED_DISK"})
class FlinkChangesTest {
    private static final String GATE = "changes";
    private static final int RECORDS = 100;
    private static final long ALL = (long) RECORDS * GatedSource.PARTITIONS;

    private static final Queue<Long> COUNTS = new ConcurrentLinkedQueue<>();
    private static final Queue<Long> LATE = new ConcurrentLinkedQueue<>();
    /** The number of times that a stage has built the sink of the counts. */
    private static final AtomicInteger OPENED = new AtomicInteger();

    private static FlinkCluster flink;
    private static String savepoint = "";

    private final Backend backend;

    @TempDir
    private static Path folder;

    FlinkChangesTest(Backend backend) {
        this.backend = backend;
    }

    private enum Change {
        OPERATOR_ADDED,
        OPERATOR_RENAMED,
        STATE_DROPPED,
        NAME_REUSED,
        WINDOW_WIDENED,
        KEY_RENAMED,
        KEY_TYPE,
        KEY_COMPONENT_ADDED,
        STATE_COMPONENT_ADDED,
        STATE_COMPONENT_RETYPED,
        TABLE,
        TABLE_ACCEPTED
    }

    private record User(String name) {}

    private record UserWithRegion(String name, Optional<String> region) {}

    private record Tally(long count, List<Integer> marks) {}

    private record TallyWithNote(long count, List<Integer> marks, Optional<String> note) {}

    private record TallyOfLongs(long count, List<Long> marks) {}

    /** The numbers from zero, of which the first of each partition after the savepoint is zero again, and so is late. */
    private record Table(String name) implements Source<Long> {
        private static final Source<Long> ROWS = new GatedSource<>(
                GATE, "rows", RECORDS, number -> number / GatedSource.PARTITIONS == RECORDS / 2 ? 0L : number);

        @Override
        public List<String> partitions() {
            return ROWS.partitions();
        }

        @Override
        public Partition<Long> open(String partition, Optional<Object> position) {
            return ROWS.open(partition, position);
        }

        @Override
        public Map<String, String> snapshotIdentity() {
            return Map.of("table", name);
        }
    }

    /** Counts all records under one key, and in windows. */
    private static Job job(Set<Change> changes) {
        return Job.named("changes", 128, flow -> {
            boolean hasRegion = changes.contains(Change.KEY_COMPONENT_ADDED);
            flow.types("User", hasRegion ? UserWithRegion.class : User.class);
            if (changes.contains(Change.STATE_DROPPED)) {
                flow.dropState("count");
            }
            if (changes.contains(Change.NAME_REUSED)) {
                flow.dropState("total");
            }
            if (changes.contains(Change.TABLE_ACCEPTED)) {
                flow.acceptChange("rows", "table", "orders");
            }
            var rows = flow.source("rows", new Table(changes.contains(Change.TABLE) ? "returns" : "orders"))
                    .assignMillis(number -> number)
                    .lateTo(late -> late.sink("late", Sinks.forEach(LATE::add)))
                    .inOrder();
            Object key = changes.contains(Change.KEY_TYPE)
                    ? Long.valueOf(1)
                    : hasRegion ? new UserWithRegion("all", Optional.empty()) : new User("all");
            var keyed = flow.source("again", new GatedSource<>(GATE, "again", RECORDS, number -> (long) number))
                    .keyBy(changes.contains(Change.KEY_RENAMED) ? "person" : "user", number -> key);
            var counts = count(flow, keyed, changes);
            if (changes.contains(Change.OPERATOR_ADDED)) {
                counts = counts.fold("greatest", 0L, Math::max);
            }
            Sink<Long> sink = context -> {
                OPENED.incrementAndGet();
                return (count, time) -> COUNTS.add(count);
            };
            counts.sink("counts", sink);
            rows.keyBy("parity", number -> number % 2)
                    .window(Windows.tumbling(Duration.ofMillis(changes.contains(Change.WINDOW_WIDENED) ? 200 : 100)))
                    .count("per window")
                    .sink("windows", Sinks.forEach(result -> {}));
        });
    }

    private static KeyedStream<Object, Long> count(
            Job.Flow flow, KeyedStream<Object, Long> keyed, Set<Change> changes) {
        var name = changes.contains(Change.OPERATOR_RENAMED) ? "total" : "count";
        if (changes.contains(Change.STATE_COMPONENT_ADDED)) {
            flow.types("Tally", TallyWithNote.class);
            var none = new TallyWithNote(0, List.of(1), Optional.empty());
            return keyed.fold(name, none, (old, row) -> new TallyWithNote(old.count + 1, old.marks, Optional.of("new")))
                    .map(TallyWithNote::count);
        }
        if (changes.contains(Change.STATE_COMPONENT_RETYPED)) {
            flow.types("Tally", TallyOfLongs.class);
            var none = new TallyOfLongs(0, List.of(1L));
            return keyed.fold(name, none, (old, row) -> new TallyOfLongs(old.count + 1, old.marks))
                    .map(TallyOfLongs::count);
        }
        flow.types("Tally", Tally.class);
        return keyed.fold(name, new Tally(0, List.of(1)), (old, row) -> new Tally(old.count + 1, old.marks))
                .map(Tally::count);
    }

    @BeforeAll
    static void startCluster() throws Exception {
        flink = new FlinkCluster();
    }

    @BeforeParameterizedClassInvocation
    static void stopHalfWay(Backend backend) throws Exception {
        Gate.reset(GATE).openTo(50);
        var environment = backend.environment(2, folder);
        FlinkJobs.add(() -> job(Set.of()), environment);
        var job = flink.start(environment.getStreamGraph());
        FlinkCluster.until(() -> Gate.of(GATE).isReached(2 * GatedSource.PARTITIONS, RECORDS));
        savepoint = stop(job);
    }

    @AfterAll
    static void stopCluster() {
        flink.close();
    }

    private static String stop(JobID job) throws Exception {
        flink.awaitRunning(job);
        var path = flink.cluster()
                .stopWithSavepoint(job, folder.toUri().toString(), false, SavepointFormatType.CANONICAL)
                .get();
        flink.awaitEnd(job);
        return path;
    }

    /** Starts on one subtask more, and lets Flink discard state that no operator claims, so that only Gyre can refuse. */
    private JobID start(String from, int percent, Change... changes) throws Exception {
        Gate.of(GATE).openTo(percent);
        COUNTS.clear();
        LATE.clear();
        OPENED.set(0);
        var environment = backend.environment(3, folder);
        // If the input ends while Flink's first checkpoint is under way, the job waits a whole interval for its last.
        environment.getCheckpointConfig().disableCheckpointing();
        FlinkJobs.add(() -> job(Set.of(changes)), environment);
        var graph = environment.getStreamGraph();
        graph.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(from, true));
        return flink.start(graph);
    }

    private long finalCount(String from, Change... changes) throws Exception {
        flink.awaitEnd(start(from, 100, changes));
        return COUNTS.stream().mapToLong(count -> count).max().orElseThrow();
    }

    /** Returns the message of the failure, which must have ended the job at its first attempt. */
    private String refusal(Change... changes) throws Exception {
        var job = start(savepoint, 100, changes);
        var failure = catchThrowable(() -> flink.awaitEnd(job));

        assertThat(failure).isNotNull();
        assertThat(flink.cluster().getArchivedExecutionGraph(job).get().getAllExecutionVertices())
                .allMatch(task -> task.getCurrentExecutionAttempt().getAttemptNumber() == 0);
        return String.valueOf(ExceptionUtils.findThrowable(failure, cause -> cause.getCause() == null)
                .orElseThrow()
                .getMessage());
    }

    @Test
    void stateSurvivesAnAddedOperatorAndAnAddedComponent() throws Exception {
        assertThat(finalCount(savepoint, Change.OPERATOR_ADDED, Change.STATE_COMPONENT_ADDED))
                .isEqualTo(ALL);
    }

    @Test
    void recordsBehindTheStoredWatermarkOfTheirPartitionAreLate() throws Exception {
        assertThat(finalCount(savepoint)).isEqualTo(ALL);
        assertThat(LATE).hasSize(GatedSource.PARTITIONS);
    }

    @Test
    void renamedOperatorIsRefusedBeforeASinkIsOpened() throws Exception {
        assertThat(refusal(Change.OPERATOR_RENAMED)).contains("flow.dropState(\"count\")");
        assertThat(OPENED).hasValue(0);
    }

    @Test
    void droppedStateDoesNotReturnWithItsName() throws Exception {
        var dropped = stop(start(savepoint, 50, Change.OPERATOR_RENAMED, Change.STATE_DROPPED));

        assertThat(finalCount(dropped, Change.NAME_REUSED)).isEqualTo(ALL / 2);
    }

    @Test
    void otherWindowSizeIsRefused() throws Exception {
        assertThat(refusal(Change.WINDOW_WIDENED)).contains("per window", "PT0.2S", "PT0.1S");
        assertThat(OPENED).hasValue(0);
    }

    @Test
    void otherTypeArgumentInAStoredRecordIsRefused() throws Exception {
        assertThat(refusal(Change.STATE_COMPONENT_RETYPED)).contains("Tally.marks", "List<Long>", "List<Integer>");
        assertThat(OPENED).hasValue(0);
    }

    @Test
    void stateThatFlinkWouldLeaveBehindIsRefused() throws Exception {
        assertThat(refusal(Change.KEY_RENAMED))
                .contains("\"count\"", "changes/stage/exchange by person", "changes/stage/exchange by user");
        assertThat(COUNTS).isEmpty();
    }

    @Test
    void otherKeyTypeIsRefused() throws Exception {
        assertThat(refusal(Change.KEY_TYPE)).contains("\"count\"", "Long", "User");
        assertThat(COUNTS).isEmpty();
    }

    @Test
    void keyThatWouldHaveToMoveIsRefused() throws Exception {
        assertThat(refusal(Change.KEY_COMPONENT_ADDED)).contains("\"count\"", "flow.dropState(\"count\")");
    }

    @Test
    void otherTableIsRefusedUnlessTheChangeIsAccepted() throws Exception {
        assertThat(refusal(Change.TABLE)).contains("flow.acceptChange(\"rows\", \"table\", \"orders\")", "returns");
        assertThat(finalCount(savepoint, Change.TABLE, Change.TABLE_ACCEPTED)).isEqualTo(ALL);
    }
}
