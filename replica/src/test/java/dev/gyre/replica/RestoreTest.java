package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Promise;
import dev.gyre.core.ServiceFactory;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Online backups and restores in the simulator. */
class RestoreTest {
    private static final Optional<String> NONE = Optional.empty();

    private final AtomicReference<byte[]> backup = new AtomicReference<>(new byte[0]);

    private byte[] backup() {
        return Objects.requireNonNull(backup.get());
    }

    @Test
    void restoreBringsBackStateAndTimersAndEndsSessionsAndWatches() {
        Script.run(Registry.SPEC, script -> {
            var client = script.client(Registry.SPEC);
            var operator = script.operator(Wire.MAIN);
            var ended = new ArrayList<Long>();
            var watch = new Promise<Long>();
            var indexes = new ArrayList<Long>();
            client.onSessionEnd(ended::add);
            script.then(() -> client.watch("", 0, next -> true).whenDone(watch::complete));
            script.expect(() -> client.submit(new Registry.Put("a", "old")), NONE);
            script.expect(() -> client.submit(new Registry.Claim("claim")), NONE);
            script.expect(() -> client.submit(new Registry.PutLater("timer", "fired", Duration.ofSeconds(20))), NONE);
            script.get(operator::backup, backup::set);
            script.expect(() -> client.submit(new Registry.Put("a", "new")), Optional.of("old"));
            script.expect(() -> client.submit(new Registry.PutLater("timer", "lost", Duration.ofSeconds(20))), NONE);
            script.get(client::index, indexes::add);

            script.get(() -> operator.restore(backup()), done -> {});

            script.expectError(() -> watch, "the state was restored");
            script.expect(() -> client.submit(new Registry.Put("a", "newer")), Optional.of("old"));
            script.expect(() -> client.query(new Registry.Get("claim")), NONE);
            script.then(() -> assertThat(ended).hasSize(1));
            script.get(client::index, index -> assertThat(index).isGreaterThan(indexes.getFirst()));
            script.restartAll();
            script.pause(Duration.ofSeconds(20));
            script.expect(() -> client.query(new Registry.Get("a")), Optional.of("newer"));
            script.expect(() -> client.query(new Registry.Get("timer")), Optional.of("fired"));
        });
    }

    @Test
    void backupSeedsANewGroupWhoseIndexesContinueAboveIt() {
        var lastIndex = new AtomicLong();
        Script.run(Registry.SPEC, script -> {
            var client = script.client(Registry.SPEC);
            for (int i = 0; i < 20; i++) {
                script.get(() -> client.submit(new Registry.Put("a", "old")), previous -> {});
            }
            script.get(script.operator(Wire.MAIN)::backup, backup::set);
            script.get(client::index, lastIndex::set);
        });
        Script.run(2, ReplicaService.factory(Registry.SPEC), script -> {
            var client = script.client(Registry.SPEC);
            script.pause(Duration.ofSeconds(3));
            script.get(() -> script.operator(Wire.MAIN).restore(backup()), done -> {});
            script.get(() -> client.queryIndexed(new Registry.Get("a")), read -> {
                assertThat(read.value()).contains("old");
                assertThat(read.index()).isGreaterThan(lastIndex.get());
            });
        });
    }

    @Test
    void backupOfAnotherMachineIsRefusedAndChangesNothing() {
        var bank = ReplicaSpec.of(Bank.class, Bank::new);
        ServiceFactory<ReplicaProtocol, Runnable> replicas = node -> {
            var main = new ReplicaService<>(node, Registry.SPEC);
            var unused = main.addGroup("bank", bank);
            return main;
        };
        Script.run(1, replicas, script -> {
            var client = script.client("bank", bank);
            script.expect(() -> client.submit(Bank.deposit("a", 1)), Bank.balanceOf(1));
            script.pause(Duration.ofSeconds(3));
            script.get(script.operator(Wire.MAIN)::backup, backup::set);
            script.expectError(
                    () -> script.operator("bank").restore(backup()),
                    "a backup of a Registry, and this node runs a Bank");
            script.expect(() -> client.submit(Bank.deposit("a", 1)), Bank.balanceOf(2));
        });
    }
}
