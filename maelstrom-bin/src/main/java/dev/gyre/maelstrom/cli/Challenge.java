package dev.gyre.maelstrom.cli;

import dev.gyre.workloads.result.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One of the Fly.io distributed systems challenges: the tests to run, and the targets that they must meet in addition
 * to a valid verdict.
 *
 * @param id the number of the challenge, such as {@code 3d}
 * @param title a short description
 * @param node the example executable to run if the user specifies none
 * @param template the node that {@code maelstrom new} writes, which passes the challenge
 * @param stages the test runs, all of which must pass
 */
record Challenge(String id, String title, String node, NodeTemplate template, List<Stage> stages) {
    private static final String BROADCAST_5 = "-w broadcast --node-count 5 --time-limit 20 --rate 10";
    private static final String BROADCAST_25 = "-w broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100";
    private static final String KAFKA_2 = "-w kafka --node-count 2 --concurrency 2n --time-limit 20 --rate 1000";
    private static final String TXN_2 =
            "-w txn-rw-register --node-count 2 --concurrency 2n --time-limit 20 --rate 1000";
    /** The messages that a read and a compare-and-set on lin-kv cost, including the replies. */
    private static final double LIN_KV_MESSAGES = 4;

    private static final String PARTITION = " --nemesis partition";

    /** The supported challenges, in order. */
    static final List<Challenge> ALL = List.of(
            new Challenge("1", "echo", "echo", NodeTemplate.ECHO, runs("-w echo --node-count 1 --time-limit 10")),
            new Challenge(
                    "2",
                    "unique ids",
                    "unique-ids",
                    NodeTemplate.UNIQUE_IDS,
                    runs("-w unique-ids --time-limit 30 --rate 1000 --node-count 3 --availability total" + PARTITION)),
            new Challenge(
                    "3a",
                    "broadcast on one node",
                    "broadcast",
                    NodeTemplate.BROADCAST,
                    runs("-w broadcast --node-count 1 --time-limit 20 --rate 10")),
            new Challenge("3b", "broadcast on five nodes", "broadcast", NodeTemplate.BROADCAST, runs(BROADCAST_5)),
            new Challenge(
                    "3c",
                    "broadcast under partitions",
                    "broadcast",
                    NodeTemplate.BROADCAST,
                    runs(BROADCAST_5 + PARTITION)),
            new Challenge(
                    "3d",
                    "broadcast with few messages and low latency",
                    "broadcast",
                    NodeTemplate.STAR_BROADCAST,
                    efficient(30, 400, 600)),
            new Challenge(
                    "3e",
                    "broadcast with fewer messages",
                    "broadcast",
                    NodeTemplate.STAR_BROADCAST,
                    efficient(20, 1_000, 2_000)),
            new Challenge(
                    "4",
                    "grow-only counter on seq-kv",
                    "g-counter",
                    NodeTemplate.KV_COUNTER,
                    runs("-w g-counter --node-count 3 --rate 100 --time-limit 20" + PARTITION)),
            new Challenge(
                    "5a",
                    "logs on one node",
                    "kafka",
                    NodeTemplate.OWNED_LOGS,
                    runs("-w kafka --node-count 1 --concurrency 2n --time-limit 20 --rate 1000")),
            new Challenge("5b", "logs on two nodes", "kafka", NodeTemplate.OWNED_LOGS, runs(KAFKA_2)),
            new Challenge(
                    "5c",
                    "logs on two nodes with fewer than four messages per operation, the cost of a read"
                            + " and a cas on lin-kv; failed cas requests are not scored",
                    "kafka",
                    NodeTemplate.OWNED_LOGS,
                    List.of(new Stage("run", words(KAFKA_2), List.of(new Mark(Figure.MESSAGES, LIN_KV_MESSAGES))))),
            new Challenge(
                    "6a",
                    "transactions on one node",
                    "txn-rw-register",
                    NodeTemplate.AVAILABLE_REGISTERS,
                    runs("-w txn-rw-register --node-count 1 --time-limit 20 --rate 1000 --concurrency 2n"
                            + " --consistency-models read-uncommitted --availability total")),
            new Challenge(
                    "6b",
                    "read-uncommitted transactions on two nodes, without and with partitions",
                    "txn-rw-register",
                    NodeTemplate.AVAILABLE_REGISTERS,
                    runs(
                            TXN_2 + " --consistency-models read-uncommitted",
                            TXN_2 + " --consistency-models read-uncommitted --availability total" + PARTITION)),
            new Challenge(
                    "6c",
                    "read-committed transactions on two nodes, under partitions",
                    "txn-rw-register",
                    NodeTemplate.AVAILABLE_REGISTERS,
                    runs(TXN_2 + " --consistency-models read-committed --availability total" + PARTITION)));

    /**
     * One test run of a challenge.
     *
     * @param name distinguishes it from the other runs of the challenge
     * @param arguments the arguments of {@code maelstrom test}, without those that select the node
     * @param marks the targets to meet in addition to a valid verdict
     */
    record Stage(String name, List<String> arguments, List<Mark> marks) {}

    /** A performance target: a figure that must stay below a limit. */
    record Mark(Figure figure, double limit) {}

    /** Returns the workload, which all stages share. */
    String workload() {
        var arguments = stages.getFirst().arguments();
        return arguments.get(arguments.indexOf("-w") + 1);
    }

    static Optional<Challenge> of(String id) {
        return ALL.stream().filter(it -> it.id.equals(id)).findFirst();
    }

    static List<String> ids() {
        return ALL.stream().map(Challenge::id).toList();
    }

    private static List<Stage> runs(String... commands) {
        var stages = new ArrayList<Stage>();
        for (var command : commands) {
            stages.add(
                    new Stage(commands.length == 1 ? "run" : "run " + (stages.size() + 1), words(command), List.of()));
        }
        return stages;
    }

    private static List<Stage> efficient(double messages, double medianMillis, double maxMillis) {
        var marks = List.of(
                new Mark(Figure.MESSAGES, messages),
                new Mark(Figure.MEDIAN_STABLE_LATENCY, medianMillis),
                new Mark(Figure.MAX_STABLE_LATENCY, maxMillis));
        return List.of(
                new Stage("calm", words(BROADCAST_25), marks),
                new Stage("under partitions", words(BROADCAST_25 + PARTITION), List.of()));
    }

    private static List<String> words(String command) {
        return List.of(command.split(" "));
    }
}
