package dev.gyre.raft.shared;

import dev.gyre.core.Monitoring;
import dev.gyre.core.NodeContext;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.health.Health;
import dev.gyre.raft.wire.RaftWire;
import java.util.function.Supplier;

/**
 * The resources that a node provides to each of its groups. A group passes on only what each collaborator needs.
 *
 * @param isKnownElsewhere whether other nodes may have a log of the group for which these resources were made
 * @param followsDeletion whether this node has deleted a group of the same name since it started
 * @param clusterState whether the group may be founded
 * @param foundingRule returns the evidence that founding the group currently requires
 */
public record SharedResources(
        NodeContext<RaftWire, Runnable> node,
        EventLoop loop,
        Monitoring monitoring,
        Health health,
        GroupCensus census,
        PeerLiveness liveness,
        Outbox outbox,
        DelayedTasks delayedTasks,
        LogMemoryBudget memoryBudget,
        StateBudget stateBudget,
        DiskBudget diskBudget,
        FirstElectionScheduler firstElections,
        FoundingTerm foundingTerm,
        long nodeStartNanos,
        boolean isKnownElsewhere,
        boolean followsDeletion,
        ClusterState clusterState,
        Supplier<FoundingRule> foundingRule) {

    /**
     * Creates the resources of a node that is starting.
     *
     * @param flush runs at the end of a turn, after the groups have finished theirs
     */
    public static SharedResources create(NodeContext<RaftWire, Runnable> node, GroupCensus census, Runnable flush) {
        var loop = new EventLoop(node, flush);
        var network = node.network();
        var liveness = new PeerLiveness(loop, census, network::send);
        return new SharedResources(
                node,
                loop,
                node.monitoring(),
                Health.of(node),
                census,
                liveness,
                new Outbox(loop, census, liveness, network::send, new MessageSizeLimit(node.maxMessageBytes())),
                new DelayedTasks(loop),
                new LogMemoryBudget(node.memoryBytes()),
                new StateBudget(node.memoryBytes()),
                new DiskBudget(loop.nodeId(), node::storage, census, node.nowNanos()),
                new FirstElectionScheduler(census),
                new FoundingTerm(),
                node.nowNanos(),
                false,
                false,
                ClusterState.UNSTATED,
                FoundingRule.Majority::new);
    }

    /** Returns the resources for one group, with timers and meters that can be removed when the group is stopped. */
    public SharedResources forGroup(
            String group, boolean isKnown, boolean wasDeleted, ClusterState state, Supplier<FoundingRule> rule) {
        var own = monitoring.equals(Monitoring.NONE) ? monitoring : new GroupMonitoring(monitoring, group);
        return new SharedResources(
                node,
                loop.newScope(),
                own,
                health,
                census,
                liveness,
                outbox,
                delayedTasks,
                memoryBudget,
                stateBudget,
                diskBudget,
                firstElections,
                foundingTerm,
                nodeStartNanos,
                isKnown,
                wasDeleted,
                state,
                rule);
    }

    /** Returns whether anybody can ask if the node is ready: it is on a network, or in a simulation. */
    public boolean isProbed() {
        return !node.monitoring().equals(Monitoring.NONE) && !(node.monitoring() instanceof Health);
    }

    /** Returns whether the host exports meters. */
    public boolean isMetered() {
        return isProbed() && !(node.monitoring() instanceof SimulationHooks);
    }

    /** Removes the meters and the readiness of the group for which these resources were made. */
    public void withdrawMonitoring() {
        if (monitoring instanceof GroupMonitoring own) {
            own.withdraw();
        }
    }
}
