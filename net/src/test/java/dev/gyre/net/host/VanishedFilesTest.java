package dev.gyre.net.host;

import static dev.gyre.net.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.StorageException;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import dev.gyre.net.testing.LineClient;
import dev.gyre.net.testing.Msg;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose open files are deleted, which the operating system would let go unnoticed. */
class VanishedFilesTest {
    @TempDir
    Path folder;

    private NetNode<Msg, String> start() {
        var settings = NetSettings.of("n0").httpAt("127.0.0.1:0").dataIn(folder);
        return NetNode.start(settings, Msg.class, node -> {
            var storage = node.storage();
            storage.open("renamed");
            storage.rename("renamed", "deleted");
            storage.delete("deleted");
            storage.open("closed").close();
            var log = storage.open("log");
            return (event, network) -> {
                if (event instanceof Event.Received<Msg, String>(var message)) {
                    log.sync().whenDone(synced -> {
                        synced.orThrow();
                        network.reply(message, new Msg.SignalsOk(0));
                    });
                }
            };
        });
    }

    private static String readiness(NetNode<?, ?> node) throws IOException {
        try (var client = new LineClient(node.httpAddress().orElseThrow())) {
            return client.http("GET /health/ready", "", "");
        }
    }

    @Test
    void nodeIsNotReadyAcknowledgesNoSyncAndEndsWithAFailure() throws IOException {
        try (var node = start()) {
            Files.delete(folder.resolve("n0/log"));

            await().until(() -> readiness(node).contains(NodeProblem.FILES_LOST.id()));
            assertThat(node.call(new Msg.Signals(), Duration.ofSeconds(30)).join())
                    .isInstanceOf(Outcome.Unknown.class);
            assertThat(node.stop(Duration.ofSeconds(30))).isFalse();
            assertThatThrownBy(node.ended()::join).hasCauseInstanceOf(StorageException.class);
        }
    }

    @Test
    void filesThatTheNodeHasClosedOrRemovedItselfAreNotMissed() throws IOException {
        try (var node = start()) {
            Files.delete(folder.resolve("n0/closed"));

            assertThat(node.stop(Duration.ofSeconds(30))).isTrue();
        }
    }
}
