package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.StateStorage;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.io.TextFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * A program with skewed state, of 1 KiB of random bytes for each item. Three of four items are keys of a fold. The others are
 * entries in the map of a single key, and each has a timer.
 *
 * <p>The input comes in rounds, which the test opens one by one through files. The first round creates all items, the last
 * changes all, and each one between changes some. A change mixes new bytes into the stored ones, and writes a line with their
 * checksum, so the output depends on every stored byte and on every change being applied once.
 *
 * @param folder the folder for the output, and for the files that control the input
 */
public record LargeStateJob(String folder, int items) implements JobDefinition {
    static final int ITEM_BYTES = 1024;

    /** The rounds from this one to the last but one change very few items. */
    static final int FIRST_SMALL_ROUND = 5;

    static final int LAST_ROUND = 8;

    /** Enough for every subtask to get one. A subtask without any would finish, and could decline a checkpoint meanwhile. */
    private static final int PARTITIONS = 11;

    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final long ROUND_MILLIS = 1_000;

    /** A timer fires when the round after its own begins, or at the end. None fires in a small round. */
    private static final List<Integer> TIMER_ROUNDS = List.of(0, 1, 2, 3, LAST_ROUND);

    record Change(int round, int item) {}

    @SuppressWarnings("ArrayRecordComponent") // it is never compared
    record Value(int round, int item, byte[] bytes) {
        static final Value NONE = new Value(-1, -1, new byte[0]);

        Value after(Change change) {
            var mixed = noise(change.round(), change.item());
            for (int i = 0; i < bytes.length; i++) {
                mixed[i] = (byte) (mixed[i] + 31 * bytes[i]);
            }
            return new Value(change.round(), change.item(), mixed);
        }

        String line() {
            var checksum = new CRC32C();
            checksum.update(bytes);
            return item + " round " + round + " " + checksum.getValue();
        }
    }

    /** Returns the bytes that a round mixes into an item. */
    static byte[] noise(int round, int item) {
        var bytes = new byte[ITEM_BYTES];
        new SplittableRandom(((long) round << 32) | item).nextBytes(bytes);
        return bytes;
    }

    static boolean isChanged(int round, int item) {
        return round == 0 || round == LAST_ROUND || item % (round < FIRST_SMALL_ROUND ? 7 : 499) == round;
    }

    static boolean isHot(int item) {
        return item % 4 == 0;
    }

    @Override
    public Job get() {
        return Job.named("large state", 32, flow -> {
            var changes = flow.types(Change.class, Value.class)
                    .source("changes", new Rounds(this))
                    .assignMillis(change -> START_MILLIS + change.round() * ROUND_MILLIS)
                    .inOrder();
            changes.filter(change -> !isHot(change.item()))
                    .keyBy("item", Change::item)
                    .fold("value", Value.NONE, Value::after)
                    .values()
                    .filter(value -> value.round() > 0)
                    .map(Value::line)
                    .sink("keys", TextFiles.transactional(output().resolve("keys")));
            changes.filter(change -> isHot(change.item()))
                    .keyBy("hot", change -> "hot")
                    .process("entries", new Entries())
                    .values()
                    .sink("lines", TextFiles.transactional(output().resolve("entries")));
        });
    }

    private static final class Entries implements ProcessFunction<String, Change, String> {
        private static final StateSpec<MapState<Integer, Value>> VALUES = StateSpec.map("values");

        @Override
        public List<StateSpec<?>> states() {
            return List.of(VALUES);
        }

        @Override
        public void onRecord(Change change, ProcessContext<String, String> context) {
            var values = context.state(VALUES);
            var value = values.get(change.item()).orElse(Value.NONE).after(change);
            values.put(change.item(), value);
            if (change.round() > 0) {
                context.emit(value.line());
            } else {
                int round = TIMER_ROUNDS.get(change.item() % TIMER_ROUNDS.size());
                context.setTimer(EventTime.ofMillis(START_MILLIS + round * ROUND_MILLIS) + change.item());
            }
        }

        @Override
        public void onTimer(long time, ProcessContext<String, String> context) {
            context.emit(time % EventTime.ofMillis(ROUND_MILLIS) + " timer");
        }
    }

    /** The input. Each item stays in one partition, so its changes arrive in order. */
    private record Rounds(LargeStateJob job) implements Source<Change> {
        @Override
        public List<String> partitions() {
            return IntStream.range(0, PARTITIONS).mapToObj(String::valueOf).toList();
        }

