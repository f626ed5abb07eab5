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
 * <p>Each rule compares the spec with what exists, and the first rule that finds a difference decides. The only record
 * of an operation is the {@link Progress} of a rollout, in the status. The operator can therefore stop at any moment,
 * and the spec can change in the middle of an operation. The order of the rules keeps a job safe: a node gets work only
 * after its pod has joined, and its pod is removed only after it has given up its work and its membership.
 */
public final class Planner {
    /** Far longer than an election or a restart, so a job that has no leader for this long is down, not just busy. */
    static final Duration OUTAGE = Duration.ofMinutes(1);

    /** How long a job waits for all of its new pods before it grows onto those that have arrived. */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Comparator<String> BY_ORDINAL =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    private final Observation seen;
    private final JobSpec spec;
    private final Observation.Pods pods;
    private final Progress progress;

    /**
     * The size that the spec asks for, except that a job grows only after it has moved to its first bucket. A new node with a
     * bucket gets no replica of the snapshots on the volumes, and so could not read the last one.
     */
    private final int replicas;

    /** The nodes of a job of that size. */
    private final List<String> wanted;

    private Planner(Observation seen) {
        this.seen = seen;
        spec = seen.spec();
        pods = seen.pods();
        progress = new Progress(seen);
        replicas = progress.entersBucket() ? Math.clamp(presentSize(seen), 1, spec.replicas()) : spec.replicas();
        wanted = IntStream.range(0, replicas).mapToObj(PodState::node).toList();
    }

    private static int presentSize(Observation seen) {
        return seen.job()
                .map(job -> job.members().size())
                .orElseGet(() ->
                        Math.max(seen.pods().replicas(), seen.pods().volumes().size()));
    }

    /** Returns the next step. */
    public static Step next(Observation seen) {
        var planner = new Planner(seen);
        if (planner.progress.leavesBucket()) {
            // That takes a new Raft group, which no pod may found once the job has run.
            return new Step.RollBack(
                    "a job cannot move its snapshots from a bucket to its volumes. Restore spec.snapshots");
        }
        return seen.job().map(planner::withLeader).orElseGet(planner::withoutLeader);
    }

    /** Never removes a pod, because it is unknown which ones are voters. For the same reason, each volume gets its pod. */
    private Step withoutLeader() {
        boolean isNew = !seen.status().hasRun();
        if (spec.suspend() && isNew && pods.replicas() == 0 && pods.volumes().isEmpty()) {
            return new Step.Settled("Suspended", "The job is suspended, and gets its pods when it is resumed");
        }
        int needed =
                Math.max(replicas, pods.volumes().isEmpty() ? 0 : pods.volumes().getLast() + 1);
        if (pods.replicas() < needed) {
            return new Step.ScalePods(pods.replicas(), needed);
        }
        var down = pods.all().stream()
                .filter(pod -> pod.unreadyFor().compareTo(OUTAGE) >= 0)
                .toList();
        boolean isDown = !down.isEmpty() && pods.all().stream().noneMatch(PodState::ready);
        boolean isCausedByRollout = pods.outdated().isEmpty()
                ? progress.isOverdue()
                : (progress.hasJobCommitted()
                        && !progress.isMixed()
                        && pods.all().stream().anyMatch(PodState::upToDate));
        if (isDown && isCausedByRollout && progress.canRollBack()) {
            return new Step.RollBack("the job had no leader: " + seen.silence());
        }
        return pods.outdated().stream()
                .filter(down::contains)
                .findFirst()
                .map(this::replace)
                .orElseGet(() -> (isDown && (!isNew || progress.isOverdue()))
                        ? new Step.Blocked(
                                "NoLeader",
                                "The nodes elect no leader. A majority of them must be running, with their volumes")
                        : new Step.Wait(isNew ? "Starting" : "NoLeader", "Waiting for the nodes to elect a leader"));
    }

