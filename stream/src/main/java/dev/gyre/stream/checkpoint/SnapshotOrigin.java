package dev.gyre.stream.checkpoint;

import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.ProgramDescription;
import java.util.Optional;

/**
 * The relation of a snapshot to the worker that restores it. It decides whether the state is checked against the program,
 * and whether later snapshots may refer to the snapshot's objects.
 *
 * <p>A reference needs two guarantees. The object must stay as long as it is needed, which the job ensures only for its own
 * last snapshot, in the store that it writes to. And the bytes must agree with the new snapshot's manifest, because that is
 * all that the next program is compared with. After any change of the program they may not: they could hold a state that
 * has been dropped, or a record in a shape that has been migrated.
 */
public enum SnapshotOrigin {
    /** The job took the snapshot while this process was running it. */
    THIS_RUN,

    /**
     * The job took the snapshot before this process ran it, in the same store and with a program of the same description.
     * Its functions and codecs may still have been different.
     */
    EARLIER_RUN,

    /** The job took the snapshot in the same store, with another or an unknown program. Only files of databases are reused. */
    OTHER_PROGRAM,

    /** The snapshot is a savepoint, or lies in another store. */
    FOREIGN;

    boolean isOfSameProgram() {
        return this == THIS_RUN || this == EARLIER_RUN;
    }

    /**
     * Returns the origin of the snapshot from which the current generation starts.
     *
     * @param firstGeneration the first generation in which this process had a worker
     */
    public static SnapshotOrigin of(CommittedSnapshot snapshot, ControlState state, long firstGeneration) {
        boolean isOwn = state.lastCommitted().equals(Optional.of(snapshot));
        boolean isOfSameProgram = state.runningProgram()
                .map(ProgramDescription::fingerprint)
                .filter(state.snapshotFingerprint()::equals)
                .isPresent();
        if (!isOwn || LocationFact.hasChanged(state)) {
            return FOREIGN;
        }
        if (!isOfSameProgram) {
            return OTHER_PROGRAM;
        }
        return snapshot.generation() < firstGeneration ? EARLIER_RUN : THIS_RUN;
    }
}