        @Override
        public Partition<Change> open(String name, Optional<Object> position) {
            return new Reader(job, Integer.parseInt(name), (Long) position.orElse(0L));
        }
    }

    private static final class Reader implements Source.Partition<Change> {
        private final LargeStateJob job;
        private final int partition;

        /** The round times the number of items, plus the item. */
        private long next;

        private int reportedRound = -1;

        Reader(LargeStateJob job, int partition, long next) {
            this.job = job;
            this.partition = partition;
            this.next = next;
        }

        @Override
        public Polled poll(Output<Change> out, int max) {
            int round = (int) (next / job.items());
            if (round > LAST_ROUND) {
                return Polled.FINISHED;
            }
            if (round > 0 && !Files.exists(job.gate(round))) {
                if (reportedRound != round - 1) {
                    reportedRound = round - 1;
                    create(job.marker(reportedRound, partition));
                }
                return Polled.later(Duration.ofMillis(20));
            }
            for (int emitted = 0; emitted < max && next / job.items() == round; next++) {
                int item = (int) (next % job.items());
                if (item % PARTITIONS == partition && isChanged(round, item)) {
                    out.emit(new Change(round, item));
                    emitted++;
                }
            }
            return Polled.MORE;
        }

        @Override
        public Object position() {
            return next;
        }
    }

    Path output() {
        return Path.of(folder, "output");
    }

    private Path gate(int round) {
        return Path.of(folder, "open-" + round);
    }

    private Path marker(int round, int partition) {
        return Path.of(folder, "read-" + round + "-" + partition);
    }

    private static void create(Path file) {
        try {
            Files.write(file, new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets the source read a round. The first is always open. */
    void open(int round) {
        create(gate(round));
    }

    /** Returns whether all partitions have read a round, and wait for the next. */
    boolean hasRead(int round) {
        return IntStream.range(0, PARTITIONS).allMatch(partition -> Files.exists(marker(round, partition)));
    }

    /** Makes {@link #hasRead} false until the source has been restarted, and has reached the end of the round again. */
    void forgetRead(int round) throws IOException {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            Files.delete(marker(round, partition));
        }
    }

    /** The things that the program can do. */
    enum Command {
        /** Runs the first round in a {@link LocalJob} with state on disk, and takes a savepoint. */
        SAVE,
        /** Converts that savepoint on Flink. */
        CONVERT,
        /** Runs the job on Flink. */
        RUN
    }

    /** Returns the arguments of {@link #main}. */
    List<String> arguments(Command command) {
        return List.of(command.name(), folder, String.valueOf(items));
    }

    private Path saved() {
        return Path.of(folder, "saved");
    }

    /** Returns the URI of the converted savepoint. */
    String converted() {
        return Path.of(folder, "converted").toUri().toString();
    }

    public static void main(String[] args) throws Exception {
        var job = new LargeStateJob(args[1], Integer.parseInt(args[2]));
        switch (Command.valueOf(args[0])) {
            case SAVE -> job.save();
            case CONVERT -> {
                var environment = StreamExecutionEnvironment.getExecutionEnvironment();
                FlinkSavepoints.add(job, job.saved(), job.converted(), environment);
                environment.execute("conversion");
            }
            case RUN -> {
                var environment = StreamExecutionEnvironment.getExecutionEnvironment();
                // The test requests the checkpoints; see FlinkCluster.environment for the pause.
                long neverMillis = Duration.ofDays(1).toMillis();
                environment.enableCheckpointing(neverMillis);
                environment.getCheckpointConfig().setMinPauseBetweenCheckpoints(neverMillis);
                FlinkJobs.add(job, environment);
                environment.execute("large state");
            }
        }
    }

    private void save() throws Exception {
        var settings = JobSettings.workers(2)
                .withDataDir(Path.of(folder, "local"))
                .withState(StateStorage.rocksDb().in(Path.of(folder, "local-state")));
        try (var running = LocalJob.start(get(), settings)) {
            while (!hasRead(0)) {
                if (running.await(Duration.ofMillis(50))) {
                    throw new IllegalStateException("the job has ended before its savepoint");
                }
            }
            requireDone(running.suspend().get());
            requireDone(running.savepoint(saved()).get());
        }
    }

    private static void requireDone(Answer answer) {
        if (!(answer instanceof Answer.Done)) {
            throw new IllegalStateException("the job has answered " + answer);
        }
    }
}
