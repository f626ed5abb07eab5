package dev.gyre.raft;

import dev.gyre.core.StorageException;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The state that outlives the nodes of one run: the oracles of its groups, and counts of events. */
final class ServiceWorld {
    private final ServicePlan plan;
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, GroupOracle> oracles = new TreeMap<>();
    private final Map<String, GroupHost> hosts = new TreeMap<>();
    private final Map<String, Position> bestEnds = new TreeMap<>();
    /** The nodes whose last start failed. */
    private final Set<String> refused = new TreeSet<>();

    private final boolean rots;
    private String dead = "";
    private int lives;
    private long lastId;
    private long settledId = Long.MAX_VALUE;

    /**
     * Creates the state for a run.
     *
     * @param rots whether a disk may be damaged beyond repair, so that its node stays down
     */
    ServiceWorld(ServicePlan plan, boolean rots) {
        this.plan = plan;
        this.rots = rots;
        plan.groups()
                .forEach(
                        name -> oracles.put(name, new GroupOracle(name, plan.kind() == ServicePlan.Kind.CALM, counts)));
    }

    ServicePlan plan() {
        return plan;
    }

    GroupOracle oracle(String group) {
        var oracle = oracles.get(group);
        if (oracle == null) {
            throw new IllegalArgumentException("no group " + group);
        }
        return oracle;
    }

    /** Records a new incarnation of a node. */
    int born(String node, GroupHost host) {
        if (node.equals(dead)) {
            throw new StorageException(StorageException.Kind.FAILED, node + " is dead for good");
        }
        Optional.ofNullable(hosts.put(node, host)).ifPresent(this::recordEnds);
        refused.remove(node);
        count("lives");
        return ++lives;
    }

    void diesForGood(String node) {
        dead = node;
        Optional.ofNullable(hosts.remove(node)).ifPresent(this::recordEnds);
        refused.add(node);
        count("dead for good");
    }

    long nextId() {
        return ++lastId;
    }

    /** Records that all further requests must be served. */
    void settled() {
        settledId = lastId;
    }

    boolean isSettled() {
        return settledId != Long.MAX_VALUE;
    }

    /**
     * Records that a node has refused to start on its files. It takes no part until its next start, if there is one.
     */
    void refused(String node) {
        Optional.ofNullable(hosts.remove(node)).ifPresent(this::recordEnds);
        refused.add(node);
        count("refused to start");
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    Map<String, Long> counts() {
        return counts;
    }

    private List<HostView> living(String group) {
        return hosts.values().stream().map(host -> host.view(group)).toList();
    }

    /**
     * Returns whether most nodes of a group have lost entries that no other node has. Those may have been acknowledged,
     * so the nodes wait and report it. That is correct only in runs with bit rot.
     */
    boolean isBeyondRepair(String group) {
        if (!rots || leader(group).isPresent()) {
            return false;
        }
        long lacking = hosts.values().stream()
                .map(host -> host.raft(group))
                .filter(raft -> raft.lacksUpTo().index() > 0 && !raft.problems().isEmpty())
                .count();
        // What one has lost may be on the dead one alone; and one that never got a log cannot tell that from a lost
        // one.
        long waiting = hosts.values().stream()
                .filter(host -> !host.raft(group).problems().isEmpty())
                .count();
        if (!dead.isEmpty() && waiting + refused.size() > 1) {
            count("groups without a whole quorum");
            return true;
        }
        if (lacking > hosts.size() / 2 && !hasIntactCopy(group)) {
            count("groups beyond repair");
            return true;
        }
        return false;
    }

    /**
     * Returns whether an undamaged node has the best log that any node has written. This does not rely on what the
     * damaged nodes believe that they have lost, because an excessive belief is a bug.
     */
    private boolean hasIntactCopy(String group) {
        var best = bestEnds.getOrDefault(group, Position.START);
        return hosts.values().stream()
                .map(host -> host.raft(group))
                .filter(raft -> raft.isRunning() && raft.problems().isEmpty())
                .anyMatch(raft -> raft.status().core().last().isAtLeastAsUpToDateAs(best));
    }

    /** Records how far the logs of a node's incarnation have reached, before the next one replaces it. */
    private void recordEnds(GroupHost host) {
        for (var group : plan.groups()) {
            if (host.has(group) && host.raft(group).isRunning()) {
                bestEnds.merge(
                        group,
                        host.raft(group).status().core().last(),
                        (one, other) -> one.isAtLeastAsUpToDateAs(other) ? one : other);
            }
        }
    }

    // ---- at last

    /** Returns the status of the group's leader with the highest term, among the latest incarnations of the nodes. */
    Optional<Status> leader(String group) {
        return hosts.values().stream()
                .map(host -> host.raft(group))
                .filter(RaftService::isRunning)
                .map(raft -> raft.status().core())
                .filter(core -> core.leadership().role() == RoleName.LEADER)
                .max(Comparator.comparingLong(core -> core.leadership().term()));
    }

    /** Returns the members according to the group's latest leader. */
    List<String> members(String group) {
        var leader = leader(group).orElseThrow(() -> new OracleViolation(group + " has no leader: " + describe(group)));
        if (leader.membership().isJoint()) {
            throw new OracleViolation(group + " stays joint: " + leader.membership());
        }
        return leader.membership().all();
    }

    private List<String> describe(String group) {
        return hosts.values().stream()
                .map(host -> host.raft(group))
                .filter(RaftService::isRunning)
                .map(raft -> raft.status().core() + " " + raft.problems())
                .toList();
    }

    /** Checks that, after the faults, the members agree, no request is open, and every log has been compacted. */
    void requireHealed(String group) {
        if (!rots && !refused.isEmpty()) {
            throw new OracleViolation(refused + " do not start");
        }
        oracle(group).requireNoneOpen(living(group));
        oracle(group).requireServed(settledId, plan.isForwarded() ? 0 : 1);
        var members = members(group);
        for (var member : members) {
            var host = hosts.get(member);
            if (host != null) {
                oracle(group).requireConverged(host.view(group));
            }
        }
        hosts.forEach((node, host) -> {
            var status = host.raft(group).status();
            var counted = status.counts();
            counts.merge("forwarded in last lives", counted.forwarded(), Long::sum);
            counts.merge("snapshots taken in last lives", counted.snapshotsTaken(), Long::sum);
            // The readiness check repeats a read of its own, which may be under way at this instant.
            if (status.openProposals() != 0 || status.waitingReads() > 1 || host.view(group).openReads != 0) {
                throw new OracleViolation(group + " at " + node + ": something stays open: " + status);
            }
            if (members.contains(node) && status.core().logBytes() > plan.logBytesMax()) {
                throw new OracleViolation(group + " at " + node + ": nothing cuts the log: " + status);
            }
        });
    }
}
