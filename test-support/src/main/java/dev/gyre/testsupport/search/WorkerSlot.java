package dev.gyre.testsupport.search;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The holder of at most one {@link Worker}, which is reused for as long as the module stays the same. */
final class WorkerSlot implements AutoCloseable {
    private final Duration seedLimit;
    private @Nullable Worker worker;

    WorkerSlot(Duration seedLimit) {
        this.seedLimit = seedLimit;
    }

    Worker workerFor(TestModule module) throws IOException {
        if (worker == null || !worker.module().equals(module)) {
            clear();
            worker = new Worker(module, seedLimit);
        }
        return worker;
    }

    /** Stops the worker, so that the next seed gets a new one. */
    void clear() {
        if (worker != null) {
            worker.close();
            worker = null;
        }
    }

    @Override
    public void close() {
        clear();
    }
}
