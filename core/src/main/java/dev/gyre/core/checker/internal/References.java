package dev.gyre.core.checker.internal;

import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The notation with which explanations refer to operations and processes. Checkers write it, and reports read it. */
public final class References {
    /** Precedes the index of an operation. */
    public static final String OPERATION = "operation ";

    /** Precedes the index of a transaction. */
    public static final String TRANSACTION = "T";

    /** Precedes the number of a process. */
    public static final String PROCESS = "process ";

    /** Begins the clause that lists the operations before an impossible one. Only such lists follow it. */
    public static final String PRECEDING = "; it came after ";

    /** Begins the last clause of an explanation, which lists the operations that overlap an impossible one. */
    public static final String CONCURRENT = "; it was concurrent with ";

    /** Matches the result of {@link ReportPhrases#where}, with the reference to its operation as the first group. */
    public static final Pattern WHERE = Pattern.compile("\\(" + PROCESS + "\\d+, (" + OPERATION + "\\d+), [^()]*\\)");

    /** Matches a reference to an operation or a transaction, with its index as the first group. It may begin a sentence. */
    public static final Pattern TO_OPERATION =
            numbered("(?i:" + Pattern.quote(OPERATION) + ")|" + Pattern.quote(TRANSACTION));

    /** Matches a reference to a process, with its number as the first group. */
    public static final Pattern TO_PROCESS = numbered(Pattern.quote(PROCESS));

    private References() {}

    /** Returns the indexes of the operations that a text names, in a new set. */
    public static SortedSet<Integer> operationsIn(String text) {
        var named = new TreeSet<Integer>();
        TO_OPERATION.matcher(text).results().forEach(match -> named.add(Integer.valueOf(match.group(1))));
        return named;
    }

    private static Pattern numbered(String prefixes) {
        return Pattern.compile("\\b(?:" + prefixes + ")(\\d{1,9})\\b");
    }
}
