package dev.gyre.replica.client;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.retry.Backoff;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Command;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One session of a client. It numbers the commands, sends those that are waiting in one request, and acknowledges the
 * answers that it no longer needs.
 *
 * <p>The replicas apply a command only after its predecessor. So when a request is lost, or is refused for now, the
 * session sends everything again from its oldest open command, and keeps to one request at a time until one succeeds. A
 * command that has been given up keeps its place, as a {@link Command.Withheld}.
 *
 * <p>The window adapts like that of TCP. It shrinks when the session has no room for more answers, and grows while it has.
 * Otherwise, most of what a client with large replies writes to the log would be sent again.
 */
final class Session {
    /** Enough to keep the network, the disk and the machine busy. Further commands share the next request. */
    private static final int MAX_REQUESTS = 4;

    /** A request of this size does not delay heartbeats for long. A larger command is sent alone. */
    private static final int MAX_REQUEST_BYTES = 256 << 10;

    /**
     * After this time without a reply, an empty request precedes the next command. The session may have ended meanwhile,
     * and a command that finds that out only in a retry would be in doubt.
     */
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

    private static final Command GIVEN_UP = new Command.Withheld(ErrorCode.ABORT.value(), "the client has given it up");

    private final Transport transport;
    private final String group;
    private final Wire.Opened opened;
    private final Queue<Submission> waiting;
    private final Consumer<List<Submission>> onEnd;
    private final SessionMonitor monitor;
    private final AttemptTimeout attemptTimeout;
    private final Backoff backoff = Exchange.newBackoff();

    /** The commands above {@link #acknowledged}, each at its number modulo the length. */
    private final @Nullable Submission[] numbered = new Submission[ReplicaProtocol.WINDOW];

    private long acknowledged;
    private long lastSequence;
    private long nextToSend = 1;
    private int window = ReplicaProtocol.WINDOW;

    /** Counts the times that the session has gone back. A request of an earlier round cannot make it go back again. */
    private long round;

    private int requestsInRound;
    private int requestsInFlight;
    private boolean isProbing;
    private boolean isPausing;
    private boolean isEnded;
    private boolean isGivenUp;
    private Problem lastError = NodeProblem.NODE_UNREACHABLE.problem("no reply has arrived");
    private long lastSentNanos;
    private long lastReplyNanos;
    private Runnable cancelKeepAlive = () -> {};

    /**
     * @param waiting the commands that have no number yet, from which this session takes
     * @param onEnd runs when the session is over. It receives the commands that can be sent in another.
     */
    Session(
            Transport transport,
            String group,
            Wire.Opened opened,
            SessionMonitor monitor,
            Queue<Submission> waiting,
            Consumer<List<Submission>> onEnd) {
        this.transport = transport;
        this.group = group;
        this.opened = opened;
        this.waiting = waiting;
        this.onEnd = onEnd;
        this.monitor = monitor;
        attemptTimeout = new AttemptTimeout(transport.attemptTimeout());
        monitor.opened(opened);
        lastSentNanos = transport.nowNanos();
        lastReplyNanos = lastSentNanos;
        if (opened.keepAliveNanos() > 0) {
            keepAlive();
        }
    }

    long id() {
        return opened.session();
    }

    /** Returns whether the client has ended the session by its own deadline, so that the group may still have it. */
    boolean isGivenUp() {
        return isGivenUp;
    }

    Problem lastError() {
        return lastError;
    }

    private Submission at(long sequence) {
        return Objects.requireNonNull(numbered[(int) (sequence % numbered.length)]);
    }

    /** Returns the commands that have a number and no outcome, in order. */
    List<Submission> open() {
        return LongStream.rangeClosed(acknowledged + 1, lastSequence)
                .mapToObj(this::at)
                .filter(submission -> !submission.isDone())
                .toList();
    }

    // ---- sending

