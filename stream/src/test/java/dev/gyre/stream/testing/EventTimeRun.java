package dev.gyre.stream.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeContext;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.Job;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.testing.LiveLog.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * One simulation of a job that follows one or two logs on one to four workers. The logs get bursts, stragglers, records out of
 * order and new partitions, with silences around the idle timeout. The job is rescaled and suffers faults, or it is stopped
 * whenever it has caught up. It must obey the rule of event time, decide lateness once, and close its windows although the logs
 * never end.
 */
public final class EventTimeRun {
    private static final int NODES = 4;
    private static final int BURSTS = 8;
    private static final Duration IDLE_AFTER = Duration.ofMillis(600);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The timestamp of the last records, which only close the windows of the others. */
    private static final long CLOSING_TIME = 1_000_000;

    private final long seed;
    private final Random random;
    private final List<Entry> entries = new ArrayList<>();
    private final List<LiveLog> logs = new ArrayList<>();
    private final boolean hasIdleTimeout;
    private final boolean limitsDrift;
    private final boolean hasSecondExchange;
    private final boolean stopsWhenCaughtUp;
    private final int workers;

    /** By record, when it was first read. */
    private final Map<Long, Long> readNanos = new TreeMap<>();

    private final MemorySink<Long> counted = new MemorySink<>();
    private final MemorySink<Long> late = new MemorySink<>();
    private final MemorySink<Long> lateAtWindow = new MemorySink<>();
    private LongSupplier clock = () -> 0;
    private Runnable onCaughtUp = () -> {};
    private Runnable onSuspended = () -> {};

    private EventTimeRun(long seed) {
        this.seed = seed;
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        hasIdleTimeout = random.nextInt(4) > 0;
        limitsDrift = random.nextInt(4) == 0;
        hasSecondExchange = random.nextBoolean();
        stopsWhenCaughtUp = random.nextInt(4) == 0;
        workers = 1 + random.nextInt(NODES);
        drawLogs();
    }

    /** Runs a seed, and throws if the job goes wrong. */
    public static void check(long seed) {
        var current = new AtomicReference<>(new EventTimeRun(seed));
        var simulation = Simulation.of(
                        JobMessage.class,
                        (NodeContext<JobMessage, JobNode.Signal> node) ->
                                current.get().start(node))
                .nodes(NODES)
                .latency(Latency.exponential(Duration.ofMillis(3)))
                .chaos(Duration.ofSeconds(16))
                .settle(Duration.ofSeconds(90))
                .shrinkRuns(0)
                .repeatEvery(0)
                .beforeEachRun(any -> current.set(new EventTimeRun(seed)));
        boolean hasFaults = !current.get().stopsWhenCaughtUp && seed % 2 == 0;
        (hasFaults ? simulation.nemesis("all") : simulation.faults(FaultPlan.NONE))
                .run(seed, run -> current.get().play(run));
    }

    private void drawLogs() {
        var kinds = random.ints(1 + random.nextInt(2), 0, LiveLog.Kind.values().length)
                .mapToObj(i -> List.of(LiveLog.Kind.values()).get(i))
                .toList();
        var partitions = IntStream.range(0, kinds.size())
                .boxed()
                .flatMap(log -> IntStream.range(0, 1 + random.nextInt(5)).mapToObj(i -> log + "-" + i))
                .toList();
        var latest = new TreeMap<String, Long>();
        long nanos = 0;
        for (int burst = 1; burst <= BURSTS; burst++) {
            nanos += 1 + random.nextLong(random.nextBoolean() ? 500_000_000L : 4_000_000_000L);
            long time = 10_000L * burst;
            for (int left = 1 + random.nextInt(20); left > 0; left--) {
                var partition = partitions.get(random.nextInt(partitions.size()));
                nanos += random.nextLong(20_000_000);
                time += random.nextInt(400);
                long own = switch (random.nextInt(12)) {
                    case 0 -> latest.getOrDefault(partition, 0L) + 1; // in order, but behind the other partitions
                    case 1 -> time - random.nextInt(9000);
                    default -> time;
                };
                latest.merge(partition, own, Math::max);
                entries.add(new Entry(entries.size(), partition, own, nanos));
            }
        }
        // With a timeout, one partition is enough to close the windows.
        for (var partition : hasIdleTimeout ? List.of(partitions.getLast()) : partitions) {
            entries.add(new Entry(entries.size(), partition, CLOSING_TIME, nanos + 1));
        }
        for (int log = 0; log < kinds.size(); log++) {
            logs.add(logOf(kinds.get(log), log + "-", partitions));
        }
    }

    private LiveLog logOf(LiveLog.Kind kind, String prefix, List<String> partitions) {
        var own = entries.stream()
                .filter(entry -> entry.partition().startsWith(prefix))
                .toList();
        var created = new TreeMap<String, Long>();
        own.forEach(entry -> created.putIfAbsent(entry.partition(), entry.appendedNanos()));
        partitions.stream()
                .filter(name -> name.startsWith(prefix) && (kind == LiveLog.Kind.RELEASED || random.nextInt(3) == 0))
                .forEach(name -> created.put(name, 0L));
        return new LiveLog(kind, created, own, () -> clock.getAsLong());
    }

