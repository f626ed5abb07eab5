package dev.gyre.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever comes on a connection costs that connection alone: another client is served all the time. */
@Timeout(60)
class HostileConnectionsTest {
    private static final String HELLO =
            "{\"gyre\":1,\"oldest\":1,\"cluster\":\"gyre\",\"node\":\"n9\",\"life\":1,\"port\":0}\n";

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
    void lineThatIsNoMessageIsAnsweredAndClosed() throws Exception {
        try (var client = new LineClient(node.address())) {
            assertThat(client.ask("{\"body\":{\"type\":")).contains("\"code\":12", "line 1 is no message");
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
    void lineWithoutAnEndIsClosedAtTheLimit() throws Exception {
        try (var client = new LineClient(node.address())) {
            client.send("{\"type\":\"echo\",\"echo\":\"");
            var piece = new byte[1 << 16];
            Arrays.fill(piece, (byte) 'x');
            for (int sent = 0; sent <= ClientLineHandler.MAX_BYTES; sent += piece.length) {
                client.send(piece);
            }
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
            assertThat(stranger.ask(HELLO.strip().replace("n9", "c0"))).contains("refused", "begins with c");
        }
    }

    @Test
    void nodeOfALaterProtocolIsRefusedUnlessItStillSpeaksThisOne() throws Exception {
        try (var later = new LineClient(node.address());
                var tooLate = new LineClient(node.address())) {
            assertThat(later.ask(HELLO.strip().replace("\"gyre\":1", "\"gyre\":3,\"more\":true")))
                    .contains("\"node\":\"n0\"");
            assertThat(tooLate.ask(HELLO.strip().replace("\"gyre\":1,\"oldest\":1", "\"gyre\":4,\"oldest\":3")))
                    .contains("refused", "speaks the protocols 3 to 4");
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

    /** Each has its time, so they share it: a client that reads no answers, a peer that sends half a frame, and one that reads none. */
    @Test
    void whoStandsStillIsCutOffAndCostsBoundedMemory() throws Exception {
        try (var client = new LineClient(node.address());
                var half = new LineClient(node.address());
                var asking = new LineClient(node.address());
                var door = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < 200; i++) { // 200 MB of answers: far more than all buffers on the way
                client.send("{\"type\":\"fill\",\"letters\":1000000,\"msg_id\":" + i + "}\n");
            }
            half.send(HELLO.replace("\"port\":0", "\"port\":" + door.getLocalPort()));
            half.send(new byte[] {0, 0, 1, 0, 1, 0});
            try (var deaf = door.accept()) { // the node calls back
                deaf.getOutputStream().write(HELLO.getBytes(StandardCharsets.UTF_8));
                Awaitility.await().until(() -> toPeer().isConnected());
                var large = "x".repeat(1 << 20);
                for (int i = 0; i < 50; i++) {
                    asking.send("{\"type\":\"ask\",\"node\":\"n9\",\"echo\":\"" + large + "\",\"msg_id\":1}\n");
                }
                Awaitility.await().until(() -> toPeer().droppedMessages() > 0);
                assertThat(toPeer().waitingBytes()).isBetween(1L << 20, PeerLink.MAX_WAITING_BYTES);
                requireService();

                assertThat(half.isClosedByNode()).isTrue();
                Awaitility.await().until(() -> !toPeer().isConnected());
            }
            Awaitility.await()
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> node.status().clients() == 2); // the one that asks, and the bystander
        }
    }

    private NetStatus.Peer toPeer() {
        return node.status().peers().getFirst();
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
