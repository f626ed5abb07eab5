package dev.gyre.raft;

import dev.gyre.core.Timer;
import dev.gyre.raft.core.RoleName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Spreads the lead of many groups over the nodes. Who leads is decided by chance, and a node that was started again would lead nothing, while the others have its work. So a node that leads more than its
 * part hands groups over (thesis §3.10), some at a time, to the one that leads least. Of few groups it moves none: whoever runs those may have chosen their leaders.
 */
final class LeaderBalancer {
    static final int GROUPS_MIN = 32;

    private static final Duration EVERY = Duration.ofMillis(500);

    /** Of all groups: each is without a leader for a moment, and the node has others to look after. */
    private static final int GROUPS_A_LOOK = 32;

    /** A difference of so much of all groups is left alone, or nodes that look at the same time would go on for ever. */
    private static final int GROUPS_A_DIFFERENCE = 16;

    private final GroupMultiplexer part;
    private final Collection<Group<?>> groups;
    private final Timer timer;
    /** Nodes that sent heartbeats, or answers to them, since the last look. */
    private final TreeMap<String, Boolean> alive = new TreeMap<>();

    LeaderBalancer(GroupMultiplexer part, Collection<Group<?>> groups) {
        this.part = part;
        this.groups = groups;
        this.timer = part.stoppedTimer(this::look);
    }

    /** One more group. */
    void added() {
        if (groups.size() == GROUPS_MIN) {
            timer.reset(EVERY);
        }
    }

    void heard(String node) {
        alive.put(node, true);
    }

    private void look() {
        timer.reset(EVERY);
        int difference = Math.max(2, groups.size() / GROUPS_A_DIFFERENCE);
        if (leaderless() > difference) {
            alive.clear();
            return; // elections go first
        }
        var leads = new TreeMap<String, Integer>();
        List<Group<?>> own = new ArrayList<>();
        for (var node : part.node().nodeIds()) {
            if (alive.containsKey(node)) {
                leads.put(node, 0);
            }
        }
        alive.clear();
        for (var group : groups) {
            if (group.isRunning()) {
                var leadership = group.loaded().leadership;
                leadership.leader().ifPresent(leader -> leads.computeIfPresent(leader, (node, count) -> count + 1));
                if (leadership.role() == RoleName.LEADER) {
                    own.add(group);
                }
            }
        }
        int left = Math.max(1, groups.size() / GROUPS_A_LOOK);
        for (int i = own.size() - 1; i >= 0 && left > 0; i--) {
            var least = least(leads);
            if (least.isEmpty() || own.size() - leads.getOrDefault(least, 0) <= difference) {
                return;
            }
            if (hasCaughtUp(own.get(i), least)) {
                own.get(i).transferLeadership(least);
                leads.merge(least, 2, Integer::sum); // one more there, and one less here
                left--;
            }
        }
    }

    private long leaderless() {
        return groups.stream()
                .filter(group ->
                        !group.isRunning() || group.loaded().leadership.leader().isEmpty())
                .count();
    }

    private static boolean hasCaughtUp(Group<?> group, String node) {
        var status = group.status().core();
        return status.membership().isVoter(node)
                && status.members().stream()
                        .anyMatch(member -> member.id().equals(node)
                                && member.matchIndex() == status.last().index());
    }

    private static String least(SortedMap<String, Integer> leads) {
        var least = "";
        for (var node : leads.keySet()) {
            if (least.isEmpty() || leads.getOrDefault(node, 0) < leads.getOrDefault(least, 0)) {
                least = node;
            }
        }
        return least;
    }
}
