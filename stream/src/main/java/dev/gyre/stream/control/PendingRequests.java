package dev.gyre.stream.control;

import dev.gyre.core.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * The users' requests that wait at the leader, in order of arrival.
 *
 * <p>Every definite answer is committed to the log before it is given, even a refusal. The same request may have
 * reached an earlier leader, whose proposal can still be committed. A {@link ControlEntry.Settle} entry makes the state
 * refuse that proposal, so the answer stays true.
 */
final class PendingRequests {
    /**
     * The most requests that may wait. Each one delays the job's other operations, so more indicate a faulty client.
     */
    private static final int MAX_WAITING = 64;

    private final ControlState state;
    private final WorkerPool pool;
    private final WorkerReports reports;
    private final SequencedMap<String, Request> waiting = new LinkedHashMap<>();
    /** Requests beyond the limit, which wait for their refusal to be committed. */
    private final SequencedMap<String, Request> surplus = new LinkedHashMap<>();

    private Optional<Problem> permanentFailure = Optional.empty();

    PendingRequests(ControlState state, WorkerPool pool, WorkerReports reports) {
        this.reports = reports;
        this.state = state;
        this.pool = pool;
    }

    /** Queues a request, unless it is a duplicate. Returns an answer only if even the surplus queue is full. */
    Optional<Answer> take(Request request) {
        var id = request.id();
        if (waiting.containsKey(id) || surplus.containsKey(id)) {
            return Optional.empty();
        }
        var queue = waiting.size() < MAX_WAITING ? waiting : surplus;
        if (queue.size() >= MAX_WAITING) {
            return Optional.of(new Answer.Elsewhere(id));
        }
        queue.put(id, request);
        return Optional.empty();
    }

    /** Sets the permanent failure for which all requests are refused, or clears it. */
    void refuseAll(Optional<Problem> why) {
        permanentFailure = why;
    }

    /** Removes all requests, and returns {@link Answer.Elsewhere} for each. */
    List<Answer> close() {
        var answers = new ArrayList<Answer>();
        waiting.keySet().forEach(id -> answers.add(new Answer.Elsewhere(id)));
        surplus.keySet().forEach(id -> answers.add(new Answer.Elsewhere(id)));
        waiting.clear();
        surplus.clear();
        return answers;
    }

    /** Removes the requests whose outcome is in the state, and returns their answers. */
    List<Answer> settle() {
        if (isEmpty()) {
            return List.of();
        }
        var answers = new ArrayList<Answer>();
        for (var queue : List.of(waiting, surplus)) {
            queue.keySet()
                    .removeIf(id -> state.request(id)
                            .flatMap(RequestState::answer)
                            .map(answers::add)
                            .orElse(false));
        }
        return answers;
    }

    /** Returns an entry that answers the first request that is impossible or already satisfied. */
    Optional<ControlEntry> settlement() {
        if (isEmpty()) {
            return Optional.empty();
        }
        return waiting.values().stream()
                .filter(this::isOpen)
                .flatMap(request -> settled(request).stream())
                .findFirst()
                .or(() -> surplus.values().stream()
                        .filter(this::isOpen)
                        .findFirst()
                        .map(request -> refused(
                                request,
                                JobProblem.JOB_QUEUE_FULL.problem(MAX_WAITING + " requests are waiting already"))));
    }

    private boolean isEmpty() {
        return waiting.isEmpty() && surplus.isEmpty();
    }

    private boolean isOpen(Request request) {
        return state.request(request.id()).isEmpty();
    }

    private static ControlEntry refused(Request request, Problem reason) {
        return new ControlEntry.Settle(request.id(), false, RequestState.detailOf(reason));
    }

    private Optional<ControlEntry> settled(Request request) {
        var refusal = refusal(request);
        if (refusal.isPresent()) {
            return Optional.of(refused(request, refusal.get()));
        }
        if (request instanceof Request.Resume resume && resume.olderSnapshot().isPresent()) {
            return Optional.of(new ControlEntry.Resume(resume.id())); // before another generation fails
        }
        if (state.isIdle() && isRescale(request) && target(request).equals(state.workers())) {
            return Optional.of(
                    state.desiredWorkers()
                                    .filter(desired ->
                                            desired != state.workers().size())
                                    .isPresent()
                            ? new ControlEntry.KeepWorkers(state.version(), request.id())
                            : new ControlEntry.Settle(
                                    request.id(), true, "runs on workers " + state.workers() + " already"));
        }
        return request instanceof Request.Suspend && state.phase() == JobPhase.SUSPENDED
                ? Optional.of(new ControlEntry.Settle(request.id(), true, "is suspended already"))
                : Optional.empty();
    }

    private static boolean isRescale(Request request) {
        return request instanceof Request.RescaleTo || request instanceof Request.RescaleOnto;
    }

