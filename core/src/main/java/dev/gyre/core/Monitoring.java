package dev.gyre.core;

import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;

/**
 * The interface through which a service reports metrics and readiness. Hosts that export neither ignore the calls. It
 * may be used only on the node's thread.
 *
 * <p>A meter has a {@code name} of lower-case words joined by underscores, a {@code help} sentence, and a label
 * {@code which} that distinguishes instances, such as Raft groups. It is exported as {@code gyre_NAME{of="WHICH"}},
 * with the suffix {@code _total} for a counter and {@code _seconds} for a timer.
 *
 * @see NodeContext#monitoring
 */
public interface Monitoring {
    /** An implementation that discards all reports. */
    Monitoring NONE = new Monitoring() {};

    /** Registers a gauge, and returns the function that sets its value. */
    default DoubleConsumer gauge(String name, String help, String which) {
        return value -> {};
    }

    /** Registers a counter, and returns the function that adds to it. */
    default LongConsumer counter(String name, String help, String which) {
        return increment -> {};
    }

    /** Registers a histogram of durations, and returns the function that records one, in nanoseconds. */
    default LongConsumer timer(String name, String help, String which) {
        return nanos -> {};
    }

    /**
     * Removes a gauge, a counter or a timer, so that it is no longer exported. The function that was returned for it
     * then has no effect. This does nothing if there is no such meter.
     */
    default void unregisterMeter(String name, String which) {}

    /**
     * Returns a view whose meters have a further label. Meters of the same name should all have the same labels. The
     * default implementation returns this object, and so ignores the label.
     *
     * @param label lower-case words joined by underscores, other than {@code node} and {@code of}
     * @param value any text
     */
    default Monitoring withMeterLabel(String label, String value) {
        return this;
    }

    /** Reports that {@code component} cannot serve. The node is not ready until the component calls {@link #ready}. */
    default void notReady(String component, String reason) {}

    /**
     * Reports that {@code component} cannot serve, for a reason whose code appears in the status, the probes and the
     * metrics. The default implementation passes the text to {@link #notReady(String, String)}.
     *
     * @since 0.4.0
     */
    default void notReady(String component, Problem reason) {
        notReady(component, reason.text());
    }

    /** Reports that {@code component} can serve. */
    default void ready(String component) {}
}
