package dev.gyre.operator.plan;

import static java.util.stream.Collectors.joining;

import dev.gyre.operator.api.JobSpec;
import dev.gyre.operator.plan.JobState.Phase;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Chooses the next step towards a job's spec.
 *
 * <p>There is no record of an operation in progress. Each rule compares the spec with what exists, and the first rule
 * that finds a difference decides. The operator can therefore stop at any moment, and the spec can change in the middle
 * of an operation. The order of the rules keeps a job safe: a node gets work only after its pod has joined, and its pod
 * is removed only after it has given up its work and its membership.
 */
public final class Planner {
    /** Far longer than an election or a restart, so a job that has no leader for this long is down, not just busy. */
    static final Duration OUTAGE = Duration.ofMinutes(1);

    private final Observation seen;
    private final JobSpec spec;
    private final Observation.Pods pods;

    /** The nodes that the spec asks for. */
    private final List<String> wanted;

    private Planner(Observation seen) {
        this.seen = seen;
        spec = seen.spec();
        pods = seen.pods();
        wanted = IntStream.range(0, spec.replicas()).mapToObj(PodState::node).toList();
    }

    /** Returns the next step. */
    public static Step next(Observation seen) {
        var planner = new Planner(seen);
        return seen.job().map(planner::withLeader).orElseGet(planner::withoutLeader);
    }

    /** Never removes a pod, because it is unknown which ones are voters. */
    private Step withoutLeader() {
        return addPods()
                .or(() -> pods.outdated().stream()
                        .filter(pod -> pod.unreadyFor().compareTo(OUTAGE) >= 0)
                        .findFirst()
                        .map(this::replace))
                .orElseGet(() -> new Step.Wait(
                        seen.status().settledGeneration() == 0 ? "Starting" : "NoLeader",
                        "Waiting for the nodes to elect a leader"));
    }

    private Step withLeader(JobState job) {
        return suspend(job)
                .or(() -> savepoint(job))
                .or(() -> shrink(job))
                .or(() -> refusal(job))
                .or(this::addPods)
                .or(() -> addMembers(job))
                .or(() -> roll(job))
                .or(() -> awaitPods(job))
                .or(() -> resume(job))
                .or(() -> rescale(job))
                .or(() -> autoscale(job))
                .orElseGet(() -> settled(job));
    }

    private Optional<Step> suspend(JobState job) {
        if (!spec.suspend() || job.phase() != Phase.RUNNING) {
            return Optional.empty();
        }
        return Optional.of(afterRescale(job, new Step.Suspend()));
    }

    /** Precedes the rollout, so that one change of the spec can request a savepoint and then an upgrade. */
    private Optional<Step> savepoint(JobState job) {
        var request = spec.savepoint();
        var last = seen.status().savepoint();
        if (request == null
                || job.phase() == Phase.STARTING
                || (last != null && last.name().equals(request.name()))) {
            return Optional.empty();
        }
        return Optional.of(afterRescale(job, new Step.TakeSavepoint(request)));
    }

