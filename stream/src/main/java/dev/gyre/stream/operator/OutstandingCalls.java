package dev.gyre.stream.operator;

import dev.gyre.stream.api.EventTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one worker's {@link AsyncLookup}, from when they are queued until they have an outcome. This class limits their number, times them out and repeats them. An answer may come on any thread, which only queues it and wakes the worker.
 */
final class OutstandingCalls {
    private final Function<Object, ? extends @Nullable CompletionStage<?>> function;
    private final AsyncLookup.Settings settings;
    private final CallTimers timers = new CallTimers();
    private final ArrayDeque<Call> unstarted = new ArrayDeque<>();

    /** The calls that await their answers, in the order of their deadlines. */
    private final LinkedHashSet<Call> started = new LinkedHashSet<>();

    /** The calls that wait for a retry, by its time. They count towards the limit. */
    private final PriorityQueue<Call> retrying =
            new PriorityQueue<>(Comparator.comparingLong(call -> call.deadlineNanos));

    /** The calls that have an outcome, in the order in which they got it. It stays empty if results are ordered. */
    private final ArrayDeque<Call> finished = new ArrayDeque<>();

    /** The answers that the worker has not seen yet, at most one for each attempt. */
    private final ConcurrentLinkedQueue<Answer> answers = new ConcurrentLinkedQueue<>();

    private Runnable wakeUp = () -> {};

    /** The call for one record. Only the worker's thread uses its fields. */
    static final class Call {
        final WaitingInputs.Input input;

        /** The watermark that preceded the record, which is as far as the output may advance while it waits. */
        final long watermarkBefore;

        /** When the current attempt times out, or when the next one is due. */
        long deadlineNanos;

        int attempts;

        @Nullable Object result;

        @Nullable Throwable failure;

        Call(WaitingInputs.Input input, long watermarkBefore) {
            this.input = input;
            this.watermarkBefore = watermarkBefore;
        }

        boolean hasOutcome() {
            return result != null || failure != null;
        }
    }

    private record Answer(
            Call call,
            int attempt,
            @Nullable Object result,
            @Nullable Throwable failure) {}

    OutstandingCalls(Function<Object, ? extends @Nullable CompletionStage<?>> function, AsyncLookup.Settings settings) {
        this.function = function;
        this.settings = settings;
    }

    void setWakeUp(Runnable trigger) {
        wakeUp = trigger;
    }

    void addLast(Call call) {
        unstarted.addLast(call);
    }

    void addFirst(Call call) {
        unstarted.addFirst(call);
    }

    /** Drops calls that have not started. Those that have count towards the limit until they end. */
    void dropIf(Predicate<Call> condition) {
        unstarted.removeIf(condition);
        retrying.removeIf(condition);
    }

    /** Removes and returns the call that has had its outcome for the longest, or returns null if there is none. */
    @Nullable Call pollFinished() {
        return finished.poll();
    }

    /** Gives their outcomes to the calls that have ended, and starts others. Returns whether it did either. */
    boolean advance(long nowNanos) {
        int before = started.size();
        takeAnswers(nowNanos); // before the timeouts: the worker may have been busy while an answer came in time
        for (long due = timers.nextDeadline(); due <= nowNanos; due = timers.nextDeadline()) {
            timeOut(due - 1);
            timers.runNext();
            takeAnswers(due);
        }
        timeOut(nowNanos);
        if (!mayStart() && nextRetry() > nowNanos) {
            return started.size() < before;
        }
        timers.offerTo(nowNanos, () -> {
            while (nextRetry() <= nowNanos) {
                start(retrying.remove(), nowNanos);
            }
            while (mayStart()) {
                start(unstarted.remove(), nowNanos);
            }
        });
        takeAnswers(nowNanos);
        return true;
    }

    private boolean mayStart() {
        return !unstarted.isEmpty()
                && started.size() + retrying.size() < settings.options().maxCalls();
    }

    private long nextRetry() {
        return retrying.isEmpty() ? Long.MAX_VALUE : retrying.element().deadlineNanos;
    }

    private void start(Call call, long nowNanos) {
        int attempt = ++call.attempts;
        call.deadlineNanos =
                EventTime.plus(nowNanos, EventTime.nanos(settings.options().timeout()));
        started.add(call);
        var queue = answers; // a stage that never completes must not retain this whole object
        var trigger = wakeUp;
        try {
            var unused = Objects.requireNonNull(function.apply(call.input.value()), "the function returned null")
                    .whenComplete((result, failure) -> {
                        queue.add(new Answer(call, attempt, result, failure));
                        trigger.run();
                    });
        } catch (Exception | Error e) {
            answers.add(new Answer(call, attempt, null, e));
        }
    }

    private void takeAnswers(long nowNanos) {
        for (var answer = answers.poll(); answer != null; answer = answers.poll()) {
            if (answer.attempt == answer.call.attempts && started.remove(answer.call)) { // otherwise it has timed out
                endAttempt(answer.call, answer.result, failureOf(answer), nowNanos);
            }
        }
    }

    /** Schedules the next attempt of a call, or gives the call its outcome. */
    private void endAttempt(Call call, @Nullable Object result, @Nullable Throwable failure, long nowNanos) {
        var delay = failure == null || FailedRecordSkipper.isFatal(failure)
                ? Optional.<Duration>empty()
                : settings.options().retryDelay(call.attempts, failure);
        if (delay.isPresent()) {
            call.deadlineNanos = EventTime.plus(nowNanos, EventTime.nanos(delay.get()));
            retrying.add(call);
            return;
        }
        call.result = result;
        call.failure = failure;
        if (!settings.options().isOrdered()) {
            finished.add(call);
        }
    }

    private static @Nullable Throwable failureOf(Answer answer) {
        if (answer.failure instanceof CompletionException wrapper && wrapper.getCause() != null) {
            return wrapper.getCause();
        }
        return answer.failure == null && answer.result == null
                ? new NullPointerException("the call completed with null: use an Optional for a missing result")
                : answer.failure;
    }

    private void timeOut(long nowNanos) {
        while (!started.isEmpty() && started.getFirst().deadlineNanos <= nowNanos) {
            var timeout = new TimeoutException(
                    "the call was not answered within " + settings.options().timeout()
                            + ": raise the timeout of mapAsync, or skip such records with onError()");
            var call = started.removeFirst();
            endAttempt(call, null, timeout, call.deadlineNanos);
        }
    }

    /** Returns when {@link #advance} is due even without an answer, or {@link Long#MAX_VALUE} for never. */
    long wakeAt() {
        long timeout = started.isEmpty() ? Long.MAX_VALUE : started.getFirst().deadlineNanos;
        return Math.min(Math.min(timers.nextDeadline(), nextRetry()), timeout);
    }
}
