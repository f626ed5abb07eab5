/**
 * Replicated state machines and leader election for ordinary applications.
 *
 * <p>An application implements a {@link dev.gyre.replica.Machine} and starts a {@link dev.gyre.replica.Replica} of it
 * in each of its processes. Other programs use a {@link dev.gyre.replica.ReplicaClient}. An application that only needs
 * a leader uses an {@link dev.gyre.replica.Election}.
 *
 * <p>These classes add threads and futures to two deterministic ones, {@link dev.gyre.replica.ReplicaService} and
 * {@link dev.gyre.replica.NodeClient}, which also run in the simulator.
 */
@NullMarked
package dev.gyre.replica;

import org.jspecify.annotations.NullMarked;
