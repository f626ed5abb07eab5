package dev.gyre.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(90)
class PeerLinksTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<NetNode<?, ?>> started = new ArrayList<>();

    /** A node that echoes, and lets the test act on its thread. */
    private record Node(NetNode<Msg, Consumer<NodeContext<Msg, ?>>> net, List<String> echoes) {
        <T> T get(Function<PeerDirectory, T> question) {
            var answer = new CompletableFuture<T>();
            net.signal(context -> answer.complete(question.apply(context.peers())));
            return answer.join();
        }

        Optional<String> addressOf(String node) {
            return get(peers -> peers.addressOf(node));
        }

        void publish(String group, List<String> members, Map<String, String> addresses) {
            get(peers -> {
                peers.publish(group, members, addresses);
                return members;
            });
        }

        boolean reaches(String node) {
            var answer = new CompletableFuture<Outcome<Msg>>();
            net.signal(context ->
                    context.network().rpc(node, new Msg.Echo("hello"), PATIENCE).whenDone(answer::complete));
            return answer.join() instanceof Outcome.Ok;
        }

        List<String> listed() {
            return net.status().peers().stream().map(NetStatus.Peer::node).toList();
        }

        List<String> connected() {
            return net.status().peers().stream()
                    .filter(NetStatus.Peer::isConnected)
                    .map(peer -> peer.node() + "=" + peer.address())
                    .toList();
        }

        String address() {
            return net.address().toString();
        }
    }

    private Node start(NetSettings settings) {
        return start(settings, NetOptions.DEFAULT);
    }

    private Node start(NetSettings settings, NetOptions options) {
        var echoes = new CopyOnWriteArrayList<String>();
        ServiceFactory<Msg, Consumer<NodeContext<Msg, ?>>> factory = context -> service(context, echoes);
        var net = NetNode.start(settings, options, Msg.class, factory);
        started.add(net);
        return new Node(net, echoes);
    }

    private static <S extends Consumer<NodeContext<Msg, ?>>> Service<Msg, S> service(
            NodeContext<Msg, S> context, List<String> echoes) {
        return (event, network) -> {
            if (event instanceof Event.Signal<Msg, S>(var action)) {
                action.accept(context);
            } else if (event instanceof Event.Received<Msg, S>(var message)
                    && message.payload() instanceof Msg.Echo(var text)) {
                echoes.add(text);
                network.reply(message, new Msg.EchoOk(text, network.nodeId()));
            }
        };
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(PATIENCE);
    }

    @AfterEach
    void stop() {
        started.forEach(NetNode::close);
    }

    @Test
    void newcomerIsCalledBackWhereItListens() {
        var n0 = start(NetSettings.of("n0"));
        var n1 = start(NetSettings.of("n1").listeningAt("127.0.0.2:0").withPeers("n0=" + n0.address()));

        await().until(n0::connected, List.of("n1=" + n1.address())::equals);
        assertThat(n0.addressOf("n1")).contains(n1.address());
        assertThat(n1.addressOf("n1")).contains(n1.address());
    }

    @Test
    void ownEntryAmongThePeersIsAdvertised() {
        var n0 = start(NetSettings.of("n0"));
        var n1 = start(NetSettings.of("n1").withPeers("n1=localhost:1,n0=" + n0.address()));

        assertThat(n1.reaches("n0")).as("n0 falls back to where n1 listens").isTrue();
        assertThat(n0.addressOf("n1")).contains("localhost:1");
        assertThat(n1.addressOf("n1")).contains("localhost:1");
    }

    @Test
    void advertisedAddressOverridesTheOwnEntryAndThePublishedOne() {
        var n0 = start(NetSettings.of("n0"));
        var n1 = start(
                NetSettings.of("n1").withPeers("n1=localhost:1,n0=" + n0.address()),
                NetOptions.DEFAULT.withAdvertise("localhost:2"));
        n0.publish("group", List.of("n0", "n1"), Map.of("n1", n1.address()));

        assertThat(n1.reaches("n0")).isTrue();
        assertThat(n0.addressOf("n1")).contains("localhost:2");
        assertThat(n1.addressOf("n1")).contains("localhost:2");
    }

    @Test
    void helloOfAReleasedNodeIsAnsweredAtItsSourceAddress() throws Exception {
        var n0 = start(NetSettings.of("n0"));
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var older = new LineClient(n0.net.address())) {
            older.ask("{\"gyre\":2,\"oldest\":1,\"cluster\":\"gyre\",\"node\":\"n1\",\"life\":1,\"port\":"
                    + server.getLocalPort() + "}");

            server.accept().close();
            assertThat(n0.addressOf("n1")).contains("127.0.0.1:" + server.getLocalPort());
        }
    }

    @Test
    void membersThatNeverHeardOfEachOtherConnectByPublishedAddresses() {
        var n1 = start(NetSettings.of("n1"));
        var n2 = start(NetSettings.of("n2"));

        n1.publish("group", List.of("n1", "n2"), Map.of("n2", n2.address(), "n1", "not an address"));

        await().until(n1::connected, List.of("n2=" + n2.address())::equals);
        assertThat(n2.reaches("n1")).isTrue();
    }

    @Test
    void introducedNodeIsReachedWithoutBecomingAMember() {
        var n0 = start(NetSettings.of("n0"));
        var n1 = start(NetSettings.of("n1"));
        n0.publish("group", List.of("n0"), Map.of());

        n0.net.signal(context -> context.peers().introduce("n1", n1.address()));

        assertThat(n0.reaches("n1")).isTrue();
        assertThat(n0.<Boolean>get(peers -> peers.isMember("n1"))).isFalse();
    }

    @Test
    void seedsStayUntilTheNodeIsAMemberAndMembersUntilNoGroupListsThem() {
        var n0 = start(NetSettings.of("n0").withPeers("n1=localhost:1,n2=localhost:1"));

        n0.publish("a", List.of(), Map.of());
        assertThat(n0.listed()).containsExactly("n1", "n2");

        n0.publish("a", List.of("n0", "n1"), Map.of());
        n0.publish("b", List.of("n0", "n1"), Map.of());
        n0.publish("a", List.of("n0"), Map.of());
        assertThat(n0.listed()).containsExactly("n1");

        n0.publish("b", List.of("n0"), Map.of());
        assertThat(n0.listed()).isEmpty();
    }

    @Test
    void removedMemberGetsALastMessageIsForgottenAndCanStillBeAnswered() throws Exception {
        try (var dead = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress())) {
            var n0 = start(NetSettings.of("n0").withPeers("n2=127.0.0.1:" + dead.getLocalPort()));
            var n1 = start(NetSettings.of("n1").withPeers("n0=" + n0.address()));
            var registry = new SimpleMeterRegistry();
            n0.net.bindTo(registry);
            n0.publish("group", List.of("n0", "n1", "n2"), Map.of());
            assertThat(registry.find("gyre.net.peer.connected").gauges()).hasSize(2);
            assertThat(n1.reaches("n0")).isTrue();

            n0.net.signal(context -> {
                context.peers().publish("group", List.of("n0"), Map.of());
                context.network().send("n1", new Msg.Echo("farewell"));
            });

            await().until(() -> n1.echoes.contains("farewell"));
            await().until(() -> n0.listed().isEmpty() && isQuiet(dead));
            assertThat(registry.getMeters()).noneMatch(meter -> meter.getId().getTag("peer") != null);
            assertThat(n1.reaches("n0")).isTrue();
        }
    }

    /** Returns whether nobody connects for longer than the longest pause between attempts. */
    private static boolean isQuiet(ServerSocket server) throws Exception {
        server.setSoTimeout(Math.toIntExact(2 * Backoff.MAX.toMillis()));
        try {
            server.accept().close();
            return false;
        } catch (SocketTimeoutException e) {
            return true;
        }
    }

    @Test
    void secondProcessWithTheSameIdIsRefusedUntilTheFirstEnds() {
        var n0 = start(NetSettings.of("n0"));
        var registry = new SimpleMeterRegistry();
        n0.net.bindTo(registry);
        var first = start(NetSettings.of("n1").withPeers("n0=" + n0.address()));
        assertThat(first.reaches("n0")).isTrue();

        var second = start(NetSettings.of("n1").withPeers("n0=" + n0.address()));
        second.net.signal(context -> context.network().send("n0", new Msg.Echo("from the second")));

        await().until(() ->
                registry.get("gyre.net.duplicate.ids").functionCounter().count() > 0);
        assertThat(n0.connected()).containsExactly("n1=" + first.address());
        assertThat(n0.echoes).doesNotContain("from the second");
        assertThat(second.connected()).isEmpty();

        first.net.close();
        await().until(n0::connected, List.of("n1=" + second.address())::equals);
    }
}
