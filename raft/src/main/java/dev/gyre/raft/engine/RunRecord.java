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

    private static final long BOOT = readBoot();

    private record Run(long code, long boot) {}

    private final Supplier<Storage> storage;
    private final Run current;
    private Optional<Run> stored = Optional.empty();
    private boolean isLoaded;
    private boolean isServing;

    /** @param storage is first called when the group is running */
    RunRecord(Supplier<Storage> storage, long code) {
        this.storage = storage;
        current = new Run(code, BOOT);
    }

    /** A system that does not name its boot may have rebooted before any process. */
    private static long readBoot() {
        try {
            var id = Files.isReadable(BOOT_ID)
                    ? UUID.fromString(Files.readString(BOOT_ID).strip())
                    : UUID.randomUUID();
            return id.getLeastSignificantBits() | 1;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether this member has served before, and has not been recorded by release 0.5.0, which has no such file. */
    public boolean exists() {
        return stored().isPresent();
    }

    /** Returns whether this member has last served with other code. */
    public boolean hasNewCode() {
        return stored().filter(run -> run.code != current.code).isPresent();
    }

    /** Returns whether this member is known to have the checksum of every reply that it has given since its snapshot. */
    public boolean remembersReplies() {
        return stored().filter(run -> run.boot == STOPPED || run.boot == current.boot)
                .isPresent();
    }

    private Optional<Run> stored() {
        if (!isLoaded && storage.get().list().contains(StoredLogs.RUN)) {
            try (var file = storage.get().open(StoredLogs.RUN)) {
                var bytes = ByteBuffer.allocate(2 * Long.BYTES);
                if (file.read(0, bytes) == bytes.capacity()) {
                    stored = Optional.of(new Run(bytes.flip().getLong(), bytes.getLong()));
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
        file.write(0, encode(current.boot));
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
    void stop() {
        if (isServing) {
            try (var file = storage.get().open(StoredLogs.RUN)) {
                file.write(0, encode(STOPPED));
            }
        }
    }

    private ByteBuffer encode(long boot) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(current.code)
                .putLong(boot)
                .flip();
    }
}
