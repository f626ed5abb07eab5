package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A sweep of {@link KillRun}s that kills each node after each message of each operation, and tallies the outcomes. */
final class KillSweep {
    /** A downtime that ends before the node is considered lost, and before another leader is elected. */
    private static final Duration SHORT = Duration.ofMillis(30);
    /** A downtime that ends long after the node is considered lost. */
    private static final Duration LONG = Duration.ofMillis(1200);

    /**
     * The factor by which a leader is killed more often. It receives fewer messages, and each may lead to a decision.
     */
    private static final int LEADER_SHARE = 10;

    /** The number of failures after which the sweep stops, because more would add no information. */
    private static final int MAX_FAILURES = 20;

    private final Map<String, EnumMap<KillOutcome, Integer>> table = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private final int stride;
    private int kills;

    /**
     * A node to kill.
     *
     * @param role the node's role in the operation
     */
    private record Victim(KillPlan plan, String role) {}

    private KillSweep(int stride) {
        this.stride = stride;
    }

    /**
     * Runs the sweep.
     *
     * @param stride 1 to kill after every message, or n to kill after every nth, at different offsets for different
     *     victims and more often for a leader
     */
    static KillSweep of(int stride) {
        var sweep = new KillSweep(stride);
        for (var operation : KillPlan.Kind.values()) {
            sweep.sweep(KillPlan.unbroken(operation, false));
            sweep.sweep(KillPlan.unbroken(operation, true));
        }
        return sweep;
    }

    /**
     * Runs one kill of the sweep, which the seed chooses, and throws if it fails. Half of the seeds kill the leader, and
     * half choose a snapshot, whose commit has the narrowest windows.
     */
    static void check(long seed) {
        var random = new SplittableRandom(seed);
        var rescales = List.of(KillPlan.Kind.JOIN, KillPlan.Kind.LEAVE, KillPlan.Kind.MOVE);
        var operation = random.nextBoolean() ? KillPlan.Kind.SNAPSHOT : any(rescales, random);
        var plan = KillPlan.unbroken(operation, random.nextBoolean());
        var unbroken = KillRun.of(plan);
        int leader = unbroken.leader();
        var victim = "n" + (random.nextBoolean() ? leader : any(plan.workers(leader), random));
        var away = random.nextBoolean() ? SHORT : LONG;
        var killed = KillRun.of(plan.killing(victim, any(unbroken.boundaries(victim), random), away));
        assertThat(killed.outcome()).isNotNull(); // outcome() checks the answer against the decisions
    }

    private static <T> T any(List<T> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a one-line description of each failed run. */
    List<String> failures() {
        return failures;
    }

    /** Returns how often each outcome occurred when a node was killed. */
    Map<String, EnumMap<KillOutcome, Integer>> table() {
        return table;
    }

    int kills() {
        return kills;
    }

    private void sweep(KillPlan plan) {
        if (failures.size() >= MAX_FAILURES) {
            return;
        }
        KillRun unbroken;
        try {
            unbroken = KillRun.of(plan);
            assertThat(unbroken.outcome()).isEqualTo(KillOutcome.SAME_LEADER);
        } catch (AssertionError failure) {
            failures.add(plan + ": " + failure.getMessage());
            return;
        }
        List<Victim> victims = new ArrayList<>();
        for (int node = 0; node < KillPlan.NODES; node++) {
            var role = plan.role(node, unbroken.leader());
            if (!role.isEmpty()) {
                for (var away : List.of(SHORT, LONG)) {
                    var boundaries = unbroken.boundaries("n" + node);
                    int step = node == unbroken.leader() ? Math.max(1, stride / LEADER_SHARE) : stride;
                    for (int i = (kills + victims.size()) % step; i < boundaries.size(); i += step) {
                        victims.add(new Victim(plan.killing("n" + node, boundaries.get(i), away), role));
                    }
                }
            }
        }
        kills += victims.size();
        System.out.printf(
                "%s, with the leader %s: trying %d kills%n",
                plan.operation(), plan.isLeaderAtWork() ? "as a worker" : "idle", victims.size());
        victims.parallelStream().forEach(victim -> kill(victim.plan, victim.role));
    }

    private void kill(KillPlan plan, String role) {
        synchronized (this) {
            if (failures.size() >= MAX_FAILURES) {
                return;
            }
        }
        try {
            var outcome = KillRun.of(plan).outcome();
            var row = plan.operation() + ", " + role + ", for " + plan.away().toMillis() + " ms";
            synchronized (this) {
                table.computeIfAbsent(row, absent -> new EnumMap<>(KillOutcome.class))
                        .merge(outcome, 1, Integer::sum);
            }
        } catch (AssertionError failure) {
            synchronized (this) {
                failures.add(plan + ": " + failure.getMessage());
            }
        }
    }

    /** Formats the table, with a line for each operation, victim and downtime. */
    @Override
    public String toString() {
        return table.entrySet().stream()
                .map(row -> "%-48s %s%n"
                        .formatted(
                                row.getKey(),
                                row.getValue().entrySet().stream()
                                        .map(count -> count.getValue() + " " + count.getKey())
                                        .collect(Collectors.joining(", "))))
                .collect(Collectors.joining());
    }
}
