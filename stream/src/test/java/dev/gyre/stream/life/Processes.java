package dev.gyre.stream.life;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.link.LinkFrame;
import dev.gyre.core.link.LinkSettings;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.Job;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.node.Deployment;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.transport.TransportMode;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The processes of a simulated job: how many run, and which version of the program. The simulation always has the
 * maximum number of nodes, and the surplus ones take no part in the job.
 */
final class Processes {
    private static final Duration MILLISECOND = Duration.ofMillis(1);

    /** Link settings whose items fit all states except the large ones. */
    private static final LinkSettings LINKS = new LinkSettings(
            new LinkFrame.Sizes(16_000, 16_000, 8000),
            32_000,
            32_000,
            32_000,
            MILLISECOND.multipliedBy(200).toNanos(),
            MILLISECOND.multipliedBy(20).toNanos(),
            MILLISECOND.multipliedBy(200).toNanos(),
            MILLISECOND.multipliedBy(100).toNanos(),
            MILLISECOND.multipliedBy(400).toNanos(),
            MILLISECOND.multipliedBy(800).toNanos(),
            MILLISECOND.multipliedBy(60).toNanos(),
            MILLISECOND.multipliedBy(2).toNanos());

    private final Life life;
    private final World world;
    private final Deployments deployments;
    /** The jobs that have been built, by the number of their version. */
    private final Map<Integer, Job> jobs = new TreeMap<>();

    private int nodes;
    private int workers;
    private int layout;

    Processes(Life life, World world, Deployments deployments) {
        this.deployments = deployments;
        this.life = life;
        this.world = world;
        this.nodes = life.nodes();
        this.workers = life.workers();
    }

    /** Sets the numbers of nodes and workers for the next start. */
    void resize(int newNodes, int newWorkers) {
        nodes = newNodes;
        workers = newWorkers;
    }

    /** Selects another layout of {@link LifeJob} for the next start. */
    void upgrade() {
        layout = (layout + 1) % LifeJob.VERSIONS.size();
    }

    int workers() {
        return workers;
    }

    /** Returns the numbers of the nodes that take part in the job. */
    List<Integer> present() {
        return IntStream.range(0, nodes).boxed().toList();
    }

    static String name(int node) {
        return "n" + node;
    }

    void crashAll(SimulationRun<JobMessage> run) {
        run.nodeIds().forEach(node -> run.inject(new Fault.Crash(node)));
    }

    void startAll(SimulationRun<JobMessage> run) {
        present().forEach(node -> run.inject(new Fault.Restart(name(node))));
    }

    /** Creates the service for a node that starts now. */
    Service<JobMessage, JobNode.Signal> start(NodeContext<JobMessage, JobNode.Signal> node) {
        int index = node.nodeIds().indexOf(node.nodeId());
        return index < nodes
                ? new JobNode(amongPresent(node), settings(deployments.installedAt(index)))
                : (event, network) -> {};
    }

    /** Returns a context that lists only the nodes that take part in the job. */
    @SuppressWarnings("unchecked") // of the same interface
    private NodeContext<JobMessage, JobNode.Signal> amongPresent(NodeContext<JobMessage, JobNode.Signal> node) {
        var ids = List.copyOf(node.nodeIds().subList(0, nodes));
        return (NodeContext<JobMessage, JobNode.Signal>) Proxy.newProxyInstance(
                Processes.class.getClassLoader(),
                new Class<?>[] {NodeContext.class},
                (proxy, method, arguments) ->
                        method.getName().equals("nodeIds") ? ids : method.invoke(node, arguments));
    }

    private JobNodeSettings settings(Version version) {
        var job = life.isChanging()
                ? jobs.computeIfAbsent(version.number(), number -> ReadingsJob.build(version, world))
                : LifeJob.VERSIONS.get(layout);
        var control = new ControlSettings(
                workers,
                MILLISECOND.multipliedBy(400),
                MILLISECOND.multipliedBy(100),
                Optional.of(MILLISECOND.multipliedBy(life.snapshotMillis())).filter(Duration::isPositive),
                MILLISECOND.multipliedBy(2000),
                MILLISECOND.multipliedBy(2000),
                MILLISECOND.multipliedBy(50),
                2);
        return new JobNodeSettings(
                job.plan(),
                job.types(),
                control,
                Timing.defaults(),
                true,
                life.isOneProcess() ? 1 : life.controllers(),
                SnapshotStores.of(world.snapshots.store(Runnable::run)),
                () -> {},
                new Watcher(version, deployments),
                life.isLinked()
                        ? TransportMode.OverLinks.asBytes(LINKS, job.plan(), job.types())
                        : new TransportMode.Direct(),
                JobNodeSettings.PORTION_BYTES,
                life.isOneProcess() ? Deployment.LOCAL : Deployment.CLUSTER,
                JobNodeSettings.RESTARTS);
    }

    /** A watcher that reports refusals, and fails the run on any other failure that the test did not inject. */
    private record Watcher(Version version, Deployments deployments) implements JobNodeSettings.Watcher {
        @Override
        public void failed(RuntimeException failure) {
            if (has(failure, World.OnPurpose.class)) {
                return;
            }
            if (!has(failure, PermanentFailure.class)) {
                throw new AssertionError("a worker cannot go on: " + failure, failure);
            }
            deployments.refused(version, failure);
        }

        private static boolean has(Throwable failure, Class<?> type) {
            return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                    .anyMatch(type::isInstance);
        }
    }
}
