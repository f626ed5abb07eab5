package dev.gyre.core.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Calls between nodes on standard streams whose request or reply is longer than a line may be. */
class LargeMessageTest {
    sealed interface Msg {
        record Call(int requestBytes, int replyBytes) implements Msg {}

        record Request(String text, int replyBytes) implements Msg {}

        record Reply(String text) implements Msg {}
    }

    private static void step(Event<Msg, Void> event, Network<Msg> network) {
        if (!(event instanceof Event.Received(var message))) {
            return;
        }
        switch (message.payload()) {
            case Msg.Call(int requestBytes, int replyBytes) ->
                network.rpc("n1", new Msg.Request("x".repeat(requestBytes), replyBytes), Duration.ofSeconds(3))
                        .whenDone(outcome -> network.reply(message, new Msg.Reply(describe(outcome))));
            case Msg.Request(var text, int replyBytes) -> network.reply(message, new Msg.Reply("x".repeat(replyBytes)));
            case Msg.Reply reply -> {}
        }
    }

    private static String describe(Outcome<Msg> outcome) {
        return switch (outcome) {
            case Outcome.Ok<Msg> ok -> "ok";
            case Outcome.Failed<Msg>(var error) -> "failed: " + error.text();
            case Outcome.Unknown<Msg>(var error) -> "unknown: " + error.text();
        };
    }

    private static String call(int requestBytes, int replyBytes) {
        try (var cluster = StreamCluster.<Msg, Void>start(2, Msg.class, node -> LargeMessageTest::step)) {
            var request =
                    "{\"type\":\"call\",\"requestBytes\":%d,\"replyBytes\":%d}".formatted(requestBytes, replyBytes);
            return cluster.call("n0", request).path("text").asText();
        }
    }

    @Test
    void requestThatIsTooLargeFailsForCertain() {
        assertThat(call(StdioHost.MAX_LINE_BYTES, 1)).startsWith("failed: ").contains("too large");
    }

    @Test
    void replyThatIsTooLargeBecomesAnErrorThatSaysSo() {
        assertThat(call(1, StdioHost.MAX_LINE_BYTES)).startsWith("unknown: ").contains("too large");
    }
}
