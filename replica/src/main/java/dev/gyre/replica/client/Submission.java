package dev.gyre.replica.client;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.replica.wire.Answer;
import java.time.Duration;

/** A command or a query of a client, from the call that submits it to its outcome. */
public abstract class Submission {
    private static final Duration MAX_TIMEOUT = Duration.ofDays(36_500);

    final byte[] command;
    final Duration timeout;
    long deadlineNanos;

    /** The number of requests in which it has been sent in its current session. */
    int sends;

    /** Whether its only copy has found the session ended, so that it can be sent in another. */
    boolean isUnapplied;

    private boolean isDone;

    protected Submission(byte[] command, Duration timeout) {
        this.command = command;
        this.timeout = timeout;
    }

    /** Converts a timeout to a number that can be added to a time without overflow. */
    static long nanosOf(Duration timeout) {
        return (timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT).toNanos();
    }

    /** Receives the outcome, on the client's thread. */
    protected abstract void completed(Outcome<Answer.Applied> outcome);

    final boolean isDone() {
        return isDone;
    }

    final void complete(Outcome<Answer.Applied> outcome) {
        if (!isDone) {
            isDone = true;
            completed(outcome);
        }
    }

    /** Ends with an error of one copy. If there were others, one of them may have been applied. */
    final void reject(RpcError error) {
        if (sends > 1 && error.isDefinite()) {
            completeInDoubt(error.problem().prefixed("a retry was refused: "));
        } else {
            complete(Outcome.of(error));
        }
    }

    final void completeInDoubt(Problem reason) {
        complete(Outcome.of(
                new RpcError(ErrorCode.TIMEOUT, reason.prefixed("the command may or may not have been applied: "))));
    }
}