    private Job job() {
        return Job.named("event time", 8, flow -> {
            var all = IntStream.range(0, logs.size())
                    .mapToObj(i -> timed(flow.source("log " + i, logs.get(i)), i))
                    .reduce(Stream::union)
                    .orElseThrow();
            var once = window(all, "first");
            (hasSecondExchange ? window(once, "second") : once).sink("counted", counted);
        });
    }

    private Stream<Long> timed(Stream<Long> log, int number) {
        var timestamps = log.inspect(id -> readNanos.putIfAbsent(id, clock.getAsLong()))
                .assignMillis(id -> entry(id).time())
                .lateTo(records -> records.sink("late " + number, late));
        timestamps = hasIdleTimeout ? timestamps.idleAfter(IDLE_AFTER) : timestamps;
        return (limitsDrift ? timestamps.maxDrift(Duration.ofSeconds(3)) : timestamps).inOrder();
    }

    /** Passes the records through windows, which emit each as it is. */
    private Stream<Long> window(Stream<Long> records, String name) {
        return records.keyBy("key of " + name, id -> id % (name.length() + 2))
                .window(Windows.tumbling(Duration.ofMillis(200)))
                .lateTo(dropped -> dropped.values().sink("late at " + name, lateAtWindow))
                .collect(name)
                .values()
                .<Long>flatMap((result, out) -> result.value().forEach(out::emit));
    }

    private Entry entry(long id) {
        return entries.get((int) id);
    }

    private JobNode start(NodeContext<JobMessage, JobNode.Signal> node) {
        var job = job();
        var watcher = new JobNodeSettings.Watcher() {
            @Override
            public boolean awaitsCatchUp() {
                return stopsWhenCaughtUp;
            }

            @Override
            public void caughtUp() {
                onCaughtUp.run();
            }

            @Override
            public void stopped(boolean isComplete) {
                if (node.nodeId().equals("n0")) {
                    onSuspended.run();
                }
            }
        };
        return new JobNode(node, SimulatedJob.settings(job.plan(), job.types(), workers, watcher));
    }

    private void play(SimulationRun<JobMessage> run) {
        clock = run::nowNanos;
        var client = run.client();
        Consumer<Request> ask = request -> {
            var unused = client.call(
                    run.anyNode(), new JobMessage.Asked(request), TIMEOUT); // the output shows what it has done
        };
        if (stopsWhenCaughtUp) {
            stopAndResume(run, ask);
        } else {
            run.every(
                    Duration.ofMillis(2500),
                    () -> ask.accept(new Request.RescaleTo(
                            "rescale " + run.nowNanos(), 1 + run.random().nextInt(NODES))));
            run.every(Duration.ofMillis(500), () -> {
                if (missing().isEmpty()) {
                    run.finish();
                }
            });
        }
        run.check(this::verify);
    }

    /** Runs the job like cron. The first run that begins after the last append must leave nothing to do, except for the
     * partitions that it has read to time out in the next. */
    private void stopAndResume(SimulationRun<JobMessage> run, Consumer<Request> ask) {
        var runsLeft = new AtomicInteger(hasIdleTimeout ? 2 : 1);
        onCaughtUp = () -> run.after(Duration.ZERO, () -> ask.accept(new Request.Suspend("stop " + run.nowNanos())));
        onSuspended = () -> run.after(Duration.ofMillis(200 + run.random().nextInt(3000)), () -> {
            if (runsLeft.get() == 0) {
                run.finish();
            } else {
                runsLeft.addAndGet(run.nowNanos() > entries.getLast().appendedNanos() ? -1 : 0);
                ask.accept(new Request.Resume("start " + run.nowNanos()));
            }
        });
    }

    private List<Entry> missing() {
        var output = new TreeSet<>(counted.committed());
        output.addAll(late.committed());
        output.addAll(lateAtWindow.committed());
        return entries.stream()
                .filter(entry -> entry.time() < CLOSING_TIME && !output.contains(entry.id()))
                .toList();
    }

    private void verify() {
        assertThat(lateAtWindow.committed())
                .as("%s: records that were on time at the source", this)
                .isEmpty();
        assertThat(java.util.stream.Stream.of(counted, late).flatMap(sink -> sink.committed().stream()))
                .as("%s: the output", this)
                .doesNotHaveDuplicates();
        assertThat(late.committed().stream().map(this::entry).filter(entry -> !mayBeLate(entry)))
                .as("%s: late against the rule", this)
                .isEmpty();
        assertThat(missing()).as("%s: neither counted nor late", this).isEmpty();
    }

    /** Returns whether a record is out of order in its partition, or came after a later one had been read. */
    private boolean mayBeLate(Entry record) {
        return entries.stream()
                .filter(other -> other.time() > record.time())
                .anyMatch(other -> (other.partition().equals(record.partition()) && other.id() < record.id())
                        || readNanos.getOrDefault(other.id(), Long.MAX_VALUE) < record.appendedNanos());
    }

    @Override
    public String toString() {
        return "seed " + seed + " with " + logs.stream().map(LiveLog::kind).toList() + " on " + workers + " workers"
                + (hasIdleTimeout ? ", idleAfter" : "") + (limitsDrift ? ", maxDrift" : "")
                + (stopsWhenCaughtUp ? ", stopping" : "");
    }
}
