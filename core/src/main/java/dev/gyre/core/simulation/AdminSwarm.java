package dev.gyre.core.simulation;

import dev.gyre.core.simulation.AdminFault.Shutdown;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Draws an {@link AdminPlan}. It names nodes in advance, on the assumption that every procedure succeeds, so that a
 * step keeps its meaning when the shrinker removes others.
 */
final class AdminSwarm {
    /** The average number of procedures that are drawn for a run. */
    private static final int PROCEDURES = 10;

    /** A cluster grows to at least this size: the smallest in which newcomers can outvote a minority of founders. */
    private static final int GROWN_SIZE = 5;

    private final List<String> founders;
    private final RandomGenerator random;

    /** The voters that are never removed. */
    private final List<String> kept;

    private final int maxVoters;

    /** The expected voters, the longest-serving one first. */
    private final List<String> voters;

    /** The names that a new node can take: unused ones first, then those of removed nodes. */
    private final ArrayDeque<String> freeNames;

    private final List<AdminPlan.Step> steps = new ArrayList<>();
    private long atNanos;

    private AdminSwarm(String role, List<String> founders, boolean isCalled, RandomGenerator random) {
        this.kept = founders.subList(0, isCalled ? 1 : 0);
        this.founders = founders;
        this.random = random;
        this.maxVoters = maxVoters(founders);
        this.voters = new ArrayList<>(founders);
        this.freeNames = new ArrayDeque<>(spareNames(role, founders));
    }

    private static int maxVoters(List<String> founders) {
        return Math.max(GROWN_SIZE, founders.size() + 2);
    }

    /**
     * Returns the names that a drawn plan may give to new nodes: enough to replace a member of a full-grown cluster.
     */
    static List<String> spareNames(String role, List<String> founders) {
        return IntStream.rangeClosed(founders.size(), maxVoters(founders))
                .mapToObj(number -> role + number)
                .toList();
    }

    /**
     * Draws a plan in which each allowed kind takes part with a probability of two thirds.
     *
     * @param isCalled whether other roles may call this one. They know only its founders, so the first of those stays a member
     */
    static AdminPlan draw(
            Set<AdminKind> allowed,
            String role,
            List<String> founders,
            boolean isCalled,
            Duration chaos,
            RandomGenerator random) {
        var kinds = new ArrayList<AdminKind>();
        for (var kind : AdminKind.values()) {
            boolean isNeeded = kind == AdminKind.GROW && founders.size() == 1;
            if ((random.nextInt(3) > 0 || isNeeded) && allowed.contains(kind)) {
                kinds.add(kind);
            }
        }
        return new AdminSwarm(role, founders, isCalled, random).draw(kinds, chaos.toNanos());
    }

    private AdminPlan draw(List<AdminKind> kinds, long chaosNanos) {
        long gap = Math.max(1, chaosNanos / PROCEDURES);
        // Bounds the number of steps.
        long minGap = Math.max(1, gap / 10);
        atNanos = random.nextLong(gap);
        if (kinds.contains(AdminKind.GROW) && random.nextBoolean()) {
            // Otherwise few runs would have a large cluster whose founders are all still members.
            while (voters.size() < maxVoters) {
                add(freeNames.remove());
            }
        }
        for (; atNanos < chaosNanos; atNanos += minGap + random.nextLong(2 * gap)) {
            var possible = kinds.stream().filter(this::isPossible).toList();
            if (!possible.isEmpty()) {
                plan(any(possible));
            }
        }
        return new AdminPlan(steps);
    }

    private boolean isPossible(AdminKind kind) {
        return switch (kind) {
            case GROW -> voters.size() < maxVoters;
            case REPLACE -> !removable().isEmpty();
            case SHRINK, REJOIN, WIPE -> voters.size() > 1;
            case WIPE_IN_OUTAGE -> voters.size() > 2;
            // With an even number of voters, a removal also lowers the quorum.
            case MISTAKEN_REMOVAL -> voters.size() > 2 && voters.size() % 2 == 1;
        };
    }

    private void plan(AdminKind kind) {
        switch (kind) {
            case GROW -> {
                add(freeNames.remove());
                if (voters.size() % 2 == 0 && voters.size() < maxVoters && random.nextBoolean()) {
                    add(freeNames.remove());
                }
            }
            case SHRINK -> freeNames.add(remove(any(removable())));
            case REPLACE -> replace(any(removable()));
            case REJOIN -> add(remove(any(removable())));
            case WIPE -> step(new AdminFault.Wipe(any(voters)));
            case WIPE_IN_OUTAGE -> {
                var victims = victims();
                step(new AdminFault.WipeInOutage(victims.getFirst(), victims.subList(1, victims.size())));
            }
            case MISTAKEN_REMOVAL -> {
                var victims = victims();
                if (kept.contains(victims.getFirst())) {
                    Collections.swap(victims, 0, 1);
                }
                step(new AdminFault.MistakenRemoval(victims.getFirst(), victims.subList(1, victims.size())));
            }
        }
    }

    private List<String> removable() {
        return voters.stream().filter(voter -> !kept.contains(voter)).toList();
    }

    private void replace(String old) {
        if (voters.size() == 1 || random.nextBoolean()) {
            add(freeNames.remove());
            remove(old);
        } else {
            remove(old);
            add(freeNames.remove());
        }
        freeNames.add(old);
    }

    private void add(String node) {
        var peers = switch (random.nextInt(3)) {
            case 0 -> voters;
            case 1 -> founders;
            default -> List.of(any(voters));
        };
        var others = peers.stream().filter(peer -> !peer.equals(node)).sorted().toList();
        step(new AdminFault.Add(node, others, random.nextBoolean()));
        voters.add(node);
    }

    private String remove(String node) {
        step(new AdminFault.Remove(node, any(List.of(Shutdown.values()))));
        voters.remove(node);
        return node;
    }

    /**
     * Returns one voter followed by a largest minority of the others. Half of the time they are the longest-serving
     * voters, which know each other from their peer lists and may know no other member.
     */
    private List<String> victims() {
        int count = 1 + (voters.size() - 1) / 2;
        var candidates = random.nextBoolean() ? voters.subList(0, count) : voters;
        var shuffled = new ArrayList<>(candidates);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, count);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void step(AdminFault fault) {
        steps.add(new AdminPlan.Step(Duration.ofNanos(atNanos), fault));
    }
}
