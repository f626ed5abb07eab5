package dev.gyre.maelstrom.shrink;

import dev.gyre.maelstrom.result.Results;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Why a run failed, without the numbers of that run: two runs fail for the same reason if their reasons are equal.
 *
 * @param text the name of the anomaly, if the verdict has one, such as {@code lost-add}; otherwise the beginning of its sentence, such as
 *     {@code Element # is lost}
 */
public record FailureSignature(String text) {
    /** Checkers name an anomaly in parentheses. */
    private static final Pattern ANOMALY = Pattern.compile("\\(([A-Za-z][\\w-]*)\\)");

    private static final Pattern PLACE = Pattern.compile("^Key [^:]*: | ?\\([^()]*\\)");
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** Enough to tell one kind of sentence from another; what follows depends on the run. */
    private static final int WORDS = 4;

    /** An exception names its class late in the sentence. */
    private static final int WORDS_OF_END = 6;

    /** The reason of a run that broke off, or whose history is invalid; empty otherwise: that too few operations were served has no reason in a few of them. */
    public static Optional<FailureSignature> of(Results results) {
        boolean isEnd = results.map().containsKey("failure");
        boolean isWrong = results.map().get("workload") instanceof Map<?, ?> workload
                && Boolean.FALSE.equals(workload.get("valid?"));
        if (!isEnd && !isWrong) {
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
