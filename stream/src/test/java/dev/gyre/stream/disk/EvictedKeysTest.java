package dev.gyre.stream.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EvictedKeysTest {
    private static final int KEYS = 10_000;

    private static byte[] key(long number) {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(1).putLong(number).array();
    }

    private static EvictedKeys filled(CacheBudget budget) {
        var filter = new EvictedKeys(budget);
        LongStream.range(0, KEYS).forEach(number -> filter.add(key(number)));
        return filter;
    }

    private static long reported(EvictedKeys filter, long first) {
        return LongStream.range(first, first + KEYS)
                .filter(number -> filter.mayContain(key(number)))
                .count();
    }

    @Test
    void reportsAllAddedKeysAndFewOthers() {
        var filter = filled(new CacheBudget(1 << 20));

        assertThat(reported(filter, 0)).isEqualTo(KEYS);
        assertThat(reported(filter, KEYS)).isLessThan(KEYS / 10);
    }

    @Test
    void filterThatOutgrowsTheBudgetReportsEveryKeyAndReleasesItsMemory() {
        var budget = new CacheBudget(4_000);
        var filter = filled(budget);

        assertThat(reported(filter, 0)).isEqualTo(KEYS);
        assertThat(reported(filter, KEYS)).isEqualTo(KEYS);
        assertThat(budget.reserveFilter(1_000)).isTrue();
    }

    @Test
    void filterTakesItsMemoryFromTheCachesUntilItIsCleared() {
        var budget = new CacheBudget(100_000);
        var filter = filled(budget);

        long beside = budget.exchange(0, 1 << 20);
        filter.clear();

        assertThat(beside).isLessThan(90_000);
        assertThat(budget.exchange(beside, 1 << 20)).isEqualTo(100_000);
        assertThat(reported(filter, 0)).isZero();
    }
}
