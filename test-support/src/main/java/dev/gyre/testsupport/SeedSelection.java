package dev.gyre.testsupport;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive seeds that replace those of every test, because the command line or a search has selected them.
 *
 * @param isDrawn whether a search has selected them
 */
public record SeedSelection(long first, int count, boolean isDrawn) {
    static final String PROPERTY = "gyre.seed";
    private static final Pattern SYNTAX = Pattern.compile("(\\d{1,18})(?:\\.\\.(\\d{1,18}))?");

    private static volatile @Nullable SeedSelection drawn;

    /** Selects the seed that a search has drawn, for all tests that this JVM runs from now on. */
    public static void draw(long seed) {
        drawn = new SeedSelection(seed, 1, true);
    }

    static Optional<SeedSelection> current() {
        return Optional.ofNullable(drawn).or(() -> parse(System.getProperty(PROPERTY)));
    }

    static boolean isSingleSelected() {
        return current().filter(SeedSelection::isSingle).isPresent();
    }

    static Optional<SeedSelection> parse(@Nullable String text) {
        if (text == null) {
            return Optional.empty();
        }
        var range = SYNTAX.matcher(text);
        if (range.matches()) {
            long first = Long.parseLong(range.group(1));
            long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
            if (first <= last && last - first < Integer.MAX_VALUE) {
                return Optional.of(new SeedSelection(first, (int) (last - first + 1), false));
            }
        }
        throw new IllegalArgumentException("-D" + PROPERTY + " is \"" + text
                + "\"; set it to a seed such as 147, or to a rising range such as 1000..2000");
    }

    boolean isSingle() {
        return count == 1;
    }
}
