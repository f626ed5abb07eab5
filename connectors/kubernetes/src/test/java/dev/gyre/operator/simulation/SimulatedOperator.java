package dev.gyre.operator.simulation;

import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.operator.api.JobSpec;
import dev.gyre.operator.api.JobStatus;
import dev.gyre.operator.job.JobClient;
import dev.gyre.operator.kube.Founding;
import dev.gyre.operator.plan.JobState;
import dev.gyre.operator.plan.Observation;
import dev.gyre.operator.plan.Planner;
import dev.gyre.operator.plan.PodState;
import dev.gyre.operator.plan.Statuses;
import dev.gyre.operator.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** The loop of the reconciler in virtual time, with the real planner and the real client of jobs. */
final class SimulatedOperator {
    private static final Duration AFTER_ACTION = Duration.ofMillis(100);
    private static final Duration WHILE_WAITING = Duration.ofSeconds(2);
    private static final Duration WHILE_IDLE = Duration.ofSeconds(5);

    /** What has happened, for the message of a failure. */
    final List<String> events = new ArrayList<>();

    JobStatus status = JobStatus.NONE;

    private final SimulationRun<?> run;
    private final Pods pods;
    private final BlockingCalls calls;
    private JobSpec spec;
    private long generation = 1;
    private String lastEvent = "";

    SimulatedOperator(SimulationRun<?> run, Pods pods, JobSpec spec) {
        this.run = run;
        this.pods = pods;
        this.calls = new BlockingCalls(run);
        this.spec = spec;
    }

    JobSpec spec() {
        return spec;
    }

    void apply(JobSpec next) {
        spec = next;
        generation++;
    }

    /** Returns whether the status says that the job runs as its spec describes it. */
    boolean looksHealthy() {
        return status.condition(Statuses.READY)
                        .filter(ready -> ready.getStatus().equals("True")
                                && ready.getReason().equals("UpToDate"))
                        .isPresent()
                && status.condition(Statuses.DEGRADED)
                        .filter(degraded -> degraded.getStatus().equals("False"))
                        .isPresent();
    }

    boolean hasSeenTheSpec() {
        return status.observedGeneration() == generation;
    }

    void note(String event) {
        if (!event.equals(lastEvent)) {
            lastEvent = event;
            events.add(now().getEpochSecond() + " s: " + event);
        }
    }

    private Instant now() {
        return Instant.EPOCH.plusNanos(run.nowNanos());
    }

    /** Observes the job and carries out one step, again and again. */
    void reconcile() {
        var seenSpec = spec;
        long seenGeneration = generation;
        pods.template = status.lastRollout().settingsFor(spec);
        pods.founding = Optional.of(Founding.next(
                pods.founding, status.hasRun(), pods.replicas > 0 || !pods.volumes.isEmpty(), spec.replicas()));
        var seenPods = pods.observe();

        var nodes = new LinkedHashMap<String, JobClient.Endpoint>();
        seenPods.all().stream()
                .filter(PodState::started)
                .sorted(Comparator.comparing(pod -> !pod.ready()))
                .forEach(pod -> nodes.put(
                        pod.node(),
                        new JobClient.Endpoint(
                                calls.to(pod.node(), () -> pods.listens(pod.ordinal())), Optional.empty())));
        calls.start(
                () -> JobClient.connect(nodes),
                client -> decide(
                        new Observation(
                                seenGeneration,
                                seenSpec,
                                status,
                                seenPods,
                                Optional.of(client.state()),
                                "",
                                Optional.empty(),
                                now()),
                        Optional.of(client)),
                silence -> decide(
                        new Observation(
                                seenGeneration,
                                seenSpec,
                                status,
                                seenPods,
                                Optional.empty(),
                                silence,
                                Optional.empty(),
                                now()),
                        Optional.empty()));
    }

    private void decide(Observation seen, Optional<JobClient> client) {
        if (seen.job().filter(job -> job.phase() != JobState.Phase.STARTING).isPresent()) {
            pods.founding = pods.founding.map(stored -> new Founding(stored.founders(), true));
        }
        var step = Planner.next(seen);
        var statuses = new Statuses(seen.generation(), now());
        status = statuses.during(seen, step, "");
        note(step
                + seen.job()
                        .map(job -> " " + job.phase() + " on " + job.workers() + " of " + job.members() + " "
                                + job.findings())
                        .orElse(" " + seen.silence()));
        if (!(step instanceof Step.Action action)) {
            run.after(step instanceof Step.Wait ? WHILE_WAITING : WHILE_IDLE, this::reconcile);
            return;
        }

        calls.start(
                () -> perform(action, client),
                next -> {
                    status = statuses.succeeded(next);
                    run.after(AFTER_ACTION, this::reconcile);
                },
                failure -> {
                    note(failure);
                    status = statuses.failed(status, failure);
                    run.after(WHILE_WAITING, this::reconcile);
                });
    }

    /** Carries out a step, and returns the new status. */
    private JobStatus perform(Step.Action action, Optional<JobClient> client) throws IOException {
        switch (action) {
            case Step.ScalePods scale -> pods.replicas = scale.to();
            case Step.ReplacePod(var pod) -> pods.delete(Integer.parseInt(pod.substring("job-".length())));
            case Step.DeleteVolume(int ordinal) -> pods.deleteVolume(ordinal);
            case Step.RollBack(var reason) -> {
                return status.rolledBack(reason);
            }
            case Step.TakeSnapshot() -> client.orElseThrow().snapshot();
            case Step.AddNode(int ordinal) -> client.orElseThrow().addNode(PodState.node(ordinal));
            case Step.RemoveNode(var node) -> client.orElseThrow().removeNode(node);
            case Step.Rescale(int workers) -> client.orElseThrow().rescale(workers);
            case Step.RescaleOnto(var staying) -> client.orElseThrow().rescaleOnto(staying);
            case Step.Suspend() -> client.orElseThrow().suspend();
            case Step.Resume() -> {
                client.orElseThrow().resume();
                return status.resumed();
            }
            case Step.TakeSavepoint unused -> throw new AssertionError("no spec asks for a savepoint");
            case Step.Autoscale unused -> throw new AssertionError("no spec has an autoscaler");
        }
        return status;
    }
}
