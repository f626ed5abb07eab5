package dev.gyre.replica.state;

import dev.gyre.core.NodeProblem;
import dev.gyre.core.ProblemCode;
import dev.gyre.core.codec.RenamedField;
import dev.gyre.core.log.LogText;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.replica.wire.Call;
import java.util.Optional;

/**
 * A call of the machine that has thrown or hung, or whose command could not be decoded.
 *
 * @param description says what has failed and why, as a clause
 * @param summary the description without the message of an exception, which may quote the command. Readers may see it
 * @param isUnattended whether the call is a timer or the end of a session, of whose refusal no client would learn
 * @param command the session and the number of the command, if the call is that of a client
 */
public record Failure(
        Call call,
        String description,
        String summary,
        Optional<Throwable> cause,
        boolean isUnattended,
        Optional<SessionRequest> command) {
    /** Makes the description safe to show, and small enough for the entry that refuses the call. */
    public Failure {
        description = LogText.line(description);
        summary = LogText.line(summary);
    }

    Failure(Call call, String description, Optional<Throwable> cause) {
        this(call, description, description, cause, false, Optional.empty());
    }

    /** Returns the failure of a call that has thrown or hung. */
    static Failure of(Call call, String what, Throwable cause, boolean isUnattended) {
        var description = what + ": " + cause;
        var summary = cause instanceof RenamedField || cause instanceof HungCall
                ? description
                : what + ": " + cause.getClass().getName() + " (see the node's log)";
        return new Failure(call, description, summary, Optional.of(cause), isUnattended, Optional.empty());
    }

    /** Returns this failure as that of a client's command. */
    Failure in(SessionRequest request) {
        return new Failure(call, description, summary, cause, isUnattended, Optional.of(request));
    }

    /** Returns the code with which the halt is reported. */
    public ProblemCode code() {
        return cause.orElse(null) instanceof RenamedField ? NodeProblem.FIELD_RENAMED : RaftProblem.MACHINE_HALTED;
    }

    /** Returns whether the call has not returned in time, which need not happen at every member or every time. */
    public boolean isHang() {
        return cause.orElse(null) instanceof HungCall;
    }
}
