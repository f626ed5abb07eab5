package dev.gyre.stream.process;

import dev.gyre.stream.api.Retention;

/**
 * The wrapper of a change that stems from a {@linkplain Retention#silent silent expiry} alone. Operators on tables apply
 * it like any other change and wrap its consequences in turn, and {@link dev.gyre.stream.Table#changes} omits the
 * wrapped deletions.
 */
public record SilentChange(Object change) {
    /** Returns the change in {@code value} if that is a wrapper, and otherwise {@code value} itself. */
    public static Object unwrap(Object value) {
        return value instanceof SilentChange(var change) ? change : value;
    }
}
