package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Timer;
import dev.gyre.core.disk.Headroom;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.group.DiskGuard;
import dev.gyre.raft.group.Promises;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Takes backups of the state, and keeps each until a client has read all of its parts. */
final class Backups {
    static final String FILE_PREFIX = "backup-";

    /** In Base64, this is a sixth of the longest line that a client may be sent. */
    private static final int PART_BYTES = 1 << 20;

    /** Each holds the whole state. Two let a manual backup overlap with a scheduled one; a third evicts the oldest. */
    private static final int MAX_OPEN = 2;

    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    /** A client asks for the next part at once, so one that has been silent for this long has probably stopped. */
    private static final long ABANDONED_NANOS = Duration.ofSeconds(5).toNanos();

    private static final Logger log = SafeLogger.of(Backups.class);

    private record Taken(long id, Spool spool, long size) {}

    private record Open(Taken backup, Timer expiry, long usedNanos) {}

    private final NodeContext<?, Runnable> node;
    private final Optional<Path> folder;
    private final Optional<Path> scratch;
    private final Supplier<Promise<Images.Encoded>> state;
    private final Consumer<Images.Encoded> release;
    private final SequencedMap<Long, Open> open = new LinkedHashMap<>();

    /** The number of backups that are being encoded. */
    private int taking;

    /**
     * @param folder the folder for backups that may not fit into the heap
     * @param state reads the state linearizably, and returns an image that is known to be restorable
     */
    Backups(
            NodeContext<?, Runnable> node,
            Optional<Path> folder,
            Optional<Path> scratch,
            Supplier<Promise<Images.Encoded>> state,
            Consumer<Images.Encoded> release)
            throws IOException {
        this.node = node;
        this.folder = folder;
        this.scratch = scratch;
        this.state = state;
        this.release = release;
        Folders.deleteAll(folder, FILE_PREFIX, "");
    }

    Promise<GroupRequest.BackupPart> read(long id, long offset) {
        return read(id, offset, state);
    }

    /** Returns a part of an image that has been taken, or with the id 0 the first part of a new one from {@code source}. */
    Promise<GroupRequest.BackupPart> read(long id, long offset, Supplier<Promise<Images.Encoded>> source) {
        if (id == 0) {
            requireRoom();
            return Promises.andThen(take(source), backup -> part(backup, 0));
        }
        var found = open.get(id);
        if (found == null) {
            throw new RpcError(
                    ErrorCode.PRECONDITION_FAILED,
                    RaftProblem.BACKUP_INTERRUPTED.problem(
                            node.nodeId() + " does not have backup " + id + " (any more): start a new one"));
        }
        if (offset < 0 || offset >= found.backup.size) {
            throw new RpcError(
                    ErrorCode.PRECONDITION_FAILED,
                    RaftProblem.BACKUP_INTERRUPTED.problem(
                            "offset " + offset + " is outside the backup of " + found.backup.size + " bytes"));
        }
        found.expiry.reset();
        open.putLast(id, new Open(found.backup, found.expiry, node.nowNanos()));
        return part(found.backup, offset);
    }

    /** Refuses a backup whose temporary files would not fit. The client asks another member if that may help. */
    static void requireSpace(DiskGuard disk, long bytes) {
        disk.refusalOfBackup(bytes).ifPresent(reason -> {
            throw new RpcError(disk.hasBetterMember() ? ErrorCode.TEMPORARILY_UNAVAILABLE : ErrorCode.ABORT, reason);
        });
    }

    /** Returns a whole backup in one array. */
    Promise<byte[]> copy() {
        return Promises.andThen(state.get(), encoded -> {
            var bytes = attempt(() -> {
                var out = new ByteArrayOutputStream();
                encoded.image().write(out);
                return out.toByteArray();
            });
            bytes.whenDone(written -> release.accept(encoded));
            return bytes;
        });
    }

    /** Makes room for another backup if a client seems to have given up on one, and otherwise refuses it. */
    private void requireRoom() {
        if (open.size() + taking < MAX_OPEN) {
            return;
        }
        var oldest = open.firstEntry();
        if (oldest == null || node.nowNanos() - oldest.getValue().usedNanos < ABANDONED_NANOS) {
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.GROUP_BUSY.problem(node.nodeId() + " is already serving " + MAX_OPEN
                            + " backups: try again, or ask another node"));
        }
        close(oldest.getKey());
    }

    private Promise<Taken> take(Supplier<Promise<Images.Encoded>> source) {
        // A random id is not confused with one of another node, or of this node before a restart.
        long id = 1 + node.random().nextLong(1L << 50);
        Promise<Taken> result = Promises.andThen(source.get(), encoded -> {
            var taken = attempt(() -> write(id, encoded.image()));
            taken.whenDone(outcome -> {
                release.accept(encoded);
                if (outcome instanceof Outcome.Ok<Taken>(var backup)) {
                    keep(backup);
                }
            });
            return taken;
        });
        taking++;
        result.whenDone(outcome -> taking--);
        return result;
    }

    private Taken write(long id, State.Image image) throws IOException {
        var spool = folder.isPresent() ? Spool.create(folder, FILE_PREFIX + id) : Spool.temporary(scratch);
        try (var out = Headroom.limit(spool.append(), folder.or(() -> scratch))) {
            image.write(out);
        } catch (IOException | RuntimeException e) {
            spool.delete();
            throw e;
        }
        return new Taken(id, spool, spool.size());
    }

    private void keep(Taken backup) {
        open.put(
                backup.id,
                new Open(backup, node.timers().after(IDLE_TIMEOUT, () -> close(backup.id)), node.nowNanos()));
    }

    private Promise<GroupRequest.BackupPart> part(Taken backup, long offset) {
        var part = attempt(() -> {
            try (var in = backup.spool.read(offset)) {
                return new GroupRequest.BackupPart(backup.id, backup.size, in.readNBytes(PART_BYTES));
            }
        });
        if (offset + PART_BYTES >= backup.size) {
            part.whenDone(last -> close(backup.id));
        }
        return part;
    }

    /** Runs work that may use files. A failure concerns only the backup, and is not fatal. */
    private <T> Promise<T> attempt(Callable<T> work) {
        var promise = new Promise<T>();
        Consumer<Attempt<T>> complete = result -> promise.complete(result.toOutcome(
                ErrorCode.ABORT,
                failure -> RaftProblem.BACKUP_INTERRUPTED.problem(
                        node.nodeId() + " cannot take the backup: " + Attempt.describe(failure))));
        Background.run(node, work, complete);
        return node.guarded(promise);
    }

    private void close(long id) {
        var closed = open.remove(id);
        if (closed != null) {
            closed.expiry.cancel();
            Callable<Boolean> deletion = () -> {
                closed.backup.spool.delete();
                return true;
            };
            Background.run(
                    node,
                    deletion,
                    result -> result.failure()
                            .ifPresent(failure -> log.warn("{}: cannot delete backup {}", node.nodeId(), id, failure)));
        }
    }
}
