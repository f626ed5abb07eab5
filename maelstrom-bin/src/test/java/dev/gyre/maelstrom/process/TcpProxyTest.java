package dev.gyre.maelstrom.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Timeline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the proxy in front of a server. The test's own sockets act as both server and client. */
@Timeout(20)
class TcpProxyTest {
    private static final String HELLO = "{\"gyre\":1,\"node\":\"n0\",\"port\":9}\n";
    private static final int CALL_BACK = 4242;

    private final SimulatedNetwork network = new SimulatedNetwork(
            new Timeline(),
            Latency.constant(Duration.ZERO),
            new SplittableRandom(1),
            new SimulatedNetwork.Observer() {});
    private final LinkFaultStates links = new LinkFaultStates();
    private TcpProxy relay;
    private ServerSocket server;

    @BeforeEach
    void open() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        relay = relay(Latency.constant(Duration.ZERO));
    }

    private TcpProxy relay(Latency latency) throws IOException {
        var made = new TcpProxy("n1", List.of(), links, latency, caller -> CALL_BACK);
        made.begin();
        return made;
    }

    @AfterEach
    void close() throws IOException {
        links.close();
        relay.close();
        server.close();
    }

    private Socket call(String text) throws IOException {
        var caller = new Socket(InetAddress.getLoopbackAddress(), relay.port());
        say(caller, text);
        return caller;
    }

    private static void say(Socket from, String text) throws IOException {
        from.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String hear(Socket at, int length) throws IOException {
        return new String(at.getInputStream().readNBytes(length), StandardCharsets.UTF_8);
    }

    private Socket accepted() throws IOException {
        var callee = server.accept();
        var hello = "{\"gyre\":1,\"node\":\"n0\",\"port\":" + CALL_BACK + "}\n";
        assertThat(hear(callee, hello.length())).isEqualTo(hello);
        return callee;
    }

    @Test
    void callerWaitsForAServerThatStartsAndIsToBeCalledBackAtItsOwnRelay() throws Exception {
        try (var caller = call(HELLO + "ab")) {
            relay.starts();
            relay.listensAt(server.getLocalPort());
            try (var callee = accepted()) {
                assertThat(hear(callee, 2)).isEqualTo("ab");
                say(callee, "c");
                assertThat(hear(caller, 1)).isEqualTo("c");
            }
            assertThat(caller.getInputStream().read()).as("its end").isNegative();
        }
    }

    @Test
    void cutHoldsUpOneDirectionUntilItIsMendedAndLosesNothing() throws Exception {
        relay.listensAt(server.getLocalPort());
        try (var caller = call(HELLO);
                var callee = accepted()) {
            network.cut("one-way", "n0", "n1");
            links.follow(network, List.of("n0", "n1"));
            say(caller, "ab");
            say(callee, "c");
            assertThat(hear(caller, 1)).isEqualTo("c");
            callee.setSoTimeout(50);
            assertThatThrownBy(() -> callee.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);

            network.mend("one-way");
            links.follow(network, List.of("n0", "n1"));
            callee.setSoTimeout(0);
            assertThat(hear(callee, 2)).isEqualTo("ab");
        }
    }

    @Test
    void serverThatIsDownTakesNoCalls() throws Exception {
        relay.listensAt(server.getLocalPort());
        relay.ends();
        try (var caller = call(HELLO)) {
            assertThat(caller.getInputStream().read()).isNegative();
        }
    }

    @Test
    void bytesTakeTheirTimeAndLongerOnASlowLink() throws Exception {
        relay.close();
        relay = relay(Latency.constant(Duration.ofMillis(20)));
        relay.listensAt(server.getLocalPort());
        network.slow("n1", "n0", 5);
        links.follow(network, List.of("n0", "n1"));
        try (var caller = call(HELLO);
                var callee = accepted()) {
            long from = System.nanoTime();
            say(callee, "c");
            assertThat(hear(caller, 1)).isEqualTo("c");
            assertThat(Duration.ofNanos(System.nanoTime() - from)).isGreaterThanOrEqualTo(Duration.ofMillis(100));
        }
    }
}
