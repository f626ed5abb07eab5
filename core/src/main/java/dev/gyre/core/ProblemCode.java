package dev.gyre.core;

import java.util.Locale;

/**
 * A kind of {@link Problem}. Each module lists its codes in an enum that implements this interface, and the manual's
 * table of codes gives the remedy for each. A released code keeps its id and its meaning.
 *
 * @since 0.4.0
 */
public interface ProblemCode {
    /** Returns the name of the constant, such as {@code DISK_STALLED}. */
    String name();

    /** Returns the form of this code in statuses, metrics and logs, such as {@code disk-stalled}. */
    default String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns a problem of this kind.
     *
     * @param text what is wrong, where, and what to do
     */
    default Problem problem(String text) {
        return new Problem(id(), text);
    }
}
