package dev.gyre.stream.life;

import dev.gyre.core.Outcome;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A simulation of a job's whole history. Steps drawn from a seed are carried out in order, the job is run to
 * completion, and its committed output is compared with a direct count of the input. Requests are retried until they
 * are done or refused, so a step that never succeeds fails the run too.
 *
 * <p>Some steps {@linkplain Change change} the program. The job must then either produce what {@link ReadingsOracle}
 * computes, or refuse a change that is not allowed. After a refusal all nodes are restarted with the old program, from
 * which the same exact output is expected.
 */
final class JobLifeRun {
    /** A time limit far above the duration of a normal run. */
    private static final Duration LIMIT = Duration.ofSeconds(40);

    private static final Duration PATIENCE = Duration.ofMillis(300);
    private static final Duration SOON = Duration.ofMillis(20);

    /** The maximum number of differences to report. */
    private static final int TOLD = 6;

    private final Life life;
    private final Set<Ability> abilities;
    private final World world;
    private final Deployments deployments;
    private final Processes processes;
    private final SimulationRun<JobMessage> run;
    private final SimulatedClient<JobMessage> client;
    private long requests;
    /** The generation in which the job last completed before it was resumed. */
    private long lastComplete;

    /** The requests to resume a suspended job whose effect a status may not show yet. */
    private int pendingResumes;

    private String doing = "";
    /** The job status that the nodes last reported. */
    private List<Answer.Standing> stands = List.of();

    private boolean isOver;

    private JobLifeRun(
            Life life,
            Set<Ability> abilities,
            World world,
            Deployments deployments,
            Processes processes,
            SimulationRun<JobMessage> run) {
        this.life = life;
        this.abilities = abilities;
        this.world = world;
        this.deployments = deployments;
        this.processes = processes;
        this.run = run;
        this.client = run.client();
    }

    private void play() {
        deployments.onRefusal(() -> run.after(SOON.multipliedBy(run.random().nextInt(4)), this::rollBack));
        run.after(Duration.ZERO, () -> next(0));
        run.whenSettled(run::finish);
        run.check(this::check);
    }

    private void check() {
        if (!isOver) {
            throw new AssertionError(
                    "not at its end after " + LIMIT.toSeconds() + " s, but at: " + doing + "; it stands " + stands);
        }
        boolean hasWindows = !abilities.contains(Ability.READS_ON) || abilities.contains(Ability.WINDOWS_READ_ON);
        var wrong = life.isChanging()
                ? ReadingsOracle.differences(world.readings.all(), deployments.accepted(), world.account)
                : world.account.differences(world.input, hasWindows);
        if (!wrong.isEmpty()) {
            throw new AssertionError(wrong.size() + " differences: "
                    + String.join("; ", wrong.subList(0, Math.min(TOLD, wrong.size()))));
        }
    }

    private void next(int index) {
        if (index == life.steps().size()) {
            end();
            return;
        }
        world.readings.trickle();
        var planned = life.steps().get(index);
        doing = "step " + index + ", " + planned.step();
        Runnable then = () -> run.after(Duration.ofMillis(planned.pauseMillis()), () -> next(index + 1));
        if (planned.isAwaited()) {
            carryOut(planned.step(), then);
        } else {
            carryOut(planned.step(), () -> {});
            then.run();
        }
    }

    private void carryOut(Step step, Runnable then) {
        switch (step) {
            case Step.More(var partition, var records) -> {
                world.input.more(partition, records);
                then.run();
            }
            case Step.End(var partition) -> {
                world.input.end(partition);
                then.run();
            }
            case Step.Throw(var function) -> {
                world.letThrow(function);
                then.run();
            }
            case Step.Snapshot() -> ask(Request.SnapshotNow::new, then);
            case Step.Suspend() -> ask(Request.Suspend::new, then);
            case Step.Resume() -> resume(then);
            case Step.Rescale(var workers) -> ask(id -> new Request.RescaleTo(id, workers), then);
            case Step.RescaleOnto(var workers) -> ask(id -> new Request.RescaleOnto(id, workers), then);
            case Step.Kill(var node, var downMillis) -> {
                run.inject(new Fault.Crash(Processes.name(node)));
                run.after(Duration.ofMillis(downMillis), () -> {
                    processes.startAll(run); // nothing happens to those that run
                    then.run();
                });
            }
            case Step.Restart() -> restart(then);
            case Step.RestartOn(var nodes, var workers) -> {
                processes.resize(nodes, workers);
                restart(() -> await(
                        standing -> standing.alive().equals(processes.present()),
                        standing -> ask(id -> new Request.RescaleTo(id, workers), then)));
            }
            case Step.Upgrade() -> {
                processes.upgrade();
                restart(then);
            }
            case Step.ReadOn() -> readOn(then);
            case Step.Deploy deploy -> {
                if (deployments.isOnTrial()) {
                    settle(() -> deploy(deploy, then));
                } else {
                    deploy(deploy, then);
                }
            }
            // A job that has never run has no program that it would prefer, so it is made to run first.
            case Step.Mix mix ->
                await(standing -> standing.alive().equals(processes.present()), all -> settle(() -> mix(mix, then)));
        }
    }

