package dev.gyre.replica.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiscardedTopicsTest {
    private static final Seeds SEEDS = Seeds.of(3, 30);

    private static String topic(Random random, int maxLength) {
        return random.ints(random.nextInt(maxLength + 1), 'a', 'e')
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    @Test
    @Sweep
    void lossIsNeverMissed() {
        SEEDS.forEachRandom(random -> {
            var summary = new DiscardedTopics(0, random.nextInt(2 << 20));
            var topics = Stream.generate(() -> topic(random, 10)).limit(5000).toList();
            for (int index = 0; index < topics.size(); index++) {
                summary.add(topics.get(index), index + 1);
            }
            for (int index = 0; index < topics.size(); index++) {
                var topic = topics.get(index);
                var prefix = topic.substring(0, random.nextInt(topic.length() + 1));
                assertThat(summary.mayInclude(prefix, index))
                        .as("%s after %d", prefix, index)
                        .isTrue();
            }
            assertThat(summary.mayInclude("", topics.size())).isFalse();
            assertThat(summary.mayInclude("z", 0)).isFalse();
        });
    }
}
