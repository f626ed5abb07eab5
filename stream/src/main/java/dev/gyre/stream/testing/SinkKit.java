package dev.gyre.stream.testing;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.api.SinkFinding;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.writeahead.WriteAheadWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * A test harness that drives the writers of a {@link Sink} through snapshots and crashes.
 *
 * <pre>{@code
 * try (var kit = SinkKit.of(sink)) {
 *     kit.write("a");
 *     kit.prepare();
 *     kit.commit(); // the snapshot is committed, but the writer has not been notified
 *     kit.crash();
 *     assertThat(ledger.visible()).containsExactly("a");
 *
 *     kit.write("b");
 *     kit.prepare(); // this snapshot is never committed
 *     kit.crash();
 *     kit.write("b"); // so the job replays the record
 *     kit.snapshot();
 *     assertThat(ledger.visible()).containsExactly("a", "b");
 * }
 * }</pre>
 *
 * <p>A snapshot has three steps, {@link #prepare}, {@link #commit} and {@link #tell}, and a test can
 * {@linkplain #crash() crash} between any two. Committables are serialized and deserialized before the next generation
 * receives them. The kit does not replay records after a crash: the test writes them again.
 *
 * <p>{@link #checkExactlyOnce} runs a sink through all these situations and more. The kit waits for the background
 * thread of a {@link WriteAheadWriter} or a {@link FileSink} wherever a job would; for other writers that commit in the background, call
 * {@link #settle}. This class is not thread-safe.
 *
 * @param <T> the type of the records
 */
public final class SinkKit<T> implements AutoCloseable {
    /** How long to wait for a writer's background work. It covers the start of a server on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String COMMITTABLE = "the committable of a sink";

    /** The number of kits, which gives each its own cluster id. */
    private static final AtomicLong KITS = new AtomicLong();

    private final List<Sink.Writer<T>> writers = new ArrayList<>();
    /** The crashed writers that have a thread, which is stopped when the kit is closed. */
    private final List<Sink.Writer<T>> abandoned = new ArrayList<>();
    /** The committables of workers that a rescale has removed. Snapshots hold them until they are passed on. */
    private final List<byte[]> inherited = new ArrayList<>();

    private Sink<T> sink;
    private SinkEnvironment environment;
    private List<byte[]> prepared = List.of();
    private List<byte[]> committed = List.of();
    /** How many of the inherited committables the last prepared snapshot holds. */
    private int inheritedInSnapshot;

    private Types types = Types.builtIn();

    /** The number of writers, including those that have failed to open. */
    private int workerCount;

    private long generation;
    private long snapshot;
    private long nowNanos;

    private SinkKit(Sink<T> sink, SinkEnvironment environment) {
        var id = environment.clusterId().orElseGet(SinkKit::nextClusterId);
        this.sink = sink;
        this.environment = environment.withClusterId(id).withClock(() -> nowNanos);
    }

    private static String nextClusterId() {
        return HexFormat.of().toHexDigits(KITS.incrementAndGet());
    }

    /** Returns a kit that has opened one writer of {@code sink}, as worker 0 of generation 1. */
    public static <T> SinkKit<T> of(Sink<T> sink) {
        return of(sink, 1);
    }

    /**
     * Returns a kit that has opened one writer of {@code sink} for each of {@code workers} workers, numbered from 0.
     */
    public static <T> SinkKit<T> of(Sink<T> sink, int workers) {
        return of(sink, workers, SinkEnvironment.UNKNOWN);
    }

    /**
     * Returns a kit whose writers are opened in {@code environment}, for example to test {@code onError}. The kit
     * supplies the {@linkplain #advance clock}, a cluster id if there is none, and {@link SinkEnvironment#isFresh}.
     */
    public static <T> SinkKit<T> of(Sink<T> sink, int workers, SinkEnvironment environment) {
        var kit = new SinkKit<>(sink, environment.withFresh(!environment.isFromSavepoint()));
        kit.open(workers);
        return kit;
    }

    /**
     * Checks that a sink makes each record visible exactly once, and only when its snapshot is committed. The check takes
     * the sink through aborted snapshots, crashes before and after a commit, a writer that continues after it has been
     * replaced, and rescales. For a {@link WriteAheadWriter} it also starts a copy from a savepoint, which must neither
     * repeat records nor disturb the original.
     *
     * <pre>{@code
     * SinkKit.checkExactlyOnce(sink, number -> "record " + number, store::lines);
     * }</pre>
     *
     * @param sink a sink whose destination is empty, and whose committables have built-in types
     * @param records returns a different record for each number from 0 on
     * @param visible reads the records that are visible in the destination, in any order
     * @throws AssertionError if a record is missing, repeated or early; the message names the situation
     */
    public static <T> void checkExactlyOnce(
            Sink<T> sink, IntFunction<T> records, Callable<? extends Collection<T>> visible) {
        try (var kit = of(sink, 2)) {
            new ExactlyOnceCheck<>(kit, records, visible).run(sink);
        }
    }

    /**
     * Checks that a sink notices when its destination loses output that it has confirmed, as in a failover to an asynchronous
     * replica. The kit lets the destination fall back by several snapshots, and restarts from the last one, which still holds output.
     * The sink must then throw a {@link PermanentFailure}, or make all records visible again.
     *
     * @param sink a sink whose destination is empty, and whose committables have built-in types
     * @param records returns a different record for each number from 0 on
     * @param visible reads the records that are visible in the destination, in any order
     * @param backUp notes the present content of the destination, and returns an action that restores it
     * @throws AssertionError if the sink continues without the lost records
     * @since 0.3.0
     */
    public static <T> void checkLoss(
            Sink<T> sink,
            IntFunction<T> records,
            Callable<? extends Collection<T>> visible,
            Supplier<Runnable> backUp) {
        try (var kit = of(sink)) {
            new ExactlyOnceCheck<>(kit, records, visible).loss(backUp, false);
        }
    }

    /**
     * Checks as {@link #checkLoss} does, but restarts from a snapshot that was taken after all output had been committed.
     *
     * @since 0.3.0
     */
    public static <T> void checkLossWhileIdle(
            Sink<T> sink,
            IntFunction<T> records,
            Callable<? extends Collection<T>> visible,
            Supplier<Runnable> backUp) {
        try (var kit = of(sink)) {
            new ExactlyOnceCheck<>(kit, records, visible).loss(backUp, true);
        }
    }

    /** Registers records, enums or sealed interfaces that occur in committables, and returns this kit. */
    public SinkKit<T> types(Class<?>... more) {
        types = types.with(more);
        return this;
    }

    private void open(int workers) {
        workerCount = workers;
        generation++;
        writers.clear();
        inherited.clear();
        inheritedInSnapshot = 0;
        for (int worker = 0; worker < workers; worker++) {
            var own = new ArrayList<Object>();
            for (int i = worker; i < committed.size(); i += workers) {
                own.add(read(committed.get(i)));
            }
            writers.add(sink.open(new Sink.Context(worker, generation, own), environment));
        }
    }

    private Object read(byte[] committable) {
        return Objects.requireNonNull(types.fromBytes(committable, COMMITTABLE));
    }

    /** Writes a record to the writer of worker 0, as {@link #write(int, Object)} does. */
    public void write(T value) {
        write(0, value);
    }

    /**
     * Writes a record without an event time to the writer of {@code worker}. A writer that is not ready is flushed first,
     * and is waited for while it works in the background. If its {@link Sink.Writer#pendingOutput} is full, the kit takes
     * a {@link #snapshot} first.
     *
     * @throws IllegalStateException if the writer is still not ready after that
     */
    public void write(int worker, T value) {
        var writer = writers.get(worker);
        if (!writer.isReady()) {
            writer.flush();
            await(() -> writer.isReady() || isSettled(writer));
        }
        if (writer.pendingOutput() == PendingOutput.FULL) {
            snapshot();
        }
        if (!writer.isReady()) {
            throw new IllegalStateException(
                    "the writer of worker " + worker + " is not ready for " + value + ", even after a flush");
        }
        writer.write(value, Long.MIN_VALUE);
    }

    /** Flushes all writers. */
    public void flush() {
        writers.forEach(Sink.Writer::flush);
    }

    /**
     * Has all writers {@linkplain Sink.Writer#completeOutput complete} their output, as a job does at the end of its input, and
     * before the snapshot of a suspension or a savepoint.
     */
    public void finish() {
        flush();
        writers.forEach(Sink.Writer::completeOutput);
    }

    /**
     * Waits until all writers have finished their background work, as {@link Sink.Writer#hasArrived} and
     * {@link Sink.Writer#hasShown} report it. An exception of a writer is thrown as it is.
     *
     * @throws IllegalStateException if that takes more than a minute
     */
    public void settle() {
        flush();
        writers.forEach(SinkKit::settle);
    }

    static void settle(Sink.Writer<?> writer) {
        await(() -> isSettled(writer));
    }

    private static boolean isSettled(Sink.Writer<?> writer) {
        return writer.hasArrived() && writer.hasShown();
    }

    private boolean hasKnownThread(Sink.Writer<T> writer) {
        return writer instanceof WriteAheadWriter || sink instanceof FileSink;
    }

    private void settleKnownThreads() {
        writers.stream().filter(this::hasKnownThread).forEach(SinkKit::settle);
    }

    private static void await(BooleanSupplier condition) {
        if (!new Patience(TIMEOUT).holds(condition)) {
            throw new IllegalStateException("a writer has not finished its background work within " + TIMEOUT);
        }
    }

    /**
     * Starts the next snapshot by calling {@link Sink.Writer#prepare} on each writer. Calling this method again without
     * {@link #commit} simulates an aborted snapshot.
     *
     * @return the id of the snapshot, counted from 1
     * @throws IllegalArgumentException if a committable cannot be serialized
     */
    public long prepare() {
        snapshot++;
        var all = new ArrayList<>(inherited);
        for (var writer : writers) {
            writer.prepare(snapshot).ifPresent(object -> all.add(types.toBytes(object, COMMITTABLE)));
        }
        prepared = all;
        inheritedInSnapshot = inherited.size();
        return snapshot;
    }

    /**
     * Commits the snapshot that was prepared last, so that a crash restores it. The writers are not notified until
     * {@link #tell} is called.
     */
    public void commit() {
        settleKnownThreads();
        committed = prepared;
        environment = environment.withFresh(false).withSavepoint(false);
    }

    /**
     * Calls {@link Sink.Writer#committed} on each writer, with the id of the snapshot that was prepared last. Worker 0
     * then commits the output of the workers that a {@link #rescale} has removed.
     */
    public void tell() {
        writers.forEach(writer -> writer.committed(snapshot));
        for (; inheritedInSnapshot > 0; inheritedInSnapshot--) {
            writers.getFirst().commit(read(inherited.removeFirst()));
        }
        settleKnownThreads();
    }

    /** Takes a complete snapshot: calls {@link #prepare}, {@link #commit} and {@link #tell}. */
    public void snapshot() {
        prepare();
        commit();
        tell();
    }

    /**
     * Abandons all writers without closing them, and opens {@code workers} new ones in the next generation. The
     * committables of the last committed snapshot are distributed among the new writers.
     */
    public void crash(int workers) {
        writers.stream().filter(this::hasKnownThread).forEach(abandoned::add);
        open(workers);
        settleKnownThreads();
    }

    /** Crashes as {@link #crash(int)} does, and restarts with the same number of writers. */
    public void crash() {
        crash(workerCount);
    }

    /**
     * Closes the writers, and resumes from the last committed snapshot with as many writers of {@code changed}, as when
     * a job is started again with another version of its program.
     */
    public void restart(Sink<T> changed) {
        writers.forEach(Sink.Writer::close);
        sink = changed;
        open(workerCount);
        settleKnownThreads();
    }

    /**
     * Changes the number of workers within the current generation. The workers with the highest numbers leave: their
     * writers complete their output, prepare one last time and are closed, and the next {@link #snapshot} commits their output.
     *
     * @throws IllegalArgumentException if {@code workers} is less than 1
     */
    public void rescale(int workers) {
        if (workers < 1) {
            throw new IllegalArgumentException("the number of workers must be at least 1, but was " + workers);
        }
        workerCount = workers;
        while (writers.size() > workers) {
            try (var leaving = writers.removeLast()) {
                leaving.flush();
                settle(leaving);
                leaving.completeOutput();
                leaving.prepare(snapshot + 1).ifPresent(object -> inherited.add(types.toBytes(object, COMMITTABLE)));
            }
        }
        while (writers.size() < workers) {
            var context = new Sink.Context(writers.size(), generation, List.of());
            writers.add(sink.open(context, environment.withFresh(false).withSavepoint(false)));
        }
    }

    /**
     * Returns a kit for another job, which has started with as many writers of {@code copy} from a savepoint of the last
     * committed snapshot. It has its own cluster id, and this kit keeps running. The new writers are not waited for.
     */
    public SinkKit<T> copyFromSavepoint(Sink<T> copy) {
        var kit = new SinkKit<>(
                copy,
                environment.withClusterId(nextClusterId()).withFresh(false).withSavepoint(true));
        kit.types = types;
        kit.committed = committed;
        kit.generation = generation;
        kit.snapshot = snapshot;
        kit.open(writers.size());
        return kit;
    }

    /** Advances the clock of {@link SinkEnvironment#nanoTime}, which otherwise stands still. */
    public void advance(Duration time) {
        nowNanos += time.toNanos();
    }

    /** Returns the most urgent {@link Sink.Writer#pendingOutput} of all writers. */
    public PendingOutput pendingOutput() {
        return writers.stream()
                .map(Sink.Writer::pendingOutput)
                .max(Comparator.naturalOrder())
                .orElse(PendingOutput.NONE);
    }

    /** Returns the {@linkplain Sink.Writer#statusFinding notices} of the current writers, in the order of their workers. */
    public List<SinkFinding> notices() {
        return writers.stream()
                .flatMap(writer -> writer.statusFinding().stream())
                .toList();
    }

    /**
     * Returns the codes and the texts of the {@link #notices}.
     *
     * @since 0.4.0
     */
    public List<Problem> findings() {
        return notices().stream().map(SinkFinding::problem).toList();
    }

    /** Returns the writers of the current generation. */
    List<Sink.Writer<T>> writers() {
        return List.copyOf(writers);
    }

    /** Closes the writers of the current generation. */
    @Override
    public void close() {
        writers.forEach(Sink.Writer::close);
        abandoned.forEach(Sink.Writer::close);
    }
}
