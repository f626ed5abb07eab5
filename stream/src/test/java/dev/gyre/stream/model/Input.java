package dev.gyre.stream.model;

import dev.gyre.stream.seeded.SeededJob;
import dev.gyre.stream.seeded.SeededRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The records of two sources, in phases. None is ever late at its source. After a silence, any partition may be the first to
 * move the watermark, so such a phase spans no more than the allowed disorder.
 */
final class Input {
    static final List<String> SOURCES = List.of("a", "b");

    /** The source of a finite table without timestamps. */
    static final String CONSTANTS = "constants";

    static final List<Long> CONSTANT_ROWS = List.of(3L, 6L, 8L);
    static final int KEYS = 5;

    private static final int DISORDER = (int) SeededJob.DISORDER.toSeconds();
    private static final long FUTURE = Duration.ofDays(100 * 366).toNanos();

    /** The nanoseconds that set the timestamps of a phase apart from those of others. Smaller offsets mark expiries. */
    private static final long PHASE_OFFSET = 1 << 20;

    /** The phases of each run. */
    private final List<List<Phase>> runs = new ArrayList<>();

    private final int partitions;

    /** The watermark to which a silent source has followed the other. */
    private long followed = Long.MIN_VALUE;

    /** By source, the records of a phase in the order of their arrival. */
    private record Phase(Map<String, List<Item>> records) {}

    private Input(int partitions) {
        this.partitions = partitions;
    }

    static Input draw(Random random, Set<Feature> features) {
        var input = new Input(1 + random.nextInt(3));
        var overtakers = List.of(SOURCES, List.of("a"), List.of("b")).get(random.nextInt(3));
        long latest = 10;
        int number = 0;
        for (int run = features.contains(Feature.RESUME) ? 2 : 1; run > 0; run--) {
            var phases = new ArrayList<Phase>();
            int count = features.contains(Feature.SILENCE) ? 2 + random.nextInt(4) : 1;
            for (int phase = 0; phase < count; phase++, number++) {
                int span = phase == 0 ? 25 : DISORDER;
                int overlap = 1 + random.nextInt(DISORDER - 1);
                long ahead = latest + 1 + (random.nextBoolean() ? 0 : random.nextInt(12));
                boolean overtakes = random.nextInt(3) > 0 && number > 0 && features.contains(Feature.OVERTAKING);
                long end = overtakes ? latest - overlap + span : ahead + span;
                var records = new TreeMap<String, List<Item>>();
                for (var source : SOURCES) {
                    long start = !overtakes ? ahead : overtakers.contains(source) ? latest - overlap : latest + 1;
                    int size = start >= end ? 0 : random.nextInt(phase == 0 ? 25 : 7);
                    records.put(source, drawRecords(random, size, start, end, number * PHASE_OFFSET));
                }
                for (var own : records.values()) {
                    for (var item : own) {
                        latest = Math.max(latest, item.time() / Item.SECOND);
                    }
                }
                phases.add(new Phase(records));
            }
            input.runs.add(phases);
        }
        if (features.contains(Feature.FUTURE)) {
            var last = input.runs.getLast();
            var records = Objects.requireNonNull(
                    last.get(random.nextInt(last.size())).records.get(SOURCES.get(random.nextInt(2))));
            records.add(
                    random.nextInt(records.size() + 1),
                    new Item(random.nextInt(KEYS), random.nextInt(Item.VALUES), FUTURE));
        }
        return input;
    }

    /** Returns records from the second {@code start} to before {@code end}, shuffled within the allowed disorder. */
    private static List<Item> drawRecords(Random random, int count, long start, long end, long offset) {
        var byArrival = new TreeMap<Double, Item>();
        for (int i = 0; i < count; i++) {
            long second = random.nextLong(start, end);
            byArrival.put(
                    second + random.nextDouble(DISORDER),
                    new Item(random.nextInt(KEYS), random.nextInt(Item.VALUES), second * Item.SECOND + offset));
        }
        return new ArrayList<>(byArrival.values());
    }

    /** Returns an input that repeats the first phase of this one, each time later, and with new keys if they drift. */
    Input repeated(int times, boolean keysDrift) {
        var records = new TreeMap<String, List<Item>>();
        runs.getFirst()
                .getFirst()
                .records
                .forEach((source, block) -> records.put(
                        source,
                        LongStream.range(0, times)
                                .boxed()
                                .flatMap(round -> block.stream()
                                        .map(item -> new Item(
                                                item.key() + (keysDrift ? round * KEYS : 0),
                                                item.value(),
                                                item.time() + round * 60 * Item.SECOND)))
                                .toList()));
        var input = new Input(partitions);
        input.runs.add(List.of(new Phase(records)));
        return input;
    }

    int runCount() {
        return runs.size();
    }

    /** Returns the records of a source in all runs. Those of each key are in the order of their arrival. */
    List<Item> records(String source) {
        return IntStream.range(0, runs.size())
                .boxed()
                .flatMap(run -> records(source, run).stream())
                .toList();
    }

    List<Item> records(String source, int run) {
        return runs.get(run).stream()
                .flatMap(phase -> phase.records.getOrDefault(source, List.of()).stream())
                .toList();
    }

    /** Returns the watermark of a source at the end of all input. */
    long watermark(String source) {
        return watermarks(source).reduce(followed, Math::max);
    }

    private LongStream watermarks(String source) {
        return records(source).stream()
                .filter(item -> item.time() < FUTURE)
                .mapToLong(item -> item.time() - SeededJob.DISORDER.toNanos() - 1);
    }

    /** Returns this input once for each watermark of the faster source to which the slower can have followed it in a silence. */
    List<Input> withSlowerSourceFollowing() {
        long slower = SOURCES.stream().mapToLong(this::watermark).min().orElseThrow();
        return SOURCES.stream()
                .flatMapToLong(this::watermarks)
                .filter(watermark -> watermark > slower)
                .distinct()
                .mapToObj(watermark -> {
                    var variant = new Input(partitions);
                    variant.runs.addAll(runs);
                    variant.followed = watermark;
                    return variant;
                })
                .toList();
    }

    /** Returns the records of each partition of a source, in all runs. */
    List<List<?>> partitions(String source) {
        if (source.equals(CONSTANTS)) {
            return List.of(CONSTANT_ROWS);
        }
        return IntStream.range(0, partitions)
                .<List<?>>mapToObj(partition -> records(source).stream()
                        .filter(item -> item.key() % partitions == partition)
                        .toList())
                .toList();
    }

    /** Gives the records of one run to the job. All records of a key are in one partition. */
    void feed(int run, SeededRun to) {
        to.partition(CONSTANTS, 0, run == 0 ? CONSTANT_ROWS : List.of());
        var phases = runs.get(run);
        for (int phase = 0; phase < phases.size(); phase++) {
            if (phase > 0) {
                to.silence();
            }
            phases.get(phase).records.forEach((source, records) -> {
                IntStream.range(0, partitions).forEach(partition -> to.partition(source, partition, List.of()));
                records.forEach(item -> to.partition(source, (int) (item.key() % partitions), List.of(item)));
            });
        }
    }

    @Override
    public String toString() {
        return partitions + " partitions, runs " + runs;
    }
}
