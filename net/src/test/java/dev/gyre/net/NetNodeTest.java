package dev.gyre.net;

import static dev.gyre.net.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Outcome;
import dev.gyre.core.Request;
import dev.gyre.core.Service;
import dev.gyre.net.testing.LineClient;
import dev.gyre.net.testing.Msg;
import dev.gyre.testsupport.FreePorts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NetNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static NetNode<Msg, String> start(NetSettings settings) {
        return NetNode.start(settings, Msg.class, Msg.Node::new);
    }

    private static Outcome<Msg> ask(NetNode<Msg, String> node, String other) throws Exception {
        return node.call(new Msg.Ask(other, "hello"), TIMEOUT).get();
    }

    private static void awaitReaching(NetNode<Msg, String> node, String other) {
        await().until(() ->
                node.status().peers().stream().anyMatch(peer -> peer.node().equals(other) && peer.isConnected()));
    }

    @Test
    void nodesThatFindEachOtherByNameCallEachOther() throws Exception {
        var first = "localhost:" + FreePorts.next();
        var second = "localhost:" + FreePorts.next();
        var peers = "n0=" + first + ",n1=" + second;
        try (var n0 = start(NetSettings.of("n0").withPeers(peers).listeningAt(first));
                var n1 = start(NetSettings.of("n1").withPeers(peers).listeningAt(second))) {
            awaitReaching(n0, "n1");
            awaitReaching(n1, "n0");

            assertThat(ask(n0, "n1")).isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("hello", "n1")));
            assertThat(ask(n1, "n0")).isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("hello", "n0")));
            assertThat(ask(n1, "n1")).isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("hello", "n1")));
        }
    }

    @Test
    void nodeThatComesBackAtAnotherPortIsFoundByItsConnection() throws Exception {
        try (var n0 = start(NetSettings.of("n0"))) {
            var seed = "n0=" + n0.address();
            for (int run = 0; run < 3; run++) {
                try (var n1 = start(NetSettings.of("n1").withPeers(seed))) {
                    awaitReaching(n1, "n0");
                    awaitReaching(n0, "n1");
                    await().untilAsserted(() ->
                            assertThat(ask(n0, "n1")).isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("hello", "n1"))));
                }
            }
        }
    }

    @Test
    void messageToAPeerThatHasNotConnectedYetArrives() throws Exception {
        try (var n0 = start(NetSettings.of("n0"))) {
            var asked = n0.call(new Msg.Ask("n1", "early"), Duration.ofSeconds(10));
            n0.call(new Msg.Signals(), Duration.ofSeconds(10)).get(); // so the question is sent
            assertThat(n0.status().peers()).isEmpty();
            try (var n1 = start(NetSettings.of("n1").withPeers("n0=" + n0.address()))) {
                assertThat(asked.get())
                        .isEqualTo(new Outcome.Ok<>(
                                new Msg.EchoOk("early", n1.status().node())));
            }
        }
    }

    @Test
    void threadThatSignalsWaitsForASlowNodeAndNotForOneThatHasEnded() throws Exception {
        var stuck = new CompletableFuture<Void>();
        Service<Msg, String> service = (event, network) -> stuck.join();
        try (var node = NetNode.start(NetSettings.of("n0").listeningAt("localhost:0"), Msg.class, () -> service)) {
            var sender = Thread.ofPlatform().daemon().start(() -> {
                for (int i = 0; i < 200_000; i++) {
                    node.signal("more");
                }
            });
            await().until(() -> sender.getState() == Thread.State.WAITING);
            assertThat(node.stop(Duration.ofMillis(1))).isFalse();
            stuck.complete(null);
            assertThat(sender.join(Duration.ofSeconds(30))).isTrue();
        }
    }

    @Test
    void applicationCallsAndSignalsItsOwnNode() throws Exception {
        var node = start(NetSettings.of("n0"));
        node.signal("done");
        node.signal("done");

        await().untilAsserted(
                        () -> assertThat(node.call(new Msg.Signals(), TIMEOUT).get())
                                .isEqualTo(new Outcome.Ok<>(new Msg.SignalsOk(2))));
        assertThat(node.stop(TIMEOUT)).isTrue();
        assertThat(node.ended()).isCompleted();
        assertThat(node.call(new Msg.Signals(), TIMEOUT).get())
                .isInstanceOfSatisfying(
                        Outcome.Failed.class,
                        failed -> assertThat(failed.error().code()).isEqualTo(ErrorCode.TEMPORARILY_UNAVAILABLE));
    }

    @Test
    void clientsSendJsonLinesAndMayOmitTheEnvelope() throws Exception {
        try (var node = start(NetSettings.of("n0"));
                var client = new LineClient(node.address())) {
            assertThat(
                            client.ask(
                                    "{\"src\":\"c7\",\"dest\":\"n0\",\"body\":{\"type\":\"echo\",\"echo\":\"a\",\"msg_id\":1}}"))
                    .isEqualTo("{\"src\":\"n0\",\"dest\":\"c7\",\"body\":{\"type\":\"echo_ok\",\"in_reply_to\":1,"
                            + "\"echo\":\"a\",\"node\":\"n0\"}}");
            assertThat(client.ask("{\"body\":{\"type\":\"echo\",\"echo\":\"b\",\"msg_id\":2}}"))
                    .isEqualTo("{\"src\":\"n0\",\"dest\":\"c\",\"body\":{\"type\":\"echo_ok\",\"in_reply_to\":2,"
                            + "\"echo\":\"b\",\"node\":\"n0\"}}");
            assertThat(client.ask("\n {\"type\":\"echo\", \"echo\":\"c\", \"msg_id\":3}\r"))
                    .contains("\"in_reply_to\":3,\"echo\":\"c\"");
            assertThat(client.ask("{\"type\":\"blob\",\"bytes\":\"AQID\",\"msg_id\":4}"))
                    .contains("\"bytes\":\"AQID\"");
            assertThat(client.ask("{\"type\":\"nonsense\",\"msg_id\":5}")).contains("\"code\":10");
            assertThat(client.ask("{\"type\":\"echo\",\"msg_id\":6}"))
                    .contains("\"in_reply_to\":6,\"code\":12")
                    .contains("\\\"echo\\\" is missing");
            assertThat(client.ask("{\"dest\":\"n1\",\"body\":{\"type\":\"echo\",\"msg_id\":7}}"))
                    .contains("\"code\":1,", "this is n0, not n1");
        }
    }

    @Test
    void clientsOfTheSameNameGetTheirOwnAnswers() throws Exception {
        try (var node = start(NetSettings.of("n0"));
                var one = new LineClient(node.address());
                var two = new LineClient(node.address())) {
            for (int i = 0; i < 10; i++) {
                one.send("{\"src\":\"c1\",\"body\":{\"type\":\"echo\",\"echo\":\"one\",\"msg_id\":1}}\n");
                two.send("{\"src\":\"c1\",\"body\":{\"type\":\"echo\",\"echo\":\"two\",\"msg_id\":1}}\n");
                assertThat(one.next().orElseThrow()).contains("\"one\"");
                assertThat(two.next().orElseThrow()).contains("\"two\"");
            }
        }
    }

    @Test
    void nodeRefusesToListenBeyondLoopbackWithoutTlsOrInsecure() {
        var open = NetSettings.of("n0").listeningAt("0.0.0.0:0");

        assertThatThrownBy(() -> start(open))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--insecure");
    }

    @Test
    void portThatIsTakenIsNamed() {
        try (var node = start(NetSettings.of("n0"))) {
            assertThatThrownBy(() -> start(
                            NetSettings.of("n1").listeningAt(node.address().toString())))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("cannot listen at " + node.address());
        }
    }

    @Test
    void failureToBindTheHttpPortReleasesTheMainPort() throws Exception {
        var settings = NetSettings.of("n1").listeningAt("localhost:" + FreePorts.next());
        try (var other = start(NetSettings.of("n0"))) {
            assertThatThrownBy(() -> start(settings.httpAt(other.address().toString())))
                    .isInstanceOf(IllegalStateException.class);

            start(settings).close();
        }
    }

    @Test
    void replyToAClientOfAnEarlierIncarnationDoesNotReachACurrentClient() throws Exception {
        var stored = new CopyOnWriteArrayList<Request>(); // as in a log on the disk
        Service<Msg, String> service = (event, network) -> {
            if (event instanceof Event.Received<Msg, String>(var message)) {
                stored.forEach(old -> network.reply(old, new Msg.EchoOk("old", null)));
                stored.add(message.request());
                network.reply(message, new Msg.EchoOk("own", null));
            }
        };
        for (int run = 0; run < 2; run++) {
            try (var node = NetNode.start(NetSettings.of("n0"), Msg.class, () -> service);
                    var client = new LineClient(node.address())) {
                assertThat(client.ask("{\"type\":\"signals\",\"msg_id\":1}")).contains("own");
            }
        }
    }
}
