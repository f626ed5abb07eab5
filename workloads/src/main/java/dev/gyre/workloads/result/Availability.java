package dev.gyre.workloads.result;

/**
 * The availability that a run must reach.
 *
 * @param okFractionMin the minimum fraction of successful operations, from 0 to 1
 */
public record Availability(double okFractionMin) {
    /** Checks that the fraction is from 0 to 1. */
    public Availability {
        if (!(okFractionMin >= 0 && okFractionMin <= 1)) {
            throw new IllegalArgumentException("availability must be a fraction from 0 to 1, but was " + okFractionMin);
        }
    }
}
