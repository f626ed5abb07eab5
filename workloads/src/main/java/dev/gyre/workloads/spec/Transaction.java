package dev.gyre.workloads.spec;

import java.util.List;

/**
 * A transaction that a client requests.
 *
 * @param <M> the type of the micro-operations
 * @param parts the micro-operations, in order
 * @param isFinal whether it is one of the reads at the end of the run
 */
record Transaction<M>(List<M> parts, boolean isFinal) {}
