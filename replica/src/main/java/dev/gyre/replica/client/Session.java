package dev.gyre.replica.client;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.ReplicaProtocol;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one client. It opens a session when it first needs one and again when that has expired, numbers the
 * commands, keeps at most a window of them in flight, and acknowledges the answers that it no longer needs.
 *
 * <p>The window adapts like that of TCP. It shrinks when a command finds the group unavailable, and grows with each
 * answer. Otherwise, a group that is overloaded, or has no room for more answers of this session, would spend its time
 * on refusing retries, while the oldest command, whose answer makes room, waits for its backoff.
 */
final class Session {
    /** The number of commands that may wait for the window, so that a cluster that is down cannot fill the heap. */
    private static final int MAX_WAITING = 1 << 16;

    private static final class Submission {
        final Encoded command;
        final Promise<ReplicaProtocol> answer = new Promise<>();

        /** The exchange in the current session, or null while the command is waiting. */
        @Nullable Exchange exchange;

        Submission(Encoded command) {
            this.command = command;
        }
    }

    /** A session that the replicas have opened, with its unanswered commands by number. */
    private static final class Open {
        final long id;
        final NavigableMap<Long, Submission> inFlight = new TreeMap<>();

        /** The retries that wait until the window reaches their numbers. */
        final NavigableMap<Long, Runnable> postponed = new TreeMap<>();

        long window = ReplicaProtocol.WINDOW;
        long lastSequence;

        Open(long id) {
            this.id = id;
        }

        long acknowledged() {
            return inFlight.isEmpty() ? lastSequence : inFlight.firstKey() - 1;
        }

        boolean isInWindow(long sequence) {
            return sequence - acknowledged() <= window;
        }

        /** Shrinks the window below a refused command, and takes its retry unless it is the oldest. */
        boolean postpone(long sequence, Runnable retry) {
            window = Math.clamp((sequence - acknowledged()) / 2, 1, window);
            if (isInWindow(sequence)) {
                return false;
            }
            postponed.put(sequence, retry);
            return true;
        }

        void completed(long sequence, boolean isAnswered) {
            inFlight.remove(sequence);
            postponed.remove(sequence);
            if (isAnswered) {
                window = Math.min(window + 1, ReplicaProtocol.WINDOW);
            }
            while (!postponed.isEmpty() && isInWindow(postponed.firstKey())) {
                postponed.pollFirstEntry().getValue().run();
            }
        }
    }

    private final Transport transport;
    private final SequencedSet<Submission> waiting = new LinkedHashSet<>();
    private @Nullable Open open;
    private @Nullable Exchange opening;
    private boolean isSending;

    Session(Transport transport) {
        this.transport = transport;
    }

    /** Returns a promise of the {@code Applied} or {@code Refused} that the command yields. */
    Promise<ReplicaProtocol> submit(Encoded command, Duration timeout) {
        if (waiting.size() >= MAX_WAITING) {
            return Promise.of(Outcome.of(new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE, MAX_WAITING + " commands of this client are already waiting")));
        }
        var submission = new Submission(command);
        var cancelTimeout = transport.after(timeout, () -> giveUp(submission, timeout));
        submission.answer.whenDone(outcome -> cancelTimeout.run());
        waiting.add(submission);
        sendWaiting();
        return submission.answer;
    }

    private void giveUp(Submission submission, Duration timeout) {
        var exchange = submission.exchange;
        if (exchange != null) {
            // Even a refused attempt leaves doubt, because the network may have delivered another copy of it.
            exchange.abandon(new RpcError(
                    ErrorCode.TIMEOUT,
                    "the command may or may not have been applied within " + timeout + ": " + exchange.lastError()));
            return;
        }
        waiting.remove(submission);
        var reason = opening != null ? opening.lastError() : "earlier commands are still unanswered";
        var error = new RpcError(
                ErrorCode.TEMPORARILY_UNAVAILABLE, "the command could not be sent within " + timeout + ": " + reason);
        if (opening != null && waiting.isEmpty()) {
            opening.abandon(error);
        }
        submission.answer.complete(Outcome.of(error));
    }

    /** Sends as many commands as the window allows. An answer may arrive, and call this again, before a call returns. */
    private void sendWaiting() {
        if (isSending) {
            return;
        }
        isSending = true;
        while (!waiting.isEmpty() && opening == null) {
            var session = open;
            if (session == null) {
                openSession();
            } else if (session.isInWindow(session.lastSequence + 1)) {
                send(session, waiting.removeFirst());
            } else {
                break;
            }
        }
        isSending = false;
    }

    private void openSession() {
        var exchange = new Exchange(transport, ReplicaProtocol.OpenSession::new, Exchange.ATTEMPT_TIMEOUT);
        opening = exchange;
        exchange.start().whenDone(outcome -> {
            opening = null;
            if (outcome instanceof Outcome.Ok<ReplicaProtocol>(ReplicaProtocol.OpenSessionOk(long id))) {
                open = new Open(id);
                sendWaiting();
            } else {
                var refused = List.copyOf(waiting);
                waiting.clear();
                refused.forEach(submission -> submission.answer.complete(outcome));
            }
        });
    }

    private void send(Open session, Submission submission) {
        long sequence = ++session.lastSequence;
        session.inFlight.put(sequence, submission);
        var exchange = new Exchange(
                transport,
                () -> new ReplicaProtocol.Submit(session.id, sequence, session.acknowledged(), submission.command),
                Exchange.ATTEMPT_TIMEOUT,
                retry -> session.postpone(sequence, retry));
        submission.exchange = exchange;
        exchange.start().whenDone(outcome -> {
            session.completed(sequence, outcome instanceof Outcome.Ok);
            boolean isExpired = outcome instanceof Outcome.Ok<ReplicaProtocol>(ReplicaProtocol.SessionExpired());
            if (isExpired && session.equals(open)) {
                open = null;
            }
            if (isExpired && exchange.attempts() == 1) {
                submission.exchange = null;
                waiting.add(submission);
                sendWaiting();
                return;
            }
            sendWaiting();
            if (isExpired) {
                submission.answer.complete(inDoubt("the session has expired"));
            } else if (outcome instanceof Outcome.Failed<ReplicaProtocol>(var error) && exchange.mayHaveSucceeded()) {
                submission.answer.complete(inDoubt("a retry was refused: " + error.text()));
            } else {
                submission.answer.complete(outcome);
            }
        });
    }

    private static Outcome<ReplicaProtocol> inDoubt(String reason) {
        return Outcome.of(new RpcError(ErrorCode.TIMEOUT, "the command may or may not have been applied: " + reason));
    }

    /** Asks the replicas once to discard the session, which otherwise expires. A later command opens a new one. */
    Promise<?> close(Duration timeout) {
        var session = open;
        open = null;
        return session == null
                ? Promise.of(new Outcome.Ok<>(true))
                : transport.call(new ReplicaProtocol.CloseSession(session.id), timeout);
    }
}
