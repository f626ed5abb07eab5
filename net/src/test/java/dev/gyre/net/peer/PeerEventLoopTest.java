package dev.gyre.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.Outcome;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import dev.gyre.net.testing.Msg;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node's thread serves the connections of its peers, and sleeps on them. */
@Timeout(60)
class PeerEventLoopTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /** A node without peers and timers has nothing else that would end its sleep. */
    @Test
    @Slow
    void noWakeUpIsLost() throws InterruptedException {
        var stepped = new Semaphore(0);
        Service<Msg, String> service = (event, network) -> stepped.release();
        try (var node = NetNode.start(NetSettings.of("n0"), Msg.class, () -> service)) {
            for (int i = 0; i < 50_000; i++) {
                long until = System.nanoTime() + i % 30 * 1000L; // around the moment at which it falls asleep
                while (System.nanoTime() < until) {
                    Thread.onSpinWait();
                }
                node.signal("wake up");
                stepped.acquire();
            }
            assertThat(node.stop(PATIENCE)).isTrue();
        }
    }

    @Test
    void wakeUpBeforeAPollEndsTheNextWait() {
        var loop = new PeerEventLoop(Thread.currentThread());
        CompletableFuture.runAsync(loop::wake).join();
        loop.poll();
        long start = System.nanoTime();
        loop.await(PATIENCE.toNanos());
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(PATIENCE.dividedBy(2));
        loop.shutDownAfter(loop.eventLoop().newSucceededFuture(true), PATIENCE);
        CompletableFuture.runAsync(loop::wake).join();
    }

    @Test
    void nodeThatAlwaysHasWorkStillHearsItsPeers() throws Exception {
        ServiceFactory<Msg, String> busy = context -> {
            var serving = new Msg.Node(context);
            context.timers().after(Duration.ZERO, "again");
            return (event, network) -> {
                if (event instanceof Event.Signal<Msg, String>) {
                    context.timers().after(Duration.ZERO, "again");
                }
                serving.step(event, network);
            };
        };
        try (var n0 = NetNode.start(NetSettings.of("n0"), Msg.class, busy);
                var n1 =
                        NetNode.start(NetSettings.of("n1").withPeers("n0=" + n0.address()), Msg.class, Msg.Node::new)) {
            assertThat(n1.call(new Msg.Ask("n0", "hello"), PATIENCE).get())
                    .isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("hello", "n0")));
        }
    }

    @Test
    void messageSentInTheLastStepArrives() throws Exception {
        int bytes = 7 << 20; // more than a socket takes at once
        var arrived = new CompletableFuture<Integer>();
        var heard = new CompletableFuture<Void>();
        Service<Msg, String> receiver = (event, network) -> {
            if (event instanceof Event.Received<Msg, String>(var message)) {
                heard.complete(null);
                if (message.payload() instanceof Msg.Blob(var blob)) {
                    arrived.complete(blob.length);
                }
            }
        };
        Service<Msg, String> sender = (event, network) ->
                network.send("n0", event instanceof Event.Signal ? new Msg.Signals() : new Msg.Blob(new byte[bytes]));
        try (var n0 = NetNode.start(NetSettings.of("n0"), Msg.class, () -> receiver)) {
            try (var n1 =
                    NetNode.start(NetSettings.of("n1").withPeers("n0=" + n0.address()), Msg.class, () -> sender)) {
                n1.signal("connect");
                heard.get();
            }
            assertThat(arrived.get()).isEqualTo(bytes);
        }
    }
}
