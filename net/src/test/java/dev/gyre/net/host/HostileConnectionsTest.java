package dev.gyre.net.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import dev.gyre.net.testing.LineClient;
import dev.gyre.net.testing.Msg;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that bad input affects only its own connection: another client is served before and after each test. */
@Timeout(60)
class HostileConnectionsTest {
    private static final String HELLO =
            "{\"gyre\":3,\"oldest\":1,\"cluster\":\"gyre\",\"node\":\"n9\",\"life\":1,\"port\":0}\n";

    private NetNode<Msg, String> node;
    private LineClient bystander;

    @BeforeEach
    void start() throws Exception {
        node = NetNode.start(NetSettings.of("n0"), Msg.class, Msg.Node::new);
        bystander = new LineClient(node.address());
        requireService();
    }

    @AfterEach
    void stop() throws Exception {
        requireService();
        bystander.close();
        assertThat(node.stop(Duration.ofSeconds(5))).isTrue();
    }

    private void requireService() throws Exception {
        assertThat(bystander.ask("{\"type\":\"echo\",\"echo\":\"still here\",\"msg_id\":1}"))
                .contains("still here");
    }

    @Test
    void garbageIsClosed() throws Exception {
        try (var stranger = new LineClient(node.address())) {
            stranger.send("SSH-2.0-OpenSSH\r\n");
            assertThat(stranger.isClosedByNode()).isTrue();
        }
    }

    @Test
    void firstLineThatIsNoObjectIsAnsweredAndNothingAfterItIsServed() throws Exception {
        for (var line : List.of("status", "[1]", "7", "POST / HTTP/1.1")) {
            try (var client = new LineClient(node.address())) {
                assertThat(client.ask(line + "\n{\"type\":\"echo\",\"echo\":\"x\",\"msg_id\":1}"))
                        .contains("\"code\":12", "line 1");
                assertThat(client.next()).isEmpty();
            }
        }
    }

    @Test
    void malformedLineIsAnsweredAndClosed() throws Exception {
        try (var client = new LineClient(node.address())) {
            assertThat(client.ask("{\"body\":{\"type\":")).contains("\"code\":12", "line 1 is not a valid message");
            assertThat(client.isClosedByNode()).isTrue();
        }
    }

    @Test
    void clientThatCallsItselfANodeIsClosed() throws Exception {
        try (var client = new LineClient(node.address())) {
            assertThat(client.ask("{\"src\":\"n1\",\"body\":{\"type\":\"echo\",\"echo\":\"\"}}"))
                    .contains("begins with c");
            assertThat(client.isClosedByNode()).isTrue();
        }
    }

    @Test
    void nodeOfAnotherClusterIsRefusedWithTheReason() throws Exception {
        try (var stranger = new LineClient(node.address())) {
            assertThat(stranger.ask(HELLO.strip().replace("\"gyre\",\"node", "\"other\",\"node")))
                    .contains("refused", "belongs to the cluster");
            assertThat(stranger.isClosedByNode()).isTrue();
        }
    }

    @Test
    void nodeWithTheIdOfAClientIsRefused() throws Exception {
        try (var stranger = new LineClient(node.address())) {
            assertThat(stranger.ask(HELLO.strip().replace("n9", "c0"))).contains("refused", "reserved for clients");
        }
    }

    @Test
    void nodeOfAnEarlierProtocolIsRefusedWithTheUpgradeStep() throws Exception {
        try (var earlier = new LineClient(node.address())) {
            assertThat(earlier.ask(HELLO.strip().replace("\"gyre\":3", "\"gyre\":2")))
                    .contains(
                            "refused", "upgrade through each release in turn, or stop all nodes first", "CHANGELOG.md");
            assertThat(earlier.isClosedByNode()).isTrue();
        }
    }

    @Test
    void nodeOfThePreviousReleaseIsToldTheProtocolOfThisOne() throws Exception {
        try (var previous = new LineClient(node.address())) {
            assertThat(previous.ask(HELLO.strip())).startsWith("{\"gyre\":4,\"oldest\":3,");
        }
    }

    @Test
    void nodeOfALaterProtocolIsRefusedUnlessItStillSpeaksThisOne() throws Exception {
        try (var later = new LineClient(node.address());
                var tooLate = new LineClient(node.address())) {
            assertThat(later.ask(HELLO.strip().replace("\"gyre\":3", "\"gyre\":99,\"more\":true")))
                    .contains("\"node\":\"n0\"");
            assertThat(tooLate.ask(HELLO.strip().replace("\"gyre\":3,\"oldest\":1", "\"gyre\":99,\"oldest\":98")))
                    .contains("refused", "supports protocol versions 98 to 99");
        }
    }

    @Test
    void frameThatIsTooLongCostsItsConnection() throws Exception {
        try (var peer = new LineClient(node.address())) {
            peer.send(HELLO);
            peer.send(new byte[] {0x7f, 0, 0, 0});
            assertThat(peer.isClosedByNode()).isTrue();
        }
    }

    @Test
    void anyBytesEndInAClosedConnectionOrInSilence() throws Exception {
        var random = new Random(7);
        var starts = new String[] {"", "{", HELLO, "{\"body\":{\"type\":\"echo\",", "{\"gyre\":"};
        for (int i = 0; i < 300; i++) {
            try (var client = new LineClient(node.address())) {
                client.send(starts[random.nextInt(starts.length)].getBytes(StandardCharsets.UTF_8));
                var noise = new byte[random.nextInt(200)];
                random.nextBytes(noise);
                client.send(noise);
            } catch (java.net.SocketException e) {
                // closed while it was still sending
            }
        }
        requireService();
    }
}
