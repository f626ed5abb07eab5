package dev.gyre.core.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.gyre.core.Event;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.host.EchoService.Msg;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Signals from other threads to a node of a {@link LocalHost}, and the report of its end. */
@Timeout(60)
class LocalSignalTest {
    private final LocalHost host = LocalHost.of(1);

    private void start() {
        host.<Msg, Runnable>start("n0", Msg.class, node -> (event, network) -> {
            if (event instanceof Event.Signal<Msg, Runnable>(var action)) {
                action.run();
            }
        });
    }

    private void signal(Runnable action) {
        host.signal("n0", action);
    }

    @AfterEach
    void close() {
        host.close();
    }

    @Test
    void signalsArriveInOrderOnTheThreadOfTheNode() {
        start();
        var seen = new ArrayList<Integer>();
        var thread = new CompletableFuture<String>();

        IntStream.range(0, 1000).forEach(i -> signal(() -> seen.add(i)));
        signal(() -> thread.complete(Thread.currentThread().getName()));

        assertThat(thread.join()).isEqualTo("gyre-local-n0");
        assertThat(seen).isEqualTo(IntStream.range(0, 1000).boxed().toList());
    }

    @Test
    void senderBlocksWhileTheQueueIsFullAndIsReleasedWhenTheNodeEnds() throws InterruptedException {
        start();
        var entered = new CompletableFuture<Void>();
        var gate = new Semaphore(0);
        signal(() -> {
            entered.complete(null);
            gate.acquireUninterruptibly();
            host.kill("n0");
        });
        entered.join();
        var sent = new AtomicInteger();
        var sender = Thread.ofPlatform().start(() -> {
            while (sent.get() < 70_000) {
                signal(() -> {});
                sent.incrementAndGet();
            }
        });

        await().until(() -> sender.getState() == Thread.State.WAITING && sent.get() == 65_536);
        gate.release();

        sender.join();
        assertThat(sent).hasValue(70_000);
    }

    @Test
    void endOfEachIncarnationIsReportedWithItsCause() {
        start();
        var first = host.ended("n0");
        assertThat(first).isNotDone();
        host.stop("n0");
        assertThat(first).isCompleted();
        signal(() -> {
            throw new InvariantViolation("sent while stopped");
        });

        start();
        var second = host.ended("n0");
        assertThat(second).isNotDone();
        signal(() -> {
            throw new InvariantViolation("broken");
        });

        assertThatThrownBy(second::join)
                .cause()
                .isInstanceOf(InvariantViolation.class)
                .hasMessage("broken");
        assertThat(host.isRunning("n0")).isFalse();
        assertThat(host.failures()).hasSize(1);
    }

    @Test
    void nodeThatWasNeverStartedIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> signal(() -> {})).withMessageContaining("n0");
        assertThatIllegalArgumentException().isThrownBy(() -> host.ended("n7")).withMessageContaining("n7");
    }
}
