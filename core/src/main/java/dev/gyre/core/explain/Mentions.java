package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The keys and values that a failure is about. They only steer the ranking, so any wording of a verdict will do. */
final class Mentions {
    /** Matches whole numbers and strings, but no times and no parts of names. */
    private static final Pattern LITERAL = Pattern.compile("(?<![\\w.])-?\\d++(?!\\.\\d| s\\b)|\"[^\"]*\"");

    /** Matches a remark in parentheses, in which checkers number processes and operations. */
    private static final Pattern REMARK = Pattern.compile(" \\([^()]*\\)");

    /** More literals would match nearly every step. */
    private static final int LITERALS_MAX = 4;

    private final Set<String> literals = new LinkedHashSet<>();

    Mentions(String verdict, Symptoms symptoms) {
        var ofMessages = symptoms.messages().reversed().stream()
                .map(message -> literals(message.body))
                .filter(few -> few.size() <= LITERALS_MAX)
                .flatMap(List::stream);
        Stream.concat(literals(REMARK.matcher(verdict).replaceAll("")).stream(), ofMessages)
                .distinct()
                .limit(LITERALS_MAX)
                .forEach(literals::add);
    }

    /** Returns 1 if both the key and the value of an entry are mentioned. Either alone is often a coincidence. */
    double match(Change change) {
        var value = Objects.requireNonNullElse(change.after(), String.valueOf(change.before()));
        int open = change.path().indexOf('[');
        boolean hasKey = literals.stream().anyMatch(key -> change.path().startsWith("[" + key + "]", open));
        boolean hasValue = literals.contains(value.replace("\"", "")) || (hasKey && value.equals(Snapshot.PRESENT));
        if (hasKey && hasValue) {
            return 1;
        }
        return hasKey || hasValue ? 0.3 : 0;
    }

    /** Returns whether a message has a mentioned value, and a mentioned key if it has any keys. */
    boolean areIn(Transmission message) {
        var values = new ArrayList<>(literals(message.body));
        message.keys.forEach(values::remove);
        return values.stream().anyMatch(literals::contains)
                && (message.keys.isEmpty() || message.keys.stream().anyMatch(literals::contains));
    }

    private static List<String> literals(String value) {
        return LITERAL.matcher(value)
                .results()
                .map(match -> match.group().replace("\"", ""))
                .toList();
    }
}
