package dev.gyre.core.health;

import dev.gyre.core.Monitoring;

/** The {@link Monitoring} of a host that keeps a {@link Health}. A {@code Health} itself is one without any meters. */
public interface HealthSource extends Monitoring {
    Health health();
}
