package dev.gyre.core.host.realtime;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Threads on which a node has done what blocks. For the node's thread. */
final class BlockingWorkPool {
    /** Most of the time such a thread waits for somebody else, who is rarely asked for more at a time than this. */
    private static final int THREADS = 32;

    /** Whoever heeds an interrupt does so at once. */
    private static final long PATIENCE_MILLIS = 1000;

    private static final Logger log = LoggerFactory.getLogger(BlockingWorkPool.class);

    private final String nodeId;
    private final BackgroundExecutor threads;
    private final InboxMemory.Part room = InboxMemory.OF_PROCESS.part();

    /**
     * Threads that are started when there is something to do, and end when there was nothing for a while.
     *
     * @param name what they are called
     * @param loop runs the end of a work on the node's thread; for any thread
     */
    BlockingWorkPool(String nodeId, String name, Consumer<Runnable> loop) {
        this.nodeId = nodeId;
        this.threads = new BackgroundExecutor(name, THREADS, loop);
    }

    /** Has a work done. How many there may be, the node's loop sees to; what they hold is bounded here. */
    <T> Promise<T> begin(Callable<T> work, @Nullable Object request) {
        int weight = request == null ? 0 : PayloadWeight.drawn(request);
        if (!room.take(weight)) {
            return Promise.of(Outcome.of(new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    "the requests that wait for background tasks of " + nodeId + " take too much memory")));
        }
        return threads.call(() -> Outcome.attempt(work), () -> room.giveBack(weight));
    }

    /** Whether there is work whose end the node has not taken yet. */
    boolean isBusy() {
        return threads.isBusy();
    }

    /** Interrupts what is under way, and drops what waits. */
    void close() {
        room.close();
        try {
            if (!threads.interruptAndWait(PATIENCE_MILLIS)) {
                log.warn("{} has ended, and work that blocks goes on: it heeds no interrupt", nodeId);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
