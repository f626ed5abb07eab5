package dev.gyre.operator.plan;

import dev.gyre.core.Problem;
import dev.gyre.operator.api.JobStatus;
import dev.gyre.operator.plan.JobState.Phase;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** Derives the status of a job, with its conditions, from an observation and the step that was chosen for it. */
public final class Statuses {
    /** The condition that the job is as its spec describes it. Its reason names what the operator is doing. */
    public static final String READY = "Ready";

    /** The condition that the job is processing records. */
    public static final String AVAILABLE = "Available";

    /** The condition that the operator cannot bring the job to its spec. */
    public static final String DEGRADED = "Degraded";

    private static final String FAILED = "StepFailed";
    private static final String UNKNOWN = "Unknown";

    /** The most that an event may have. A condition allows more, but a longer text is not read. */
    private static final int MAX_MESSAGE_LENGTH = 1024;

    /** Keeps the resource small, however much a job has to report. */
    private static final int MAX_NOTICES = 20;

    private final long generation;
    private final Instant now;

    /** Creates the statuses for one generation of a spec, at one time. */
    public Statuses(long generation, Instant now) {
        this.generation = generation;
        this.now = now;
    }

    /** Returns the status while {@code step} is carried out. */
    public JobStatus during(Observation seen, Step step, String selector) {
        var last = seen.status();
        var job = seen.job();
        var progress = new Progress(seen);
        var phase = job.map(state -> capitalize(state.phase().name()))
                .orElse(step instanceof Step.Settled ? "Suspended" : UNKNOWN);
        boolean running = job.filter(state -> state.phase() == Phase.RUNNING).isPresent();
        var status = new JobStatus(
                generation,
                step instanceof Step.Settled ? generation : last.settledGeneration(),
                phase,
                selector,
                seen.pods().all().size(),
                count(seen, PodState::ready),
                count(seen, PodState::upToDate),
                job.map(state -> state.workers().size()).orElse(0),
                job.flatMap(JobState::snapshot).orElse(last.snapshot()),
                job.map(JobState::attempt).orElse(last.attempt()),
                job.stream()
                        .flatMap(state -> state.findings().stream())
                        .limit(MAX_NOTICES)
                        .map(finding -> new Problem(finding.code(), shorten(finding.text())).toString())
                        .toList(),
                seen.advice().map(Observation.Advice::reason).orElse(null),
                last.savepoint(),
                last.periodicSavepoints(),
                progress.record(),
                last.conditions());
        var rolledBack = progress.rejection()
                .map(rejection -> new Summary(
                        "RolledBack",
                        "The pods return to their previous settings, with the image "
                                + progress.settings().image() + ", until the spec has new ones. The reason is that "
                                + rejection.reason()));
        var trouble = job.flatMap(JobState::stall)
                .or(() -> job.flatMap(JobState::uncommittedOutput))
                .map(stall -> new Summary("NotCommitting", stall))
                .or(() -> rolledBack);
        var summary = step instanceof Step.Settled ? trouble.orElse(summarize(step)) : summarize(step);
        status = with(
                status, READY, step instanceof Step.Settled && trouble.isEmpty(), summary.reason(), summary.message());
        var absence = job.map(state -> running ? "" : JobState.describe(state.findings()))
                .orElseGet(seen::silence);
        status = with(status, AVAILABLE, running, phase, absence);
        if (step instanceof Step.Blocked) {
            return with(status, DEGRADED, true, summary.reason(), summary.message());
        }
        if (step instanceof Step.Action && isRetrying(last)) {
            return status; // a failure is kept while its step is retried, so that the condition does not flap
        }
        var unsaved = Optional.ofNullable(last.savepointHistory().failure())
                .filter(failure -> seen.spec().periodicSavepoints() != null)
                .map(failure -> new Summary("PeriodicSavepointFailed", failure));
        var problem = trouble.or(() -> unsaved);
        return problem.isPresent()
                ? with(
                        status,
                        DEGRADED,
                        true,
                        problem.get().reason(),
                        problem.get().message())
                : healthy(status);
    }

    /** Returns whether the last step has failed. */
    static boolean isRetrying(JobStatus status) {
        return status.condition(DEGRADED)
                .filter(condition -> condition.getReason().equals(FAILED))
                .isPresent();
    }

