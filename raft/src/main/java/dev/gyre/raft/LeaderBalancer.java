package dev.gyre.raft;

import dev.gyre.core.Timer;
import dev.gyre.raft.core.RoleName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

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
    private TreeSet<String> alive = new TreeSet<>();

    /** The nodes among which the lead was found even, if no group has changed its leader since. Counting touches all groups, so idle ones are not counted again. */
    private @Nullable Set<String> evenAmong;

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
        alive.add(node);
    }

    void leadershipChanged() {
        evenAmong = null;
    }

    private void look() {
        timer.reset(EVERY);
        var nodes = alive;
        alive = new TreeSet<>();
        if (!nodes.equals(evenAmong)) {
            evenAmong = balance(nodes) ? nodes : null;
        }
    }

    /** Hands over some groups if this node leads too many. Returns whether there was no need. */
    private boolean balance(Set<String> nodes) {
        int difference = Math.max(2, groups.size() / GROUPS_A_DIFFERENCE);
        if (leaderless() > difference) {
            return false; // elections go first
        }
        var leads = new TreeMap<String, Integer>();
        List<Group<?>> own = new ArrayList<>();
        for (var node : part.node().nodeIds()) {
            if (nodes.contains(node)) {
                leads.put(node, 0);
            }
        }
        for (var group : groups) {
            if (group.isRunning()) {
                var leadership = group.loaded().leadership;
                leadership.leader().ifPresent(leader -> leads.computeIfPresent(leader, (node, count) -> count + 1));
                if (leadership.role() == RoleName.LEADER) {
                    own.add(group);
                }
            }
        }
        BooleanSupplier isEven = () -> leads.isEmpty() || own.size() - Collections.min(leads.values()) <= difference;
        boolean wasEven = isEven.getAsBoolean();
        int left = Math.max(1, groups.size() / GROUPS_A_LOOK);
        for (int i = own.size() - 1; i >= 0 && left > 0 && !isEven.getAsBoolean(); i--) {
            var least = Collections.min(leads.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            if (hasCaughtUp(own.get(i), least)) {
                own.get(i).transferLeadership(least);
                leads.merge(least, 2, Integer::sum); // one more there, and one less here
                left--;
            }
        }
        return wasEven;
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
}