    private Optional<Problem> refusal(Request request) {
        if (permanentFailure.isPresent()) {
            return permanentFailure;
        }
        boolean isSuspended = state.phase() == JobPhase.SUSPENDED;
        boolean isComplete = state.phase() == JobPhase.COMPLETE;
        if (isComplete && !(request instanceof Request.Resume)) {
            return Optional.of(JobProblem.JOB_COMPLETE.problem("the job is complete"));
        }
        return switch (request) {
            case Request.Resume resume
            when resume.olderSnapshot().isPresent() ->
                whyNotFrom(resume.olderSnapshot().get());
            case Request.Resume resume ->
                refuseIf(
                        !isSuspended && !isComplete,
                        JobProblem.JOB_NOT_STOPPED.problem("the job is neither suspended nor complete"));
            case Request.Suspend suspend -> Optional.empty();
            case Request.CancelRescale cancel ->
                refuseIf(
                        !(state.operation().orElse(null) instanceof Operation.Rescaling),
                        JobProblem.NO_RESCALE_IN_PROGRESS.problem("no rescale is under way"));
            case Request.SnapshotNow now ->
                refuseIf(isSuspended, JobProblem.JOB_SUSPENDED.problem("the job is suspended, with a snapshot"));
            case Request.RescaleTo(var id, var workers) ->
                count(workers)
                        .or(() -> refuseIf(
                                isSuspended,
                                JobProblem.JOB_SUSPENDED.problem("the job is suspended: resume it first")));
            case Request.RescaleOnto(var id, var workers) ->
                whyNotOn(workers)
                        .or(() -> refuseIf(
                                isSuspended,
                                JobProblem.JOB_SUSPENDED.problem("the job is suspended: resume it first")));
            case Request.Status status -> Optional.empty();
        };
    }

    private Optional<Problem> whyNotFrom(long snapshot) {
        if (state.phase() == JobPhase.RUNNING && reports.areReady()) {
            return Optional.of(JobProblem.JOB_NOT_STOPPED.problem("the job is running: suspend it first"));
        }
        var older = state.olderSnapshots();
        return refuseIf(
                !older.contains(snapshot),
                JobProblem.SNAPSHOT_NOT_RETAINED.problem(
                        "snapshot " + snapshot + " is not among the older snapshots, which are " + older));
    }

    private static Optional<Problem> refuseIf(boolean condition, Problem reason) {
        return condition ? Optional.of(reason) : Optional.empty();
    }

    private Optional<Problem> whyNotOn(List<Integer> workers) {
        boolean isPossibleCount = !workers.isEmpty() && workers.size() <= state.groups();
        var code = isPossibleCount ? JobProblem.WORKER_UNAVAILABLE : JobProblem.INVALID_WORKER_COUNT;
        return state.whyNotOn(workers).map(code::problem).or(() -> pool.cutAmong(workers));
    }

    private Optional<Problem> count(int workers) {
        if (workers < 1) {
            return Optional.of(JobProblem.INVALID_WORKER_COUNT.problem(
                    "a job needs at least 1 worker, and cannot run on " + workers));
        }
        if (workers > state.groups()) {
            return Optional.of(JobProblem.INVALID_WORKER_COUNT.problem(
                    "a job runs on 1 to " + state.groups() + " workers, not on " + workers));
        }
        int available = pool.available().size();
        if (workers <= available) {
            return Optional.empty();
        }
        var reason = new StringBuilder(
                "cannot rescale to " + workers + " workers, because only " + available + " are available");
        state.excluded()
                .forEach((worker, difference) ->
                        reason.append("; worker " + worker + " runs another program: " + difference));
        pool.cutAmong(state.eligible()).ifPresent(cut -> reason.append("; " + cut.text()));
        return Optional.of(JobProblem.TOO_FEW_WORKERS.problem(reason.toString()));
    }

    /** Returns the target workers of a rescale. For a number, current workers are preferred to spare ones. */
    private List<Integer> target(Request request) {
        if (request instanceof Request.RescaleOnto(var id, var workers)) {
            return List.copyOf(new TreeSet<>(workers));
        }
        return request instanceof Request.RescaleTo(var id, var workers) ? pool.chooseAsRequested(workers) : List.of();
    }

    /** Returns the entry for the first request that can begin now. */
    Optional<ControlEntry> next() {
        return waiting.values().stream()
                .filter(this::isOpen)
                .flatMap(request -> entry(request).stream())
                .findFirst();
    }

    private Optional<ControlEntry> entry(Request request) {
        boolean isIdle = state.isIdle();
        var id = Optional.of(request.id());
        long generation = state.generation();
        return switch (request) {
            case Request.Resume resume ->
                when(
                        state.phase() == JobPhase.SUSPENDED || state.phase() == JobPhase.COMPLETE,
                        new ControlEntry.Resume(resume.id()));
            case Request.CancelRescale cancel ->
                state.operation()
                        .flatMap(one -> one instanceof Operation.Rescaling own ? Optional.of(own) : Optional.empty())
                        .map(own ->
                                new ControlEntry.AbortRescale(own.version(), generation, "cancelled by a user", id));
            case Request.SnapshotNow now ->
                when(isIdle, new ControlEntry.BeginSnapshot(state.nextSnapshot(), generation, state.version(), id));
            case Request.Suspend suspend ->
                when(isIdle, new ControlEntry.Suspend(state.nextSnapshot(), generation, state.version(), suspend.id()));
            case Request.RescaleTo rescale ->
                when(isIdle, new ControlEntry.BeginRescale(state.nextVersion(), generation, target(rescale), id));
            case Request.RescaleOnto rescale ->
                when(isIdle, new ControlEntry.BeginRescale(state.nextVersion(), generation, target(rescale), id));
            case Request.Status status -> Optional.empty();
        };
    }

    private static Optional<ControlEntry> when(boolean condition, ControlEntry entry) {
        return condition ? Optional.of(entry) : Optional.empty();
    }
}
