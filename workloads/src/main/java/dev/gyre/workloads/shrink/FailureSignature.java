package dev.gyre.workloads.shrink;

import dev.gyre.workloads.result.Results;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The reason why a run failed, stripped of the details of that run. Two runs fail in the same way if their signatures
 * are equal. Signatures are derived from the checkers' explanations, so those must name an anomaly in parentheses or
 * differ in their first words.
 *
 * @param text the name of the anomaly, such as {@code lost-add}, or else the beginning of the explanation, such as
 *     {@code Element # is lost}
 */
public record FailureSignature(String text) {
    /** Checkers name an anomaly in parentheses. */
    private static final Pattern ANOMALY = Pattern.compile("\\(([A-Za-z][\\w-]*)\\)");

    private static final Pattern PLACE = Pattern.compile("^Key [^:]*: | ?\\([^()]*\\)");
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** The number of words that identify a kind of explanation. Later words depend on the run. */
    private static final int WORDS = 4;

    /** The number of words for an aborted run, enough to include the class of an exception. */
    private static final int WORDS_OF_END = 6;

    /**
     * Returns the signature of an aborted run, an invalid history or nodes that do not recover. Other failures, such as low availability, have
     * none, because a few operations cannot reproduce them.
     */
    public static Optional<FailureSignature> of(Results results) {
        boolean isEnd = results.map().containsKey("failure");
        boolean isWrong = results.map().get("workload") instanceof Map<?, ?> workload
                && Boolean.FALSE.equals(workload.get("valid?"));
        boolean isStalled = results.map().containsKey(Results.RECOVERY);
        if (!isEnd && !isWrong && !isStalled) {
            return Optional.empty();
        }
        var sentence = results.sentences().getFirst();
        var anomaly = ANOMALY.matcher(sentence);
        if (!isEnd && anomaly.find()) {
            return Optional.of(new FailureSignature(anomaly.group(1)));
        }
        var plain = NUMBER.matcher(PLACE.matcher(sentence).replaceAll("")).replaceAll("#");
        return Optional.of(new FailureSignature(Arrays.stream(plain.split("\\s+"))
                .limit(isEnd ? WORDS_OF_END : WORDS)
                .collect(Collectors.joining(" "))));
    }
}