    private Step withLeader(JobState job) {
        // A rescale that the pods cannot finish would hold up all other steps, among them the one that corrects the
        // pods.
        return (job.rescaling() && job.stall().isPresent() && !isSavepointDue() ? roll(job) : Optional.<Step>empty())
                .or(() -> suspend(job))
                .or(() -> savepoint(job))
                .or(() -> shrink(job))
                .or(() -> deleteVolume(job))
                .or(() -> refusal(job))
                .or(this::addPods)
                .or(() -> addMembers(job))
                .or(() -> roll(job))
                .or(() -> awaitPods(job))
                .or(() -> resume(job))
                .or(() -> rescale(job))
                .or(() -> progress.isOnTrial() && job.isActive() ? awaitSnapshot(job) : Optional.empty())
                .or(() -> autoscale(job))
                .orElseGet(() -> settled(job));
    }

    private Optional<Step> suspend(JobState job) {
        if (!spec.suspend() || job.phase() != Phase.RUNNING) {
            return Optional.empty();
        }
        return Optional.of(afterRescale(job, new Step.Suspend()));
    }

    /**
     * Precedes the rollout, so that one change of the spec can request a savepoint and then an upgrade. It has to follow a
     * rollout that gives the pods their first bucket.
     */
    private Optional<Step> savepoint(JobState job) {
        return Optional.ofNullable(spec.savepoint())
                .filter(request -> isSavepointDue() && job.phase() != Phase.STARTING)
                .map(request -> afterRescale(job, new Step.TakeSavepoint(request)));
    }

    private boolean isSavepointDue() {
        var request = spec.savepoint();
        var last = seen.status().savepoint();
        return request != null
                && !progress.awaitsBucket()
                && (last == null || !last.name().equals(request.name()));
    }

