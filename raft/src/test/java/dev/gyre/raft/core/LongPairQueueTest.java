package dev.gyre.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LongPairQueueTest {
    @Test
    void keepsTheOrderOfItsPairsWhileItWrapsAroundAndGrows() {
        var random = new SplittableRandom(1);
        var queue = new LongPairQueue();
        var keys = new ArrayList<Long>();
        for (long key = 1; key < 300; key++) {
            queue.add(key, -key);
            keys.add(key);
            while (!keys.isEmpty() && random.nextInt(5) < 2) {
                assertThat(queue.removeFirst()).isEqualTo(-keys.removeFirst());
            }
            assertThat(queue.size()).isEqualTo(keys.size());
            for (int i = 0; i < keys.size(); i++) {
                assertThat(queue.key(i)).isEqualTo(keys.get(i));
            }
        }
    }
}