    private void deploy(Step.Deploy deploy, Runnable then) {
        Consumer<Runnable> replace = next -> {
            deployments.begin(deploy.changes(), false);
            deployments.installEverywhere();
            restart(next);
        };
        switch (deploy.stop()) {
            case KILL -> replace.accept(then);
            case SUSPEND -> ask(Request.Suspend::new, () -> replace.accept(() -> resume(then)));
            case COMPLETE -> readToEnd(() -> replace.accept(() -> resumeCompleted(then)));
        }
    }

    private void mix(Step.Mix mix, Runnable then) {
        deployments.begin(mix.changes(), true);
        var others = new ArrayList<>(processes.present());
        others.remove(Integer.valueOf(mix.node()));
        reinstall(List.of(mix.node()), mix.mixedMillis(), () -> {
            if (mix.isWithdrawn()) {
                deployments.withdraw();
            }
            reinstall(mix.isWithdrawn() ? List.of(mix.node()) : others, mix.mixedMillis(), then);
        });
    }

    /**
     * Restarts nodes one by one with the version that is due, and gives the job input and time to commit it after each.
     */
    private void reinstall(List<Integer> nodes, int pauseMillis, Runnable then) {
        if (nodes.isEmpty()) {
            then.run();
            return;
        }
        deployments.install(nodes.getFirst());
        carryOut(new Step.Kill(nodes.getFirst(), (int) SOON.toMillis()), () -> {
            world.readings.probe();
            run.after(Duration.ofMillis(pauseMillis / 2), () -> ask(Request.SnapshotNow::new, () -> {}));
            run.after(
                    Duration.ofMillis(pauseMillis), () -> reinstall(nodes.subList(1, nodes.size()), pauseMillis, then));
        });
    }

    private void rollBack() {
        deployments.installEverywhere();
        restart(() -> resume(() -> {}));
    }

    /** Runs the job until it has committed output for new input, which ends the trial of a version. */
    private void settle(Runnable then) {
        world.readings.probe();
        commitThrough(world.readings.all().getLast(), () -> {
            deployments.conclude();
            then.run();
        });
    }

    private void commitThrough(Reading reading, Runnable then) {
        if (ReadingsOracle.isCommitted(reading, world.account)) {
            then.run();
        } else {
            resume(() -> ask(Request.SnapshotNow::new, () -> commitThrough(reading, then)));
        }
    }

    private void restart(Runnable then) {
        processes.crashAll(run);
        run.after(SOON, () -> {
            processes.startAll(run);
            then.run();
        });
    }

    /**
     * Resumes the job only if all nodes report it as suspended, because a completed job would start reading new input.
     */
    private void resume(Runnable then) {
        await(standing -> true, standing -> {
            if (standing.phase() == JobPhase.SUSPENDED) {
                pendingResumes++;
                ask(Request.Resume::new, () -> {
                    run.after(SOON, () -> pendingResumes--);
                    then.run();
                });
            } else {
                then.run();
            }
        });
    }

    private void end() {
        doing = "the end";
        world.readings.probe();
        if (abilities.contains(Ability.READS_ON) && !life.isChanging()) {
            readOn(() -> readToEnd(this::finish));
        } else {
            readToEnd(this::finish);
        }
    }

    private void finish() {
        deployments.conclude();
        isOver = true;
        run.finish();
    }

    private void readOn(Runnable then) {
        readToEnd(() -> resumeCompleted(then));
    }

    private void resumeCompleted(Runnable then) {
        world.readOn(deployments.accepted());
        ask(Request.Resume::new, then);
    }

