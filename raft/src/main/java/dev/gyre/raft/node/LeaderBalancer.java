package dev.gyre.raft.node;

import dev.gyre.core.Timer;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.shared.GroupCensus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The balancer that spreads the leaders of many groups evenly over the nodes.
 *
 * <p>Elections are decided by chance, and a restarted node leads nothing while the others do its work. So a node that
 * leads more than its share transfers a few groups at a time (thesis §3.10) to the live voter that leads the fewest. It
 * does nothing below {@link GroupCensus#BALANCED_GROUPS} groups.
 */
final class LeaderBalancer {
    static final Duration INTERVAL = Duration.ofMillis(500);

    /** At most this part of all groups is transferred per interval, because each is leaderless for a moment. */
    private static final int TRANSFERS_DIVISOR = 32;

    /** An imbalance of this part of all groups is tolerated. Otherwise nodes that act simultaneously never converge. */
    private static final int TOLERANCE_DIVISOR = 16;

    /** The local replica of a group, as the balancer sees it. */
    interface Replica {
        Notice.LeadershipChanged leadership();

        /** Returns whether {@code target} is a voter that has the whole log. Called only on a leader. */
        boolean canTransferTo(String target);

        void transferTo(String target);
    }

    private final Supplier<List<String>> nodeIds;
    private final TreeMap<String, Replica> groups = new TreeMap<>();
    private final Timer timer;

    /** The nodes that have sent heartbeats or acknowledgements in this interval. */
    private TreeSet<String> alive = new TreeSet<>();

    /**
     * The nodes among which the leaders were last found balanced, or null if a leader has changed since. It saves an
     * idle node from scanning all its groups.
     */
    private @Nullable Set<String> balancedAmong;

    LeaderBalancer(EventLoop loop, Supplier<List<String>> nodeIds) {
        this.nodeIds = nodeIds;
        this.timer = loop.stoppedTimer(this::check);
    }

    void add(String name, Replica group) {
        groups.put(name, group);
        if (groups.size() == GroupCensus.BALANCED_GROUPS) {
            timer.reset(INTERVAL);
        }
    }

    void remove(String name) {
        groups.remove(name);
        balancedAmong = null;
        if (groups.size() < GroupCensus.BALANCED_GROUPS) {
            timer.cancel();
        }
    }

    /** Records that {@code node} is alive. */
    void heard(String node) {
        alive.add(node);
    }

    /** Records that {@code node} is being drained, and must not be given any group. */
    void heardDraining(String node) {
        alive.remove(node);
    }

    /** Records that the leader of some group has changed. */
    void leadershipChanged() {
        balancedAmong = null;
    }

    private void check() {
        timer.reset(INTERVAL);
        var peers = alive;
        alive = new TreeSet<>();
        if (!peers.equals(balancedAmong)) {
            balancedAmong = balance(peers) ? peers : null;
        }
    }

    /** Transfers some groups if this node leads too many. Returns whether the leaders were already balanced. */
    private boolean balance(Set<String> peers) {
        int tolerance = Math.max(2, groups.size() / TOLERANCE_DIVISOR);
        if (countLeaderless() > tolerance) {
            return false; // let the elections finish first
        }
        var ledByPeer = new TreeMap<String, Integer>();
        for (var node : nodeIds.get()) {
            if (peers.contains(node)) {
                ledByPeer.put(node, 0);
            }
        }
        List<Replica> ledHere = new ArrayList<>();
        for (var group : groups.values()) {
            var leadership = group.leadership();
            leadership.leader().ifPresent(leader -> ledByPeer.computeIfPresent(leader, (node, count) -> count + 1));
            if (leadership.role() == RoleName.LEADER) {
                ledHere.add(group);
            }
        }
        boolean wasBalanced = ledByPeer.isEmpty() || ledHere.size() - Collections.min(ledByPeer.values()) <= tolerance;
        int transfersLeft = wasBalanced ? 0 : Math.max(1, groups.size() / TRANSFERS_DIVISOR);
        for (int i = ledHere.size() - 1; i >= 0 && transfersLeft > 0; i--) {
            var group = ledHere.get(i);
            // The node that leads the fewest may not be a member of this group.
            var target = ledByPeer.entrySet().stream()
                    .filter(peer -> ledHere.size() - peer.getValue() > tolerance && group.canTransferTo(peer.getKey()))
                    .min(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey);
            if (target.isPresent()) {
                group.transferTo(target.get());
                ledByPeer.merge(target.get(), 2, Integer::sum); // one more there and one less here
                transfersLeft--;
            }
        }
        return wasBalanced;
    }

    private long countLeaderless() {
        return groups.values().stream()
                .filter(group -> group.leadership().leader().isEmpty())
                .count();
    }
}
