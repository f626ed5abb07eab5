package dev.gyre.stream.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of a request to a running job. A status query is answered with {@link Standing}, and any other request
 * with {@link Done} if it succeeded. {@link Refused} and {@link Failed} mean that it definitely did not succeed, and
 * {@link Elsewhere} that the outcome is unknown. {@link dev.gyre.stream.handle.JobHandle#problemOf} returns the code of
 * a refusal or a failure.
 */
public sealed interface Answer {
    /** Returns the id of the request that this answers. */
    String request();

    /**
     * The request has been carried out.
     *
     * @param request the id of the request
     * @param detail a description of the result for people, such as "snapshot 7"
     */
    record Done(String request, String detail) implements Answer {}

    /**
     * The operation was started but not completed. To retry, make a new request with another id.
     *
     * @param request the id of the request
     * @param reason why the operation was aborted
     */
    record Failed(String request, String reason) implements Answer {}

    /**
     * The request is not possible in the job's current state, and nothing was started.
     *
     * @param request the id of the request
     * @param reason why it is not possible
     */
    record Refused(String request, String reason) implements Answer {}

    /**
     * The outcome is unknown: the request may have been carried out, or may still be. This happens when the node is not
     * the leader, loses leadership or is overloaded, and when a {@code LocalJob} is closed or times out. Check the
     * job's status. A client of a cluster can also repeat the request with the same id at the leader.
     *
     * @param request the id of the request
     */
    record Elsewhere(String request) implements Answer {}

    /**
     * The status of a job, as known to the node that answered. On a follower it may be out of date.
     *
     * @param request the id of the request
     * @param phase the phase of the job's life cycle
     * @param generation the number of the current or last execution attempt, or 0 before the first
     * @param version the version of the current assignment of key groups, which increases with every generation and
     *     rescale; 0 if there is no assignment
     * @param workers the workers of the current assignment, in ascending order; empty while the job is suspended
     * @param alive all workers that are registered and not lost, including spare ones, in ascending order
     * @param operation a description of the snapshot or rescale in progress, if there is one
     * @param snapshot the id of the last committed snapshot, if there is one
     * @param notices messages about conditions that need attention, such as failing snapshots or a slow rescale
     */
    record Standing(
            String request,
            JobPhase phase,
            long generation,
            long version,
            List<Integer> workers,
            List<Integer> alive,
            Optional<String> operation,
            Optional<Long> snapshot,
            List<String> notices)
            implements Answer {
        /** Returns a copy of this status with {@code more} appended to its notices. */
        public Standing with(List<String> more) {
            var all = new ArrayList<>(notices);
            all.addAll(more);
            return new Standing(request, phase, generation, version, workers, alive, operation, snapshot, all);
        }
    }
}
