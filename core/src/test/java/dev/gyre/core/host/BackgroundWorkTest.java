package dev.gyre.core.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.host.EchoService.Msg;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Blocking background work on real-time hosts. */
class BackgroundWorkTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    /** A slow external system. */
    @FunctionalInterface
    private interface Library {
        String find(String text) throws InterruptedException;
    }

    /** Looks texts up in a library, but answers {@code ping} immediately. */
    private record Asker(NodeContext<Msg, String> node, Library library) implements Service<Msg, String> {
        @Override
        public void step(Event<Msg, String> event, Network<Msg> network) {
            if (event instanceof Event.Received<Msg, String>(var message)
                    && message.payload() instanceof Msg.Echo(String text)) {
                if (text.equals("ping")) {
                    network.reply(message, new Msg.EchoOk("pong"));
                } else {
                    node.background(() -> library.find(text))
                            .whenDone(found -> network.reply(message, new Msg.EchoOk(found.orThrow())));
                }
            }
        }
    }

    private static CompletableFuture<Outcome<Msg>> ask(LocalClient<Msg> client, String text) {
        return client.call("n0", new Msg.Echo(text), LONG);
    }

    private static Outcome<Msg> ok(String text) {
        return new Outcome.Ok<>(new Msg.EchoOk(text));
    }

    @Test
    void nodeGoesOnWhileItsWorkBlocksAndAnswersWhenItIsDone() {
        var mayEnd = new CountDownLatch(1);
        try (var host = LocalHost.of(1)) {
            host.<Msg, String>startAll(
                    Msg.class,
                    node -> new Asker(node, text -> {
                        mayEnd.await();
                        return text + " by " + Thread.currentThread().getName();
                    }));
            var client = host.client(Msg.class);
            var slow = ask(client, "a");
            assertThat(ask(client, "ping").join()).isEqualTo(ok("pong"));
            assertThat(slow).isNotDone();
            mayEnd.countDown();
            assertThat(slow.join()).isEqualTo(ok("a by gyre-local-n0-work"));
        }
    }

    @Test
    void thousandsOfWorksAreAllAnsweredThoughTheNodeIsIdle() {
        try (var host = LocalHost.of(1)) {
            host.<Msg, String>startAll(Msg.class, node -> new Asker(node, text -> text + "!"));
            var client = host.client(Msg.class);
            List<CompletableFuture<Outcome<Msg>>> calls = new ArrayList<>();
            for (int i = 0; i < 5000; i++) {
                calls.add(ask(client, "text " + i));
            }
            for (int i = 0; i < calls.size(); i++) {
                assertThat(calls.get(i).join()).isEqualTo(ok("text " + i + "!"));
            }
        }
    }

    @Test
    void whatTheWorkThrowsIsItsOutcome() {
        try (var cluster = StreamCluster.<Msg, String>start(
                1,
                Msg.class,
                node -> new Asker(node, text -> {
                    throw text.equals("known")
                            ? new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, "none")
                            : new IllegalStateException("down");
                }))) {
            var known = cluster.call("n0", "{\"type\":\"echo\",\"echo\":\"known\"}");
            assertThat(known.path("code").asInt()).isEqualTo(ErrorCode.KEY_DOES_NOT_EXIST.value());
            var unknown = cluster.call("n0", "{\"type\":\"echo\",\"echo\":\"other\"}");
            assertThat(unknown.path("code").asInt()).isEqualTo(ErrorCode.CRASH.value());
            assertThat(unknown.path("text").asText()).contains("down");
        }
    }

    @Test
    void tooMuchWorkIsRefusedAtOnce() {
        var mayEnd = new CountDownLatch(1);
        var refused = new AtomicInteger();
        var first = new AtomicReference<Outcome<String>>();
        try (var host = LocalHost.of(1)) {
            host.<Msg, Void>startAll(Msg.class, node -> {
                for (int i = 0; i < 20_000; i++) {
                    node.background(() -> {
                                mayEnd.await();
                                return "";
                            })
                            .whenDone(outcome -> {
                                first.compareAndSet(null, outcome);
                                refused.addAndGet(outcome instanceof Outcome.Failed ? 1 : 0);
                            });
                }
                return new EchoService();
            });
            assertThat(refused).hasValue(20_000 - (1 << 14));
            assertThat(first.get()).isInstanceOf(Outcome.Failed.class);
            mayEnd.countDown();
        }
    }

    @Test
    void nodeThatEndsInGoodOrderTakesTheOutcomeAndOneThatIsKilledInterruptsTheWork() throws InterruptedException {
        var isAtWork = new CountDownLatch(2);
        var mayEnd = new CountDownLatch(1);
        var wasInterrupted = new AtomicBoolean();
        try (var host = LocalHost.of(2)) {
            host.<Msg, String>startAll(
                    Msg.class,
                    node -> new Asker(node, text -> {
                        isAtWork.countDown();
                        try {
                            mayEnd.await();
                        } catch (InterruptedException e) {
                            wasInterrupted.set(true);
                        }
                        return text;
                    }));
            var client = host.client(Msg.class);
            var last = ask(client, "last");
            client.send("n1", new Msg.Echo("cut"));
            isAtWork.await();
            host.kill("n1");
            assertThat(wasInterrupted).isTrue();
            var stopped = CompletableFuture.runAsync(() -> host.stop("n0"));
            await().until(() -> isAwaited(host, "n0"));
            mayEnd.countDown();
            assertThat(last.join()).isEqualTo(ok("last"));
            stopped.join();
        }
    }

    @Test
    @Slow
    void nodeEndsWithoutWorkThatNeverDoes() {
        var began = System.nanoTime();
        var isAtWork = new CountDownLatch(1);
        try (var host = LocalHost.of(1)) {
            host.<Msg, String>startAll(
                    Msg.class,
                    node -> new Asker(node, text -> {
                        isAtWork.countDown();
                        new CountDownLatch(1).await();
                        return text;
                    }));
            var lost = host.client(Msg.class).call("n0", new Msg.Echo("a"), LONG);
            assertThatCode(isAtWork::await).doesNotThrowAnyException();
            host.stop("n0");
            assertThat(lost).isNotDone();
        }
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .isBetween(Duration.ofSeconds(4), Duration.ofSeconds(15));
    }

    /** Returns whether a node has stopped accepting messages but is still running. */
    private static boolean isAwaited(LocalHost host, String node) {
        return host.isRunning(node) && !host.status(node).isRunning();
    }

    @Test
    void whatIsForTheNodesThreadRefusesOthersAndSaysWhatToDo() {
        var context = new CompletableFuture<NodeContext<Msg, String>>();
        var seen = new ConcurrentLinkedQueue<String>();
        try (var host = LocalHost.of(1)) {
            host.<Msg, String>startAll(Msg.class, node -> {
                context.complete(node);
                return (event, network) -> seen.add(event.toString());
            });
            var node = context.join();
            refuses("signals().send", () -> node.signals().send("a"));
            refuses("vitalSignals().send", () -> node.vitalSignals().send("a"));
            refuses("timers().after", () -> node.timers().after(Duration.ZERO, "a"));
            refuses("timers().every", () -> node.timers().every(LONG, "a"));
            refuses("network().send", () -> node.network().send("n0", new Msg.Echo("a")));
            refuses("network().useNeighbours", () -> node.network().useNeighbours(List.of("n0")));
            refuses("network().rpc", () -> node.network().rpc("n0", new Msg.Echo("a"), LONG));
            refuses("background", () -> node.background(() -> "a"));
        }
        assertThat(seen).containsExactly("EndOfInput[]");
    }

    private static void refuses(String method, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith(method)
                .hasMessageContaining("must be called on the thread of n0")
                .hasMessageContaining("background(…)");
    }
}
