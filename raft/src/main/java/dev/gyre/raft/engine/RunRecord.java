package dev.gyre.raft.engine;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.storage.StoredLogs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The file in which a member records the code with which it serves, and the boot of the operating system under which it does so.
 * The next process learns from it whether the code has changed, and whether the {@link ReplyLog} may have lost checksums.
 */
public final class RunRecord {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** Replaces the boot when the process has stopped gracefully. */
    private static final long STOPPED = 0;

    /** Replaces the boot of a system that does not name it, and so may have rebooted before any process. Real ones are odd. */
    private static final long UNKNOWN = 2;

    private static final long BOOT = readBoot();

    private static final int BYTES = 3 * Long.BYTES;

    private record Run(long code, long boot, long settledTerm) {}

    private final Supplier<Storage> storage;
    private final Run current;
    private Optional<Run> stored = Optional.empty();
    private boolean isLoaded;
    private boolean isServing;

    /** @param storage is first called when the group is running */
    RunRecord(Supplier<Storage> storage, long code) {
        this.storage = storage;
        current = new Run(code, BOOT, 0);
    }

    private static long readBoot() {
        if (!Files.isReadable(BOOT_ID)) {
            return UNKNOWN;
        }
        try {
            return UUID.fromString(Files.readString(BOOT_ID).strip()).getLeastSignificantBits() | 1;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether this member has served before. Release 0.5.0 leaves no record of that. */
    public boolean exists() {
        return stored().isPresent();
    }

    /** Returns whether this member has last served with other code. */
    public boolean hasNewCode() {
        return stored().filter(run -> run.code != current.code).isPresent();
    }

    /** Returns whether this member is known to have the checksum of every reply that it has given since its snapshot. */
    public boolean remembersReplies() {
        return stored().filter(run -> run.boot == STOPPED || (run.boot == current.boot && run.boot != UNKNOWN))
                .isPresent();
    }

    /** Returns a term that this member has led, and up to which nothing was committed that it had not applied when it stopped, or 0. */
    public long settledTerm() {
        return stored().map(Run::settledTerm).orElse(0L);
    }

    private Optional<Run> stored() {
        if (!isLoaded && storage.get().list().contains(StoredLogs.RUN)) {
            try (var file = storage.get().open(StoredLogs.RUN)) {
                var bytes = ByteBuffer.allocate(BYTES);
                if (file.read(0, bytes) == bytes.capacity()) {
                    stored = Optional.of(new Run(bytes.flip().getLong(), bytes.getLong(), bytes.getLong()));
                }
            }
        }
        isLoaded = true;
        return stored;
    }

    /** Records that this process is about to serve. The promise does not fail: an error of the disk is thrown on the node's thread. */
    public Promise<?> serve() {
        if (isServing) {
            return Promises.ok(true);
        }
        isServing = true;
        stored = Optional.of(current);
        isLoaded = true;
        var files = storage.get();
        var file = files.open(StoredLogs.RUN);
        file.write(0, encode(current));
        return file.sync()
                .then(contents -> {
                    file.close();
                    return contents instanceof Outcome.Ok ? files.sync() : Promise.of(contents);
                })
                .then(outcome -> {
                    if (outcome instanceof Outcome.Ok) {
                        return Promise.of(outcome);
                    }
                    throw new StorageException(
                            StorageException.Kind.FAILED,
                            "syncing " + files.describe(StoredLogs.RUN) + " failed: " + outcome
                                    + ". Check the disk, and restart the node");
                });
    }

    /** Records that no further reply leaves. If that is lost, the next process only assumes a power loss. */
    void stop(long settledTerm) {
        if (isServing) {
            try (var file = storage.get().open(StoredLogs.RUN)) {
                file.write(0, encode(new Run(current.code, STOPPED, settledTerm)));
            }
        }
    }

    private static ByteBuffer encode(Run run) {
        return ByteBuffer.allocate(BYTES)
                .putLong(run.code)
                .putLong(run.boot)
                .putLong(run.settledTerm)
                .flip();
    }
}
