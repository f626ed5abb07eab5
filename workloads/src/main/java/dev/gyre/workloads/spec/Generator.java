package dev.gyre.workloads.spec;

import java.util.Optional;

/** Generates the operations of a workload on demand. */
@FunctionalInterface
public interface Generator<I> {
    /**
     * Returns the next operation for an idle worker, or empty if the worker is finished.
     *
     * @param worker the index of the worker, from 0; a worker always talks to the same node
     */
    Optional<I> next(int worker);
}
