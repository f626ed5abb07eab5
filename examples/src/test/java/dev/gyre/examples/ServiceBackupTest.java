package dev.gyre.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.admin.AdminClient;
import dev.gyre.admin.Cluster;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.examples.Ledger.Msg;
import dev.gyre.net.NetClient;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.testsupport.ChildProcess;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.FreePorts;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores of a service that embeds Raft. */
class ServiceBackupTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<ChildProcess> processes = new ArrayList<>();

    @AfterEach
    void stop() {
        processes.forEach(ChildProcess::close);
    }

    /** Returns the transfer with a number from 1, so that the totals tell exactly which ones a state has. */
    private static Msg transfer(long number) {
        return new Msg.Transfer(0, 1, number);
    }

    private static Msg totalsAfter(long transfers) {
        return new Msg.Totals(transfers, transfers * (transfers + 1) / 2);
    }

    /** Starts three processes, and returns their addresses. */
    private String startCluster(Path folder) throws IOException {
        var addresses =
                Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(3).toList();
        var peers = IntStream.range(0, 3)
                .mapToObj(i -> "n" + i + "=" + addresses.get(i))
                .collect(Collectors.joining(","));
        Files.createDirectories(folder);
        for (int i = 0; i < 3; i++) {
            var flags = "--node n" + i + " --listen " + addresses.get(i) + " --peers " + peers
                    + " --raft-election-timeout 2s --cluster-state new --data-dir";
            var arguments = Stream.concat(Stream.of(flags.split(" ")), Stream.of(folder.toString()));
            processes.add(ChildProcess.java(
                    folder.resolve(i + ".log"), Map.of(), Ledger.class, arguments.toArray(String[]::new)));
        }
        return String.join(",", addresses);
    }

    private static Msg.Totals audit(String addresses) {
        try (var client = NetClient.to(addresses, Msg.class)) {
            return (Msg.Totals) client.ask(new Msg.Audit(), PATIENCE).join().orThrow();
        }
    }

    @Test
    @Slow
    @Timeout(300)
    void processesAreBackedUpUnderLoadAndRestoredIntoANewCluster(@TempDir Path folder) throws Exception {
        var file = folder.resolve("ledger.backup");
        var acknowledged = new AtomicLong();
        long before;
        var old = startCluster(folder.resolve("old"));
        try (var client = NetClient.to(old, Msg.class);
                var admin = AdminClient.of(Cluster.at(old))) {
            audit(old);
            var isLoaded = new AtomicBoolean(true);
            Runnable transfers = () -> {
                while (isLoaded.get()) {
                    client.call(transfer(acknowledged.get() + 1), PATIENCE)
                            .join()
                            .orThrow();
                    acknowledged.incrementAndGet();
                }
            };
            var load = CompletableFuture.runAsync(
                    transfers, task -> Thread.ofPlatform().daemon().start(task));
            Awaitility.await().atMost(PATIENCE).until(() -> acknowledged.get() > 300 || load.isDone());
            before = acknowledged.get();
            admin.backup(file, AdminClient.Progress.NONE);
            isLoaded.set(false);
            load.join();
        }
        processes.forEach(ChildProcess::kill);

        var fresh = startCluster(folder.resolve("new"));
        for (var address : fresh.split(",", -1)) {
            assertThat(audit(address)).isEqualTo(totalsAfter(0));
        }
        try (var admin = AdminClient.of(Cluster.at(fresh))) {
            admin.restore(file, AdminClient.Progress.NONE);
        }
        var restored = audit(fresh);
        assertThat(restored.transfers()).isBetween(before, acknowledged.get());
        assertThat(restored).isEqualTo(totalsAfter(restored.transfers()));

        for (var process : processes.subList(3, 6)) {
            process.restart();
        }
        for (var address : fresh.split(",", -1)) {
            assertThat(audit(address)).isEqualTo(restored);
        }
    }

    // ---- simulated

    @Test
    @Sweep
    @EveryCommit
    void restoreUnderFaultsReachesEveryMemberOnce() {
        Seeds.of(6, 300)
                .forEachInParallel(seed -> simulation(node -> new Ledger(node, 100))
                        .nemesis("all")
                        .run(seed, run -> {
                            var operator = new Operator(run);
                            var audits = new ArrayList<Msg>();
                            operator.repeat(
                                    () -> operator.submit(1),
                                    first -> operator.backUp(backup -> {
                                        var atBackup = backup.bytes();
                                        operator.repeat(
                                                () -> operator.submit(1_000_000),
                                                second -> operator.restore(
                                                        atBackup,
                                                        () -> run.nodeIds()
                                                                .forEach(node -> operator.repeat(
                                                                        () -> operator.audit(node), audits::add))));
                                    }));
                            run.check(() -> assertThat(audits)
                                    .hasSameSizeAs(run.nodeIds())
                                    .containsOnly(audits.getFirst())
                                    .allMatch(totals -> totals instanceof Msg.Totals(long transfers, long weighted)
                                            && transfers > 0
                                            && weighted < 1_000_000));
                        }));
    }

    @Test
    @EveryCommit
    void backupOfAnotherServiceIsRefusedWithTheRemedy() {
        var ledgers = new ArrayList<Ledger>();
        var refusals = new ArrayList<Outcome<?>>();
        simulation(node -> {
                    ledgers.add(new Ledger(node, 100));
                    return ledgers.getLast();
                })
                .faults(FaultPlan.NONE)
                .run(1, run -> {
                    var operator = new Operator(run);
                    operator.backUp(backup -> {
                        ledgers.forEach(ledger -> ledger.admin().nameBackups("inventory"));
                        operator.upload(
                                backup.bytes(), id -> operator.commit(id).whenDone(refusals::add));
                    });
                    run.check(() -> assertThat(refusals)
                            .singleElement()
                            .isInstanceOf(Outcome.Failed.class)
                            .asString()
                            .contains("Ledger$Msg$Transfer", "inventory", "GroupAdmin.nameBackups"));
                });
    }

    private static Simulation<Msg, RaftEvent<Msg.Transfer>> simulation(
            ServiceFactory<Msg, RaftEvent<Msg.Transfer>> ledgers) {
        return Simulation.of(Msg.class, ledgers)
                .nodes(3)
                .chaos(Duration.ofSeconds(10))
                .settle(Duration.ofSeconds(30));
    }

    /** The steps of an operator, each of which is repeated at any node until it has succeeded. */
    private static final class Operator {
        private static final Duration TIMEOUT = Duration.ofSeconds(2);

        /** So small that snapshots are taken, sent and restored during an upload. */
        private static final int PART_BYTES = 32;

        private final SimulationRun<Msg> run;
        private final SimulatedClient<Msg> client;
        private final SimulatedClient<Admin> admin;

        Operator(SimulationRun<Msg> run) {
            this.run = run;
            client = run.client();
            admin = run.client(Admin.class);
        }

        <T> void repeat(Supplier<Promise<T>> attempt, Consumer<T> next) {
            attempt.get()
                    .whenDone(outcome -> run.after(Duration.ofMillis(100), () -> {
                        if (outcome instanceof Outcome.Ok<T>(var value)) {
                            next.accept(value);
                        } else {
                            repeat(attempt, next);
                        }
                    }));
        }

        Promise<Msg> submit(long amount) {
            return client.call(run.anyNode(), transfer(amount), TIMEOUT);
        }

        Promise<Msg> audit(String node) {
            return client.call(node, new Msg.Audit(), TIMEOUT);
        }

        private Promise<Admin> ask(Admin request) {
            return admin.call(run.anyNode(), request, TIMEOUT);
        }

        void backUp(Consumer<GroupRequest.BackupPart> next) {
            var groups = run.client(GroupRequest.class);
            repeat(
                    () -> groups.call(run.anyNode(), new GroupRequest.ReadBackup("", 0, 0), TIMEOUT)
                            .map(GroupRequest.BackupPart.class::cast),
                    next);
        }

        void upload(byte[] backup, LongConsumer next) {
            repeat(
                    () -> ask(new Admin.RestoreBegin(backup.length, sha256(backup))),
                    begun -> proceed(backup, begun, next));
        }

        private void proceed(byte[] backup, Admin reply, LongConsumer next) {
            var progress = (Admin.RestoreProgress) reply;
            int from = progress.received();
            if (from == backup.length) {
                next.accept(progress.restore());
            } else {
                var part = Arrays.copyOfRange(backup, from, Math.min(backup.length, from + PART_BYTES));
                repeat(
                        () -> ask(new Admin.RestorePart(progress.restore(), from, part)),
                        more -> proceed(backup, more, next));
            }
        }

        Promise<Admin> commit(long id) {
            return ask(new Admin.RestoreCommit(id));
        }

        /** A node that has restarted since the commit no longer knows the upload. */
        void restore(byte[] backup, Runnable next) {
            upload(
                    backup,
                    id -> repeat(
                            () -> commit(id)
                                    .then(outcome -> outcome instanceof Outcome.Failed<Admin>(var error)
                                                    && error.problem().is(RaftProblem.RESTORE_NOT_IN_PROGRESS)
                                            ? Promise.of(new Outcome.Ok<>(true))
                                            : Promise.of(outcome.map(done -> true))),
                            done -> next.run()));
        }

        private static String sha256(byte[] bytes) {
            try {
                return HexFormat.of()
                        .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
