package dev.gyre.stream.control;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * The requests of users that wait, in the order in which they came. What is answered is in the log before: a request may have come before, to another leader, and what that one proposed for it may
 * still be committed. So one that cannot be done is refused by an entry, behind which nothing of it is taken.
 */
final class PendingRequests {
    /** More requests than this at a time are a mistake of who asks: each stops the job's other operations for a while. */
    private static final int MAX_WAITING = 64;

    private final ControlState state;
    private final SequencedMap<String, Request> waiting = new LinkedHashMap<>();
    /** Those that are too many: they wait for their refusal. */
    private final SequencedMap<String, Request> surplus = new LinkedHashMap<>();

    private Optional<String> end = Optional.empty();

    PendingRequests(ControlState state) {
        this.state = state;
    }

    /** Takes a request; one that is there already stays where it is. Only one for whose refusal there is no room is answered at once. */
    Optional<Answer> take(Request request) {
        var id = request.id();
        if (waiting.containsKey(id) || surplus.containsKey(id)) {
            return Optional.empty();
        }
        var place = waiting.size() < MAX_WAITING ? waiting : surplus;
        if (place.size() >= MAX_WAITING) {
            return Optional.of(new Answer.Elsewhere(id));
        }
        place.put(id, request);
        return Optional.empty();
    }

    /** Refuses whatever is asked for, as the job has ended by a failure that would come again; absent: it has not. */
    void refuseAll(Optional<String> why) {
        end = why;
    }

    /** Sends all away. */
    List<Answer> close() {
        var answers = new ArrayList<Answer>();
        waiting.keySet().forEach(id -> answers.add(new Answer.Elsewhere(id)));
        surplus.keySet().forEach(id -> answers.add(new Answer.Elsewhere(id)));
        waiting.clear();
        surplus.clear();
        return answers;
    }

    /** Answers what is decided. */
    List<Answer> settle() {
        if (isEmpty()) {
            return List.of();
        }
        var answers = new ArrayList<Answer>();
        for (var place : List.of(waiting, surplus)) {
            place.keySet()
                    .removeIf(id -> state.request(id)
                            .flatMap(RequestState::answer)
                            .map(answers::add)
                            .orElse(false));
        }
        return answers;
    }

    /** The entry that answers the first request for which nothing is to be begun, as the job stands. */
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
                        .map(request -> refused(request, MAX_WAITING + " requests are waiting already")));
    }

    private boolean isEmpty() {
        return waiting.isEmpty() && surplus.isEmpty();
    }

    private boolean isOpen(Request request) {
        return state.request(request.id()).isEmpty();
    }

    private static ControlEntry refused(Request request, String reason) {
        return new ControlEntry.Settle(request.id(), false, reason);
    }

    private Optional<ControlEntry> settled(Request request) {
        var refusal = refusal(request);
        if (refusal.isPresent()) {
            return Optional.of(refused(request, refusal.get()));
        }
        if (state.isIdle() && isRescale(request) && target(request).equals(state.workers())) {
            return Optional.of(
                    new ControlEntry.Settle(request.id(), true, "runs on workers " + state.workers() + " already"));
        }
        return request instanceof Request.Suspend && state.phase() == JobPhase.SUSPENDED
                ? Optional.of(new ControlEntry.Settle(request.id(), true, "is suspended already"))
                : Optional.empty();
    }

    private static boolean isRescale(Request request) {
        return request instanceof Request.RescaleTo || request instanceof Request.RescaleOnto;
    }

    private Optional<String> refusal(Request request) {
        if (end.isPresent()) {
            return end;
        }
        boolean isSuspended = state.phase() == JobPhase.SUSPENDED;
        boolean isComplete = state.phase() == JobPhase.COMPLETE;
        if (isComplete && !(request instanceof Request.Resume)) {
            return Optional.of("the job is complete");
        }
        return switch (request) {
            case Request.Resume resume ->
                refuseIf(!isSuspended && !isComplete, "the job is neither suspended nor complete");
            case Request.Suspend suspend -> Optional.empty();
            case Request.CancelRescale cancel ->
                refuseIf(!(state.operation().orElse(null) instanceof Operation.Rescaling), "no rescale is under way");
            case Request.SnapshotNow now -> refuseIf(isSuspended, "the job is suspended, with a snapshot");
            case Request.RescaleTo(var id, var workers) ->
                count(workers).or(() -> refuseIf(isSuspended, "the job is suspended: resume it first"));
            case Request.RescaleOnto(var id, var workers) ->
                state.whyNotOn(workers).or(() -> refuseIf(isSuspended, "the job is suspended: resume it first"));
            case Request.Status status -> Optional.empty();
        };
    }

    private static Optional<String> refuseIf(boolean condition, String reason) {
        return condition ? Optional.of(reason) : Optional.empty();
    }

    private Optional<String> count(int workers) {
        if (workers < 1 || workers > state.groups()) {
            return Optional.of("a job runs on 1 to " + state.groups() + " workers, not on " + workers);
        }
        int alive = state.alive().size();
        return refuseIf(workers > alive, "there are " + alive + " workers, not " + workers);
    }

    /** Whom a rescale is to: for a number, who works now first, then spare ones, each by their numbers. */
    private List<Integer> target(Request request) {
        if (request instanceof Request.RescaleOnto(var id, var workers)) {
            return List.copyOf(new TreeSet<>(workers));
        }
        return request instanceof Request.RescaleTo(var id, var workers) ? state.chooseWorkers(workers) : List.of();
    }

    /** The entry of the first request that can begin now. */
    Optional<ControlEntry> next() {
        return waiting.values().stream()
                .filter(this::isOpen)
                .flatMap(request -> entry(request).stream())
                .findFirst();
    }

    private Optional<ControlEntry> entry(Request request) {
        boolean isIdle = state.isIdle();
        var id = Optional.of(request.id());
        long in = state.generation();
        return switch (request) {
            case Request.Resume resume ->
                when(
                        state.phase() == JobPhase.SUSPENDED || state.phase() == JobPhase.COMPLETE,
                        new ControlEntry.Resume(resume.id()));
            case Request.CancelRescale cancel ->
                state.operation()
                        .flatMap(one -> one instanceof Operation.Rescaling own ? Optional.of(own) : Optional.empty())
                        .map(own -> new ControlEntry.AbortRescale(own.version(), in, "cancelled by a user", id));
            case Request.SnapshotNow now ->
                when(isIdle, new ControlEntry.BeginSnapshot(state.nextSnapshot(), in, state.version(), id));
            case Request.Suspend suspend ->
                when(isIdle, new ControlEntry.Suspend(state.nextSnapshot(), in, state.version(), suspend.id()));
            case Request.RescaleTo rescale ->
                when(isIdle, new ControlEntry.BeginRescale(state.nextVersion(), in, target(rescale), id));
            case Request.RescaleOnto rescale ->
                when(isIdle, new ControlEntry.BeginRescale(state.nextVersion(), in, target(rescale), id));
            case Request.Status status -> Optional.empty();
        };
    }

    private static Optional<ControlEntry> when(boolean condition, ControlEntry entry) {
        return condition ? Optional.of(entry) : Optional.empty();
    }
}
