package dev.gyre.stream.operator;

import dev.gyre.stream.api.EventTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one worker's {@link AsyncLookup}, from when they are queued until they have an outcome. This class limits
 * their number and times them out. An answer may come on any thread, which only queues it and wakes the worker.
 */
final class OutstandingCalls {
    private final Function<Object, ? extends @Nullable CompletionStage<?>> function;
    private final AsyncLookup.Settings settings;
    private final CallTimers timers = new CallTimers();
    private final ArrayDeque<Call> unstarted = new ArrayDeque<>();

    /** The calls that await their answers, in the order of their deadlines. */
    private final LinkedHashSet<Call> started = new LinkedHashSet<>();

    /** The answers that the worker has not seen yet, at most one for each call. */
    private final ConcurrentLinkedQueue<Answer> answers = new ConcurrentLinkedQueue<>();

    private Runnable wakeUp = () -> {};

    /** The call for one record. Only the worker's thread uses its fields. */
    static final class Call {
        final WaitingInputs.Input input;

        /** The watermark that preceded the record, which is as far as the output may advance while it waits. */
        final long watermarkBefore;

        long deadlineNanos;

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
            Call call, @Nullable Object result, @Nullable Throwable failure) {}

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
    }

    /** Gives their outcomes to the calls that have ended, and starts others. Returns whether it did either. */
    boolean advance(long nowNanos) {
        int before = started.size();
        takeAnswers(); // before the timeouts: the worker may have been busy while an answer came in time
        for (long due = timers.nextDeadline(); due <= nowNanos; due = timers.nextDeadline()) {
            timeOut(due - 1);
            timers.runNext();
            takeAnswers();
        }
        timeOut(nowNanos);
        if (!mayStart()) {
            return started.size() < before;
        }
        timers.offerTo(nowNanos, () -> {
            while (mayStart()) {
                start(unstarted.remove(), nowNanos);
            }
        });
        takeAnswers();
        return true;
    }

    private boolean mayStart() {
        return !unstarted.isEmpty() && started.size() < settings.maxCalls();
    }

    private void start(Call call, long nowNanos) {
        call.deadlineNanos = EventTime.plus(nowNanos, settings.timeoutNanos());
        started.add(call);
        var queue = answers; // a stage that never completes must not retain this whole object
        var trigger = wakeUp;
        try {
            var unused = Objects.requireNonNull(function.apply(call.input.value()), "the function returned null")
                    .whenComplete((result, failure) -> {
                        queue.add(new Answer(call, result, failure));
                        trigger.run();
                    });
        } catch (Exception | Error e) {
            answers.add(new Answer(call, null, e));
        }
    }

    private void takeAnswers() {
        for (var answer = answers.poll(); answer != null; answer = answers.poll()) {
            if (started.remove(answer.call)) { // otherwise it has timed out
                answer.call.result = answer.result;
                answer.call.failure = failureOf(answer);
            }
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
            started.removeFirst().failure = new TimeoutException("the call was not answered within "
                    + Duration.ofNanos(settings.timeoutNanos())
                    + ": raise the timeout of mapAsync, or skip such records with onError()");
        }
    }

    /** Returns when {@link #advance} is due even without an answer, or {@link Long#MAX_VALUE} for never. */
    long wakeAt() {
        return Math.min(timers.nextDeadline(), started.isEmpty() ? Long.MAX_VALUE : started.getFirst().deadlineNanos);
    }
}
