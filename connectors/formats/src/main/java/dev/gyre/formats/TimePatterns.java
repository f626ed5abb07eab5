package dev.gyre.formats;

import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.regex.Pattern;

/** The patterns of {@link java.time.format.DateTimeFormatter}, without the traps in which they give a wrong time silently. */
final class TimePatterns {
    private static final Pattern LITERAL = Pattern.compile("'[^']*'");

    /** A literal, or a year of two digits. */
    private static final Pattern SHORT_YEAR = Pattern.compile("'[^']*'|((?<![yup])(?:yy(?!y)|uu(?!u)))");

    /** The first year that two digits can mean, as in POSIX. For the JDK, 99 is 2099. */
    private static final int BASE_YEAR = 1969;

    private TimePatterns() {}

    /**
     * Appends a pattern to a builder.
     *
     * @throws IllegalArgumentException if the pattern is invalid, or almost certainly a mistake
     */
    static void append(String pattern, DateTimeFormatterBuilder builder) {
        refuseMistakes(pattern);
        int from = 0;
        for (var match = SHORT_YEAR.matcher(pattern); match.find(); ) {
            if (match.group(1) != null) {
                builder.appendPattern(pattern.substring(from, match.start()))
                        .appendValueReduced(ChronoField.YEAR, 2, 2, BASE_YEAR);
                from = match.end();
            }
        }
        builder.appendPattern(pattern.substring(from));
    }

    private static void refuseMistakes(String pattern) {
        var letters = LITERAL.matcher(pattern).replaceAll("");
        if (has(letters, "Y") && !has(letters, "w")) {
            throw mistake(pattern, "Y is the year of the week, which differs around New Year; write y");
        }
        if (has(letters, "D") && has(letters, "ML") && !has(letters, "d")) {
            throw mistake(pattern, "D is the day of the year; write d for the day of the month");
        }
        if (has(letters, "hK") && !has(letters, "aBHk")) {
            throw mistake(pattern, "h and K are the hours of a 12-hour clock; write H, or add a for AM and PM");
        }
        if (has(letters, "m") && !has(letters, "HkhK") && has(letters, "yud")) {
            throw mistake(pattern, "m is the minute; write M for the month");
        }
        if (letters.matches(".*[Hkh]:MM?(?!M).*")) {
            throw mistake(pattern, "M is the month; write m for the minute");
        }
    }

    private static boolean has(String pattern, String anyOf) {
        return anyOf.chars().anyMatch(letter -> pattern.indexOf(letter) >= 0);
    }

    private static IllegalArgumentException mistake(String pattern, String reason) {
        return new IllegalArgumentException("the pattern \"" + pattern + "\" is almost certainly a mistake: " + reason);
    }
}
