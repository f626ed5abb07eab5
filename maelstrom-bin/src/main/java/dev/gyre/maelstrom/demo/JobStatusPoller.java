package dev.gyre.maelstrom.demo;

import dev.gyre.core.simulation.Timeline;
import dev.gyre.maelstrom.demo.WordCountNodes.Status;
import dev.gyre.workloads.engine.NodeLifecycle;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Polls the job status of all running nodes, and keeps the last reply of each. */
final class JobStatusPoller {
    /** The polling interval, which limits the precision of the times in the narration. */
    static final long EVERY_NANOS = 100_000_000L;

    /** The time after which a node that has not answered is polled again. */
    private static final long TIMEOUT_NANOS = 1_000_000_000L;

    private final Timeline timeline;
    private final NodeLifecycle nodes;
    private final SortedMap<String, Reply> replies = new TreeMap<>();
    private final TreeSet<String> asked = new TreeSet<>();
    private final SortedMap<String, Rise> rises = new TreeMap<>();
    private long lines;

    /** The last reply of a node, and its time. */
    private record Reply(Status status, long atNanos) {}

    /** Progress of a node between two replies, with the time and generation of the earlier reply. */
    private record Rise(long sinceNanos, long generation) {}

    JobStatusPoller(Timeline timeline, NodeLifecycle nodes) {
        this.timeline = timeline;
        this.nodes = nodes;
    }

    /** Starts polling. */
    void start() {
        for (var node : nodes.live()) {
            if (asked.add(node)) {
                nodes.ask(node, WordCountNodes.askStatus(), TIMEOUT_NANOS, reply -> {
                    asked.remove(node);
                    reply.flatMap(WordCountNodes::status).ifPresent(status -> record(node, status));
                });
            }
        }
        timeline.after(EVERY_NANOS, this::start);
    }

    private void record(String node, Status status) {
        if (!nodes.live().contains(node)) {
            return; // the node was killed after it replied
        }
        var before = replies.put(node, new Reply(status, timeline.nowNanos()));
        boolean isSameProcess = before != null && before.status.records() <= status.records();
        lines += status.records() - (isSameProcess ? before.status.records() : 0);
        if (isSameProcess && before.status.records() < status.records()) {
            // The new lines may have been read immediately after the earlier reply, so use that reply's time.
            rises.put(node, new Rise(before.atNanos, before.status.generation()));
        }
    }

    /** Discards the last replies of a node that is killed. */
    void forget(String node) {
        replies.remove(node);
        rises.remove(node);
    }

    /** Returns the most advanced status that any node has reported, or empty before the first reply. */
    Optional<Status> status() {
        return replies.values().stream()
                .max(Comparator.comparing((Reply it) -> it.status.isComplete())
                        .thenComparingLong(it -> it.status.generation())
                        .thenComparingLong(it -> it.status.snapshot())
                        .thenComparingLong(Reply::atNanos))
                .map(Reply::status);
    }

    /** Returns whether any node has read lines since {@code nanos}, in {@code generation} or later. */
    boolean hasReadSince(long nanos, long generation) {
        return rises.values().stream().anyMatch(rise -> rise.sinceNanos >= nanos && rise.generation >= generation);
    }

    /** Returns the number of lines read so far, including lines that were read again after a recovery. */
    long lines() {
        return lines;
    }
}
