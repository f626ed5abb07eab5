package dev.gyre.core.search;

import dev.gyre.core.simulation.Transcript;
import java.util.Optional;

/** A finished run, as a {@link Sweep} sees it. */
public interface Trial {
    /** Returns whether the run has violated a guarantee. */
    boolean hasFailed();

    /** Returns the events of the run, if a transcript was requested. */
    Optional<Transcript> transcript();
}