    private Optional<Step> shrink(JobState job) {
        var leaving = job.members().stream()
                .filter(node -> !wanted.contains(node))
                .max(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        if (leaving.isEmpty()) {
            return when(pods.replicas() > spec.replicas(), new Step.ScalePods(pods.replicas(), spec.replicas()));
        }
        if (job.phase() != Phase.RUNNING
                || (wanted.containsAll(job.workers()) && job.desiredWorkers() <= wanted.size())) {
            return Optional.of(afterRescale(job, new Step.RemoveNode(leaving.get())));
        }
        var staying = pods.all().stream()
                .filter(pod -> wanted.contains(pod.node()) && isAvailable(pod, job))
                .map(PodState::node)
                .filter(node -> !job.otherProgram().contains(node))
                .toList();
        // If no pod that stays can take the work, a later rule replaces one or waits for it.
        return when(!staying.isEmpty(), afterRescale(job, new Step.RescaleOnto(staying)));
    }

    /** A refusal at an outdated pod concerns a program that the spec no longer has, and the rollout replaces it. */
    private Optional<Step> refusal(JobState job) {
        return pods.all().stream()
                .filter(pod -> pod.upToDate() && pod.started() && !pod.ready())
                .filter(pod -> job.refusals().containsKey(pod.node()))
                .findFirst()
                .map(pod -> new Step.Blocked(
                        "UpgradeRefused",
                        "The job has refused the program of " + spec.image() + " in pod " + pod.name()
                                + ". Restore the previous image, or set a corrected one. The reason is: "
                                + job.refusals().get(pod.node())));
    }

    private Optional<Step> addPods() {
        return when(pods.replicas() < spec.replicas(), new Step.ScalePods(pods.replicas(), spec.replicas()));
    }

    private Optional<Step> addMembers(JobState job) {
        return pods.all().stream()
                .filter(pod -> pod.started() && wanted.contains(pod.node()))
                .filter(pod -> !job.joined().contains(pod.node()))
                .findFirst()
                .map(pod -> new Step.AddNode(pod.ordinal()));
    }

    /** Replaces one pod at a time, and none while the replacement of an earlier one has not become ready. */
    private Optional<Step> roll(JobState job) {
        var outdated = pods.outdated();
        if (outdated.isEmpty()) {
            return Optional.empty();
        }
        var request = spec.savepoint();
        var last = seen.status().savepoint();
        if (request != null && last != null && last.name().equals(request.name()) && last.location() == null) {
            return Optional.of(new Step.Blocked(
                    "SavepointFailed",
                    "No pod is replaced, because the savepoint " + last.name()
                            + " has failed. Request another one, or remove spec.savepoint"));
        }
        var pending = missing(pod -> outdated.contains(pod) || isAvailable(pod, job));
        if (!pending.isEmpty()) {
            return Optional.of(new Step.Wait("Upgrading", "Waiting for " + pending + " to become ready"));
        }
        var next = outdated.reversed().stream()
                .filter(pod -> !isAvailable(pod, job))
                .findFirst()
                .orElse(outdated.getLast());
        return Optional.of(afterRescale(job, replace(next)));
    }

    private Step replace(PodState pod) {
        return pods.synced()
                ? new Step.ReplacePod(pod.name())
                : new Step.Wait("Upgrading", "Waiting for the StatefulSet to adopt the new template");
    }

    /** Waits for all pods, so that a job grows in one rescale, and resumes only with the program of its spec. */
    private Optional<Step> awaitPods(JobState job) {
        var pending = missing(pod -> isAvailable(pod, job));
        return when(!pending.isEmpty(), new Step.Wait("WaitingForPods", "Waiting for " + pending + " to become ready"));
    }

    /** Resumes once for each change of the spec, because a job that has failed would otherwise fail in a loop. */
    private Optional<Step> resume(JobState job) {
        if (job.phase() != Phase.SUSPENDED || spec.suspend()) {
            return Optional.empty();
        }
        return Optional.of(
                seen.generation() > seen.status().settledGeneration()
                        ? new Step.Resume()
                        : new Step.Blocked(
                                "JobStopped",
                                "The job has failed or was suspended by hand; any change of its spec resumes it. "
                                        + String.join("; ", job.notices())));
    }

    private Optional<Step> rescale(JobState job) {
        if (!job.isActive()) {
            return Optional.empty();
        }
        if (job.phase() == Phase.RUNNING && !job.otherProgram().isEmpty()) {
            return Optional.of(new Step.Wait("Upgrading", "Waiting for the job to switch to the new program"));
        }
        if (job.desiredWorkers() != spec.replicas()) {
            return Optional.of(afterRescale(job, new Step.Rescale(spec.replicas())));
        }
        return when(
                job.phase() == Phase.STARTING
                        || job.rescaling()
                        || job.workers().size() != spec.replicas(),
                new Step.Wait("WaitingForWorkers", "Waiting for the job to run on " + spec.replicas() + " workers"));
    }

    private Optional<Step> autoscale(JobState job) {
        return seen.advice()
                .filter(advice -> job.phase() == Phase.RUNNING && advice.replicas() != spec.replicas())
                .map(Step.Autoscale::new);
    }

    private Step settled(JobState job) {
        return switch (job.phase()) {
            case SUSPENDED -> new Step.Settled("Suspended", "The job is suspended");
            case COMPLETE -> new Step.Settled("Complete", "The job has processed all of its input");
            case STARTING, RUNNING ->
                new Step.Settled("UpToDate", "The job runs " + spec.image() + " on " + spec.replicas() + " workers");
        };
    }

    /** Both must agree, because the kubelet and the leader each notice some failures seconds before the other. */
    private static boolean isAvailable(PodState pod, JobState job) {
        return pod.ready() && job.alive().contains(pod.node());
    }

    /** Lists the wanted nodes that have no pod which passes {@code test}. */
    private String missing(Predicate<PodState> test) {
        var present = pods.all().stream().filter(test).map(PodState::node).toList();
        return wanted.stream().filter(node -> !present.contains(node)).collect(joining(", "));
    }

    private static Step afterRescale(JobState job, Step step) {
        return job.rescaling() ? new Step.Wait("Rescaling", "Waiting for a rescale to finish") : step;
    }

    private static Optional<Step> when(boolean condition, Step step) {
        return condition ? Optional.of(step) : Optional.empty();
    }
}
