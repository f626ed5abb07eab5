package dev.gyre.rocksdb;

import dev.gyre.core.StorageException;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.disk.CacheBudget;
import dev.gyre.stream.disk.DiskBackend;
import dev.gyre.stream.disk.RestoredRows;
import dev.gyre.stream.rows.DatabaseImage;
import dev.gyre.stream.rows.RowCursor;
import dev.gyre.stream.state.DiskState;
import dev.gyre.stream.state.StateBackend;
import java.lang.ref.Cleaner;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The databases of one job in one process: those of each generation that still has a worker here. */
final class SharedDatabases implements DiskState {
    /** Ends the leases of nodes that vanish without being closed, as a crashed node does in a custom test harness. */
    private static final Cleaner CLEANER = Cleaner.create();

    /** The space that a byte of state may take, with compactions and checkpoints. */
    private static final int DISK_PER_BYTE = 4;

    private final Settings settings;
    private final Types types;
    private final Map<Long, Generation> generations = new HashMap<>();

    /** Whether a file has turned out to be damaged since the state was last restored entry by entry. */
    private volatile boolean isDamaged;

    /** The resources that the workers of one generation share. Guarded by the lock of the enclosing instance. */
    private final class Generation {
        final long number;
        final boolean trustsFiles = !isDamaged;
        final SharedMemory memory = new SharedMemory(settings.nativeBytes());
        final CacheBudget budget = new CacheBudget(settings.cacheBytes());
        final List<Database> databases = new ArrayList<>();

        /**
         * The databases of the workers that have left. Their key groups may still be in them, and joining workers reuse
         * them.
         */
        final ArrayDeque<Database> vacated = new ArrayDeque<>();

        int leases;

        Generation(long number) {
            this.number = number;
        }

        void release(@Nullable Database own) {
            synchronized (SharedDatabases.this) {
                if (own != null) {
                    vacated.add(own);
                }
                if (--leases == 0) {
                    generations.remove(number);
                    databases.forEach(Database::close);
                    memory.close();
                }
            }
        }

        Database add(Database database) {
            synchronized (SharedDatabases.this) {
                databases.add(database);
                return database;
            }
        }

        void close(Database database) {
            synchronized (SharedDatabases.this) {
                databases.remove(database);
                database.close();
            }
        }

        Database reuseOrCreate() {
            synchronized (SharedDatabases.this) {
                return vacated.isEmpty()
                        ? add(new Database(
                                Database.newDirectory(settings.directory()),
                                memory,
                                0,
                                SharedDatabases.this::noteDamage))
                        : vacated.remove();
            }
        }
    }

    SharedDatabases(Settings settings, Types types) {
        this.settings = settings;
        this.types = types;
    }

    @Override
    public FileCache newFileCache() {
        return new LinkedFiles(settings.directory(), CLEANER);
    }

    private void noteDamage() {
        isDamaged = true;
    }

    @Override
    public synchronized Lease open(long generation) {
        var shared = generations.computeIfAbsent(generation, Generation::new);
        shared.leases++;
        return new Use(new Holdings(shared));
    }

    /** The resources that a lease must release. They are separate so that the cleaner holds no reference to the lease. */
    private static final class Holdings implements Runnable {
        final Generation generation;

        /** By the id of an image, the directory to which its files are being fetched. */
        final Map<Integer, WorkingDirectory> prepared = new HashMap<>();

        @Nullable Database database;

        boolean isReleased;

        Holdings(Generation generation) {
            this.generation = generation;
        }

        void requireHeld() {
            if (isReleased) {
                throw new StorageException(
                        StorageException.Kind.FAILED, "the worker that has kept this state has ended");
            }
        }

        @Override
        public synchronized void run() {
            isReleased = true;
            prepared.values().forEach(WorkingDirectory::close);
            generation.release(database);
        }
    }

    private final class Use implements Lease {
        private final Holdings held;
        private final Cleaner.Cleanable release;
        private final Map<Integer, RestoredImage> restored = new ConcurrentHashMap<>();

        /** The rows of those images, as the backend sees them. */
        private final Map<Integer, RestoredRows> restoredRows = new ConcurrentHashMap<>();

        Use(Holdings held) {
            this.held = held;
            this.release = CLEANER.register(this, held);
        }

        @Override
        public boolean trustsFiles() {
            return held.generation.trustsFiles;
        }

        @Override
        public boolean hasRoomFor(long bytes) {
            var existing = settings.directory().toAbsolutePath().toFile();
            while (!existing.exists() && existing.getParentFile() != null) {
                existing = existing.getParentFile();
            }
            return existing.getUsableSpace() / DISK_PER_BYTE >= bytes;
        }

        @Override
        public Path prepare(DatabaseImage image) {
            synchronized (held) {
                held.requireHeld();
                var directory = Database.newDirectory(settings.directory());
                held.prepared.put(image.id(), directory);
                return Database.filesIn(directory);
            }
        }

        @Override
        public boolean restore(DatabaseImage image, Trust trust) {
            synchronized (held) {
                held.requireHeld();
                var directory = Objects.requireNonNull(held.prepared.remove(image.id()));
                var opened = new RestoredImage(
                        image, directory, held.generation.memory, trust, SharedDatabases.this::noteDamage);
                held.generation.add(opened.database);
                opened.rollBack();
                if (trust.trustsBytes() && held.database == null) {
                    held.database = opened.database;
                }
                restored.put(image.id(), opened);
                restoredRows.put(image.id(), opened.rows);
                return opened.database.equals(held.database);
            }
        }

        @Override
        public RowCursor.Source rowsOf(DatabaseImage image) {
            return Objects.requireNonNull(restored.get(image.id())).database;
        }

        @Override
        public long rewriteSome() {
            return restoredRows.values().stream()
                    .mapToLong(RestoredRows::rewriteSome)
                    .sum();
        }

        @Override
        public void endRestore() {
            for (var image : restored.values()) {
                if (image.database.equals(held.database)) {
                    image.deleteUnclaimed();
                } else {
                    held.generation.close(image.database);
                }
            }
            restored.clear();
            restoredRows.clear();
        }

        private Database database() {
            synchronized (held) {
                held.requireHeld();
                var own = held.database == null ? held.generation.reuseOrCreate() : held.database;
                held.database = own;
                return own;
            }
        }

        @Override
        public StateBackend backend() {
            return new DiskBackend(database(), held.generation.budget, types, restoredRows);
        }

        @Override
        public Checkpoint beginCheckpoint(int imageId) {
            if (!held.generation.trustsFiles) {
                isDamaged = false;
            }
            return new DiskCheckpoint(database(), imageId);
        }

        @Override
        public void close() {
            release.clean();
        }
    }
}
