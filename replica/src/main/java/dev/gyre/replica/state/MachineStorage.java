package dev.gyre.replica.state;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Problem;
import dev.gyre.raft.engine.State;
import dev.gyre.replica.DiskMachine;
import dev.gyre.replica.Machine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The way in which a {@link ReplicatedMachine} is stored: by a snapshot codec, or by the machine itself.
 *
 * <p>A snapshot consists of the log index (8 bytes), the length of the ledger (4 bytes), the ledger, and the machine's
 * own bytes. A backup consists of a {@link Backup} and the machine's own bytes.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 * @param <S> the class of the machine
 */
public abstract sealed class MachineStorage<C, R, S extends Machine<C, R>> permits HeapStorage, DiskStorage {
    /** The beginning of a snapshot. */
    record Head(long logIndex, Ledger ledger) {}

    final Program<C, R, S> program;
    final ReplicatedMachine<C, R, S> replicated;

    /** The machines that the factory has returned, which have had commands applied to them. */
    private final List<WeakReference<S>> used = new ArrayList<>();

    MachineStorage(Program<C, R, S> program, S machine) {
        used.add(new WeakReference<>(machine));
        this.program = program;
        replicated = new ReplicatedMachine<>(program, machine);
    }

    /**
     * Creates a machine.
     *
     * @param folder the folder for the files of a machine on disk, which need not exist
     * @throws IllegalArgumentException if it is to be stored as JSON, and has a field that cannot be
     */
    public static <C, R, S extends Machine<C, R>> MachineStorage<C, R, S> open(
            Program<C, R, S> program, Optional<Path> folder) {
        var machine = program.factory().apply(folder);
        return machine instanceof DiskMachine
                ? new DiskStorage<>(program, machine, folder)
                : new HeapStorage<>(program, machine, () -> program.factory().apply(folder));
    }

    /** Returns the folder in which the replica keeps its own files for a machine on disk. */
    public static Path metadataFolder(Path machineFolder) {
        return machineFolder.resolveSibling(machineFolder.getFileName() + ".metadata");
    }

    public ReplicatedMachine<C, R, S> replicated() {
        return replicated;
    }

    /** Returns this object as the engine uses it. */
    public abstract State state();

    /** Returns the machine's hash, if it has one. */
    public abstract OptionalLong hash() throws IOException;

    /** Returns the machine if it is stored as JSON, and so can be compared field by field. */
    public abstract Optional<S> comparable();

    /** Returns why the state must be neither read nor stored for now, if that is so. */
    public Optional<Problem> obstacle() {
        return replicated.obstacle();
    }

    /**
     * Starts from nothing with a machine from the factory.
     *
     * @throws InvariantViolation if that machine is not new
     */
    void resetTo(S initial) {
        used.removeIf(earlier -> earlier.refersTo(null));
        if (used.stream().anyMatch(earlier -> earlier.refersTo(initial))) {
            throw new InvariantViolation(
                    replicated.obstacle().map(Problem::text).orElse("") + ". A rollback needs a new machine, but the"
                            + " factory has returned one that was in use: let it create a new one on each call");
        }
        used.add(new WeakReference<>(initial));
        replicated.reset(initial);
    }

    byte[] snapshotHead(long logIndex) {
        var ledger = LedgerFormat.encode(replicated.ledger());
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES + ledger.length)
                .putLong(logIndex)
                .putInt(ledger.length)
                .put(ledger)
                .array();
    }

    Head readHead(InputStream snapshot) throws IOException {
        var in = new DataInputStream(snapshot);
        return new Head(in.readLong(), LedgerFormat.decode(in.readNBytes(in.readInt()), program.ledgerSettings()));
    }

    byte[] backupHead() {
        return Backup.of(program, replicated.ledger()).toBytes();
    }
}
