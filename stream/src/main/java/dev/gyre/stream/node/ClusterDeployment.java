package dev.gyre.stream.node;

import dev.gyre.core.Farewell;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Coordinator;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.Together;
import dev.gyre.stream.io.SharedFolders;
import dev.gyre.stream.monitor.JobLog;
import dev.gyre.stream.monitor.MetricsBoard;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/** The deployment of nodes that start, stop and fail separately. The log keeps the numbers of their workers. */
final class ClusterDeployment implements Deployment {
    private static final Logger log = SafeLogger.of(ClusterDeployment.class);

    /** The time between two attempts to pass on the leadership, during each of which the job decides nothing. */
    private static final Duration HAND_OVER_PAUSE = Duration.ofSeconds(5);

    private final NodeContext<?, ?> node;
    private final ControlState state;
    private final LeaderWatch leaderWatch;
    private final Readiness readiness;
    private long handOverAtNanos;

    ClusterDeployment(NodeContext<?, ?> node, JobNodeSettings settings, ControlState state, String group) {
        this.node = node;
        this.state = state;
        this.leaderWatch = new LeaderWatch(
                node::nowNanos, settings.timing(), settings.control().heartbeatTimeout());
        this.readiness = new Readiness(node, group, state, leaderWatch);
        this.handOverAtNanos = node.nowNanos();
    }

    @Override
    public List<String> nodes() {
        return state.nodes();
    }

    @Override
    public int workerId() {
        return nodes().indexOf(node.nodeId());
    }

    @Override
    public Optional<Together> together() {
        return Optional.empty();
    }

    @Override
    public RaftOptions<ControlEntry> adapt(RaftOptions<ControlEntry> options) {
        return options.admitting();
    }

    @Override
    public void reconcileMembers(RaftService<?> raft) {
        // Only administrators change the members.
    }

    @Override
    public void shareMembers(RaftService<?> raft, Coordinator coordinator) {
        if (raft.isRunning()) {
            coordinator.setNodes(
                    node.nodeIds(), raft.status().core().membership().all());
        }
    }

    @Override
    public void decidedAsLeader(Decision decision) {}

    @Override
    public void watchLeader(String leader, RaftService<?> raft) {
        if (leader.equals(node.nodeId()) || raft.liveMembers().contains(leader)) {
            leaderWatch.heard();
        }
    }

    @Override
    public boolean hearsLeader() {
        return leaderWatch.hasQuorum();
    }

    @Override
    public Optional<Problem> isolation(WorkerProgress worker) {
        return readiness.isolation(worker);
    }

    @Override
    public void updateReadiness(WorkerProgress worker) {
        readiness.update(worker);
    }

    @Override
    public void drainAtShutdown(RaftGroups<?> groups, Farewell drain) {
        groups.beforeShutdown(drain);
    }

    @Override
    public String adviceOnUnknownNode() {
        return "add it with add_node, or specify some of " + nodes();
    }

    @Override
    public Optional<SharedFolders.Input> folderToCompare(Source<?> source) {
        return SharedFolders.input(source);
    }

    @Override
    public Optional<SharedFolders.Output> folderToMark(Sink<?> sink) {
        return SharedFolders.output(sink);
    }

    @Override
    public boolean asksSources() {
        return true;
    }

    @Override
    public boolean mayRegainSnapshots() {
        return true; // the folder may be on a file server that will be mounted again
    }

    @Override
    public boolean allowsAnyServer() {
        return false;
    }

    @Override
    public Optional<MetricsBoard> sharedBoard() {
        return Optional.empty();
    }

    @Override
    public JobLog jobLog(Logger logger) {
        return new JobLog(logger, node.nodeId(), this::nodes, state, false);
    }

    @Override
    public void handOverIfOutdated(RaftService<?> raft) {
        // Only the nodes of a new program may have the credentials for its bucket.
        if (state.hasCurrentProgram(workerId()) || node.nowNanos() - handOverAtNanos < 0) {
            return;
        }
        handOverAtNanos = node.nowNanos() + HAND_OVER_PAUSE.toNanos();
        state.alive().stream()
                .filter(state::hasCurrentProgram)
                .filter(worker -> worker < nodes().size())
                .map(nodes()::get)
                .filter(id -> raft.liveMembers().contains(id))
                .filter(raft.status().core().membership()::isVoter)
                .findFirst()
                .ifPresent(successor -> raft.transferLeadership(successor)
                        .whenDone(outcome -> log.info(
                                "{}: passing the leadership to {}, which runs the job's program: {}",
                                node.nodeId(),
                                successor,
                                outcome)));
    }
}
