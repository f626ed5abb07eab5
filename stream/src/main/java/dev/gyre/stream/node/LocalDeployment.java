package dev.gyre.stream.node;

import dev.gyre.core.Farewell;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.Membership;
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
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * The deployment of nodes that start and stop together. A job may be started on a different number of them than in its
 * previous run. The log still has the old members then, so the leader adds the new nodes and removes those that are
 * gone.
 *
 * <p>It also stores the number of workers that the job was started with. If the next start names a different number,
 * that number applies. If it names the same, the job keeps the workers that it had, so that a rescale survives a
 * restart.
 */
final class LocalDeployment implements Deployment {
    /** The file in the node's storage that holds the configured number of workers, as four bytes. */
    private static final String FILE = "workers";

    private final NodeContext<?, ?> node;
    private final JobNodeSettings settings;
    private final ControlState state;
    private boolean isStored;

    LocalDeployment(NodeContext<?, ?> node, JobNodeSettings settings, ControlState state) {
        this.node = node;
        this.settings = settings;
        this.state = state;
    }

    /** Returns the number of workers that the previous start configured, or 0 if it is not stored. */
    private int previousWorkers() {
        if (!settings.isDurable() || !node.storage().list().contains(FILE)) {
            return 0;
        }
        var bytes = ByteBuffer.allocate(Integer.BYTES);
        try (var file = node.storage().open(FILE)) {
            return file.read(0, bytes) == Integer.BYTES ? bytes.getInt(0) : 0;
        }
    }

    /** Stores the configured number of workers when the first generation of this run starts, which has applied it. */
    @Override
    public void decidedAsLeader(Decision decision) {
        if (isStored || !settings.isDurable() || !(decision instanceof Decision.GenerationStarted)) {
            return;
        }
        isStored = true;
        var bytes =
                ByteBuffer.allocate(Integer.BYTES).putInt(0, settings.control().workersToBegin());
        var file = node.storage().open(FILE);
        file.write(0, bytes);
        // If the write is lost, the next start simply applies its configured number.
        Promise.all(List.of(file.sync(), node.storage().sync())).whenDone(synced -> file.close());
    }

    /** Proposes that exactly the current nodes be members. Call this repeatedly until they are. */
    @Override
    public void reconcileMembers(RaftService<?> raft) {
        if (!raft.isRunning()) {
            return;
        }
        var members = raft.status().core().membership();
        var learners = new ArrayList<>(node.nodeIds());
        learners.removeAll(members.voters());
        var wanted = new Membership(members.voters(), members.outgoing(), learners);
        if (!wanted.equals(members)) {
            raft.changeMembership(wanted); // refused while an earlier change is uncommitted
        }
    }

    @Override
    public List<String> nodes() {
        return node.nodeIds();
    }

    @Override
    public int workerId() {
        return nodes().indexOf(node.nodeId());
    }

    @Override
    public Optional<Together> together() {
        int configured = settings.control().workersToBegin();
        return Optional.of(
                new Together(nodes().size(), Optional.of(configured).filter(named -> named != previousWorkers())));
    }

    @Override
    public RaftOptions<ControlEntry> adapt(RaftOptions<ControlEntry> options) {
        return options; // the nodes never lose their disks separately, so empty disks need no admission
    }

    @Override
    public void shareMembers(RaftService<?> raft, Coordinator coordinator) {}

    @Override
    public void watchLeader(String leader, RaftService<?> raft) {}

    @Override
    public boolean hearsLeader() {
        return true;
    }

    @Override
    public void handOverIfOutdated(RaftService<?> raft) {}

    @Override
    public Optional<Problem> isolation(WorkerProgress worker) {
        return Optional.empty();
    }

    @Override
    public void updateReadiness(WorkerProgress worker) {}

    @Override
    public void drainAtShutdown(RaftGroups<?> groups, Farewell drain) {}

    @Override
    public String adviceOnUnknownNode() {
        return "specify some of " + nodes();
    }

    @Override
    public Optional<SharedFolders.Input> folderToCompare(Source<?> source) {
        return Optional.empty();
    }

    @Override
    public Optional<SharedFolders.Output> folderToMark(Sink<?> sink) {
        return Optional.empty();
    }

    @Override
    public boolean asksSources() {
        return state.lister().equals(Optional.of(workerId())); // the nodes share the source objects
    }

    @Override
    public boolean mayRegainSnapshots() {
        return false;
    }

    @Override
    public boolean allowsAnyServer() {
        return true;
    }

    @Override
    public Optional<MetricsBoard> sharedBoard() {
        return Optional.of(settings.watcher().metricsBoard());
    }

    @Override
    public JobLog jobLog(Logger logger) {
        return new JobLog(logger, node.nodeId(), this::nodes, state, true);
    }
}
