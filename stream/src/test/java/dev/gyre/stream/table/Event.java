package dev.gyre.stream.table;

import dev.gyre.stream.Job;
import dev.gyre.stream.KeyedStream;
import dev.gyre.stream.seeded.SeededJob;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/** The input of the seeded tests. Few keys, times and numbers make ties and collisions common. */
record Event(long key, long time, int id, int number) {
    static final long SECOND = 1_000_000_000;
    static final Comparator<Event> BY_ID = Comparator.comparingInt(Event::id);
    static final Comparator<Event> BY_TIME =
            Comparator.comparingLong(Event::time).thenComparing(BY_ID);

    /** Returns up to 40 events at whole seconds around 1970, or one nanosecond earlier, where windows end. */
    static List<Event> some(Random random) {
        int keys = 1 + random.nextInt(8);
        int seconds = 1 + random.nextInt(60);
        return IntStream.range(0, random.nextInt(40))
                .mapToObj(id -> new Event(
                        random.nextInt(keys),
                        (random.nextInt(seconds) - 10) * SECOND - random.nextInt(4) / 3,
                        id,
                        random.nextInt(8)))
                .toList();
    }

    static KeyedStream<Long, Event> timed(Job.Flow flow, String source) {
        flow.types(Event.class);
        return SeededJob.<Event>source(flow, source, Event::time).keyBy("key", Event::key);
    }

    static KeyedStream<Long, Event> untimed(Job.Flow flow, String source) {
        flow.types(Event.class);
        return SeededJob.<Event>source(flow, source).keyBy("key", Event::key);
    }

    /** Returns the row that this event stands for. One event in four is a deletion. */
    Optional<Row> row() {
        return number < 2 ? Optional.empty() : Optional.of(new Row(key, number));
    }

    record Row(long key, int number) {
        long group() {
            return number % 3;
        }

        long foreignKey() {
            return number - 2L;
        }

        int score() {
            return number / 3;
        }
    }
}
