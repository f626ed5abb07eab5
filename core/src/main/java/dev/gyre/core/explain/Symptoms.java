package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * The steps at which a failure became visible.
 *
 * @param steps the step that failed, or those that received and answered the operations of the verdict, in order. Only
 *     in a system of roles may there be none
 * @param messages the requests and replies of those steps
 * @param isExact false if the verdict names nothing, so that the last operation stands in
 * @param end the last step that can have contributed to the failure
 */
record Symptoms(List<Step> steps, List<Transmission> messages, boolean isExact, Step end) {
    /** The time before the end of a run in which a scenario's final requests are answered. */
    private static final long FINAL_NANOS = 6_000_000_000L;

    private static final Pattern TEXT = Pattern.compile("\"([^\"]{2,})\"");

    /** Finds the symptoms in a run that has at least one step. */
    static Symptoms of(Recorder run, List<Blame> blamed) {
        for (var step : run.steps) {
            if (step.has(Effect.Kind.FAILURE)) {
                return new Symptoms(
                        List.of(step), step.received == null ? List.of() : List.of(step.received), true, step);
            }
        }
        long endNanos = blamed.stream().mapToLong(Blame::completedNanos).max().orElse(Long.MAX_VALUE);
        var replies = new TreeMap<String, Transmission>();
        run.messages.stream()
                .filter(message -> message.isToClient() && message.sentNanos <= endNanos)
                .forEach(reply -> replies.putIfAbsent(reply.dest + " " + reply.inReplyTo, reply));
        Function<Transmission, Optional<Transmission>> replyTo =
                request -> Optional.ofNullable(replies.get(request.src + " " + request.id));
        var requests = run.messages.stream()
                .filter(message -> message.isFromClient() && !message.deliveries.isEmpty())
                .toList();
        var named = new ArrayList<Transmission>();
        for (var blame : blamed) {
            requests.stream()
                    .filter(request -> blame.covers(request) && !named.contains(request))
                    .min(Comparator.comparingLong(request ->
                            blame.distance(request, replyTo.apply(request).orElse(null))))
                    .ifPresent(named::add);
        }
        boolean isExact = !named.isEmpty();
        var standIns =
                requests.reversed().stream().filter(request -> !isExact && request.sentNanos < run.probesFromNanos);
        if (!run.hasRoles()) {
            standIns.findFirst().ifPresent(named::add);
        } else if (!run.checksFinalState) {
            // The assertion is probably about the last reply, but only if the run has ended soon after it.
            long finalNanos = Math.min(run.nowNanos(), run.probesFromNanos) - FINAL_NANOS;
            ToLongFunction<Transmission> lastNanos =
                    request -> replyTo.apply(request).orElse(request).sentNanos;
            standIns.filter(request -> lastNanos.applyAsLong(request) >= finalNanos)
                    .max(Comparator.comparing((Transmission request) ->
                                    replyTo.apply(request).isPresent())
                            .thenComparingLong(lastNanos))
                    .ifPresent(named::add);
        }
        var steps = new TreeSet<Step>(Comparator.comparingInt(step -> step.number));
        var messages = new ArrayList<>(named);
        for (var request : named) {
            steps.add(request.deliveries.getFirst());
            replyTo.apply(request).ifPresent(messages::add);
            replyTo.apply(request).map(reply -> reply.sender).ifPresent(steps::add);
        }
        if (run.hasRoles() && (run.checksFinalState || !isExact)) {
            return new Symptoms(List.copyOf(steps), messages, isExact, run.steps.getLast());
        }
        if (!isExact && !steps.isEmpty()) {
            aftermath(run.steps, steps.last(), named.getFirst()).ifPresent(steps::add);
        }
        if (steps.isEmpty()) {
            steps.add(run.steps.getLast());
        }
        var end = run.hasRoles() ? lastRefusal(run, steps.last()) : steps.last();
        return new Symptoms(List.copyOf(steps), messages, isExact, end);
    }

    /**
     * Returns the last step that refuses a request which was open at {@code failure}, or else that step. A checker assumes that
     * a refused request has had no effect, so a wrong refusal makes an earlier reply look impossible.
     */
    private static Step lastRefusal(Recorder run, Step failure) {
        var last = failure;
        for (var reply : run.messages) {
            boolean isRefusal = reply.isToClient() && reply.type.equals("error") && !reply.isIndefinite;
            boolean wasOpen = reply.request != null && reply.request.sentNanos <= failure.atNanos;
            if (isRefusal && wasOpen && reply.sender != null && reply.sender.number > last.number) {
                last = reply.sender;
            }
        }
        return last;
    }

    /**
     * Returns the step with which the story ends if a fault follows the last operation, whose effects may be completed long after
     * its reply. That is the last change that has a text of its request, or else the fault.
     */
    private static Optional<Step> aftermath(List<Step> all, Step answer, Transmission request) {
        var texts = TEXT.matcher(request.body)
                .results()
                .map(match -> match.group(1))
                .toList();
        Predicate<Change> isOfRequest =
                change -> texts.stream().anyMatch((change.path() + " " + change.after())::contains);
        var later = all.stream().filter(step -> step.number > answer.number).toList();
        return later.stream().noneMatch(step -> step.kind == Step.Kind.FAULT)
                ? Optional.empty()
                : later.reversed().stream()
                        .filter(step -> step.kind == Step.Kind.FAULT
                                || step.changes.stream().anyMatch(isOfRequest))
                        .findFirst();
    }

    /** Returns whether a step has told a client the outcome of its request. */
    boolean isDefiniteReply(Step step) {
        return messages.stream()
                .anyMatch(reply -> reply.isToClient() && !reply.isIndefinite && step.equals(reply.sender));
    }

    /** Returns whether the story continues after the symptoms. */
    boolean isOpen() {
        return !steps.contains(end);
    }

    /**
     * Returns the numbers of the steps that happened before a symptom in Lamport's sense, and of the earlier faults. If
     * the symptoms are not exact, any operation may be the wrong one, so all of them count.
     */
    BitSet causalPast(List<Step> all) {
        var past = new BitSet();
        var reached = new TreeSet<>(List.of(""));
        steps.forEach(step -> past.set(step.number));
        for (var step : all.reversed()) {
            if (step.number <= end.number
                    && (isOpen()
                            || past.get(step.number)
                            || reached.contains(step.node)
                            || (!isExact && step.involvesClient()))) {
                past.set(step.number);
                reached.add(step.node);
                if (step.trigger != null) {
                    past.set(step.trigger.number);
                }
            }
        }
        return past;
    }
}