    /** Returns the status after a step has succeeded. */
    public JobStatus succeeded(JobStatus status) {
        return isRetrying(status) ? healthy(status) : status;
    }

    private JobStatus healthy(JobStatus status) {
        return with(status, DEGRADED, false, "AsExpected", "");
    }

    /** Returns the status of a job that could not be observed, so that its phase and its availability are unknown. */
    public JobStatus unobserved(JobStatus status, String message) {
        return with(failed(status, message).withPhase(UNKNOWN), AVAILABLE, UNKNOWN, FAILED, "");
    }

    /** Returns the status after a step has failed. */
    public JobStatus failed(JobStatus status, String message) {
        boolean explained = status.condition(READY)
                .filter(ready -> ready.getStatus().equals("False") && ready.getObservedGeneration() == generation)
                .isPresent();
        return with(explained ? status : with(status, READY, false, FAILED, ""), DEGRADED, true, FAILED, message);
    }

    private record Summary(String reason, String message) {}

    private static Summary summarize(Step step) {
        return switch (step) {
            case Step.Settled(var reason, var message) -> new Summary(reason, message);
            case Step.Wait(var reason, var message) -> new Summary(reason, message);
            case Step.Blocked(var reason, var message) -> new Summary(reason, message);
            case Step.ScalePods(int from, int to) ->
                new Summary(to > from ? "ScalingUp" : "ScalingDown", "Scaling from " + from + " to " + to + " pods");
            case Step.ReplacePod(var pod) -> new Summary("Upgrading", "Replacing pod " + pod);
            case Step.DeleteVolume(int ordinal) ->
                new Summary("ScalingDown", "Deleting the volume of node " + PodState.node(ordinal));
            case Step.RollBack(var reason) -> new Summary("RollingBack", "Rolling back, because " + reason);
            case Step.TakeSnapshot() -> new Summary("Verifying", "Taking a snapshot with the new pods");
            case Step.AddNode(int ordinal) -> new Summary("ScalingUp", "Adding node " + PodState.node(ordinal));
            case Step.RemoveNode(var node) -> new Summary("ScalingDown", "Removing node " + node);
            case Step.Rescale(int workers) -> new Summary("Rescaling", "Rescaling to " + workers + " workers");
            case Step.RescaleOnto(var nodes) ->
                new Summary("ScalingDown", "Moving all work to " + String.join(", ", nodes));
            case Step.Suspend() -> new Summary("Suspending", "Suspending the job");
            case Step.Resume() -> new Summary("Resuming", "Resuming the job");
            case Step.TakeSavepoint(var request) ->
                new Summary("TakingSavepoint", "Taking savepoint " + request.name());
            case Step.Autoscale(var advice) ->
                new Summary("Autoscaling", "Setting the replicas to " + advice.replicas() + ": " + advice.reason());
        };
    }

    private JobStatus with(JobStatus status, String type, boolean holds, String reason, String message) {
        return with(status, type, holds ? "True" : "False", reason, message);
    }

    private JobStatus with(JobStatus status, String type, String value, String reason, String message) {
        var previous = status.condition(type);
        var since = previous.filter(condition -> condition.getStatus().equals(value))
                .map(Condition::getLastTransitionTime)
                .orElse(now.truncatedTo(ChronoUnit.SECONDS).toString());
        var condition = new ConditionBuilder()
                .withType(type)
                .withStatus(value)
                .withReason(reason)
                .withMessage(shorten(message))
                .withObservedGeneration(generation)
                .withLastTransitionTime(since)
                .build();
        List<Condition> conditions = new ArrayList<>(status.conditions());
        previous.ifPresentOrElse(
                old -> conditions.set(conditions.indexOf(old), condition), () -> conditions.add(condition));
        return status.withConditions(conditions);
    }

    private static int count(Observation seen, Predicate<PodState> test) {
        return (int) seen.pods().all().stream().filter(test).count();
    }

    private static String capitalize(String word) {
        return word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT);
    }

    private static String shorten(String text) {
        return text.length() <= MAX_MESSAGE_LENGTH ? text : text.substring(0, MAX_MESSAGE_LENGTH - 1) + "…";
    }
}
