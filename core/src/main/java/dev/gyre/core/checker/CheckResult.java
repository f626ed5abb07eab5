package dev.gyre.core.checker;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The result of checking a history.
 *
 * @param validity the verdict
 * @param sentence an explanation for people: the violation and the operations involved or, for a valid history, what
 *     was checked. The wording may change between releases.
 * @param details supporting data for programs, under the keys of Maelstrom's result maps, such as {@code lost-count}.
 *     Each checker documents its keys. Values are strings, numbers, booleans, and lists and maps of these.
 */
public record CheckResult(Validity validity, String sentence, SequencedMap<String, Object> details) {
    private static final String KIND = "kind";

    /** Creates a result with an unmodifiable copy of {@code details}, in the same order. */
    public CheckResult {
        details = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(details));
    }

    /**
     * Returns the result for a history with a violation.
     *
     * @param kind the {@linkplain #kind kind} of the violation, which is added to the details
     * @since 0.4.0
     */
    public static CheckResult invalid(String kind, String sentence, SequencedMap<String, Object> details) {
        return new CheckResult(Validity.INVALID, sentence, details).withKind(kind);
    }

    /**
     * Returns the result for a history that could not be decided.
     *
     * @param kind the {@linkplain #kind kind} of the obstacle, which is added to the details
     * @since 0.4.0
     */
    public static CheckResult unknown(String kind, String sentence, SequencedMap<String, Object> details) {
        return new CheckResult(Validity.UNKNOWN, sentence, details).withKind(kind);
    }

    /**
     * Returns the name of what the sentence explains, which stays the same between releases. Gyre's checkers give one
     * to every result that is not valid, as the detail {@code kind}.
     *
     * <p>The kind of an invalid result is the name of its anomaly, such as {@code lost-add} or {@code G1a}, which each
     * checker documents. That of an unknown result is one of these:
     *
     * <ul>
     *   <li>{@code nothing-observed}: too few operations succeeded to check anything;
     *   <li>{@code no-dependencies}: no transaction depends on another;
     *   <li>{@code ambiguous-history}: a value that must be unique was written twice;
     *   <li>{@code budget-exceeded}: an exact check would take too long, or too much memory;
     *   <li>{@code overflow}: a sum does not fit in a {@code long}.
     * </ul>
     *
     * @since 0.4.0
     */
    public Optional<String> kind() {
        return details.get(KIND) instanceof String kind ? Optional.of(kind) : Optional.empty();
    }

    CheckResult withKind(String kind) {
        var extended = new LinkedHashMap<>(details);
        extended.putFirst(KIND, kind);
        return new CheckResult(validity, sentence, extended);
    }
}
