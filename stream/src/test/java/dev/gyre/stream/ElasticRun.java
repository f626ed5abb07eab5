package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Administration;
import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.Machines.Installation;
import dev.gyre.stream.node.JobControl;
import dev.gyre.stream.node.MembershipAdminMessage;
import dev.gyre.testsupport.FaultMix;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulation of a cluster whose operator keeps adding, draining, replacing, removing and upgrading nodes, and rescaling
 * the job. The committed output must equal that of an undisturbed run. Without faults, the operator's work must cost no
 * recovery: a generation ends only when the program changes.
 */
final class ElasticRun {
    /** The seeds up to this one, from which quick builds draw, have half as long a chaos phase as the later ones. */
    private static final long LAST_SHORT_SEED = 100;

    /** The operator may have to finish a rolling upgrade. A run ends as soon as the job is complete. */
    private static final Duration SETTLE = Duration.ofSeconds(90);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final int MACHINES = 6;

    /** The new nodes sort before and between these, so their numbers cannot follow from their names. */
    private static final List<String> FOUNDERS = List.of("n1", "n3", "n4");

    private static final JobSettings SETTINGS = JobSettings.workers(3).withSnapshotInterval(Duration.ofMillis(700));

    private final Machines machines = new Machines();
    private final Duration chaos;
    private final JobWorld world;
    private final List<String> members = new ArrayList<>(FOUNDERS);
    private final List<String> unused = new ArrayList<>(List.of("n0", "n2", "n5"));

    /** The steps of the operator's current procedure. Each runs its argument when it is done. */
    private final ArrayDeque<Consumer<Runnable>> steps = new ArrayDeque<>();

    private int release;
    private JobControl.@Nullable JobStatusOk completed;
    private JobControl.@Nullable JobStatusOk latest;

    private ElasticRun(long seed) {
        int seconds = seed <= LAST_SHORT_SEED ? 5 : 10;
        this.chaos = Duration.ofSeconds(seconds);
        this.world = new JobWorld(15L * seconds, 350); // the input lasts a little longer than the chaos
    }

    /** Runs one seed, and adds what has happened in it to {@code counts}. */
    static void run(long seed, List<String> faults, Map<String, Long> counts) {
        run(seed, simulation -> simulation.nemesis(faults.toArray(String[]::new)), faults.isEmpty(), counts);
    }

    static void runUnderNemesis(long seed) {
        run(seed, simulation -> simulation.nemesis(FaultMix.of(seed).names()), false, new TreeMap<>());
    }

    private static void run(long seed, Consumer<Simulation<?, ?>> faults, boolean isCalm, Map<String, Long> counts) {
        var elastic = new ElasticRun(seed);
        NumbersJob.runIn(elastic.world);
        FOUNDERS.forEach(node ->
                elastic.machines.install(node, new Installation(NumbersJob.LEAN, SETTINGS, FOUNDERS, List.of())));
        var simulation = Simulation.of(Machines.Command.class, elastic.machines::boot)
                .nodes(MACHINES)
                .latency(Latency.exponential(Duration.ofMillis(1 + seed % 4)))
                .chaos(elastic.chaos)
                .settle(SETTLE);
        faults.accept(simulation);
        simulation.run(seed, run -> elastic.new Operator(run).begin());
        var last = Objects.requireNonNull(elastic.completed, () -> "the job is not complete: " + elastic.latest);
        JobAccount.check(elastic.world.shown, elastic.world.records);
        if (isCalm) {
            assertThat(last.generation()).as("generations").isLessThanOrEqualTo(1 + elastic.release);
        }
        elastic.world.counts.forEach((what, count) -> counts.merge(what, count, Long::sum));
        counts.merge("rescales", last.version() - last.generation(), Long::sum);
    }

    private final class Operator {
        private final SimulationRun<Machines.Command> run;
        private final SimulatedClient<JobControl> jobClient;
        private final SimulatedClient<MembershipAdminMessage> adminClient;

        Operator(SimulationRun<Machines.Command> run) {
            this.run = run;
            this.jobClient = run.client(JobControl.class);
            this.adminClient = run.client(MembershipAdminMessage.class);
        }

        void begin() {
            awaitFirstStart();
            run.after(chaos, this::awaitCompletion);
        }

        /** The first start needs all founders, so none may be removed before it. */
        private void awaitFirstStart() {
            run.after(
                    POLL_INTERVAL,
                    () -> jobClient
                            .call(any(members), new JobControl.JobStatus(), POLL_INTERVAL)
                            .whenDone(outcome -> {
                                if (outcome instanceof Outcome.Ok<JobControl>(JobControl.JobStatusOk status)
                                        && status.generation() > 0) {
                                    proceed();
                                } else {
                                    awaitFirstStart();
                                }
                            }));
        }

