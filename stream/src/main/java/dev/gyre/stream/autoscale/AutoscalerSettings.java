package dev.gyre.stream.autoscale;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bounds and the pace of an {@link Autoscaler}. Instances are immutable: start with {@link #between}, and each
 * {@code with} method returns a modified copy.
 *
 * <pre>{@code
 * var settings = AutoscalerSettings.between(2, 8).withScaleDownDelay(Duration.ofMinutes(10));
 * }</pre>
 */
public final class AutoscalerSettings {
    private static final double MIN_TARGET = 0.1;

    /** With a higher target, too little room is left to tell a busy job from an overloaded one. */
    private static final double MAX_TARGET = 0.9;

    /** Workers measure about once a second, and each half of a window needs more than one measurement. */
    private static final Duration MIN_WINDOW = Duration.ofSeconds(4);

    /** Keeps multiples of any duration within the range of nanoseconds. */
    private static final Duration MAX_DURATION = Duration.ofDays(365);

    private final int minWorkers;
    private final int maxWorkers;
    private final double targetUtilization;
    private final Duration window;
    private final Duration stabilization;
    private final Duration scaleDownDelay;
    private final Duration catchUp;
    private final boolean isAdviceOnly;

    private AutoscalerSettings(
            int minWorkers,
            int maxWorkers,
            double targetUtilization,
            Duration window,
            Duration stabilization,
            Duration scaleDownDelay,
            Duration catchUp,
            boolean isAdviceOnly) {
        if (minWorkers < 1 || maxWorkers < minWorkers) {
            throw new IllegalArgumentException(
                    "autoscaler: the minimum number of workers must be from 1 to the maximum," + " but was "
                            + minWorkers + " with the maximum " + maxWorkers);
        }
        if (!(targetUtilization >= MIN_TARGET && targetUtilization <= MAX_TARGET)) {
            throw new IllegalArgumentException("autoscaler: the target utilization must be from " + MIN_TARGET + " to "
                    + MAX_TARGET + ", but was " + targetUtilization);
        }
        this.minWorkers = minWorkers;
        this.maxWorkers = maxWorkers;
        this.targetUtilization = targetUtilization;
        this.window = atLeast(MIN_WINDOW, "window", window);
        this.stabilization = atLeast(Duration.ZERO, "stabilization time", stabilization);
        this.scaleDownDelay = atLeast(Duration.ZERO, "scale-down delay", scaleDownDelay);
        this.catchUp = atLeast(Duration.ofSeconds(1), "catch-up time", catchUp);
        this.isAdviceOnly = isAdviceOnly;
    }

    private static Duration atLeast(Duration least, String what, Duration value) {
        if (value.compareTo(least) < 0 || value.compareTo(MAX_DURATION) > 0) {
            throw new IllegalArgumentException("autoscaler: the " + what + " must be from " + least.toSeconds()
                    + " s to a year, but was " + value);
        }
        return value;
    }

    /**
     * Returns the default settings for a range of workers, both ends included.
     *
     * @throws IllegalArgumentException if {@code minWorkers} is less than 1 or greater than {@code maxWorkers}
     */
    public static AutoscalerSettings between(int minWorkers, int maxWorkers) {
        return new AutoscalerSettings(
                minWorkers,
                maxWorkers,
                0.7,
                Duration.ofMinutes(1),
                Duration.ofSeconds(30),
                Duration.ofMinutes(5),
                Duration.ofMinutes(5),
                false);
    }

    /**
     * Returns a copy that aims at another share of busy time at the busiest worker. The default is 0.7. The job grows
     * once the utilization is halfway from the target to 1, and shrinks once it is below two thirds of the target.
     *
     * @throws IllegalArgumentException if {@code share} is not from 0.1 to 0.9
     */
    public AutoscalerSettings withTargetUtilization(double share) {
        return new AutoscalerSettings(
                minWorkers, maxWorkers, share, window, stabilization, scaleDownDelay, catchUp, isAdviceOnly);
    }

    /**
     * Returns a copy that averages the load over another time. The default is one minute. A burst that is shorter than
     * half of the window causes no rescale.
     *
     * @throws IllegalArgumentException if {@code length} is less than four seconds
     */
    public AutoscalerSettings withWindow(Duration length) {
        return new AutoscalerSettings(
                minWorkers,
                maxWorkers,
                targetUtilization,
                length,
                stabilization,
                scaleDownDelay,
                catchUp,
                isAdviceOnly);
    }

    /**
     * Returns a copy that ignores the measurements for another time after a start, a recovery or a rescale, while code
     * is being compiled and caches are cold. The default is 30 seconds.
     *
     * @throws IllegalArgumentException if {@code time} is negative
     */
    public AutoscalerSettings withStabilization(Duration time) {
        return new AutoscalerSettings(
                minWorkers, maxWorkers, targetUtilization, window, time, scaleDownDelay, catchUp, isAdviceOnly);
    }

    /**
     * Returns a copy with another time for which the load must stay low before the job shrinks. The default is five
     * minutes.
     *
     * @throws IllegalArgumentException if {@code delay} is negative
     */
    public AutoscalerSettings withScaleDownDelay(Duration delay) {
        return new AutoscalerSettings(
                minWorkers, maxWorkers, targetUtilization, window, stabilization, delay, catchUp, isAdviceOnly);
    }

    /**
     * Returns a copy with another time within which the job should work off the lag of its sources. The default is five
     * minutes. A shorter time adds more workers for the same lag.
     *
     * @throws IllegalArgumentException if {@code time} is less than a second
     */
    public AutoscalerSettings withCatchUp(Duration time) {
        return new AutoscalerSettings(
                minWorkers, maxWorkers, targetUtilization, window, stabilization, scaleDownDelay, time, isAdviceOnly);
    }

    /**
     * Returns a copy with which a job only publishes the recommendation in its metrics, or also follows it, which is
     * the default.
     */
    public AutoscalerSettings withAdviceOnly(boolean onlyAdvises) {
        return new AutoscalerSettings(
                minWorkers, maxWorkers, targetUtilization, window, stabilization, scaleDownDelay, catchUp, onlyAdvises);
    }

    /** Returns the fewest workers that are recommended. */
    public int minWorkers() {
        return minWorkers;
    }

    /** Returns the most workers that are recommended. */
    public int maxWorkers() {
        return maxWorkers;
    }

    /** Returns the {@linkplain #withTargetUtilization share of busy time} that a rescale aims at. */
    public double targetUtilization() {
        return targetUtilization;
    }

    /** Returns the {@linkplain #withWindow time over which the load is averaged}. */
    public Duration window() {
        return window;
    }

    /** Returns the {@linkplain #withStabilization time for which measurements are ignored} after a change. */
    public Duration stabilization() {
        return stabilization;
    }

    /** Returns the {@linkplain #withScaleDownDelay time for which the load must stay low}. */
    public Duration scaleDownDelay() {
        return scaleDownDelay;
    }

    /** Returns the {@linkplain #withCatchUp time within which lag should be worked off}. */
    public Duration catchUp() {
        return catchUp;
    }

    /** Returns whether a job {@linkplain #withAdviceOnly only publishes} the recommendation. */
    public boolean isAdviceOnly() {
        return isAdviceOnly;
    }

    private List<Object> values() {
        return List.of(
                minWorkers,
                maxWorkers,
                targetUtilization,
                window,
                stabilization,
                scaleDownDelay,
                catchUp,
                isAdviceOnly);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AutoscalerSettings settings && values().equals(settings.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    @Override
    public String toString() {
        return minWorkers + " to " + maxWorkers + " workers at a utilization of " + targetUtilization + ", window "
                + window
                + ", stabilization " + stabilization + ", scale-down delay " + scaleDownDelay + ", catch-up " + catchUp
                + (isAdviceOnly ? ", advice only" : "");
    }
}
