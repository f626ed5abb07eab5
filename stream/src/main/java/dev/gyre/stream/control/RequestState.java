package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.Optional;

/**
 * Internal. The recorded state of a user's request. Recent ones are kept in the replicated state, so that a retried
 * request is answered instead of being carried out again.
 *
 * @param request the id of the request
 * @param status how far the request has progressed
 * @param detail the description of the result or the failure, for the user
 * @hidden
 */
@Internal
public record RequestState(String request, Status status, String detail) {
    /**
     * The progress of a request.
     *
     * @hidden
     */
    @Internal
    public enum Status {
        /** The operation is in progress. */
        PENDING,
        /** The request has been carried out. */
        DONE,
        /** The operation was aborted. */
        FAILED,
        /** The request was not possible, and no operation was started. */
        REFUSED
    }

    /** Returns the answer for the user, or empty while the request is pending. */
    public Optional<Answer> answer() {
        return switch (status) {
            case PENDING -> Optional.empty();
            case DONE -> Optional.of(new Answer.Done(request, detail));
            case FAILED -> Optional.of(new Answer.Failed(request, detail));
            case REFUSED -> Optional.of(new Answer.Refused(request, detail));
        };
    }
}
