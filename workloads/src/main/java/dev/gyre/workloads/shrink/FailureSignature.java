package dev.gyre.workloads.shrink;

import dev.gyre.workloads.result.Results;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reason why a run failed, stripped of the details of that run. Two runs fail in the same way if their signatures
 * are equal.
 *
 * @param text the kind of the failure, followed by its cause or the type of the impossible operation if it has one,
 *     such as {@code lost-add} or {@code not-linearizable Read}
 */
public record FailureSignature(String text) {
    /**
     * Returns the signature of an aborted run, an invalid history or nodes that do not recover. Other failures, such as
     * low availability, have none, because a few operations cannot reproduce them.
     */
    public static Optional<FailureSignature> of(Results results) {
        for (var name : List.of("failure", "workload", Results.RECOVERY)) {
            if (results.map().get(name) instanceof Map<?, ?> check && Boolean.FALSE.equals(check.get("valid?"))) {
                return Optional.of(new FailureSignature(Stream.of("kind", "cause", "operation-type", "operation-error")
                        .map(explained(check)::get)
                        .filter(Objects::nonNull)
                        .map(String::valueOf)
                        .collect(Collectors.joining(" "))));
            }
        }
        return Optional.empty();
    }

    /** Returns the details of the first invalid key if the check was made per key, and otherwise those of the check. */
    private static Map<?, ?> explained(Map<?, ?> check) {
        return check.get("failures") instanceof List<?> keys
                        && check.get("results") instanceof Map<?, ?> byKey
                        && byKey.get(keys.getFirst()) instanceof Map<?, ?> first
                ? first
                : check;
    }
}
