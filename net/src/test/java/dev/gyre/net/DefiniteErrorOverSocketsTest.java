package dev.gyre.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.net.testing.LineClient;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DefiniteErrorOverSocketsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    sealed interface Msg {
        record Withdraw(boolean declared) implements Msg {}
    }

    /** Node n0 refuses, and n1 forwards to it. */
    private static void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received<Msg, Void>(var message)) {
            if (network.nodeId().equals("n0")) {
                var code = new ErrorCode(1001);
                throw message.payload().equals(new Msg.Withdraw(true))
                        ? RpcError.definite(code, "overdrawn")
                        : new RpcError(code, "overdrawn");
            }
            network.rpc("n0", message.payload(), TIMEOUT)
                    .whenDone(outcome -> network.reply(message, outcome.orThrow()));
        }
    }

    private static NetNode<Msg, Void> start(NetSettings settings) {
        return NetNode.<Msg, Void>start(settings, Msg.class, node -> DefiniteErrorOverSocketsTest::step);
    }

    @Test
    void declarationPassesAPeerAndReachesEveryKindOfClient() throws IOException {
        try (var first = start(NetSettings.of("n0"));
                var second = start(
                        NetSettings.of("n1").withPeers("n0=" + first.address()).httpAt("localhost:0"));
                var client = NetClient.to(second.address().toString(), Msg.class);
                var http = new LineClient(second.httpAddress().orElseThrow())) {
            assertThat(client.call(new Msg.Withdraw(true), TIMEOUT).join())
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.error().text()).isEqualTo("overdrawn"));
            assertThat(client.call(new Msg.Withdraw(false), TIMEOUT).join()).isInstanceOf(Outcome.Unknown.class);
            assertThat(second.call(new Msg.Withdraw(true), TIMEOUT).join()).isInstanceOf(Outcome.Failed.class);
            assertThat(http.http("POST /", "", "{\"type\":\"withdraw\",\"declared\":true}"))
                    .contains(" 422 ", "\"code\":1001,\"text\":\"overdrawn\",\"definite\":true}");
        }
    }
}
