package dev.gyre.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NetClientTest {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private NetNode<Msg, String> node;

    @BeforeEach
    void start() {
        node = NetNode.start(NetSettings.of("n0"), Msg.class, Msg.Node::new);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** A node that takes requests, says this to each with its number in it, or closes the connection, and counts them. */
    private static final class Stub implements AutoCloseable {
        private final ServerSocket door = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        private final AtomicInteger requests = new AtomicInteger();
        private final String answer;

        Stub(String answer) throws IOException {
            this.answer = answer;
            var thread = new Thread(this::serve, "stub");
            thread.setDaemon(true);
            thread.start();
        }

        private void serve() {
            while (!door.isClosed()) {
                try (var client = door.accept();
                        var lines = new BufferedReader(
                                new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))) {
                    for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                        int number = requests.incrementAndGet();
                        if (answer.isEmpty()) {
                            break;
                        }
                        client.getOutputStream().write(answer.formatted(number).getBytes(StandardCharsets.UTF_8));
                    }
                } catch (IOException e) {
                    // the client or the test has ended
                }
            }
        }

        String address() {
            return "localhost:" + door.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            door.close();
        }
    }

    /** Holds a port at which nobody listens, so that nobody else can either. */
    private static Socket nobody() throws IOException {
        var socket = new Socket();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return socket;
    }

    private static String address(Socket held) {
        return "localhost:" + held.getLocalPort();
    }

    private NetClient<Msg> client(Stub first) {
        return NetClient.to(first.address() + "," + node.address(), Msg.class);
    }

    @Test
    void nodeThatIsDownIsPassedOver() throws Exception {
        try (var gone = nobody();
                var client = NetClient.to(address(gone) + "," + node.address(), Msg.class)) {
            for (int i = 0; i < 3; i++) {
                assertThat(client.call(new Msg.Echo("a"), PATIENCE).get())
                        .isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("a", "n0")));
            }
        }
    }

    @Test
    void requestThatMayHaveHappenedIsNotRepeatedUnlessItMayHappenTwice() throws Exception {
        try (var broken = new Stub("");
                var client = client(broken);
                var other = client(broken)) {
            assertThat(client.call(new Msg.Echo("a"), PATIENCE).get()).isInstanceOf(Outcome.Unknown.class);
            assertThat(broken.requests).hasValue(1);

            assertThat(other.ask(new Msg.Echo("b"), PATIENCE).get())
                    .isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("b", "n0")));
            assertThat(broken.requests).hasValue(2);
        }
    }

    @Test
    void requestThatWasRefusedForNowIsSentToAnotherNode() throws Exception {
        var refusal = "{\"body\":{\"type\":\"error\",\"in_reply_to\":1,\"code\":11,\"text\":\"no leader\"}}\n";
        try (var follower = new Stub(refusal);
                var client = client(follower)) {
            assertThat(client.call(new Msg.Echo("a"), PATIENCE).get())
                    .isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("a", "n0")));
            assertThat(follower.requests).hasValue(1);
        }
    }

    @Test
    void nodeThatIsSaidToLeadIsAskedNext() throws Exception {
        var refusal = "{\"src\":\"n7\",\"body\":{\"type\":\"error\",\"in_reply_to\":%d,\"code\":11,"
                + "\"text\":\"n0 leads: ask there\"}}\n";
        try (var one = new Stub(refusal);
                var other = new Stub(refusal);
                var client = NetClient.to(one.address() + "," + other.address() + "," + node.address(), Msg.class)) {
            assertThat(client.call(new Msg.Echo("a"), PATIENCE).get())
                    .as("which address is that of n0 turns out on the way")
                    .isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("a", "n0")));
            assertThat(other.requests).hasValue(1);

            var refused = client.call(new Msg.Fail(11), Duration.ofMillis(400)).get();
            // Unknown if the time ends while a try is in flight.
            assertThat(refused).isInstanceOfAny(Outcome.Failed.class, Outcome.Unknown.class);
            assertThat(one.requests.get())
                    .as("n0 has refused, and the next has named it")
                    .isBetween(2, 10);
            assertThat(other.requests).hasValue(1);
        }
    }

    @Test
    void callThatNobodyServesInTimeFailsWithTheReason() throws Exception {
        try (var gone = nobody();
                var client = NetClient.to(address(gone), Msg.class)) {
            assertThat(client.call(new Msg.Echo("a"), Duration.ofMillis(200)).get())
                    .isInstanceOfSatisfying(Outcome.Failed.class, failed -> {
                        assertThat(failed.error().code()).isEqualTo(ErrorCode.TEMPORARILY_UNAVAILABLE);
                        assertThat(failed.error().text()).contains(address(gone) + " cannot be reached");
                    });
        }
    }

    @Test
    void answerThatDoesNotComeIsAnUnknownOutcome() throws Exception {
        try (var client = NetClient.to(node.address().toString(), Msg.class)) {
            assertThat(client.call(new Msg.SignalsOk(1), Duration.ofMillis(200)).get())
                    .isInstanceOf(Outcome.Unknown.class);
            assertThat(client.call(new Msg.Echo("a"), PATIENCE).get()).isInstanceOf(Outcome.Ok.class);
        }
    }

    @Test
    void repeatedRequestStaysUnknownWhenLaterAttemptsAreRefused() {
        var call = new NetClientCall<Msg>("echo", new Msg.Echo("a"), true);
        call.sent();
        assertThat(call.lost("the connection broke")).isTrue();
        call.sent();
        call.notDone("no leader");

        call.expire();

        assertThat(call.answer.join()).isInstanceOf(Outcome.Unknown.class);
    }
}
