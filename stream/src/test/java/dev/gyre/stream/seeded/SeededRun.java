package dev.gyre.stream.seeded;

import dev.gyre.stream.api.CompatibilityReport;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.checkpoint.SnapshotOrigin;
import dev.gyre.stream.manifest.Compatibility;
import dev.gyre.stream.stage.OperatorNotice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * One run of a {@link SeededJob}: give it input, {@link #finish} it, and compare its output. The job runs on one to three
 * workers, takes and aborts snapshots, is rescaled, and is killed and restored from its last snapshot. The output is what a
 * transactional sink would have committed.
 */
public final class SeededRun {
    private static final ThreadLocal<SeededRun> CURRENT = new ThreadLocal<>();

    /** The steps without progress after which the job counts as hanging. */
    private static final int MAX_QUIET_STEPS = 5_000;

    private static final int MAX_PARTITIONS = 3;

    final Random random;
    final OutputLog output = new OutputLog();

    private final StoredState stored = new StoredState();
    /** By source and partition, the records. */
    private final TreeMap<String, Map<String, List<Entry>>> inputs = new TreeMap<>();

    /** By snapshot, the phase in which it began. */
    private final TreeMap<Long, Integer> phases = new TreeMap<>();

    /** The partitions that may have further records in the open phase. */
    private final Set<List<String>> unread = new HashSet<>();

    private final List<OperatorNotice> notices = new ArrayList<>();
    private Map<String, Long> stateEntries = Map.of();

    /** The phase whose records the sources may emit. Each phase but the last ends with a silence. */
    int openPhase;

    private int firstPhase;
    private int lastPhase;
    private boolean endsTogether;

    private SeededJob job;
    private long generations;

    /** An input record. */
    record Entry(Object value, int phase) {}

    /** An output record with its timestamp. */
    public record Timed<T>(T value, long time) {}

    SeededRun(SeededJob job, Random random) {
        this.job = job;
        this.random = random;
    }

    static SeededRun current() {
        return Objects.requireNonNull(CURRENT.get(), "no seeded run is in progress");
    }

    Map<String, List<Entry>> input(String source) {
        return inputs.computeIfAbsent(source, first -> new TreeMap<>());
    }

    /**
     * Adds records to a source, spread over random partitions and shuffled as far as is possible without making one late.
     * Records with equal timestamps arrive in any order.
     *
     * @param records in any order
     */
    public <T> SeededRun input(String source, List<T> records, ToLongFunction<? super T> time) {
        int partitions = 1 + random.nextInt(MAX_PARTITIONS);
        var delayed = new ArrayList<Timed<T>>();
        for (var record : records) {
            delayed.add(new Timed<>(record, time.applyAsLong(record) + random.nextLong(SeededJob.DISORDER.toNanos())));
        }
        delayed.sort(Comparator.comparingLong(Timed::time));
        partition(source, 0, List.of());
        delayed.forEach(record -> partition(source, random.nextInt(partitions), List.of(record.value())));
        return this;
    }

    /** Appends records to one partition of a source, in the given order. */
    public SeededRun partition(String source, int partition, List<?> records) {
        input(source)
                .computeIfAbsent("p" + partition, first -> new ArrayList<>())
                .addAll(records.stream()
                        .map(record -> new Entry(record, lastPhase))
                        .toList());
        return this;
    }

    /**
     * Ends a phase of the input. Records that are added from now on are read only after all sources have been silent for
     * longer than {@link SeededJob#IDLE_TIMEOUT}, and the job has come to rest.
     */
    public SeededRun silence() {
        lastPhase++;
        return this;
    }

    /** Keeps all partitions open until the last phase. By default each ends with its last record. */
    public SeededRun endingTogether() {
        endsTogether = true;
        return this;
    }

    /** Notes that a partition has emitted all records of the open phase, and returns whether it may end. */
    boolean caughtUp(String source, String partition) {
        unread.remove(List.of(source, partition));
        return !endsTogether || openPhase == lastPhase;
    }

    /** Returns the verdicts by which the manifest of the last snapshot refuses {@code next}. */
    public List<CompatibilityReport.Finding> refusalsOf(SeededJob next) {
        return Compatibility.compare(stored.describe(job.plan.manifest()), next.plan.program())
                .refusals();
    }

    /**
     * Continues a finished run from its final snapshot, as a durable job that is started again. Add more input, and finish
     * it once more. The output accumulates.
     *
     * @param next the same job, or another version of it
     */
    public SeededRun resumeAs(SeededJob next) {
        stored.origin = next.equals(job) ? SnapshotOrigin.EARLIER_RUN : SnapshotOrigin.FOREIGN;
        job = next;
        return this;
    }

    /** Runs the job to the end of its input, and commits a final snapshot. */
    public SeededRun finish() {
        CURRENT.set(this);
        try {
            for (int kills = random.nextInt(4); kills >= 0; kills--) {
                runGeneration(kills > 0, random.nextInt(3));
            }
            firstPhase = ++lastPhase;
            return this;
        } finally {
            CURRENT.remove();
        }
    }

    /** Runs a job that is expected to fail, with snapshots but without kills or rescales, and returns its failure. */
    public Optional<RuntimeException> failure() {
        CURRENT.set(this);
        try {
            runGeneration(false, 0);
            return Optional.empty();
        } catch (RuntimeException e) {
            output.rollBackTo(stored.committed);
            return Optional.of(e);
        } finally {
            CURRENT.remove();
        }
    }

    private void runGeneration(boolean isKilled, int rescales) {
        var partitions = new TreeMap<String, Collection<String>>();
        inputs.forEach((source, own) -> partitions.put(source, own.keySet()));
        open(Math.max(firstPhase, phases.getOrDefault(stored.committed, 0)));
        var generation = new Generation(job, ++generations, stored, partitions, random);
        try {
            int maxSteps = isKilled ? 1 + random.nextInt(120 * (1 + lastPhase - openPhase)) : Integer.MAX_VALUE;
            disturb(generation, maxSteps, rescales);
            if (!isKilled) {
                snapshotNow(generation);
                stateEntries = generation.stateEntries();
            }
        } finally {
            generation.close();
            notices.addAll(generation.notices);
        }
        output.rollBackTo(stored.committed);
        if (isKilled && generations % 2 == 0 && stored.origin == SnapshotOrigin.THIS_RUN) {
            stored.origin = SnapshotOrigin.EARLIER_RUN; // every other kill ends the process
        }
    }

    private void open(int phase) {
        openPhase = phase;
        inputs.forEach((source, own) -> own.forEach((partition, entries) -> {
            if (entries.stream().anyMatch(entry -> entry.phase == phase)) {
                unread.add(List.of(source, partition));
            }
        }));
    }

    private void beginSnapshot(Generation generation) {
        generation.snapshot();
        phases.put(stored.latest, openPhase);
    }

    private void snapshotNow(Generation generation) {
        beginSnapshot(generation);
        for (int quiet = 0; !generation.isCalm(); ) {
            quiet = step(generation, quiet);
        }
    }

    /** Runs a generation until it has ended or has taken {@code maxSteps}, apart from those of silences. */
    private void disturb(Generation generation, int maxSteps, int maxRescales) {
        int pace = 1 + random.nextInt(12);
        int rescales = maxRescales;
        for (int steps = 0, quiet = 0; steps < maxSteps && !generation.hasEnded(); steps++) {
            if (openPhase < lastPhase && unread.isEmpty() && generation.isCalm()) {
                passSilence(generation);
            } else if (generation.isCalm() && random.nextInt(pace) == 0) {
                if (rescales > 0 && random.nextInt(3) == 0) {
                    rescales--;
                    generation.rescale();
                } else if (random.nextBoolean()) {
                    beginSnapshot(generation);
                }
            } else if (random.nextInt(100) == 0) {
                generation.abortSnapshot();
            }
            quiet = step(generation, quiet);
        }
    }

    /** Waits until nothing has happened for longer than the idle timeout, and then opens the next phase. */
    private void passSilence(Generation generation) {
        for (long quietMillis = 0; quietMillis < 3 * SeededJob.IDLE_TIMEOUT.toMillis() / 2; quietMillis++) {
            long before = generation.framesSent + output.size();
            generation.step();
            quietMillis = generation.framesSent + output.size() == before ? quietMillis : 0;
        }
        if (random.nextBoolean()) {
            snapshotNow(generation);
        }
        open(openPhase + 1);
    }

    /** Returns the notices that the workers have had for the job's status, including those that were killed. */
    public List<OperatorNotice> notices() {
        return List.copyOf(notices);
    }

    /** Returns the number of entries in the state of each operator at the end of the input. */
    public Map<String, Long> stateEntries() {
        return stateEntries;
    }

    private static int step(Generation generation, int quiet) {
        if (quiet > MAX_QUIET_STEPS) {
            throw new AssertionError("the job hangs: " + generation);
        }
        return generation.step() ? 0 : quiet + 1;
    }

    /** Returns what was written to a {@link SeededJob#sink}, with timestamps. The records of each key are in order. */
    @SuppressWarnings("unchecked") // the test knows what its job emits
    public <T> List<Timed<T>> timedOutput(String sink) {
        return (List<Timed<T>>) (List<?>) output.of(sink);
    }

    /** Returns what was written to a {@link SeededJob#sink}. The records of each key are in order. */
    public <T> List<T> output(String sink) {
        return this.<T>timedOutput(sink).stream().map(Timed::value).toList();
    }

    /** Returns what was {@linkplain SeededJob#collect collected} for each key, in order. */
    public <K, T> Map<K, List<T>> outputByKey(String sink) {
        var byKey = new LinkedHashMap<K, List<T>>();
        for (var entry : this.<Keyed<K, T>>output(sink)) {
            byKey.computeIfAbsent(entry.key(), first -> new ArrayList<>()).add(entry.value());
        }
        return byKey;
    }
}
