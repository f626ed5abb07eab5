package dev.gyre.core.health;

import dev.gyre.core.Monitoring;
import dev.gyre.core.Problem;

/** The {@link Monitoring} of a host that keeps a {@link Health}. A {@code Health} itself is one without any meters. */
public interface HealthSource extends Monitoring {
    Health health();

    @Override
    default void notReady(String component, String reason) {
        notReady(component, Problem.unclassified(reason));
    }

    @Override
    void notReady(String component, Problem reason);
}
