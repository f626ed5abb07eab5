package dev.gyre.maelstrom.killtests;

import dev.gyre.core.simulation.Letter;
import dev.gyre.maelstrom.process.ProcessClusterHost;
import dev.gyre.maelstrom.process.ProcessSpec;
import dev.gyre.workloads.engine.NodeEvent;
import dev.gyre.workloads.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The node processes and the network between them and their clients. Each message is forwarded to its destination
 * immediately. Everything happens on one thread, in {@link #run}, so clients record their operations in order.
 */
final class Arena implements AutoCloseable {
    /** The number of lines to process before scheduled actions get their turn. */
    private static final int BATCH = 256;

    private static final String HEARTBEAT = "raft_heartbeat";
    /** The timeout for a start. It is long enough for a busy machine, but still detects a start that hangs. */
    private static final long START_MAX_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final List<String> nodes;
    private final ProcessClusterHost host;
    private final long beganNanos = System.nanoTime();
    private final Map<String, Life> lives = new TreeMap<>();
    private final Map<String, Mailbox> mailboxes = new LinkedHashMap<>();
    private final PriorityQueue<Due> due =
            new PriorityQueue<>(Comparator.comparingLong(Due::atNanos).thenComparingLong(Due::number));
    private final List<Long> servedAfterNanos = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private long number;
    private String leader = "";

    /** A receiver of replies. */
    interface Mailbox {
        void receive(Letter letter);
    }

    private record Due(long atNanos, long number, Runnable action) {}

    /** One incarnation of a node's process. */
    private static final class Life {
        private final long startedNanos;
        private boolean hasServed;

        Life(long startedNanos) {
            this.startedNanos = startedNanos;
        }
    }

    Arena(List<String> nodes, ProcessSpec spec) {
        this.nodes = nodes;
        this.host = new ProcessClusterHost(spec);
    }

    List<String> nodes() {
        return nodes;
    }

    long nowNanos() {
        return System.nanoTime() - beganNanos;
    }

    /** Returns the node that was last seen sending heartbeats, or an empty string if there is none. */
    String leader() {
        return leader;
    }

    /** Returns the node failures that the test did not cause. */
    List<String> failures() {
        return failures;
    }

    /** Returns, for each start, the time from launching the process to its first reply to a client. */
    List<Long> servedAfterNanos() {
        return servedAfterNanos;
    }

    boolean isRunning(String node) {
        return lives.containsKey(node);
    }

    /** Whether a node has answered a client since it was started. */
    boolean hasServed(String node) {
        var life = lives.get(node);
        return life != null && life.hasServed;
    }

    boolean haveAllServed() {
        return nodes.stream().allMatch(this::hasServed);
    }

    void connect(String id, Mailbox mailbox) {
        mailboxes.put(id, mailbox);
    }

    void after(long nanos, Runnable action) {
        due.add(new Due(nowNanos() + nanos, ++number, action));
    }

    void start(String node) {
        var problem = host.start(node);
        lives.put(node, new Life(nowNanos()));
        problem.ifPresent(text -> failures.add(node + " could not be started: " + text));
        var init = Json.body("init").put("msg_id", 1).put("node_id", node);
        var ids = init.putArray("node_ids");
        nodes.forEach(ids::add);
        send(Letter.ofBody("c0", node, init));
    }

    void kill(String node) {
        lives.remove(node);
        host.kill(node);
    }

    void pause(String node) {
        host.pause(node);
    }

    void resume(String node) {
        host.resume(node);
    }

    void send(Letter letter) {
        if (lives.containsKey(letter.dest())) {
            host.deliver(letter.dest(), ++number, letter);
        }
    }

    /** Records that a node has served a client. */
    void served(String node) {
        var life = lives.get(node);
        if (life != null && !life.hasServed) {
            life.hasServed = true;
            servedAfterNanos.add(nowNanos() - life.startedNanos);
        }
    }

    /** Forwards messages until {@code untilNanos}, until {@code isEnough} holds, or until a node fails. */
    void run(long untilNanos, BooleanSupplier isEnough) throws InterruptedException {
        while (nowNanos() < untilNanos && !isEnough.getAsBoolean() && failures.isEmpty()) {
            while (!due.isEmpty() && due.element().atNanos <= nowNanos()) {
                due.remove().action.run();
            }
            long next = due.isEmpty() ? untilNanos : Math.min(untilNanos, due.element().atNanos);
            var event = host.events().poll(Math.max(0, next - nowNanos()), TimeUnit.NANOSECONDS);
            for (int i = 0; event != null; i++) {
                take(event);
                event = i < BATCH ? host.events().poll() : null;
            }
        }
    }

    void runFor(long nanos) throws InterruptedException {
        run(nowNanos() + nanos, () -> false);
    }

    /** Waits until every node has served a client, and records a failure on timeout. */
    void awaitService() throws InterruptedException {
        run(nowNanos() + START_MAX_NANOS, this::haveAllServed);
        for (var node : nodes) {
            if (!hasServed(node) && failures.isEmpty()) {
                failures.add(node + " has not answered a client within five minutes of its start: "
                        + String.join("\n", host.logTail(node)));
            }
        }
    }

    private void take(NodeEvent event) {
        switch (event) {
            case NodeEvent.Sent(var node, var line, var letter) -> take(node, letter);
            case NodeEvent.BadLine(var node, var line, var problem) ->
                failures.add(node + " wrote a line that " + problem + ": " + line.text());
            case NodeEvent.Ended(var node, var how, var cause, var stack) ->
                failures.add(node + " " + how + "\n" + String.join("\n", host.logTail(node)));
        }
    }

    private void take(String node, Letter letter) {
        if (letter.type().equals(HEARTBEAT) && isRunning(node)) {
            leader = node;
        }
        if (letter.dest().equals("c0")) {
            if (!letter.type().equals("init_ok")) {
                failures.add(node + " answered init with " + letter.toBody());
            }
        } else if (mailboxes.containsKey(letter.dest())) {
            mailboxes.get(letter.dest()).receive(letter);
        } else {
            send(letter);
        }
    }

    @Override
    public void close() {
        host.close();
    }
}
