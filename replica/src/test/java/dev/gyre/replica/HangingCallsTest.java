package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.admin.AdminClient;
import dev.gyre.admin.Cluster;
import dev.gyre.net.NetSettings;
import dev.gyre.raft.RaftProblem;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls of a machine in memory that do not return, on real threads. */
@Slow
@Timeout(180)
class HangingCallsTest {
    private static final long POISON = 13;

    private final CompletableFuture<Void> reached = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @TempDir
    private Path folder = Path.of("");

    static final class Sum implements Machine<Long, Long> {
        long sum;
        transient Runnable inApply = () -> {};
        transient Runnable inCopy = () -> {};

        @Override
        public Long apply(Long amount, Context<Long, Long> context) {
            if (amount == POISON) {
                inApply.run();
            }
            return sum += amount;
        }

        @Override
        public Optional<Sum> copyForSnapshot() {
            inCopy.run();
            return Optional.empty();
        }
    }

    private void hang() {
        reached.complete(null);
        released.join();
    }

    @AfterEach
    void release() {
        released.complete(null);
    }

    private Replica<Long, Long, Sum> start(Consumer<Sum> setup, String... flags) {
        var arguments = Stream.concat(Stream.of("--stall-timeout", "1s"), Stream.of(flags))
                .toList();
        return Replica.start(
                NetSettings.of("n0").dataIn(folder).withArguments(arguments),
                ReplicaSpec.of(Sum.class, () -> {
                            var machine = new Sum();
                            setup.accept(machine);
                            return machine;
                        })
                        .withHashInterval(Duration.ofMillis(100)));
    }

    private static boolean reports(Replica<?, ?, ?> replica, RaftProblem code) {
        return replica.findings().join().stream().anyMatch(problem -> problem.is(code));
    }

    @Test
    void commandsStopWaitingForAPassThatDoesNotReturn() {
        try (var replica = start(machine -> machine.inCopy = this::hang)) {
            reached.join();

            assertThat(replica.submit(1L).join()).isEqualTo(1);
            await().until(() -> reports(replica, RaftProblem.STATE_NOT_HASHABLE));

            release();
            await().until(() -> replica.submit(0L).join() == 1 && !reports(replica, RaftProblem.STATE_NOT_HASHABLE));
        }
    }

    @Test
    void commandThatDoesNotReturnIsNamedAndCanBeRefusedAfterARestart() {
        var advice = Pattern.compile("--halt-at (raft:(\\d+)\\.1)").matcher("");
        try (var replica = start(machine -> machine.inApply = this::hang)) {
            replica.submit(1L).join();
            var poisoned = replica.submit(POISON);
            reached.join();
            await().until(() ->
                    advice.reset(replica.findings().join().toString()).find());
            release(); // a test cannot kill a thread
            poisoned.join();
        }

        try (var replica = start(machine -> {}, "--halt-at", advice.group(1));
                var admin =
                        AdminClient.of(Cluster.at(replica.netNode().address().toString()))) {
            await().until(() -> reports(replica, RaftProblem.MACHINE_HALTED));
            admin.refuse(Long.parseLong(advice.group(2)));

            assertThat(replica.submit(1L).join()).isEqualTo(2);
        }
    }
}
