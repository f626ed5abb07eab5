package dev.gyre.core.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares names of settings, ignoring case and punctuation, in order to recognize misspellings. */
public final class Spelling {
    /** Names shorter than this are one edit away from many ordinary words, and two edits from most. */
    private static final int LONG_NAME = 6;

    private Spelling() {}

    /** Returns the known name that {@code word} most likely stands for, if any is close. */
    public static Optional<String> nearest(String word, Collection<String> known) {
        var letters = letters(word);
        return known.stream()
                .filter(name -> distance(word, name) <= (letters(name).length() < LONG_NAME ? 1 : 2)
                        || (letters.length() > 3 && letters(name).startsWith(letters)))
                .min(Comparator.comparingInt(name -> distance(word, name)));
    }

    /** Returns whether {@code word} is so close to {@code name} that it is unlikely to mean something else. */
    static boolean isSlip(String word, String name) {
        return distance(word, name) <= (letters(name).length() < LONG_NAME ? 0 : 1);
    }

    /** Returns whether {@code word} is {@code name} or its singular with further parts, as {@code --auth-token-file} is. */
    static boolean includes(String word, String name) {
        return Stream.of(name, name.replaceFirst("s$", "")).anyMatch(form -> (word + "-").contains("-" + form + "-"));
    }

    /** Returns the number of insertions, deletions, substitutions and swaps of neighbours between two names. */
    public static int distance(String first, String second) {
        var a = letters(first);
        var b = letters(second);
        if (Math.abs(a.length() - b.length()) > LONG_NAME) {
            return Math.max(a.length(), b.length()); // far enough; an argument may be very long
        }
        var edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int substituted = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(substituted, 1 + Math.min(edits[i - 1][j], edits[i][j - 1]));
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }

    private static String letters(String name) {
        var letters = new StringBuilder();
        name.toLowerCase(Locale.ROOT)
                .codePoints()
                .filter(Character::isLetterOrDigit)
                .forEach(letters::appendCodePoint);
        return letters.toString();
    }
}
