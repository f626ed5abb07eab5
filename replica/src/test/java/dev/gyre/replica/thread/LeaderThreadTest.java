package dev.gyre.replica.thread;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.replica.Lead;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class LeaderThreadTest {
    @Test
    void revocationIsConfirmedOnlyWhenTheTaskHasReturned() throws InterruptedException {
        var loop = new LinkedBlockingQueue<Runnable>();
        var started = new CompletableFuture<Lead>();
        var mayReturn = new CompletableFuture<Boolean>();
        Lead.Task task = lead -> {
            started.complete(lead);
            mayReturn.join();
        };
        var thread = new LeaderThread("n0", task, loop::add, () -> "n1 leads");
        thread.start();
        thread.extend(6, thread.nowNanos() - 1);
        thread.extend(7, thread.nowNanos() + Duration.ofHours(1).toNanos());
        assertThat(started.join().fencingToken()).isEqualTo(7);

        var returned = thread.revoke();

        assertThat(started.join().endReason()).contains("n1 leads");
        assertThat(returned.isDone()).isFalse();
        mayReturn.complete(true);
        loop.take().run();
        assertThat(returned.isDone()).isTrue();
        thread.stop("the test has ended");
        assertThat(thread.awaitEnd(Duration.ofMinutes(1))).isTrue();
    }
}