    private Optional<Step> shrink(JobState job) {
        // A member that is down goes first, so that the majority does not depend on the pods that a rollout replaces.
        var idle = job.members().stream()
                .filter(node -> !wanted.contains(node) && !job.workers().contains(node))
                .filter(node -> pods.all().stream().noneMatch(pod -> pod.node().equals(node) && isAvailable(pod, job)))
                .max(BY_ORDINAL);
        if (idle.isPresent()) {
            return Optional.of(afterRescale(job, new Step.RemoveNode(idle.get())));
        }
        var leaving =
                job.members().stream().filter(node -> !wanted.contains(node)).max(BY_ORDINAL);
        if (leaving.isEmpty()) {
            return when(pods.replicas() > replicas, new Step.ScalePods(pods.replicas(), replicas));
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
        // If no pod that stays can take the work, or the job is stuck, a later rule replaces one or waits for it.
        return when(!staying.isEmpty() && job.stall().isEmpty(), afterRescale(job, new Step.RescaleOnto(staying)));
    }

    /** Spares the volume of a pod that is not terminating, because a quick scale-up would keep that pod. */
    private Optional<Step> deleteVolume(JobState job) {
        return pods.volumes().stream()
                .filter(ordinal -> ordinal >= pods.replicas() && !job.members().contains(PodState.node(ordinal)))
                .findFirst()
                .map(ordinal -> pods.all().stream().anyMatch(pod -> pod.ordinal() == ordinal && !pod.terminating())
                        ? new Step.Wait(
                                "ScalingDown",
                                "Waiting for the StatefulSet to remove the pod of " + PodState.node(ordinal))
                        : new Step.DeleteVolume(ordinal));
    }

    /** A refusal at an outdated pod concerns a program that the spec no longer has, and the rollout replaces it. */
    private Optional<Step> refusal(JobState job) {
        return pods.all().stream()
                .filter(pod -> pod.upToDate() && pod.started() && !pod.ready())
                .filter(pod -> job.refusals().containsKey(pod.node()))
                .findFirst()
                .map(pod -> progress.canRollBack()
                        ? new Step.RollBack("the job has refused the program in pod " + pod.name() + ": "
                                + job.refusals().get(pod.node()))
                        : new Step.Blocked(
                                "UpgradeRefused",
                                "The job has refused the program of "
                                        + progress.settings().image() + " in pod " + pod.name()
                                        + ". Restore the previous image, or set a corrected one. The reason is: "
                                        + job.refusals().get(pod.node())));
    }

    private Optional<Step> addPods() {
        return when(pods.replicas() < replicas, new Step.ScalePods(pods.replicas(), replicas));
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
        if (progress.entersBucket()
                && outdated.stream()
                        .anyMatch(pod -> pod.started()
                                && !pod.ready()
                                && pod.unreadyFor().compareTo(PATIENCE) < 0)) {
            // A node that has just joined gets its replica of the snapshots only while it has no bucket.
            return Optional.of(new Step.Wait("Upgrading", "Waiting for the pods that are starting"));
        }
        var pending = missing(pod -> outdated.contains(pod) || isAvailable(pod, job));
        var next = outdated.reversed().stream()
                .filter(pod -> !isAvailable(pod, job))
                .findFirst()
                .orElse(outdated.getLast());
        // New pods that vote may be waiting for a broken old one, whose volume has the snapshot that they must check.
        boolean mayBeCause = next.unreadyFor().compareTo(PATIENCE) >= 0
                && missing(pod -> outdated.contains(pod)
                                || (pod.started() && job.alive().contains(pod.node())))
                        .isEmpty();
        if (!pending.isEmpty() && !mayBeCause) {
            return Optional.of(untilDeadline(job, pending + " to become ready"));
        }
        boolean hasMuchToLose =
                job.isActive() && isAvailable(next, job) && progress.isOnTrial() && progress.hasJobCommitted();
        return (hasMuchToLose ? awaitTrial(job) : Optional.<Step>empty())
                .or(() -> Optional.of(job.stall().isPresent() ? replace(next) : afterRescale(job, replace(next))));
    }

    /**
     * Keeps the old pods, to which the job can return by itself, until the new ones that can work have committed a
     * snapshot.
     */
    private Optional<Step> awaitTrial(JobState job) {
        var fresh = pods.all().stream()
                .filter(pod -> pod.upToDate() && wanted.contains(pod.node()))
                .map(PodState::node)
                .toList();
        var eligible = fresh.stream()
                .filter(node -> !job.otherProgram().contains(node))
                .toList();
        if (job.stall().isPresent() && (eligible.isEmpty() || progress.isMixed())) {
            return Optional.empty(); // old pods are the cause, or may be
        }
        if (2 * (fresh.size() - eligible.size()) > job.members().size()) {
            return Optional.of(untilDeadline(job, "the job to switch to the new program"));
        }
        if (!job.workers().containsAll(eligible) && job.workers().size() < job.desiredWorkers()) {
            return Optional.of(untilDeadline(job, "the new pods to get work"));
        }
        return eligible.stream().anyMatch(job.workers()::contains) ? awaitSnapshot(job) : Optional.empty();
    }

    /** Requests the snapshot, since the next periodic one may be an hour away. */
    private Optional<Step> awaitSnapshot(JobState job) {
        boolean mayTry = job.phase() == Phase.RUNNING
                && !job.rescaling()
                && !(progress.isOverdue() && Statuses.isRetrying(seen.status()) && progress.canRollBack());
        return when(
                !progress.haveWorkersCommitted(),
                mayTry ? new Step.TakeSnapshot() : untilDeadline(job, "a snapshot with the new pods"));
    }

    /** Waits for an event of a rollout, and gives the rollout up if that is overdue. */
    private Step untilDeadline(JobState job, String event) {
        if (!progress.isOverdue()) {
            return progress.isPastDeadline()
                    ? new Step.Blocked("RolloutStalled", "An old pod is still terminating. Check it, and its machine")
                    : new Step.Wait("Upgrading", "Waiting for " + event);
        }
        var text = "the rollout has waited more than " + spec.rolloutPolicy().deadlineSeconds() + " s for " + event
                + pods.all().stream()
                        .flatMap(pod ->
                                pod.trouble().map(what -> "; the container of pod " + pod.name() + " " + what).stream())
                        .collect(joining())
                + job.findings().stream().map(notice -> "; " + notice).collect(joining());
        return progress.canRollBack()
                ? new Step.RollBack(text)
                : new Step.Blocked("RolloutStalled", "Correct the spec, because " + text);
    }

    private Step replace(PodState pod) {
        return pods.synced()
                ? new Step.ReplacePod(pod.name())
                : new Step.Wait("Upgrading", "Waiting for the StatefulSet to adopt the new template");
    }

    /**
     * Waits for all pods, so that a job grows in one rescale, and resumes only with the program of its spec. If some take
     * long, as when the cluster has no room for them, the job uses the others, and the autoscaler may still shrink it.
     */
    private Optional<Step> awaitPods(JobState job) {
        var pending = missing(pod -> isAvailable(pod, job));
        if (pending.isEmpty()) {
            return Optional.empty();
        }
        var late = pods.all().stream()
                .filter(pod -> wanted.contains(pod.node()))
                .map(PodState::unreadyFor)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        int usable = (int) pods.all().stream()
                .filter(pod -> isAvailable(pod, job) && !job.otherProgram().contains(pod.node()))
                .count();
        if (job.phase() == Phase.RUNNING && late.compareTo(PATIENCE) >= 0) {
            var advice = seen.advice()
                    .filter(fewer -> fewer.replicas() < Math.min(job.workers().size(), replicas));
            if (advice.isPresent()) {
                return advice.map(Step.Autoscale::new);
            }
            if (job.desiredWorkers() < Math.min(usable, replicas)) {
                return Optional.of(afterRescale(job, new Step.Rescale(Math.min(usable, replicas))));
            }
        }
        if (progress.canRollBack()) {
            return Optional.of(untilDeadline(job, pending + " to become ready"));
        }
        var text = "Waiting for " + pending + " to become ready";
        return Optional.of(
                late.toSeconds() > spec.rolloutPolicy().deadlineSeconds()
                        ? new Step.Blocked("PodsUnavailable", text)
                        : new Step.Wait("WaitingForPods", text));
    }

    /** Resumes once for each change of the spec, because a job that has failed would otherwise fail in a loop. */
    private Optional<Step> resume(JobState job) {
        if (job.phase() != Phase.SUSPENDED || spec.suspend()) {
            return Optional.empty();
        }
        if (seen.generation() > seen.status().settledGeneration()) {
            return Optional.of(new Step.Resume());
        }
        var notices = JobState.describe(job.findings());
        return Optional.of(
                progress.canRollBack()
                        ? new Step.RollBack("the job has failed: " + notices)
                        : new Step.Blocked(
                                "JobStopped",
                                "The job has failed or was suspended by hand; any change of its spec resumes it. "
                                        + notices));
    }

    private Optional<Step> rescale(JobState job) {
        if (!job.isActive()) {
            return Optional.empty();
        }
        if (job.phase() == Phase.RUNNING && !job.otherProgram().isEmpty()) {
            return Optional.of(untilDeadline(job, "the job to switch to the new program"));
        }
        if (job.desiredWorkers() != replicas) {
            // New nodes may be unable to read the last snapshot, and rescales that keep failing would prevent the next.
            return (job.stall().isPresent() && job.phase() == Phase.RUNNING
                            ? awaitSnapshot(job)
                            : Optional.<Step>empty())
                    .or(() -> Optional.of(afterRescale(job, new Step.Rescale(replicas))));
        }
        if (job.phase() == Phase.STARTING && progress.canRollBack()) {
            return Optional.of(untilDeadline(job, "the job to start"));
        }
        return when(
                job.phase() == Phase.STARTING
                        || job.rescaling()
                        || job.workers().size() != replicas,
                new Step.Wait("WaitingForWorkers", "Waiting for the job to run on " + replicas + " workers"));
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
                new Step.Settled(
                        "UpToDate", "The job runs " + progress.settings().image() + " on " + replicas + " workers");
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
