package dev.gyre.stream.node;

import dev.gyre.core.Problem;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.node.JobMessage.Answered;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * The codes of a handle's latest refusals and failures. The records of {@link Answer} cannot carry them, because a
 * further component would break the record patterns of applications. Thread-safe.
 */
public final class AnswerCodes {
    /** Several times the number of requests that may be in progress. */
    private static final int MAX_ANSWERS = 1000;

    private final LinkedHashMap<Answer, String> codes = new LinkedHashMap<>();

    /** Keeps the code of an answer, and returns the answer without it. */
    public synchronized Answer remember(Answered answered) {
        answered.problem().ifPresent(code -> codes.putLast(answered.answer(), code));
        if (codes.size() > MAX_ANSWERS) {
            codes.pollFirstEntry();
        }
        return answered.answer();
    }

    public synchronized Optional<Problem> problemOf(Answer answer) {
        return new Answered(answer, Optional.ofNullable(codes.get(answer))).reason();
    }
}
