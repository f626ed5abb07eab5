package dev.gyre.replica.client;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.retry.Backoff;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** A transport that sends to one member for as long as that serves, and then to the next. */
abstract class RotatingTransport implements Transport {
    private final Supplier<List<String>> members;
    private String node;

    /** The time since which {@link #node} has reported that its machine is halted, if it does. */
    private OptionalLong haltedSinceNanos = OptionalLong.empty();

    /** @param members returns the current members */
    RotatingTransport(Supplier<List<String>> members, String first) {
        this.members = members;
        node = first;
    }

    /** Sends a request once. */
    abstract Promise<Wire> send(String member, Wire.Request request, Duration timeout);

    @Override
    public Promise<Wire> call(Wire.Request request, Duration timeout) {
        var target = node;
        var reply = send(target, request, timeout);
        reply.whenDone(outcome -> stayOrLeave(target, outcome));
        return reply;
    }

    private void stayOrLeave(String target, Outcome<Wire> outcome) {
        if (!node.equals(target)) {
            return;
        }
        var error = Exchange.passingError(outcome);
        if (outcome instanceof Outcome.Ok) {
            haltedSinceNanos = OptionalLong.empty();
        } else if (error.isPresent() && error.get().problem().is(RaftProblem.MACHINE_HALTED)) {
            // A rollback stops all members alike, and trying one that is down would cost a whole timeout.
            haltedSinceNanos = OptionalLong.of(haltedSinceNanos.orElse(nowNanos()));
            if (nowNanos() - haltedSinceNanos.getAsLong() > ATTEMPT_TIMEOUT.toNanos()) {
                leave(target);
            }
        } else {
            leave(target);
        }
    }

    private void leave(String target) {
        if (node.equals(target)) {
            // In turn rather than at random, which could miss the only running member many times.
            var nodes = members.get();
            haltedSinceNanos = OptionalLong.empty();
            node = nodes.get((nodes.indexOf(target) + 1) % nodes.size());
        }
    }

    @Override
    public Promise<Wire> ask(Wire.Request request, Duration timeout) {
        var question = new Question(request, timeout);
        question.attempt();
        return question.reply;
    }

    /** The attempts of one {@link #ask}. */
    private final class Question {
        private final Wire.Request request;
        private final long deadlineNanos;
        private final Promise<Wire> reply = new Promise<>();
        private final Backoff backoff = Exchange.newBackoff();
        private Duration patience = ATTEMPT_TIMEOUT;
        private Runnable cancelNext = () -> {};
        private int open;

        Question(Wire.Request request, Duration timeout) {
            this.request = request;
            deadlineNanos = nowNanos() + timeout.toNanos();
        }

        void attempt() {
            long leftNanos = deadlineNanos - nowNanos();
            if (leftNanos > 0) {
                var target = node;
                open++;
                cancelNext = after(patience, () -> {
                    patience = patience.multipliedBy(2);
                    leave(target);
                    attempt();
                });
                send(target, request, Duration.ofNanos(leftNanos)).whenDone(outcome -> ended(target, outcome));
            }
        }

        private void ended(String target, Outcome<Wire> outcome) {
            if (reply.isDone()) {
                return;
            }
            cancelNext.run();
            stayOrLeave(target, outcome);
            if (--open > 0 && Exchange.passingError(outcome).isPresent()) {
                cancelNext = after(backoff.next(), this::attempt);
            } else {
                reply.complete(outcome);
            }
        }
    }
}
