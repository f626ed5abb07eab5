package dev.gyre.raft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.json.StateCodec;
import dev.gyre.core.json.UnrestorableStateException;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The code of {@code docs/reference/state.md}. */
class StatePageTest {
    record Job(String name, int priority) {}

    record Jobs(SortedMap<String, Queue<Job>> queues) {
        static final Comparator<Job> URGENT_FIRST =
                Comparator.comparingInt(Job::priority).reversed();

        void add(String queue, Job job) {
            var jobs = queues.computeIfAbsent(queue, name -> new PriorityQueue<>(URGENT_FIRST));
            jobs.add(job);
        }
    }

    @Test
    void queuesKeepTheirOrder() throws UnrestorableStateException {
        var state = new Jobs(new TreeMap<>());
        var codec = StateCodec.of(Jobs.class, state);
        state.add("mail", new Job("digest", 1));
        state.add("mail", new Job("alarm", 9));
        Jobs restored = codec.decode(codec.encode(state));

        assertThat(restored.queues().firstEntry().getValue().remove()).isEqualTo(new Job("alarm", 9));
    }

    /** Its arrays are never changed, which a node cannot know. */
    record KvStore(SortedMap<String, byte[]> values) implements StateMachine<String> {
        @Override
        public Optional<KvStore> copyForSnapshot() {
            return Optional.of(new KvStore(new TreeMap<>(values)));
        }

        @Override
        public boolean isRead(String key) {
            return false;
        }

        @Override
        public String serve(String key) {
            values.put(key, new byte[1]);
            return key;
        }
    }

    @Test
    void copyLacksLaterWrites() {
        var store = new KvStore(new TreeMap<>());
        store.serve("a");
        var copy = store.copyForSnapshot().orElseThrow();
        store.serve("b");

        assertThat(copy.values()).containsOnlyKeys("a");
    }
}
