package dev.gyre.core.checker;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * A checker for Maelstrom's {@code echo} workload: every reply must equal its request. An error reply is a violation. A
 * timeout is not, because the node may have been down.
 *
 * <pre>{@code
 * var echo = new Operation<>(0, 0, "hello", 0, new Outcome.Ok<>("hello"), 10);
 *
 * CheckResult result = EchoChecker.check(List.of(echo)); // VALID
 * }</pre>
 *
 * <p>The {@linkplain CheckResult#kind kind} of a violation is {@code wrong-echo}.
 */
public final class EchoChecker {
    /** The maximum number of mismatches listed in the details. All of them are counted. */
    private static final int ERRORS_MAX = 32;

    private EchoChecker() {}

    /**
     * Checks a history of echo requests. The verdict is {@link Validity#UNKNOWN} if no request was answered.
     *
     * @param <T> the type of the echoed values, which are compared with {@code equals}
     * @param history the operations, in order of invocation
     * @return the result, whose details are {@code attempted-count}, {@code acknowledged-count}, {@code error-count}
     *     and {@code errors} (the first 32 violations)
     */
    public static <T> CheckResult check(List<Operation<T, T>> history) {
        var mismatches = new ArrayList<Operation<T, T>>();
        int acknowledged = 0;
        for (var operation : history) {
            boolean isAnswered = operation.isOk();
            acknowledged += isAnswered ? 1 : 0;
            if (isAnswered ? !operation.outcome().orThrow().equals(operation.input()) : isRefused(operation)) {
                mismatches.add(operation);
            }
        }
        var details = new LinkedHashMap<String, Object>();
        details.put("attempted-count", history.size());
        details.put("acknowledged-count", acknowledged);
        details.put("error-count", mismatches.size());
        details.put(
                "errors",
                mismatches.stream().limit(ERRORS_MAX).map(EchoChecker::describe).toList());
        if (!mismatches.isEmpty()) {
            return CheckResult.invalid("wrong-echo", describe(mismatches.getFirst()), details);
        }
        if (acknowledged == 0) {
            return CheckResult.unknown(
                    "nothing-observed", "No echo was answered, so the history cannot be checked.", details);
        }
        String sentence =
                ReportPhrases.count(acknowledged, "echo reply", "echo replies") + " checked: each equals its request.";
        return new CheckResult(Validity.VALID, sentence, details);
    }

    private static boolean isRefused(Operation<?, ?> operation) {
        return !(operation.outcome() instanceof Outcome.Unknown<?>(RpcError error))
                || !error.code().equals(ErrorCode.TIMEOUT);
    }

    private static <T> String describe(Operation<T, T> mismatch) {
        String answer = switch (mismatch.outcome()) {
            case Outcome.Ok<T>(T reply) -> "the node replied " + reply;
            case Outcome.Failed<T>(RpcError error) -> "the node did not echo it: " + error.getMessage();
            case Outcome.Unknown<T>(RpcError error) -> "the node did not echo it: " + error.getMessage();
        };
        return "Asked to echo " + mismatch.input() + ", " + answer + " " + ReportPhrases.where(mismatch) + ".";
    }
}