    /** Sends as many commands as the limits allow. */
    void send() {
        if (giveUpIfLost()) {
            return;
        }
        while (acknowledged < lastSequence && at(acknowledged + 1).isDone()) {
            numbered[(int) (++acknowledged % numbered.length)] = null;
        }
        nextToSend = Math.max(nextToSend, acknowledged + 1);
        if (acknowledged == lastSequence && hasNext() && transport.nowNanos() - lastReplyNanos > IDLE_NANOS) {
            if (!isPausing && !isEnded && requestsInRound == 0) {
                sendEmpty();
            }
            return;
        }
        while (!isPausing && !isEnded && requestsInRound < (isProbing ? 1 : MAX_REQUESTS) && hasNext()) {
            long first = nextToSend;
            var submissions = new ArrayList<Submission>();
            var commands = new ArrayList<Command>();
            long bytes = 0;
            do {
                var submission = takeNext();
                submission.sends++;
                submissions.add(submission);
                commands.add(submission.isDone() ? GIVEN_UP : new Command.Sent(submission.command));
                bytes += submission.command.length;
            } while (hasNext() && bytes + peekNext().command.length <= MAX_REQUEST_BYTES);
            send(new Wire.Submit(group, id(), first, acknowledged, true, commands), submissions);
        }
    }

    private void sendEmpty() {
        send(new Wire.Submit(group, id(), acknowledged + 1, acknowledged, true, List.of()), List.of());
    }

    private boolean hasNext() {
        return nextToSend - acknowledged <= window && (nextToSend <= lastSequence || !waiting.isEmpty());
    }

    private Submission peekNext() {
        return nextToSend <= lastSequence ? at(nextToSend) : waiting.element();
    }

    private Submission takeNext() {
        if (nextToSend > lastSequence) {
            numbered[(int) (++lastSequence % numbered.length)] = waiting.remove();
        }
        return at(nextToSend++);
    }

    private void send(Wire.Submit request, List<Submission> submissions) {
        long ownRound = round;
        requestsInRound++;
        requestsInFlight++;
        lastSentNanos = transport.nowNanos();
        long sentNanos = monitor.nowNanos();
        var reply = transport.call(request, nextTimeout());
        Consumer<Outcome<Wire>> receiver = outcome -> {
            if (ownRound == round) {
                attemptTimeout.ended(outcome, monitor.nowNanos() - sentNanos);
            }
            if (!isEnded && outcome instanceof Outcome.Ok<Wire>(Wire.Answers(var answers)) && provesUse(answers)) {
                monitor.confirmed(sentNanos);
            }
            if (!giveUpIfLost()) {
                received(request, submissions, ownRound == round, outcome);
            }
        };
        if (reply.isDone()) {
            transport.soon(() -> receiver.accept(reply.outcome()));
        } else {
            reply.whenDone(receiver);
        }
    }

    /** A lost request must not hold up the keep-alives, so the timeout does not grow beyond their interval. */
    private Duration nextTimeout() {
        var next = attemptTimeout.next();
        long maxNanos = Math.max(Transport.ATTEMPT_TIMEOUT.toNanos(), opened.keepAliveNanos());
        return opened.keepAliveNanos() > 0 && next.toNanos() > maxNanos ? Duration.ofNanos(maxNanos) : next;
    }

    /** Returns whether answers come from the open session. Other kinds may not have passed through the log. */
    private static boolean provesUse(List<Answer> answers) {
        return answers.isEmpty()
                || answers.getFirst() instanceof Answer.Applied
                || answers.getFirst() instanceof Answer.Refused
                || isThrottled(answers.getFirst());
    }

    private static boolean isThrottled(Answer answer) {
        return answer instanceof Answer.Rejected rejected
                && rejected.toError().problem().is(RaftProblem.COMMANDS_THROTTLED);
    }

    private void keepAlive() {
        if (giveUpIfLost()) {
            return;
        }
        long idleNanos = transport.nowNanos() - lastSentNanos;
        if (idleNanos >= opened.keepAliveNanos() && requestsInFlight == 0) {
            sendEmpty();
        }
        long delayNanos = Math.max(opened.keepAliveNanos() - idleNanos, opened.keepAliveNanos() / 10);
        cancelKeepAlive = transport.after(Duration.ofNanos(delayNanos), this::keepAlive);
    }

    // ---- replies

