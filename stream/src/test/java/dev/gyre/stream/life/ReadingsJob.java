package dev.gyre.stream.life;

import dev.gyre.stream.Job;
import dev.gyre.stream.KeyedStream;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.TimedFunction;
import dev.gyre.stream.api.TimedState;
import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.life.Version.Extra;
import dev.gyre.stream.life.Version.Setting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * The job that changes from one {@link Version} to the next: two counters of the same shape with a sink each,
 * a window that receives late records, and optional operators. Each line of output has the form {@code topic: value}.
 *
 * <p>A change applies from the last snapshot on, and only the engine knows where that is in the input. The job
 * therefore also writes which version has read each reading.
 */
final class ReadingsJob {
    static final String BY_RECORD = "by record";
    static final String BY_LIST = "by list";
    /** The sink of everything but the counters. */
    static final String RESULTS = "results";

    static final String READ = "read";
    static final String WINDOW = "window";
    static final String LATE = "late";
    static final String DIVERTED = "diverted";

    private static final long REMINDER_NANOS = 25;

    private final Version version;
    private final List<Stream<String>> results = new ArrayList<>();

    private ReadingsJob(Version version) {
        this.version = version;
    }

    static Job build(Version version, World world) {
        return Job.named("readings", version.get(Setting.KEY_GROUPS), flow -> define(flow, version, world));
    }

    private static void define(Job.Flow flow, Version version, World world) {
        flow.types(
                Reading.class,
                Shapes.recordKey(version, 0).getClass(),
                Shapes.emptyCounter(version).getClass());
        version.dropped().forEach(flow::dropState);
        new ReadingsJob(version)
                .define(flow.source("readings", world.readings).inspect(reading -> world.pass(LifeJob.READER)));
    }

    private void define(Stream<Reading> source) {
        var readings = version.is(Setting.FILTERED) ? source.filter(reading -> true) : source;
        var counters = List.of(BY_RECORD, BY_LIST);
        (version.is(Setting.SWAPPED) ? counters.reversed() : counters).forEach(name -> counter(name, readings));
        results.add(readings.map(reading -> READ + ": " + reading.number() + " " + version.number()));
        var timed = timed(readings);
        window(timed);
        version.extras().forEach(extra -> results.add(extra(extra, timed.filter(reading -> !reading.isStraggler()))));
        results.stream().reduce(Stream::union).orElseThrow().sink(RESULTS, LifeJob.sink(RESULTS));
    }

    private void counter(String name, Stream<Reading> readings) {
        LongFunction<Object> key = name.equals(BY_RECORD)
                ? sensor -> Shapes.recordKey(version, sensor)
                : sensor -> Shapes.listKey(version, sensor);
        readings.keyBy("key " + name, reading -> key.apply(reading.sensor()))
                .fold("count " + name, Shapes.emptyCounter(version), (n, reading) -> Shapes.count(version, n, reading))
                .entries()
                .map(entry -> name + ": sensor " + Shapes.sensor(entry.key()) + " has "
                        + entry.value().readings() + " readings, "
                        + entry.value().seen().size() + " distinct")
                .sink(name, LifeJob.sink(name));
    }

    private Stream<Reading> timed(Stream<Reading> readings) {
        var timestamps = readings.assignTimestamps(Reading::time);
        if (version.is(Setting.DIVERTS)) {
            timestamps =
                    timestamps.lateTo(late -> results.add(late.map(reading -> DIVERTED + ": " + reading.number())));
        }
        if (version.isStrict()) {
            timestamps = timestamps.strict();
        }
        return timestamps.maxOutOfOrderness(Duration.ofNanos(version.get(Setting.OUT_OF_ORDERNESS)));
    }

    private void window(Stream<Reading> timed) {
        var size = Duration.ofNanos(version.get(Setting.WINDOW_SIZE));
        results.add(bySensor(WINDOW, timed)
                .map(Reading::number)
                .window(Windows.sliding(size, size.dividedBy(version.get(Setting.WINDOW_OVERLAP))))
                .allowedLateness(Duration.ofNanos(version.get(Setting.LATENESS)))
                .lateTo(late -> results.add(late.values().map(number -> LATE + ": " + number)))
                .collect(WINDOW)
                .entries()
                .map(entry -> WINDOW + ": " + bounds(entry) + " has "
                        + entry.value().value().stream()
                                .sorted()
                                .map(String::valueOf)
                                .collect(Collectors.joining(" "))));
    }

    private Stream<String> extra(Extra extra, Stream<Reading> punctual) {
        var name = extra.name();
        var span = Duration.ofNanos(extra.span());
        return switch (extra.kind()) {
            case TALLY ->
                bySensor(name, punctual)
                        .fold(name, 0L, (count, reading) -> count + 1)
                        .entries()
                        .map(entry -> name + ": sensor " + Shapes.sensor(entry.key()) + " has " + entry.value());
            case SESSIONS -> count(name, punctual, Windows.session(span));
            case TUMBLING -> count(name, punctual, Windows.tumbling(span));
            case SLIDING -> count(name, punctual, Windows.sliding(span, Duration.ofNanos(Extra.SLIDE)));
            case TIMERS ->
                punctual.keyBy("key " + name, reading -> Shapes.recordKey(version, reading.number()))
                        .stateful(name, new Reminder(name))
                        .values();
            case JOIN ->
                bySensor("left " + name, punctual.filter(reading -> reading.partition() == 0))
                        .join(bySensor("right " + name, punctual.filter(reading -> reading.partition() == 1)))
                        .within(span, span)
                        .with(name, (left, right) -> name + ": " + left.number() + " and " + right.number())
                        .values();
        };
    }

    private Stream<String> count(String name, Stream<Reading> punctual, Windows windows) {
        return bySensor(name, punctual)
                .window(windows)
                .count(name)
                .entries()
                .map(entry ->
                        name + ": " + bounds(entry) + " has " + entry.value().value());
    }

    private KeyedStream<Object, Reading> bySensor(String name, Stream<Reading> readings) {
        return readings.keyBy("key " + name, reading -> Shapes.recordKey(version, reading.sensor()));
    }

    private static <R> String bounds(Keyed<Object, WindowResult<R>> entry) {
        return bounds(
                Shapes.sensor(entry.key()), entry.value().start(), entry.value().end());
    }

    static String bounds(long sensor, long start, long end) {
        return "sensor " + sensor + " in [" + start + ", " + end + ")";
    }

    /** A function that keeps each reading until its timer fires. */
    private record Reminder(String name) implements TimedFunction<Object, Reading, Integer, String> {
        @Override
        public void apply(Object key, Reading reading, TimedState<Integer> state, Output<String> out) {
            state.set(reading.number());
            state.timerAt(reading.time() + REMINDER_NANOS);
        }

        @Override
        public void ring(Object key, TimedState<Integer> state, Output<String> out) {
            out.emit(name + ": " + state.orElse(-1));
            state.clear();
        }
    }
}
