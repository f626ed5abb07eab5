package dev.gyre.replica.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.replica.wire.Notice;
import dev.gyre.replica.wire.Wire;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventHistoryTest {
    private static final Seeds SEEDS = Seeds.of(3, 30);

    /** Reads all pages, and checks that the work for each is bounded. */
    private static List<Notice> readAll(EventHistory history, String prefix, long after) {
        var state = new Counters();
        state.index = history.lastIndex();
        var events = new ArrayList<Notice>();
        for (long index = after; index < state.index; ) {
            long before = history.visits();
            var page = (Wire.Events) history.read(prefix, index, state);
            assertThat(history.visits() - before).isLessThan(2L * EventHistory.MAX_VISITS);
            assertThat(page.index()).isGreaterThan(index);
            events.addAll(page.events());
            index = page.index();
        }
        return events;
    }

    private static void publish(EventHistory history, String topic, int count) {
        for (int i = 0; i < count; i++) {
            history.add(new Notice(history.lastIndex() + 1, topic + i, new byte[1]));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10_000, 100_000})
    void watchThatResumesSkipsTheEventsOfOtherTopics(int count) {
        var history = new EventHistory(Long.MAX_VALUE, true, 0);
        publish(history, "loud/", count);
        publish(history, "quiet/", 1);
        assertThat(readAll(history, "first/", 0)).isEmpty();
        long before = history.visits();

        assertThat(readAll(history, "quiet/", 0)).hasSize(1);
        assertThat(history.visits() - before).isBetween(1L, 2L * EventSegment.CAPACITY);
    }

    @Test
    void storedListIsNotAffectedByLaterEvents() {
        var history = new EventHistory(200_000, true, 0);
        publish(history, "old/", 5000);
        var stored = history.toList();
        var copy = List.copyOf(stored);
        publish(history, "new/", 5000);

        assertThat(stored).hasSizeGreaterThan(3000).isEqualTo(copy);
    }

    @Test
    void storedHistoryKnowsWhichTopicsItHasDiscarded() {
        var history = new EventHistory(1000, true, 5);
        publish(history, "loud/", 500);
        publish(history, "quiet/", 1);
        var loaded = new EventHistory(1000, true, history.discardedIndex());
        history.toList().forEach(loaded::add);

        assertThat(readAll(loaded, "quiet/", 5)).hasSize(1);
        assertThat(loaded.sizeBytes()).isEqualTo(history.sizeBytes());
        assertThat(loaded.read("loud/", 5, new Counters())).isInstanceOf(Wire.Answers.class);
        assertThat(loaded.read("quiet/", 4, new Counters())).isInstanceOf(Wire.Answers.class);
    }

    @Test
    @Sweep
    void pagesHaveEachRetainedEventOfThePrefixOnce() {
        SEEDS.forEachRandom(random -> {
            var history = new EventHistory(random.nextInt(100_000, 4 << 20), true, 0);
            var all = new ArrayList<Notice>();
            for (long index = 1; all.size() < 30_000; index += random.nextInt(3)) {
                all.add(new Notice(index, "t" + random.nextInt(5000), new byte[random.nextInt(300)]));
                history.add(all.getLast());
            }
            for (var prefix : List.of("", "t1", "t12", "t123", "t1234", "u")) {
                long after = history.discardedIndex() + random.nextInt(100);
                var expected = all.stream()
                        .filter(event -> event.index() > after && event.topic().startsWith(prefix));
                assertThat(readAll(history, prefix, after)).isEqualTo(expected.toList());
            }
        });
    }
}
