package dev.gyre.workloads.result;

import java.util.Arrays;

/** Computes quantiles as Maelstrom does, without interpolation: {@code sorted[min(n - 1, floor(n p))]}. */
public final class Quantiles {
    private final long[] sorted;

    /** Creates quantiles of at least one value, given in any order. */
    public Quantiles(long[] values) {
        if (values.length == 0) {
            throw new IllegalArgumentException("quantiles need at least one value");
        }
        sorted = values.clone();
        Arrays.sort(sorted);
    }

    /** Returns the value at quantile {@code p}, from 0 (the minimum) to 1 (the maximum). */
    public long at(double p) {
        return sorted[(int) Math.min(sorted.length - 1, Math.floor(sorted.length * p))];
    }
}
