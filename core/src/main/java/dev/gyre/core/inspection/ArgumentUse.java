package dev.gyre.core.inspection;

/** The most that a function can do with its argument, in ascending order. */
public enum ArgumentUse {
    /** It never loads the argument. */
    NONE,
    /** It only calls {@code Outcome.orThrow} on it, perhaps under a condition. */
    OR_THROW,
    /** It may do anything. */
    ANY
}
