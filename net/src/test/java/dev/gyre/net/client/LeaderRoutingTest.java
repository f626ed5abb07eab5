package dev.gyre.net.client;

import static dev.gyre.net.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.net.NetClient;
import dev.gyre.net.NetClientOptions;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import dev.gyre.net.testing.Msg;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderRoutingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<NetNode<Msg, Void>> nodes = new ArrayList<>();

    /** Starts a node that answers every request with its id, and recommends the node that the request names. */
    private String start(String id) {
        var settings = NetSettings.of(id).listeningAt("127.0.0.1:0");
        nodes.add(NetNode.start(settings, Msg.class, context -> (event, network) -> {
            if (event instanceof Event.Received<Msg, Void>(var message)
                    && message.payload() instanceof Msg.Echo(var leader)) {
                if (!leader.equals(id)) {
                    context.peers().recommendNode(leader);
                }
                network.reply(message, new Msg.EchoOk(leader, id));
            }
        }));
        return nodes.getLast().address().toString();
    }

    @AfterEach
    void stop() {
        nodes.forEach(NetNode::close);
    }

    private static String servedBy(NetClient<Msg> client, String leader) {
        return ((Msg.EchoOk) client.call(new Msg.Echo(leader), TIMEOUT).join().orThrow()).node();
    }

    @Test
    void clientMovesToEachNodeThatIsRecommended() {
        try (var client = NetClient.to(start("n0") + "," + start("n1") + "," + start("n2"), Msg.class)) {
            for (var leader : List.of("n2", "n1", "n0")) {
                await().until(() -> servedBy(client, leader).equals(leader));
            }
        }
    }

    private static String servedOn(NetClient<Msg> client, String route) {
        return ((Msg.EchoOk) client.send(route, new Msg.Echo("n0"), TIMEOUT, false)
                        .join()
                        .orThrow())
                .node();
    }

    @Test
    void eachRouteKeepsItsOwnNodeUntilThatFails() {
        try (var client = NetClient.onSharedThread(
                start("n0") + "," + start("n1") + "," + start("n2"), Msg.class, NetClientOptions.DEFAULT)) {
            var routes = List.of("n0", "n1", "n2");
            for (var route : routes) {
                await().until(() -> {
                    client.eventLoop().execute(() -> client.prefer(route, route));
                    return servedOn(client, route).equals(route);
                });
            }
            assertThat(routes).map(route -> servedOn(client, route)).isEqualTo(routes);
            assertThat(nodes).allMatch(node -> node.status().clients() == 1);

            nodes.get(1).close();

            assertThat(client.send("n1", new Msg.Echo("n0"), TIMEOUT, true)
                            .join()
                            .orThrow())
                    .isInstanceOf(Msg.EchoOk.class);
            assertThat(servedOn(client, "n2")).isEqualTo("n2");
        }
    }

    @Test
    void clientKeepsItsNodeWhileTheRecommendedOneDoesNotAnswer() throws IOException {
        try (var frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = NetClient.to(
                        start("n0") + ",127.0.0.1:" + frozen.getLocalPort() + "," + start("n1"), Msg.class)) {
            frozen.setSoTimeout(30_000);
            assertThat(servedBy(client, "n9")).isEqualTo("n0");
            try (var probe = frozen.accept()) {
                assertThat(probe.getInputStream().read()).isEqualTo('{');
                await().until(() -> nodes.getLast().status().clients() == 1);
                for (int i = 0; i < 100; i++) {
                    assertThat(servedBy(client, "n9")).isEqualTo("n0");
                }
            }
        }
    }

    @Test
    void clientThatDoesNotFollowTheLeaderStays() {
        var options = NetClientOptions.DEFAULT.withFollowLeader(false);
        try (var client = NetClient.to(start("n0") + "," + start("n1"), Msg.class, options)) {
            for (int i = 0; i < 500; i++) {
                assertThat(servedBy(client, "n1")).isEqualTo("n0");
            }
            assertThat(nodes.getLast().status().clients()).isZero();
        }
    }

    @Test
    void callsThatAreMadeTogetherAllGetTheirOwnReply() {
        try (var client = NetClient.to(start("n0") + "," + start("n1"), Msg.class)) {
            var texts = IntStream.range(0, 5_000)
                    .mapToObj(i -> i % 2 == 0 ? "n1" : "ü".repeat(i % 300) + i)
                    .toList();
            var calls = texts.parallelStream()
                    .map(text -> client.call(new Msg.Echo(text), TIMEOUT))
                    .toList();
            assertThat(calls.stream().map(call -> ((Msg.EchoOk) call.join().orThrow()).echo()))
                    .isEqualTo(texts);
        }
    }
}
