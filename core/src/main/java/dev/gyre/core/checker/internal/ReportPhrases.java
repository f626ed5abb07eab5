package dev.gyre.core.checker.internal;

import dev.gyre.core.history.Operation;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/** Formats operations, times and counts consistently for the explanations of all checkers. */
public final class ReportPhrases {
    /** The maximum number of values named in a sentence. */
    private static final int NAMED_MAX = 8;

    private ReportPhrases() {}

    /** Formats a time as seconds, rounded to microseconds. */
    public static String seconds(long nanos) {
        var rounded = BigDecimal.valueOf(nanos, 9).setScale(6, RoundingMode.HALF_UP);
        return rounded.stripTrailingZeros().toPlainString() + " s";
    }

    /** Returns the process, index and times of an operation, in parentheses. */
    public static String where(Operation<?, ?> operation) {
        String times = operation.isUnknown()
                ? "invoked at " + seconds(operation.invokedNanos()) + ", outcome unknown"
                : seconds(operation.invokedNanos()) + " to " + seconds(operation.completedNanos());
        return "(" + References.PROCESS + operation.process() + ", " + References.OPERATION + operation.index() + ", "
                + times + ")";
    }

    /** Formats the first few values of a list, and the number of the others. */
    public static String some(List<?> values) {
        int more = values.size() - NAMED_MAX;
        return more > 0 ? values.subList(0, NAMED_MAX) + " and " + more + " more" : values.toString();
    }

    /** Returns a number followed by the singular or plural noun. */
    public static String count(long number, String singular, String plural) {
        return number + " " + (number == 1 ? singular : plural);
    }
}
