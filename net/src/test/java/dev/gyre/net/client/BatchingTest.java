package dev.gyre.net.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.Outcome;
import dev.gyre.net.NetClient;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import dev.gyre.net.testing.Msg;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class BatchingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int CALLS = 1_000;

    /** Returns the number of system calls with which the calling thread has written. */
    private static long writesOfThisThread() {
        try {
            return Files.readAllLines(Path.of("/proc/thread-self/io")).stream()
                    .filter(line -> line.startsWith("syscw:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void callsThatWaitTogetherLeaveTogether() {
        var mayAnswer = new CompletableFuture<Void>(); // makes sure that the callbacks run on the client's thread
        try (NetNode<Msg, Void> node = NetNode.start(NetSettings.of("n0"), Msg.class, context -> (event, network) -> {
                    if (event instanceof Event.Received(var message)) {
                        mayAnswer.join();
                        network.reply(message, new Msg.SignalsOk(0));
                    }
                });
                var client = NetClient.to(node.address().toString(), Msg.class)) {
            var writes = client.call(new Msg.Signals(), TIMEOUT).thenCompose(first -> {
                long before = writesOfThisThread();
                var calls = Stream.generate(
                                () -> client.call(new Msg.Signals(), TIMEOUT).thenApply(Outcome::orThrow))
                        .limit(CALLS);
                return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                        .thenApply(all -> writesOfThisThread() - before);
            });
            mayAnswer.complete(null);
            assertThat(writes.join()).isBetween(1L, CALLS / 20L);
        }
    }
}
