package dev.gyre.stream.checkpoint;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.async.TaskLimit;
import dev.gyre.stream.rows.DatabaseImage.StoredFile;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * The transfer of the files of a database between the local disk and a snapshot store. A file is linked if the store can do
 * that, and otherwise copied piece by piece. All methods must be called on the node's thread.
 */
final class FileTransfers {
    /** The most files that are in transit at a time. It is enough to hide the latency of a bucket. */
    private static final int MAX_FILES = 4;

    private static final int PIECE_BYTES = 2 << 20;
    private static final int BUFFER_BYTES = 64 << 10;

    private final SnapshotStore store;
    private final Background background;
    private final TaskLimit transfers = new TaskLimit(MAX_FILES);

    /** The upload of a large file holds two parts of a bucket on the heap, which it sends in parallel. */
    private final TaskLimit largeUploads = new TaskLimit(1);

    /** Has a queue of its own, so that a file is complete without waiting for all other transfers. */
    private final TaskLimit checksums = new TaskLimit(MAX_FILES);

    private Optional<RpcError> downloadFailure = Optional.empty();

    FileTransfers(SnapshotStore store, Background background) {
        this.store = store;
        this.background = background;
    }

    /**
     * Stores a file durably.
     *
     * @param isWanted tells whether the transfer should go on
     */
    Promise<StoredFile> upload(StoredFile file, Path local, BooleanSupplier isWanted) {
        var limit = file.size() > 2 * PIECE_BYTES ? largeUploads : transfers;
        Supplier<Promise<Boolean>> link =
                () -> isWanted.getAsBoolean() ? store.putLink(file.object(), local) : unwanted();
        return limit.run(() -> link.get().andThen(isLinked -> {
            if (isLinked) {
                return Promises.ok(file);
            }
            var writing = store.write(file.object());
            var copied = eachPiece(
                    file,
                    (offset, length) -> isWanted.getAsBoolean()
                            ? onDisk(() -> read(local, offset, length)).andThen(writing::write)
                            : unwanted());
            copied.whenDone(outcome -> Outcomes.error(outcome).ifPresent(error -> writing.giveUp()));
            return copied.andThen(done -> writing.finish()).map(stored -> file);
        }));
    }

    static <T> Promise<T> unwanted() {
        return Promise.of(new Outcome.Failed<>(new RpcError(ErrorCode.ABORT, "the file is no longer needed")));
    }

    /** Links a stored file to a local name if the store can, and returns whether it has. */
    Promise<Boolean> link(StoredFile file, Path local) {
        return transfers.run(() -> store.getLink(file.object(), local));
    }

    /** Creates a local copy of a stored file. It need not be durable. After one failure, all downloads fail alike. */
    Promise<StoredFile> download(StoredFile file, Path local) {
        return transfers.run(() -> eachPiece(file, (offset, length) -> {
            if (downloadFailure.isPresent()) {
                return Promise.of(Outcome.of(downloadFailure.get()));
            }
            var piece = store.read(file.object(), offset, length)
                    .andThen(bytes -> onDisk(() -> write(local, offset, bytes)));
            piece.whenDone(outcome -> downloadFailure = downloadFailure.or(() -> Outcomes.error(outcome)));
            return piece;
        }));
    }

    /** Computes the {@linkplain FileChecksums checksum} of a local file. */
    Promise<Long> checksum(Path local) {
        return checksums.run(() -> onDisk(() -> checksumOf(local)));
    }

    /** Leaves the report of a failure to the snapshot or the restore. One that was abandoned has deleted its files. */
    private <T> Promise<T> onDisk(Callable<T> work) {
        return background.run(() -> {
            try {
                return work.call();
            } catch (IOException e) {
                throw new RpcError(ErrorCode.CRASH, "a local file of the state cannot be used: " + e);
            }
        });
    }

    static long checksumOf(Path local) throws IOException {
        var checksum = new CRC32C();
        var buffer = new byte[BUFFER_BYTES];
        try (var in = new RandomAccessFile(local.toFile(), "r")) {
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                checksum.update(buffer, 0, length);
            }
        }
        return checksum.getValue();
    }

    static void delete(Path local) throws IOException {
        Files.delete(local);
    }

    /** Runs a step for each piece of a file, one after the other, until one fails. */
    private static Promise<StoredFile> eachPiece(StoredFile file, BiFunction<Long, Integer, Promise<Integer>> step) {
        Promise<Integer> last = Promises.ok(0);
        for (long next = 0; next < file.size(); next += PIECE_BYTES) {
            long offset = next;
            last = last.andThen(previous -> step.apply(offset, (int) Math.min(PIECE_BYTES, file.size() - offset)));
        }
        return last.map(done -> file);
    }

    private static ByteBuffer read(Path file, long offset, int length) throws IOException {
        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            var bytes = new byte[length];
            in.seek(offset);
            in.readFully(bytes);
            return ByteBuffer.wrap(bytes);
        }
    }

    private static int write(Path file, long offset, byte[] bytes) throws IOException {
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(offset);
            out.write(bytes);
            return bytes.length;
        }
    }
}
