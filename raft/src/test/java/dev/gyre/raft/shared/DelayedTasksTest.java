package dev.gyre.raft.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.FakeNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DelayedTasksTest {
    private final FakeNode node = new FakeNode("n0");
    private final DelayedTasks tasks = node.withGroups(1).delayedTasks();
    private final List<Long> ranAtMillis = new ArrayList<>();

    private void record() {
        ranAtMillis.add(Duration.ofNanos(node.nowNanos()).toMillis());
    }

    @Test
    void eachTaskRunsAfterItsOwnDelayUnlessItIsCancelled() {
        var first = tasks.add(this::record);
        node.run(Duration.ofMillis(1));
        tasks.add(this::record);
        node.run(Duration.ofMillis(1));
        tasks.add(this::record).cancel();
        node.run(Duration.ofMillis(1));
        tasks.add(this::record);
        first.cancel();

        node.run(Duration.ofSeconds(1));

        assertThat(ranAtMillis).containsExactly(6L, 8L);
    }

    @Test
    void taskThatAnotherAddsDelaysNoEarlierOne() {
        tasks.add(() -> tasks.add(this::record));
        node.run(Duration.ofMillis(1));
        tasks.add(this::record);

        node.run(Duration.ofSeconds(1));

        assertThat(ranAtMillis).containsExactly(6L, 10L);
    }
}
