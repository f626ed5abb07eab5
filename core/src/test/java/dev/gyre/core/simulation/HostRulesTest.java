package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.StorageFile;
import dev.gyre.core.codec.MessageTooLarge;
import dev.gyre.core.simulation.ScriptedNodes.Cue;
import dev.gyre.core.simulation.ScriptedNodes.Puppet;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class HostRulesTest {
    private final ScriptedNodes nodes = new ScriptedNodes();
    private final SimulatedNode<?, ?> node = nodes.start("n0");

    private static boolean send(Puppet service, String dest, Object value) {
        service.context.network().send(dest, new Cue(value));
        return true;
    }

    @Test
    void backgroundWorkMayNotSendButItsCallbackMay() {
        nodes.step(node, it -> {
            it.context.background(() -> send(it, "n1", 1)).whenDone(outcome -> send(it, "n1", 2));
            it.context.storage().open("a").background(file -> send(it, "n1", 3)).whenDone(outcome -> send(it, "n1", 4));
        });
        nodes.runMillis(1000);
        assertThat(nodes.departures).hasSize(2);
        assertThat(nodes.failures)
                .map(failure -> UserFrames.of(failure).getFirst().getMethodName())
                .containsExactly("send", "send");
    }

    @Test
    void backgroundWorkMayNotSyncOrCloseItsFile() {
        nodes.step(node, it -> {
            it.context.storage().open("a").background(StorageFile::sync).whenDone(it.log::add);
            it.context
                    .storage()
                    .open("b")
                    .background(file -> {
                        file.close();
                        return true;
                    })
                    .whenDone(it.log::add);
        });
        nodes.runMillis(1000);
        assertThat(ScriptedNodes.service(node).log).hasSize(2).hasOnlyElementsOfType(Outcome.Unknown.class);
    }

    @Test
    void encodedMessagesMustFitAndHaveAJsonFormEvenForClients() {
        node.encodeMessages();
        nodes.step(node, it -> send(it, "n1", "x".repeat(it.context.maxMessageBytes())));
        nodes.step(node, it -> send(it, "c1", Collections.singletonMap(null, 1)));
        assertThat(nodes.departures).isEmpty();
        assertThat(nodes.failures).hasExactlyElementsOfTypes(MessageTooLarge.class, IllegalArgumentException.class);
    }
}
