package dev.gyre.bench.raft.groups;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.IntervalStats;
import dev.gyre.bench.OwnAndForeignCpuMeter;
import dev.gyre.bench.Scratch;
import dev.gyre.bench.raft.groups.GroupsNode.Call;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.LocalClient;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.LocalSettings;
import dev.gyre.core.host.Syncs;
import java.io.IOException;
import java.io.Serializable;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** The part of {@link RaftGroupsBench} that runs in one JVM: three nodes with a given number of groups. */
final class GroupsRun {
    static final int NODES = 3;

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(50);

    /** Until all clients have come. */
    private static final Duration RAMP = POLL.multipliedBy(GroupsNode.RAMP_CALLS + 4);

    /** Until all writes are done and the groups sleep. A JVM that is stopped earlier would wake up to time-outs. */
    private static final Duration DRAIN = Duration.ofMillis(1_500);

    /**
     * @param outstanding writes under way in all groups together; each round has a window for each number
     * @param idle how long the idle groups are measured
     */
    record Task(int groups, List<Integer> outstanding, Duration idle, Duration warmUp, Duration window, int rounds)
            implements ChildJvm.Task {
        @Override
        public void run(Consumer<Serializable> results) throws IOException, InterruptedException {
            measure(this, results);
        }

        Duration length() {
            var turn = RAMP.plus(window).plus(DRAIN);
            return PATIENCE.plus(idle.multipliedBy(2))
                    .plus(warmUp)
                    .plus(turn.multipliedBy((long) rounds * outstanding.size()));
        }
    }

    /** @param idleProcessors of the whole JVM */
    record Start(double ledAfterSeconds, long elections, double idleProcessors) implements Serializable {}

    record Writes(int outstanding, double rate, long elections, double others) implements IntervalStats {}

    private final LocalClient<Call> client;
    private final Task task;

    private GroupsRun(LocalClient<Call> client, Task task) {
        this.client = client;
        this.task = task;
    }

    private static void measure(Task task, Consumer<Serializable> results) throws IOException, InterruptedException {
        try (var scratch = new Scratch();
                var host = LocalHost.of(
                        NODES, LocalSettings.defaults().dataIn(scratch.dir()).syncing(Syncs.THREAD))) {
            long beginNanos = System.nanoTime();
            ServiceFactory<Call, GroupsNode.OfGroup> factory = node -> new GroupsNode(node, task.groups);
            host.startAll(Call.class, factory);
            var run = new GroupsRun(host.client(Call.class), task);
            results.accept(run.start(beginNanos));
            run.load(Collections.max(task.outstanding), task.warmUp);
            run.load(0, DRAIN);
            for (int round = 0; round < task.rounds; round++) {
                for (int outstanding : task.outstanding) {
                    results.accept(run.window(outstanding));
                }
            }
            host.nodeIds().forEach(host::kill);
        }
    }

    private Start start(long beginNanos) throws InterruptedException {
        while (ask(0).leads() < task.groups) {
            Thread.sleep(POLL);
        }
        double seconds = (System.nanoTime() - beginNanos) / 1e9;
        long elections = ask(0).elections();
        Thread.sleep(task.idle); // the JVM compiles what the start has made hot
        var idle = new OwnAndForeignCpuMeter();
        Thread.sleep(task.idle);
        return new Start(seconds, elections, idle.ownProcessors());
    }

    private Writes window(int outstanding) throws InterruptedException {
        var before = load(outstanding, RAMP);
        long beginNanos = System.nanoTime();
        var machine = new OwnAndForeignCpuMeter();
        var after = load(outstanding, task.window);
        double rate = (after.applied() - before.applied()) * 1e9 / (System.nanoTime() - beginNanos);
        var writes = new Writes(outstanding, rate, after.elections() - before.elections(), machine.processors());
        load(0, DRAIN);
        return writes;
    }

    private Call.Counts load(int outstanding, Duration length) throws InterruptedException {
        int each = Math.ceilDiv(outstanding, task.groups);
        for (long end = System.nanoTime() + length.toNanos(); System.nanoTime() - end < 0; ) {
            ask(each);
            Thread.sleep(POLL);
        }
        return ask(each);
    }

    /** Sums of all nodes; of the writes, those that the slowest node has applied. */
    private Call.Counts ask(int each) {
        var sum = new Call.Counts(0, 0, Long.MAX_VALUE);
        for (int node = 0; node < NODES; node++) {
            var one = (Call.Counts) client.call("n" + node, new Call.Load(each), PATIENCE)
                    .join()
                    .orThrow();
            sum = new Call.Counts(
                    sum.leads() + one.leads(),
                    sum.elections() + one.elections(),
                    Math.min(sum.applied(), one.applied()));
        }
        return sum;
    }
}
