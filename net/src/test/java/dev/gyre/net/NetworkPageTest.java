package dev.gyre.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.security.ClientCredentials;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The code of the manual's page on the network. */
class NetworkPageTest {
    @Test
    void nodeRunsInsideAnApplication() throws Exception {
        var settings = NetSettings.of("n0").listeningAt("localhost:0").httpAt("localhost:0");
        try (var node = NetNode.start(settings, Msg.class, Msg.Node::new)) {
            var outcome =
                    node.call(new Msg.Echo("hello"), Duration.ofSeconds(1)).get();
            assertThat(outcome).isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("hello", "n0")));
        }
    }

    @Test
    void clientCallsACluster() throws Exception {
        try (var node = NetNode.start(NetSettings.of("n0"), Msg.class, Msg.Node::new)) {
            var addresses = node.address().toString();
            var credentials = ClientCredentials.NONE.withToken("0123456789abcdef");
            var options = NetClientOptions.DEFAULT.withCredentials(credentials);
            try (var client = NetClient.to(addresses, Msg.class, options)) {
                var reply = client.ask(new Msg.Echo("hello"), Duration.ofSeconds(10));
                assertThat(reply.get()).isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("hello", "n0")));
            }
        }
    }
}
