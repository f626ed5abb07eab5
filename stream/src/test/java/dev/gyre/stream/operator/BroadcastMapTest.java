package dev.gyre.stream.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** The treatment of removed keys by a worker's copy of a broadcast. */
class BroadcastMapTest {
    private final BroadcastMap map = new BroadcastMap();

    private void addAndRemove(long keys) {
        for (long key = 0; key < keys; key++) {
            map.put(key, 10 + key, "rule");
            map.put(key, 11 + key, null);
        }
        map.dropReplaced(Long.MAX_VALUE);
    }

    @Test
    void iterationVisitsOnlyTheKeysThatHaveValues() {
        addAndRemove(100);
        map.put(7L, 200, "back");

        assertThat(map.visitedKeys()).isOne();
        assertThat(map.asOf(200)).containsExactly(Map.entry(7L, "back"));
    }

    @Test
    void removalKeepsAnOlderUpdateAwayUntilItIsForgotten() {
        addAndRemove(3);
        map.forgetRemovalsThrough(11);
        map.put(0L, 5, "old");
        map.put(1L, 5, "old");

        assertThat(map.asOf(100)).containsOnlyKeys(0L);
    }

    @Test
    void onlyTheLatestRemovalsAreKeptBeyondALimit() {
        addAndRemove(100);
        map.forgetRemovalsBeyond(10);
        map.put(89L, 5, "old");
        map.put(90L, 5, "old");

        assertThat(map.asOf(200)).containsOnlyKeys(89L);
    }
}
