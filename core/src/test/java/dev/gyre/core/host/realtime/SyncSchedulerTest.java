package dev.gyre.core.host.realtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SyncSchedulerTest {
    private static final long FAST = SyncScheduler.FAST_NANOS / 10;

    private final AtomicLong clock = new AtomicLong();
    private final BlockingQueue<Runnable> completions = new LinkedBlockingQueue<>();
    private final BackgroundExecutor thread = new BackgroundExecutor("disk", 1, completions::add);
    private final SyncScheduler syncs = new SyncScheduler(thread, clock::get);
    private final Thread node = Thread.currentThread();

    /** The syncs that have completed, each with the place where it ran. */
    private final List<String> completed = new ArrayList<>();

    @AfterEach
    void close() {
        assertThat(thread.closeAndWait()).isTrue();
    }

    private void submit(String name, long nanos) {
        syncs.submit(() -> {
            clock.addAndGet(nanos);
            var place = Thread.currentThread().equals(node) ? "node" : "thread";
            thread.finished(() -> completed.add(name + place));
        });
    }

    /** Ends the turn, and waits until the syncs have completed and have been measured. */
    private void finish(boolean mayBlock) throws InterruptedException {
        syncs.endTurn(mayBlock);
        var unused = thread.call(() -> new Outcome.Ok<>(true), () -> {});
        while (syncs.isBusy()) {
            completions.take().run();
        }
    }

    private String placeOf(long nanos, boolean mayBlock) throws InterruptedException {
        submit("", nanos);
        assertThat(syncs.isBusy()).isTrue();
        finish(mayBlock);
        return completed.removeLast();
    }

    private void repeat(long nanos) throws InterruptedException {
        for (int i = 0; i < 100; i++) {
            var unused = placeOf(nanos, true);
        }
    }

    @Test
    void idleNodeSyncsItselfOnceTheDiskHasProvedFast() throws InterruptedException {
        assertThat(placeOf(FAST, true)).isEqualTo("thread");
        repeat(FAST);
        assertThat(placeOf(FAST, true)).isEqualTo("node");
        assertThat(placeOf(FAST, false)).isEqualTo("thread");
    }

    @Test
    void slowDiskGetsTheThread() throws InterruptedException {
        repeat(FAST);
        repeat(2 * SyncScheduler.FAST_NANOS);
        assertThat(placeOf(FAST, true)).isEqualTo("thread");
    }

    @Test
    void diskThatHasStalledIsDistrustedForAWhile() throws InterruptedException {
        repeat(FAST);
        assertThat(placeOf(SyncScheduler.STALL_NANOS, true)).isEqualTo("node");
        repeat(FAST);
        assertThat(placeOf(FAST, true)).isEqualTo("thread");
        clock.addAndGet(SyncScheduler.DISTRUST_NANOS);
        assertThat(placeOf(FAST, true)).isEqualTo("node");
    }

    @Test
    void severalSyncsOfOneTurnRunInOrder() throws InterruptedException {
        repeat(FAST);
        for (var name : List.of("a ", "b ", "c ")) {
            submit(name, FAST);
        }
        finish(true);
        assertThat(completed).containsExactly("a thread", "b thread", "c thread");
    }
}
