package dev.gyre.rocksdb;

import dev.gyre.stream.codec.Types;
import dev.gyre.stream.state.DiskState;
import dev.gyre.stream.state.StateBackend;
import java.lang.ref.Cleaner;
import java.util.HashMap;
import java.util.Map;

/** The databases of one job in one process: one for each generation that still has a worker here. */
final class SharedDatabases implements DiskState {
    /** Ends the leases of nodes that vanish without being closed, as a crashed node does in a simulation. */
    private static final Cleaner CLEANER = Cleaner.create();

    private final Settings settings;
    private final Types types;
    private final Map<Long, Shared> byGeneration = new HashMap<>();

    private static final class Shared {
        final Database database;
        final StateBackend backend;
        int leases;

        Shared(Settings settings, Types types) {
            database = new Database(settings.directory(), settings.nativeBytes());
            backend = new DiskBackend(database, new CacheBudget(settings.cacheBytes()), types);
        }
    }

    SharedDatabases(Settings settings, Types types) {
        this.settings = settings;
        this.types = types;
    }

    @Override
    public synchronized Lease open(long generation) {
        var shared = byGeneration.computeIfAbsent(generation, first -> new Shared(settings, types));
        shared.leases++;
        return new Use(shared.backend, () -> release(generation, shared));
    }

    private static final class Use implements Lease {
        private final StateBackend backend;
        private final Cleaner.Cleanable release;

        Use(StateBackend backend, Runnable release) {
            this.backend = backend;
            this.release = CLEANER.register(this, release);
        }

        @Override
        public StateBackend backend() {
            return backend;
        }

        @Override
        public void close() {
            release.clean();
        }
    }

    private synchronized void release(long generation, Shared shared) {
        if (--shared.leases == 0) {
            byGeneration.remove(generation);
            shared.database.close();
        }
    }
}
