package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.Optional;

/**
 * Internal. A message in which a worker tells the {@link Coordinator} how its node differs from the job. It may be lost,
 * and is repeated with each heartbeat until the replicated state reflects it.
 *
 * @hidden
 */
@Internal
public sealed interface Announcement {
    /** Returns the worker's incarnation. */
    long incarnation();

    /**
     * The node's settings name another number of workers than the job has recorded.
     *
     * @param incarnation the worker's incarnation
     * @param workers the number in the settings
     * @hidden
     */
    @Internal
    record Configured(long incarnation, int workers) implements Announcement {}

    /**
     * The node has compared its program, which is not the job's, with the manifest of the last snapshot.
     *
     * @param incarnation the worker's incarnation
     * @param against the {@linkplain ControlState#snapshotFingerprint fingerprint} of the program that took the snapshot
     * @param refusal why the program may not resume from it, or empty if it may
     * @hidden
     */
    @Internal
    record Checked(long incarnation, String against, Optional<String> refusal) implements Announcement {}

    /**
     * The job has partitions of a source that the worker's program lacks.
     *
     * @param incarnation the worker's incarnation
     * @param generation the generation in which the worker runs
     * @param source the name of the source
     * @hidden
     */
    @Internal
    record LacksSource(long incarnation, long generation, String source) implements Announcement {}
}