    private void received(Wire.Submit request, List<Submission> submissions, boolean isCurrent, Outcome<Wire> outcome) {
        requestsInFlight--;
        if (isCurrent) {
            requestsInRound--;
        }
        var error = Exchange.passingError(outcome);
        lastReplyNanos = error.isPresent() ? lastReplyNanos : transport.nowNanos();
        if (error.isPresent()) {
            lastError = error.get().problem();
            lastSentNanos -= submissions.isEmpty() ? opened.keepAliveNanos() : 0; // so that it is soon repeated
            goBack(isCurrent, true);
        } else if (outcome instanceof Outcome.Failed<Wire>(var refusal)) {
            isEnded |= refusal.problem().is(RaftProblem.GROUP_DROPPED);
            submissions.forEach(submission -> submission.reject(refusal));
        } else {
            answered(request, submissions, isCurrent, ((Wire.Answers) outcome.orThrow()).answers());
        }
        if (!isEnded) {
            send();
            return;
        }
        monitor.ended();
        if (requestsInFlight == 0) {
            end();
        }
    }

    private void answered(Wire.Submit request, List<Submission> submissions, boolean isCurrent, List<Answer> answers) {
        if (!answers.isEmpty()
                && ((answers.getFirst() instanceof Answer.Expired && answers.size() != submissions.size())
                        || isDisowned(answers.getFirst()))) {
            isEnded = true;
            submissions.forEach(Session::expired);
            return;
        }
        int postponed = -1;
        for (int i = 0; i < submissions.size(); i++) {
            var submission = submissions.get(i);
            switch (answers.get(i)) {
                case Answer.Applied applied -> submission.complete(new Outcome.Ok<>(applied));
                case Answer.Refused refused -> submission.complete(Outcome.of(refused.toError()));
                case Answer.Rejected held when isThrottled(held) -> postponed = postponed < 0 ? i : postponed;
                case Answer.Rejected rejected -> submission.reject(rejected.toError());
                case Answer.Postponed later -> postponed = postponed < 0 ? i : postponed;
                case Answer.Expired() -> {
                    isEnded = true;
                    expired(submission);
                }
            }
        }
        if (postponed < 0) {
            window = Math.min(window + Math.ceilDiv(submissions.size(), 16), numbered.length);
            isProbing &= !isCurrent;
            backoff.reset();
        } else if (answers.get(postponed).equals(new Answer.Postponed(true)) && isCurrent) {
            lastError = RaftProblem.GROUP_BUSY.problem("the session has no room for more answers");
            window = Math.clamp(request.first() + postponed - 1 - request.acknowledged(), 1, window);
            goBack(true, request.first() + postponed == request.acknowledged() + 1);
        } else {
            lastError = answers.get(postponed) instanceof Answer.Rejected held
                    ? held.toError().problem()
                    : RaftProblem.GROUP_BUSY.problem("an earlier command has not been applied yet");
            goBack(isCurrent, true);
        }
    }

    /** Returns whether the client's credentials have been replaced with those of another principal. */
    private static boolean isDisowned(Answer answer) {
        return answer instanceof Answer.Rejected rejected
                && rejected.toError().problem().is(RaftProblem.SESSION_NOT_OWNED);
    }

    private static void expired(Submission submission) {
        submission.isUnapplied = submission.sends == 1;
    }

    private void goBack(boolean isCurrent, boolean pauses) {
        if (!isCurrent) {
            return;
        }
        round++;
        requestsInRound = 0;
        isProbing = true;
        nextToSend = acknowledged + 1;
        if (pauses && !isPausing && !isEnded) {
            isPausing = true;
            transport.after(backoff.next(), () -> {
                isPausing = false;
                send();
            });
        }
    }

    // ---- the end

    /** Ends the session if its owner has been told that it is lost, and returns whether that has ever happened. */
    private boolean giveUpIfLost() {
        if (!isEnded && monitor.isLost()) {
            isGivenUp = true;
            end();
        }
        return isGivenUp;
    }

    /** Completes the open commands, none of which is going to be answered. */
    private void end() {
        stop();
        var unapplied = new ArrayList<Submission>();
        for (var submission : open()) {
            if (submission.isUnapplied) {
                submission.isUnapplied = false;
                submission.sends = 0;
                unapplied.add(submission);
            } else {
                submission.completeInDoubt(RaftProblem.SESSION_ENDED.problem("its session has ended"));
            }
        }
        acknowledged = lastSequence;
        onEnd.accept(unapplied);
    }

    /** Sends nothing further. */
    void stop() {
        isEnded = true;
        cancelKeepAlive.run();
    }
}
