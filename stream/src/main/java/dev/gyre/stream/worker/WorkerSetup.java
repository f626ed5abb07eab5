package dev.gyre.stream.worker;

import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SnapshotSettings;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.state.PageSpace;
import java.util.Optional;

/**
 * The initial conditions of a {@link Worker}.
 *
 * @param id the worker's number
 * @param generation the execution attempt that the worker belongs to
 * @param assignment the owners of the key groups; for a joining worker, those after the rescale
 * @param joining the rescale in which the worker joins; empty if it starts with its generation
 * @param restored the state to start from
 * @param snapshots how the worker writes its parts of snapshots
 * @param sinks the environment of the worker's sinks, apart from what differs between them
 * @param pages the budget beyond which keyed state moves to disk; without one it stays on the heap
 */
public record WorkerSetup(
        int id,
        long generation,
        Assignment assignment,
        Optional<RescaleInstruction> joining,
        RestoredState restored,
        SnapshotSettings snapshots,
        SinkEnvironment sinks,
        Optional<PageSpace> pages) {}
