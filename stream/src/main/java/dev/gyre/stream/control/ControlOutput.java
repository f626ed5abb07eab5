package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.List;
import java.util.Optional;

/**
 * Internal. The actions that the enclosing service must carry out after a step of the {@link Coordinator}.
 *
 * @param propose an entry to propose to the control group; {@link ControlInput.ProposalEnded} must follow
 * @param read whether to start a linearizable read; {@link ControlInput.ReadDone} or {@link ControlInput.ReadFailed}
 *     must follow
 * @param solicit a request for reports to send to workers
 * @param answers the answers to send to users
 * @param notices messages to write to the node's log
 * @param wakeAt the time in nanoseconds at which to step the coordinator again, so that a periodic snapshot starts on
 *     time; or {@link Long#MAX_VALUE} if the next tick is soon enough
 * @hidden
 */
@Internal
public record ControlOutput(
        Optional<ControlEntry> propose,
        boolean read,
        Optional<Solicitation> solicit,
        List<Answer> answers,
        List<String> notices,
        long wakeAt) {
    /** Returns the output of a node that is not the leader, or has not caught up. */
    static ControlOutput idle(boolean read, List<Answer> answers) {
        return new ControlOutput(Optional.empty(), read, Optional.empty(), answers, List.of(), Long.MAX_VALUE);
    }
}
