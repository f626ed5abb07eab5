package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobControl;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.MembershipAdminMessage;
import dev.gyre.stream.node.NodeHandle;
import dev.gyre.testsupport.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * An operator's actions on a simulated cluster of three nodes. The steps run in virtual time, each after a pause, and
 * see the status that the nodes reported just before.
 */
final class ClusterScript {
    static final List<String> NODES = List.of("n0", "n1", "n2");

    /** Long enough for an election, a recovery and a snapshot. */
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private static final Duration STATUS_LEAD = Duration.ofMillis(100);

    private final JobSettings settings;
    private final Machines machines = new Machines();
    private int machineCount = NODES.size();
    private final Map<Duration, Step> steps = new TreeMap<>();
    private Duration length = Duration.ZERO;

    sealed interface Nothing {
        record None() implements Nothing {}
    }

    interface Step {
        void run(Cluster cluster) throws IOException;
    }

    /** Creates a script for nodes that start with the job that {@code programOfNode} returns for their id. */
    ClusterScript(int workers, Function<String, Job> programOfNode) {
        this.settings = JobSettings.workers(workers).withSnapshotInterval(Duration.ofMillis(500));
        NODES.forEach(node -> machines.install(
                node, new Machines.Installation(programOfNode.apply(node), settings, NODES, List.of())));
    }

    /** Adds the machines {@code n3} and {@code n4}, which run nothing and which the nodes do not know. */
    ClusterScript withEmptyMachines() {
        machineCount = NODES.size() + 2;
        return this;
    }

    ClusterScript then(Step step) {
        return after(PAUSE, step);
    }

    ClusterScript after(Duration pause, Step step) {
        length = length.plus(pause);
        steps.put(length, step);
        return this;
    }

    void play() {
        var played = new ArrayList<Step>();
        Simulation.of(Machines.Command.class, machines::boot)
                .nodes(machineCount)
                .latency(Latency.exponential(Duration.ofMillis(2)))
                .faults(FaultPlan.NONE)
                .chaos(length.plus(STATUS_LEAD))
                .settle(Duration.ZERO)
                .run(
                        Seeds.fixed(),
                        run -> steps.forEach((at, step) -> {
                            var cluster = new Cluster(run);
                            run.after(at.minus(STATUS_LEAD), cluster::askForStatus);
                            run.after(at, () -> {
                                cluster.perform(step);
                                played.add(step);
                            });
                        }));
        assertThat(played).hasSameSizeAs(steps.values());
    }

    /** The cluster at one step. */
    final class Cluster {
        private final SimulationRun<Machines.Command> run;
        private final Map<String, JobControl.JobStatusOk> statuses = new TreeMap<>();

        private Cluster(SimulationRun<Machines.Command> run) {
            this.run = run;
        }

        private void askForStatus() {
            run.nodeIds()
                    .forEach(node -> run.client(JobControl.class)
                            .call(node, new JobControl.JobStatus(), STATUS_LEAD)
                            .whenDone(outcome -> {
                                if (outcome instanceof Outcome.Ok<JobControl>(JobControl.JobStatusOk status)) {
                                    statuses.put(node, status);
                                }
                            }));
        }

        private void perform(Step step) {
            try {
                step.run(this);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        JobControl.JobStatusOk status(String node) {
            return Objects.requireNonNull(statuses.get(node), node + " has not answered");
        }

        /** Returns the status at the leader. */
        JobControl.JobStatusOk status() {
            var any = statuses.values().iterator().next();
            return status(Objects.requireNonNull(any.leader(), "there is no leader"));
        }

        /** Returns the leader's findings with their codes, one per line. */
        String notices() {
            return Objects.requireNonNull(status().findings()).stream()
                    .map(Problem::toString)
                    .collect(Collectors.joining("\n"));
        }

        void stop(String node) {
            run.inject(new Fault.Crash(node));
        }

        void restart(String node, Job job) {
            machines.install(node, machines.installation(node).with(job));
            Machines.reboot(run, node);
        }

        /** Starts a node with other peers or arguments. */
        void start(String node, Job job, List<String> peers, String... arguments) {
            machines.install(node, new Machines.Installation(job, settings, peers, List.of(arguments)));
            Machines.reboot(run, node);
        }

        void loseDisk(String node) {
            machines.wipe(node);
            Machines.reboot(run, node);
        }

        void drain(String node) {
            run.client().call(node, new Machines.Command.Drain(), PAUSE);
        }

        Promise<Machines.Command> shutDown(String node) {
            return Machines.shutDown(run, node);
        }

        /** Shuts a node down gracefully, and starts it with {@code job}. */
        void replaceProgram(String node, Job job, String... arguments) {
            Machines.shutDown(run, node).whenDone(outcome -> start(node, job, NODES, arguments));
        }

        void send(String node, MembershipAdminMessage request) {
            run.client(MembershipAdminMessage.class).call(node, request, PAUSE);
        }

        /** Sends a message from a member to the leader. */
        void relay(MembershipAdminMessage message) {
            var leader = Objects.requireNonNull(status().leader());
            run.client().call("n0", new Machines.Command.Relay(leader, message), PAUSE);
        }

        void send(String node, JobControl request) {
            run.client(JobControl.class).call(node, request, PAUSE);
        }

        /** Sends a request, and waits for as long as a client of the job would. */
        Promise<JobMessage> ask(String node, Request request) {
            return run.client(JobMessage.class).call(node, new JobMessage.Asked(request), NodeHandle.TIMEOUT);
        }

        /** Returns the codes of the findings at a node. */
        List<String> codes(String node) {
            return Objects.requireNonNull(status(node).findings()).stream()
                    .map(Problem::code)
                    .toList();
        }

        void restartAll(Job job) {
            NODES.forEach(node -> restart(node, job));
        }

        void send(JobControl request) {
            run.client(JobControl.class).call("n2", request, PAUSE);
        }

        void send(JobMessage request) {
            run.client(JobMessage.class).call("n2", request, PAUSE);
        }
    }
}
