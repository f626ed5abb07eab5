package dev.gyre.testsupport;

import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One of several runs that share the tests: {@code -Dgyre.part=2/8} selects the second of eight.
 *
 * @param number the number of this part, starting at 1
 * @param total the number of parts
 */
record Part(int number, int total) {
    static final String PROPERTY = "gyre.part";
    static final Part WHOLE = new Part(1, 1);
    private static final Pattern SETTING = Pattern.compile("([1-9]\\d{0,3})/([1-9]\\d{0,3})");

    /** Parses the value of the property, which is null if it is not set. */
    static Part parse(@Nullable String setting) {
        if (setting == null) {
            return WHOLE;
        }
        var match = SETTING.matcher(setting);
        if (match.matches()) {
            var part = new Part(Integer.parseInt(match.group(1)), Integer.parseInt(match.group(2)));
            if (part.number <= part.total) {
                return part;
            }
        }
        throw new IllegalArgumentException(
                "-D" + PROPERTY + " is \"" + setting + "\"; set it to a part and the number of parts, such as 2/8");
    }

    /** Returns whether this is the one part that runs the named test. */
    boolean includes(String test) {
        return Math.floorMod(test.hashCode(), total) == number - 1;
    }

    /**
     * Returns this part's share of a sweep. It is contiguous, because simulations derive settings such as the number of
     * nodes from the remainder of the seed, so that every n-th seed would not be representative.
     */
    long[] shareOf(long[] seeds) {
        return Arrays.copyOfRange(seeds, end(number - 1, seeds.length), end(number, seeds.length));
    }

    private int end(int part, int length) {
        return (int) Math.ceilDiv((long) length * part, total);
    }
}
