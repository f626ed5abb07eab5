package dev.gyre.core.checker;

/**
 * The limits at which a linearizability search gives up and returns {@link Validity#UNKNOWN}. They measure work rather
 * than time, so a history gets the same verdict on every machine whose heap has room for the budget.
 *
 * @param steps the maximum number of search steps, at least 1. A step examines one operation, and a machine does tens
 *     of millions per second.
 * @param memoryBytes the approximate maximum heap for visited configurations and states, from 1 to
 *     {@link #MEMORY_BYTES_MAX}
 */
public record SearchBudget(long steps, long memoryBytes) {
    /** The largest memory budget, 4 GiB. The search keeps its data in arrays, whose length is limited. */
    public static final long MEMORY_BYTES_MAX = 4L << 30;

    /**
     * The default budget: 100 million steps, which take a few seconds, and 256 MiB or a sixth of the heap, whichever is less.
     * While its arrays grow, a search needs two and a half times its budget.
     */
    public static final SearchBudget DEFAULT = new SearchBudget(
            100_000_000, Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 6));

    /**
     * Creates a budget.
     *
     * @throws IllegalArgumentException if a limit is out of range
     */
    public SearchBudget {
        if (steps <= 0 || memoryBytes <= 0 || memoryBytes > MEMORY_BYTES_MAX) {
            throw new IllegalArgumentException("a search budget must have at least 1 step and 1 to " + MEMORY_BYTES_MAX
                    + " bytes, but had " + steps + " steps and " + memoryBytes + " bytes");
        }
    }
}
