package dev.gyre.stream.window;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The buffer of an interval join, with enough records for many blocks. */
class TimeSortedRecordsTest {
    private record Arrival(long time, int number) {}

    @Test
    void recordsAreSortedByTimeAndThenByArrival() {
        Seeds.of(20, 1000).forEachRandom(TimeSortedRecordsTest::run);
    }

    private static void run(Random random) {
        var records = new TimeSortedRecords();
        var expected = new TreeSet<>(Comparator.comparingLong(Arrival::time).thenComparingInt(Arrival::number));
        int spread = 1 << random.nextInt(12);
        int drift = random.nextInt(3) - 1;
        for (int number = 0; number < 3000; number++) {
            var arrival = new Arrival((long) drift * number + random.nextInt(spread), number);
            records.add(arrival.time, arrival);
            expected.add(arrival);
            if (random.nextInt(3) == 0) {
                assertThat(records.firstTime()).isEqualTo(expected.removeFirst().time);
                records.removeFirst();
            }
            if (number % 100 == 0) {
                var found = new ArrayList<Object>();
                for (long at = records.from(arrival.time); records.has(at); at = records.after(at)) {
                    found.add(records.value(at));
                }
                assertThat(found).isEqualTo(new ArrayList<>(expected.tailSet(new Arrival(arrival.time, 0))));
            }
        }
        assertThat(records.size()).isEqualTo(expected.size());
    }
}
