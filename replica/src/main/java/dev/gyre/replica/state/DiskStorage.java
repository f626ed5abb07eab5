package dev.gyre.replica.state;

import dev.gyre.core.Problem;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.engine.Folders;
import dev.gyre.raft.engine.State;
import dev.gyre.replica.DiskMachine;
import dev.gyre.replica.Machine;
import dev.gyre.replica.wire.Binary;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Lets a {@link DiskMachine} store itself, together with a {@link LedgerFile}.
 *
 * <p>The metadata of a position is that of the ledger. While the engine has an attachment, it is preceded by the byte
 * {@code A}, the length of the attachment (4 bytes) and the attachment.
 */
final class DiskStorage<C, R, S extends Machine<C, R>> extends MachineStorage<C, R, S> implements State.OnDisk {
    private static final byte ATTACHED = 'A';

    /** Holds the last position while a backup is restored, because a crash may then leave the machine without one. */
    private static final String BEFORE_RESTORE = "before-restore";

    private final Optional<Path> machineFolder;
    private final LedgerFile ledgerFile;
    private Optional<DiskMachine.Position> position = Optional.empty();
    private boolean isRestoringBackup;
    private boolean isClosed;

    /** Whether the machine may hold something that is not the state at any index, and so must not be committed. */
    private boolean isBroken;

    DiskStorage(Program<C, R, S> program, S machine, Optional<Path> machineFolder) {
        super(program, machine);
        this.machineFolder = machineFolder;
        ledgerFile = new LedgerFile(folder());
    }

    private DiskMachine<?, ?> disk() {
        return (DiskMachine<?, ?>) replicated.machine();
    }

    @Override
    public State state() {
        return this;
    }

    @Override
    public Optional<Path> folder() {
        return machineFolder.map(MachineStorage::metadataFolder);
    }

    @Override
    public Optional<Problem> obstacle() {
        return isClosed || isBroken
                ? Optional.of(RaftProblem.GROUP_STOPPED.problem("the replica has stopped"))
                : super.obstacle();
    }

    @Override
    public OptionalLong hash() throws IOException {
        return disk().hash();
    }

    @Override
    public Optional<S> comparable() {
        return Optional.empty();
    }

    @Override
    public long measure() throws IOException {
        var declared = disk().sizeBytes();
        return declared.isPresent()
                ? declared.getAsLong()
                : machineFolder.map(folder -> sizeOf(folder.toFile())).orElse(0L);
    }

    /** Unlike a walk of paths, this tolerates files that the machine deletes meanwhile. */
    private static long sizeOf(File file) {
        var children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(DiskStorage::sizeOf).sum();
    }

    // ---- commits

    @Override
    public Optional<Commit> recover() throws IOException {
        position = disk().lastCommit();
        var saved = folder().map(folder -> folder.resolve(BEFORE_RESTORE)).filter(Files::exists);
        isRestoringBackup = saved.isPresent();
        if (position.isEmpty() && saved.isPresent()) {
            // The next entry is the restore, so it does not matter that the machine is empty.
            var in = ByteBuffer.wrap(Files.readAllBytes(saved.get()));
            position = Optional.of(new DiskMachine.Position(in.getLong(), Binary.readBytes(in)));
        }
        if (position.isEmpty()) {
            return Optional.empty();
        }
        var in = ByteBuffer.wrap(position.get().metadata());
        var attachment = in.hasRemaining() && in.get(0) == ATTACHED ? Binary.readBytes(in.position(1)) : new byte[0];
        var ledger =
                ledgerFile.load(Arrays.copyOfRange(in.array(), in.position(), in.limit()), program.ledgerSettings());
        replicated.replace(replicated.machine(), ledger, position.get().index());
        return Optional.of(new Commit(position.get().index(), attachment));
    }

    @Override
    public long groupNumber() {
        return replicated.ledger().counters.logNumber;
    }

    @Override
    public void commit(Commit commit) throws IOException {
        isBroken = true;
        var metadata = ledgerFile.store(replicated.ledger(), commit.logIndex());
        var attachment = commit.attachment();
        if (attachment.length > 0) {
            metadata = ByteBuffer.allocate(1 + Integer.BYTES + attachment.length + metadata.length)
                    .put(ATTACHED)
                    .putInt(attachment.length)
                    .put(attachment)
                    .put(metadata)
                    .array();
        }
        position = Optional.of(new DiskMachine.Position(commit.logIndex(), metadata));
        disk().commit(new DiskMachine.Position(commit.logIndex(), metadata.clone()));
        isBroken = false;
        if (isRestoringBackup && folder().isPresent()) {
            isRestoringBackup = false;
            Files.deleteIfExists(folder().get().resolve(BEFORE_RESTORE));
            Folders.sync(folder().get());
        }
        ledgerFile.deleteUnused();
    }

    // ---- snapshots and backups

    @Override
    public Capture snapshot(long logIndex) throws IOException {
        return capture(snapshotHead(logIndex));
    }

    @Override
    public Capture backup() throws IOException {
        return capture(backupHead());
    }

    private Capture capture(byte[] head) throws IOException {
        var checkpoint = disk().checkpoint();
        return new Capture(true, () -> new Image() {
            @Override
            public void write(OutputStream out) throws IOException {
                out.write(head);
                checkpoint.write(out);
            }

            @Override
            public void close() throws IOException {
                checkpoint.close();
            }
        });
    }

    @Override
    public long restore(InputStream snapshot) throws IOException {
        if (isClosed) {
            throw new IOException("the replica has stopped");
        }
        var head = readHead(snapshot);
        isBroken = true;
        replicated.replace(replicated.machine(), head.ledger(), head.logIndex());
        disk().restore(snapshot);
        isBroken = false;
        return head.logIndex();
    }

    @Override
    public Replacement readBackup(Callable<InputStream> backup) throws Exception {
        try (var in = backup.call()) {
            var unused = Backup.read(in, program);
        }
        return new Replacement() {
            @Override
            public long sizeBytes() {
                return 0; // known only after the commit that follows
            }

            @Override
            public void install() throws Exception {
                savePosition();
                isBroken = true;
                try (var in = backup.call()) {
                    replicated.restore(replicated.machine(), Backup.read(in, program));
                    disk().restore(in);
                }
                isBroken = false;
            }
        };
    }

    private void savePosition() throws IOException {
        var folder = folder();
        if (folder.isPresent()) {
            var bytes = Binary.encode(position.orElseThrow(), 0, (last, out) -> {
                out.writeLong(last.index());
                Binary.writeBytes(last.metadata(), out);
            });
            var next = Files.createDirectories(folder.get()).resolve(BEFORE_RESTORE + ".next");
            Files.deleteIfExists(next);
            Files.write(next, bytes, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            Files.move(next, next.resolveSibling(BEFORE_RESTORE), StandardCopyOption.ATOMIC_MOVE);
            Folders.sync(folder.get());
            isRestoringBackup = true;
        }
    }

    @Override
    public void reset() throws IOException {
        close();
        resetTo(program.factory().apply(machineFolder));
        isClosed = false;
    }

    /** Closes the machine without committing it. Further calls have no effect. */
    @Override
    public void close() throws IOException {
        if (!isClosed) {
            isClosed = true;
            disk().close();
        }
    }
}
