package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.replica.node.LeaderLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The leader's tasks of one group in a simulation, of which at most one may run. Like a thread, a task runs until its
 * deadline whatever happens to its node. Its clock is as slow as the contract allows, and it needs a moment to return.
 */
final class LeaderTasks {
    private static final double CLOCK_RATE = 0.9;
    private static final Duration RETURN_TIME = Duration.ofMillis(100);

    /** The beginning of a period, in virtual time. */
    record Start(String node, long token, long nanos) {}

    private final LongSupplier virtualNanos;
    private final List<Task> tasks = new ArrayList<>();
    private final List<Start> starts = new ArrayList<>();
    private int expiries;

    LeaderTasks(LongSupplier virtualNanos) {
        this.virtualNanos = virtualNanos;
    }

    void addTo(ReplicaService<?, ?, ?> replica) {
        tasks.add(new Task(replica.node()));
        replica.member().lease().add(tasks.getLast());
    }

    List<Start> starts() {
        return starts;
    }

    /** Returns how often a task has followed one that was ended only by its deadline. */
    int expiries() {
        return expiries;
    }

    /** Returns the node whose task is running. */
    Optional<String> running() {
        return tasks.stream().filter(Task::isRunning).map(task -> task.nodeId).findFirst();
    }

    private final class Task implements LeaderLease.Holder {
        private final NodeContext<?, Runnable> node;
        private final String nodeId;
        private long untilNanos;
        private long heldToken;

        Task(NodeContext<?, Runnable> node) {
            this.node = node;
            nodeId = node.nodeId();
        }

        boolean isRunning() {
            return virtualNanos.getAsLong() < untilNanos;
        }

        @Override
        public long nowNanos() {
            return (long) ((double) virtualNanos.getAsLong() * CLOCK_RATE);
        }

        @Override
        public void extend(long token, long deadlineNanos) {
            if (deadlineNanos <= nowNanos()) {
                return;
            }
            if (!isRunning() || token != heldToken) {
                start(token);
            }
            untilNanos = Math.max(untilNanos, (long) ((double) deadlineNanos / CLOCK_RATE));
        }

        private void start(long token) {
            var start = new Start(nodeId, token, virtualNanos.getAsLong());
            for (var other : tasks) {
                if (!other.equals(this)) {
                    assertThat(other.isRunning())
                            .as("the task of %s runs beside %s", other.nodeId, start)
                            .isFalse();
                    expiries += other.heldToken == 0 ? 0 : 1;
                    other.heldToken = 0;
                }
            }
            assertThat(starts)
                    .as("the tasks before %s", start)
                    .allMatch(earlier ->
                            earlier.token < token || (earlier.token == token && earlier.node.equals(nodeId)));
            starts.add(start);
            heldToken = token;
        }

        @Override
        public Promise<Boolean> revoke() {
            long revokedUntilNanos = untilNanos;
            heldToken = isRunning() ? 0 : heldToken;
            var returned = new Promise<Boolean>();
            node.timers().after(RETURN_TIME, () -> {
                untilNanos = untilNanos == revokedUntilNanos ? 0 : untilNanos;
                returned.complete(new Outcome.Ok<>(true));
            });
            return returned;
        }
    }
}
