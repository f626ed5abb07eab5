package dev.gyre.stream.life;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * The input of the {@link ReadingsJob}: one sequence that is dealt out to two partitions, and grows until it is ended.
 * Timestamps rise, except those of stragglers.
 *
 * <p>The end of the input fires the open windows, and further records for them would start a second result. After an
 * end, no reading therefore falls into such a window, nor into one that only the faster partition has closed, because
 * windows continue from the slower one.
 */
final class Readings implements Source<Reading> {
    static final int PARTITIONS = 2;

    private static final int SENSORS = 4;
    /** One in this many readings is a straggler. */
    private static final int STRAGGLERS = 4;
    /** How many readings back a straggler reaches. */
    private static final int REACH = 20;
    /** The size of the largest window that stragglers enter, plus the longest that the watermark trails. */
    private static final long OPEN_NANOS = 26;
    /** The pause in event time after an end, which is longer than any window, gap or bound. */
    private static final long BREAK_NANOS = 60;

    private static final int A_TIME = 3;
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final Random random;
    private final List<Reading> all = new ArrayList<>();
    /** Each end of the input, also shifted by each lateness with which it may have closed windows. */
    private final List<End> ends = new ArrayList<>();

    /** The highest timestamps of the slower and of the faster partition. */
    private record End(long slower, long faster) {
        End minus(long lateness) {
            return new End(slower - lateness, faster - lateness);
        }

        boolean mayCutShort(long time) {
            return time >= slower - OPEN_NANOS && time <= faster + OPEN_NANOS;
        }
    }

    private long latest;
    private boolean isOpen = true;

    Readings(long seed) {
        this.random = new Random(seed);
    }

    List<Reading> all() {
        return Collections.unmodifiableList(all);
    }

    /** Adds a few readings, or none. */
    void trickle() {
        add(random.nextInt(8));
    }

    /** Adds at least one reading to each partition. */
    void probe() {
        add(PARTITIONS + random.nextInt(8));
    }

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            all.add(straggler().orElseGet(this::punctual));
        }
    }

    private Reading punctual() {
        latest += 2L * (1 + random.nextInt(3));
        return new Reading(all.size(), random.nextInt(SENSORS), latest, false);
    }

    private Optional<Reading> straggler() {
        if (all.isEmpty() || random.nextInt(STRAGGLERS) > 0) {
            return Optional.empty();
        }
        var earlier = all.get(all.size() - 1 - random.nextInt(Math.min(REACH, all.size())));
        boolean wasCutShort = ends.stream().anyMatch(end -> end.mayCutShort(earlier.time()));
        return wasCutShort
                ? Optional.empty()
                : Optional.of(new Reading(all.size(), earlier.sensor(), earlier.time(), true));
    }

    void end() {
        isOpen = false;
    }

    /** Lets the input grow again, for a job that has completed after running as the given versions. */
    void readOn(List<Version> versions) {
        var highest = new long[PARTITIONS];
        for (int i = 0; i < all.size(); i++) {
            highest[i % PARTITIONS] =
                    Math.max(highest[i % PARTITIONS], all.get(i).time());
        }
        Arrays.sort(highest);
        var end = new End(highest[0], highest[PARTITIONS - 1]);
        ends.add(end);
        versions.forEach(version -> ends.add(end.minus(version.settings().getOrDefault(Version.Setting.LATENESS, 0))));
        latest += BREAK_NANOS;
        isOpen = true;
    }

    @Override
    public List<String> partitions() {
        return List.of("0", "1");
    }

    @Override
    public Partition<Reading> open(String name, Optional<Object> position) {
        return new Partition<>() {
            private int next = (Integer) position.orElse(Integer.valueOf(name));

            @Override
            public Polled poll(Output<Reading> out, int max) {
                for (int i = 0; i < A_TIME && next < all.size(); i++) {
                    out.emit(all.get(next));
                    next += PARTITIONS;
                }
                return isOpen || next < all.size() ? Polled.later(PAUSE) : Polled.FINISHED;
            }

            @Override
            public Object position() {
                return next;
            }
        };
    }
}
