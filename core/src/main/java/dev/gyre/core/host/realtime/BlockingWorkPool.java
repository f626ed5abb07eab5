package dev.gyre.core.host.realtime;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Threads on which a node has done what blocks. For the node's thread. */
final class BlockingWorkPool {
    /** Most of the time such a thread waits for somebody else, who is rarely asked for more at a time than this. */
    private static final int THREADS = 32;

    private static final long IDLE_SECONDS = 10;

    /** Whoever heeds an interrupt does so at once. */
    private static final long PATIENCE_MILLIS = 1000;

    private static final Logger log = LoggerFactory.getLogger(BlockingWorkPool.class);

    private final String nodeId;
    private final Consumer<Runnable> loop;
    private final ThreadPoolExecutor threads;
    private final InboxMemory.Part room = InboxMemory.OF_PROCESS.part();
    private int underWay;

    /**
     * Threads that are started when there is something to do, and end when there was nothing for a while.
     *
     * @param name what they are called
     * @param loop runs the end of a work on the node's thread; for any thread
     */
    BlockingWorkPool(String nodeId, String name, Consumer<Runnable> loop) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.threads = new ThreadPoolExecutor(
                THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), body -> {
                    var thread = new Thread(body, name);
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    /** Has a work done. How many there may be, the node's loop sees to; what they hold is bounded here. */
    <T> Promise<T> begin(Callable<T> work, @Nullable Object request) {
        int weight = request == null ? 0 : PayloadWeight.drawn(request);
        if (!room.take(weight)) {
            return Promise.of(Outcome.of(new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    "what waits for the works of " + nodeId + " takes too much memory")));
        }
        var promise = new Promise<T>();
        underWay++;
        threads.execute(() -> {
            Runnable end;
            try {
                var outcome = Outcome.attempt(work);
                end = () -> promise.complete(outcome);
            } catch (Error e) { // as on the node's own thread: it ends the node
                end = () -> {
                    throw e;
                };
            }
            finished(weight, end);
        });
        return promise;
    }

    private void finished(int weight, Runnable end) {
        loop.accept(() -> {
            underWay--;
            room.giveBack(weight);
            end.run();
        });
    }

    /** Whether there is work whose end the node has not taken yet. */
    boolean isBusy() {
        return underWay > 0;
    }

    /** Interrupts what is under way, and drops what waits. */
    void close() {
        threads.shutdownNow();
        room.close();
        try {
            if (underWay > 0 && !threads.awaitTermination(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
                log.warn("{} has ended, and work that blocks goes on: it heeds no interrupt", nodeId);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