    /**
     * Ends all partitions, and waits until the job is complete, through suspensions. It does not count as complete while
     * a delayed request could still resume it, because it would then miss the input that the next step adds.
     */
    private void readToEnd(Runnable then) {
        world.endInput();
        await(
                standing -> standing.phase() == JobPhase.SUSPENDED
                        || (standing.phase() == JobPhase.COMPLETE
                                && standing.generation() > lastComplete
                                && pendingResumes == 0),
                standing -> {
                    if (standing.phase() == JobPhase.SUSPENDED) {
                        ask(Request.Resume::new, () -> readToEnd(then));
                    } else {
                        lastComplete = standing.generation();
                        then.run();
                    }
                });
    }

    /** Waits until all nodes report the same status, and it satisfies {@code condition}. */
    private void await(Predicate<Answer.Standing> condition, Consumer<Answer.Standing> then) {
        var nodes = processes.present();
        var told = new ArrayList<Answer.Standing>();
        for (int node : nodes) {
            client.call(Processes.name(node), new JobMessage.Asked(new Request.Status("s" + ++requests)), SOON)
                    .whenDone(outcome -> {
                        if (outcome
                                instanceof
                                Outcome.Ok<JobMessage>(JobMessage.Answered(Answer.Standing standing, var problem))) {
                            told.add(standing);
                        }
                    });
        }
        run.after(SOON, () -> {
            stands = List.copyOf(told);
            boolean areAgreed = told.size() == nodes.size()
                    && told.stream()
                            .allMatch(one -> one.phase() == told.getFirst().phase()
                                    && one.generation() == told.getFirst().generation());
            if (areAgreed && condition.test(told.getFirst())) {
                then.accept(told.getFirst());
            } else {
                await(condition, then);
            }
        });
    }

    /** Retries a request at any node until it is done or refused. A request that failed is replaced by a new one. */
    private void ask(Function<String, Request> request, Runnable then) {
        ask(request, request.apply("r" + ++requests), then);
    }

    private void ask(Function<String, Request> anew, Request request, Runnable then) {
        var nodes = processes.present();
        var node = Processes.name(nodes.get(run.random().nextInt(nodes.size())));
        client.call(node, new JobMessage.Asked(request), PATIENCE).whenDone(outcome -> {
            switch (outcome) {
                case Outcome.Ok<JobMessage>(JobMessage.Answered(Answer.Done done, var problem)) -> then.run();
                case Outcome.Ok<JobMessage>(JobMessage.Answered(Answer.Refused refused, var problem)) -> then.run();
                case Outcome.Ok<JobMessage>(JobMessage.Answered(Answer.Failed failed, var problem)) -> {
                    doing += "; " + failed.reason();
                    Runnable again = () -> ask(anew, then);
                    // A worker that has ended cannot confirm a suspension, however often it is asked.
                    run.after(SOON, failed.reason().contains("Resume the job") ? () -> resume(again) : again);
                }
                default -> run.after(SOON, () -> ask(anew, request, then));
            }
        });
    }

    private static void run(long seed, Life life, Set<Ability> abilities, Census census) {
        var world = new World(seed);
        life.partitions().forEach(first -> world.input.begin(first.name(), first.records(), first.isOpen()));
        LifeJob.runIn(world, abilities);
        var deployments = new Deployments(life.version(), census);
        var processes = new Processes(life, world, deployments);
        var latency = Duration.ofMillis(1 + seed % 3);
        Simulation.of(JobMessage.class, processes::start)
                .encodeMessages(false) // frames may be passed by reference
                .allow(SimulationProblem.EXCEPTION_SURVIVED) // functions throw on purpose
                .nodes(Life.MAX_NODES)
                .latency(life.isLinked() ? Latency.uniform(latency) : Latency.constant(latency))
                .faults(FaultPlan.NONE)
                .chaos(LIMIT)
                .settle(SOON)
                .run(seed, run -> new JobLifeRun(life, abilities, world, deployments, processes, run).play());
    }

    /** Runs one seed, and throws if it fails, with the history that was drawn from it. */
    static void check(long seed, Set<Ability> abilities, Census census) {
        var life = Life.draw(seed, abilities);
        try {
            run(seed, life, abilities, census);
        } catch (SimulationFailure failure) {
            throw new AssertionError(
                    Objects.requireNonNullElse(failure.getCause(), failure).getMessage() + "\n" + life, failure);
        }
    }

    /** Runs one seed that may change the program, and throws if it fails. */
    static void checkWithChanges(long seed) {
        check(seed, Ability.all(), new Census());
    }

    /** Runs one seed without changes of the program, and throws if it fails. */
    static void check(long seed) {
        check(seed, Ability.withoutChanges(), new Census());
    }
}