        private void proceed() {
            if (steps.isEmpty() && run.nowNanos() < chaos.toNanos()) {
                plan();
            }
            if (!steps.isEmpty()) {
                steps.remove()
                        .accept(() -> run.after(Duration.ofMillis(run.random().nextInt(300)), this::proceed));
            }
        }

        private String any(List<String> nodes) {
            return nodes.get(run.random().nextInt(nodes.size()));
        }

        private void plan() {
            var member = any(members);
            switch (run.random().nextInt(7)) {
                case 0 -> join();
                case 1 -> {
                    join();
                    remove(member);
                }
                case 2 -> remove(member);
                case 3 -> restart(member, machines.installation(member), "drains");
                case 4 -> {
                    release++;
                    for (var node : List.copyOf(members)) {
                        restart(node, current(machines.installation(node)), "upgraded nodes");
                    }
                }
                case 5 -> {
                    var installation = machines.installation(member);
                    restart(member, program(installation, NumbersJob.NARROW, "unfit"), "unfit programs");
                    restart(member, installation, "drains");
                }
                default ->
                    steps.add(done -> jobClient
                            .call(
                                    member,
                                    new JobControl.Rescale(1 + run.random().nextInt(members.size())),
                                    TIMEOUT)
                            .whenDone(outcome -> done.run()));
            }
        }

        private Installation current(Installation before) {
            return program(
                    before, release == 0 ? NumbersJob.LEAN : NumbersJob.REVISED, release == 0 ? "" : "v" + release);
        }

        private Installation program(Installation before, Job job, String version) {
            var join = before.peers().equals(FOUNDERS) ? "--cluster-state=new" : Administration.JOIN;
            return version.isEmpty() ? before.with(job, join) : before.with(job, join, "--job-version", version);
        }

        private void join() {
            if (unused.isEmpty()) {
                return;
            }
            var node = any(unused);
            unused.remove(node);
            steps.add(done -> {
                var peers = new ArrayList<>(members);
                peers.add(node);
                machines.install(node, current(new Installation(NumbersJob.LEAN, SETTINGS, peers, List.of())));
                Machines.reboot(run, node);
                change(new MembershipAdminMessage.AddNode(node, Optional.empty()), () -> {
                    members.add(node);
                    world.count("joins");
                    awaitWorker(node, done);
                });
            });
        }

        private void remove(String node) {
            steps.add(done -> {
                if (members.size() <= 2) {
                    done.run();
                    return;
                }
                members.remove(node);
                change(new MembershipAdminMessage.RemoveNode(node), () -> {
                    world.count("removals");
                    if (run.random().nextBoolean()) { // otherwise it keeps running
                        machines.uninstall(node);
                        Machines.reboot(run, node);
                    }
                    done.run();
                });
            });
        }

        /** Repeats a change of the members until a node confirms it. */
        private void change(MembershipAdminMessage request, Runnable done) {
            adminClient.call(any(members), request, TIMEOUT).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    done.run();
                } else {
                    run.after(POLL_INTERVAL, () -> change(request, done));
                }
            });
        }

        private void restart(String node, Installation installation, String counted) {
            steps.add(done -> Machines.shutDown(run, node).whenDone(outcome -> {
                machines.install(node, installation);
                run.after(Duration.ofMillis(run.random().nextInt(500)), () -> {
                    run.inject(new Fault.Restart(node));
                    world.count(counted);
                    awaitWorker(node, done);
                });
            }));
        }

        /** Waits until a node is registered, and its program has been checked. */
        private void awaitWorker(String node, Runnable done) {
            run.after(
                    POLL_INTERVAL,
                    () -> jobClient
                            .call(node, new JobControl.JobStatus(), POLL_INTERVAL)
                            .whenDone(outcome -> {
                                if (outcome instanceof Outcome.Ok<JobControl>(JobControl.JobStatusOk status)
                                        && isChecked(node, status)) {
                                    done.run();
                                } else {
                                    awaitWorker(node, done);
                                }
                            }));
        }

        private boolean isChecked(String node, JobControl.JobStatusOk status) {
            var own = Objects.requireNonNull(status.programs()).stream()
                    .filter(program -> program.nodes().contains(node))
                    .findFirst();
            own.ifPresent(program -> world.count(program.state() + " programs"));
            return own.filter(program -> !program.state().equals("checking")).isPresent();
        }

        /** Polls the members. A job that had to start on nodes with a program that does not fit is resumed. */
        private void awaitCompletion() {
            var node = any(members);
            jobClient.call(node, new JobControl.JobStatus(), POLL_INTERVAL).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok<JobControl>(JobControl.JobStatusOk status)) {
                    latest = status;
                    if (status.phase().equals("complete")) {
                        completed = status;
                        run.finish();
                    } else if (status.phase().equals("suspended")) {
                        world.count("resumptions");
                        jobClient.call(node, new JobControl.ResumeJob(), TIMEOUT);
                    }
                }
                run.after(POLL_INTERVAL, this::awaitCompletion);
            });
        }
    }
}
