package dev.gyre.replica;

import static dev.gyre.replica.NetCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.ResultPolicy;
import dev.gyre.core.RpcError;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.LocalSettings;
import dev.gyre.raft.RaftProblem;
import dev.gyre.testsupport.EveryCommit;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Replicas on real files whose program changes between two starts, or differs from that of the others. */
@EveryCommit
class ChangedProgramTest {
    private static final Duration OFTEN = Duration.ofMillis(100);

    @TempDir
    Path folder;

    private LocalHost host = LocalHost.of(1);

    @AfterEach
    void closeHost() {
        host.close();
    }

    private void useNodes(int count) {
        host.close();
        host = LocalHost.of(count, LocalSettings.defaults().dataIn(folder));
    }

    private <C, R, S extends Machine<C, R>> List<Replica<C, R, S>> startAll(
            Function<String, ReplicaSpec<C, R, S>> specs) {
        return host.nodeIds().stream()
                .map(id -> Replica.start(host, id, specs.apply(id)))
                .toList();
    }

    private void killAll() {
        host.nodeIds().forEach(host::kill);
    }

    private static void deposit(Replica<Long, Long, ?> replica, int times) {
        for (int i = 0; i < times; i++) {
            replica.submit(100L).join();
        }
    }

    private static long balance(Replica<?, ?, Account> replica) {
        return replica.read(account -> account.balance).join();
    }

    private static void awaitFinding(Replica<?, ?, ?> replica, String... parts) {
        await().untilAsserted(
                        () -> assertThat(replica.findings().join()).asString().contains(parts));
    }

    // ---- replays

    @Test
    void gracefulStopLeavesNothingToReplay() {
        useNodes(3);
        var old = startAll(id -> Account.charging(0));
        deposit(old.getFirst(), 3);
        old.forEach(replica -> assertThat(balance(replica)).isEqualTo(300));
        host.nodeIds().forEach(host::stop);

        var next = startAll(id -> Account.charging(10));

        next.forEach(replica -> assertThat(balance(replica)).isEqualTo(300));
        assertThat(next.getFirst().submit(100L).join()).isEqualTo(390);
        next.forEach(replica -> assertThat(replica.findings().join()).isEmpty());
    }

    @Test
    void changedReplayAfterAKillHaltsAtEveryStartUntilTheFormerProgramHasStoppedGracefully() {
        useNodes(1);
        deposit(Replica.start(host, "n0", Account.charging(0)), 1);
        killAll();

        for (int start = 0; start < 2; start++) {
            var changed = Replica.start(host, "n0", Account.charging(10));
            var read = changed.read(account -> account.balance);
            awaitFinding(changed, "[replies-changed]", "stop it gracefully", "withVersion");
            assertThat(changed.readiness().isReady()).isFalse();
            assertThat(read).isNotDone();
            host.stop("n0");
        }

        try (var former = Replica.start(host, "n0", Account.charging(0))) {
            assertThat(balance(former)).isEqualTo(100);
        }
        var next = Replica.start(host, "n0", Account.charging(10));
        assertThat(next.submit(100L).join()).isEqualTo(190);
        assertThat(next.findings().join()).isEmpty();
    }

    @Test
    void acceptedChangeIsServedAndReported() {
        useNodes(1);
        deposit(Replica.start(host, "n0", Account.charging(0)), 3);
        killAll();

        var policy = ResultPolicy.defaults().accepting(RaftProblem.REPLIES_CHANGED);
        var next = Replica.start(host, "n0", Account.charging(10).withResultPolicy(policy));

        assertThat(balance(next)).isEqualTo(270);
        awaitFinding(next, "[replies-changed]", "acknowledge");
        assertThat(next.acknowledge(RaftProblem.REPLIES_CHANGED).join()).isTrue();
    }

    /** Kills three members after a deposit, as if only {@code n0} had applied it. */
    private void depositThatOnlyOneRecords() throws IOException {
        useNodes(3);
        var old = startAll(id -> Account.charging(0));
        deposit(old.getFirst(), 1);
        old.forEach(ChangedProgramTest::balance);
        killAll();
        for (var id : List.of("n1", "n2")) {
            Files.delete(folder.resolve(id).resolve("raft.raft-replies-b"));
        }
    }

    @Test
    void gracefulStopStoresNoReplayThatHasNotBeenCompared() throws IOException {
        depositThatOnlyOneRecords();
        var changed = startAll(id -> Account.charging(10));
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> !changed.getFirst().findings().join().isEmpty());
        List.of("n2", "n1", "n0").forEach(host::stop);

        startAll(id -> Account.charging(0))
                .forEach(replica -> assertThat(balance(replica)).isEqualTo(100));
    }

    @Test
    void membersWithoutARecordAreStoppedByThatOfAnother() throws IOException {
        depositThatOnlyOneRecords();

        var next = startAll(id -> Account.charging(10));
        var reads = next.stream()
                .map(replica -> replica.read(account -> account.balance))
                .toList();

        next.forEach(replica -> awaitFinding(replica, "[replies-changed]"));
        assertThat(reads).noneMatch(CompletableFuture::isDone);
        killAll();
        startAll(id -> Account.charging(0))
                .forEach(replica -> assertThat(balance(replica)).isEqualTo(100));
    }

    /** Changes a part of the record of the last run, as other code (0) or another boot of the operating system (1) would. */
    private void changeRun(int part, String... ids) throws IOException {
        for (var id : ids) {
            var file = folder.resolve(id).resolve("raft.raft-run");
            var bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            int offset = part * Long.BYTES;
            Files.write(file, bytes.putLong(offset, 3 * bytes.getLong(offset)).array());
        }
    }

    private List<Replica<Long, Long, Account>> start(ReplicaSpec<Long, Long, Account> spec, String... ids) {
        return Stream.of(ids).map(id -> Replica.start(host, id, spec)).toList();
    }

    @Test
    void newCodeWaitsForTheOnlyMemberThatMayKnowTheReplies() throws IOException {
        depositThatOnlyOneRecords();
        changeRun(0, "n0", "n1", "n2");

        var next = start(Account.charging(10), "n1", "n2");
        var read = next.getFirst().read(account -> account.balance);
        next.forEach(replica -> awaitFinding(replica, "[replies-unconfirmed]", "Start [n0]"));
        assertThat(read.state()).isNotEqualTo(Future.State.SUCCESS);
        List.of("n1", "n2").forEach(host::stop);

        startAll(id -> Account.charging(0)).forEach(replica -> {
            assertThat(balance(replica)).isEqualTo(100);
            assertThat(replica.findings().join()).isEmpty();
        });
    }

    @Test
    void sameCodeServesWithoutThatMember() throws IOException {
        depositThatOnlyOneRecords();
        changeRun(1, "n1", "n2");

        start(Account.charging(0), "n1", "n2").forEach(replica -> {
            assertThat(balance(replica)).isEqualTo(100);
            assertThat(replica.findings().join()).isEmpty();
        });
    }

    @Test
    void otherSettingsAreComparedWithAMemberThatStartsLate() throws IOException {
        depositThatOnlyOneRecords();

        var early = start(Account.charging(10), "n1", "n2").getFirst();
        var read = early.read(account -> account.balance);
        await().until(() -> early.leader().join().isPresent());
        await().during(Duration.ofSeconds(1)).until(() -> !read.isDone());
        start(Account.charging(10), "n0");

        awaitFinding(early, "[replies-changed]");
        assertThat(read.state()).isNotEqualTo(Future.State.SUCCESS);
    }

    /** Returns the ids of the members, of which the leader is the last. */
    private List<String> leaderLast(Replica<?, ?, ?> replica) {
        var leader = replica.leader().join().orElseThrow();
        return host.nodeIds().stream()
                .sorted(Comparator.comparing(leader::equals))
                .toList();
    }

    @Test
    void newCodeCopiesTheStateOfTheMemberThatHasStoppedLast() throws IOException {
        useNodes(3);
        var old = startAll(id -> Account.charging(0));
        deposit(old.getFirst(), 1);
        old.forEach(ChangedProgramTest::balance);
        var ids = leaderLast(old.getFirst());
        var leader = old.get(host.nodeIds().indexOf(ids.getLast()));
        host.stop(ids.get(0));
        deposit(leader, 2);
        host.kill(ids.get(1));
        host.stop(ids.get(2));
        changeRun(0, "n0", "n1", "n2");

        var next = startAll(id -> Account.charging(10));

        next.forEach(replica -> assertThat(balance(replica)).isEqualTo(300));
        next.forEach(replica -> await().until(() -> replica.findings().join().isEmpty()));
        assertThat(next.getFirst().submit(100L).join()).isEqualTo(390);
    }

    @Test
    void newCodeNeedsNoAbsentMemberForAnEntryThatTheLastLeaderHadNotCommitted() throws IOException {
        useNodes(3);
        var old = startAll(id -> Account.charging(0));
        deposit(old.getFirst(), 1);
        old.forEach(ChangedProgramTest::balance);
        var ids = leaderLast(old.getFirst());
        var leader = old.get(host.nodeIds().indexOf(ids.getLast()));
        deposit(leader, 1); // it has a session from now on
        old.forEach(ChangedProgramTest::balance);
        host.kill(ids.get(0));
        host.stop(ids.get(1));
        var unanswered = leader.submit(100L);
        host.stop(ids.get(2));
        assertThat(unanswered.state()).isNotEqualTo(Future.State.SUCCESS);
        changeRun(0, "n0", "n1", "n2");

        start(Account.charging(10), ids.get(1), ids.get(2)).forEach(replica -> {
            assertThat(balance(replica)).isEqualTo(290);
            assertThat(replica.findings().join()).isEmpty();
        });
    }

    @Test
    void followerThatStopsUnderLoadAppliesNothingAfterItsSnapshot() {
        useNodes(3);
        var applied = new ConcurrentHashMap<String, Long>();
        Function<String, ReplicaSpec<Long, Long, Account>> counting = id -> ReplicaSpec.of(
                Account.class,
                () -> new Account(() -> {
                    applied.merge(id, 1L, Long::sum);
                    return 0;
                }));
        var all = startAll(counting);
        deposit(all.getFirst(), 1);
        var ids = leaderLast(all.getFirst());
        var leader = all.get(host.nodeIds().indexOf(ids.getLast()));
        var follower = ids.getFirst();
        var isLoading = new AtomicBoolean(true);
        var load = CompletableFuture.runAsync(() -> {
            while (isLoading.get()) {
                deposit(leader, 1);
            }
        });
        await().until(() -> applied.getOrDefault(follower, 0L) > 100);

        host.stop(follower);
        isLoading.set(false);
        load.join();

        long total = balance(leader);
        assertThat(balance(Replica.start(host, follower, counting.apply(follower))))
                .isEqualTo(total);
        assertThat(applied.get(follower)).isLessThanOrEqualTo(total / 100);
    }

    /** Kills a single member after a deposit that has no checksum, and lets its code change. */
    private void depositThatNobodyRecords() throws IOException {
        useNodes(1);
        deposit(Replica.start(host, "n0", Account.charging(0)), 1);
        killAll();
        Files.delete(folder.resolve("n0").resolve("raft.raft-replies-b"));
        changeRun(0, "n0");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void newCodeAppliesAnEntryThatWasNeverAnswered() throws IOException {
        depositThatNobodyRecords();

        assertThat(balance(Replica.start(host, "n0", Account.charging(10)))).isEqualTo(90);
    }

    @Test
    void newCodeDoesNotServeAfterAPowerLossUnlessThatIsAccepted() throws IOException {
        depositThatNobodyRecords();
        changeRun(1, "n0");

        var changed = Replica.start(host, "n0", Account.charging(10));
        awaitFinding(changed, "[replies-unconfirmed]", "power loss", "--accept-findings replies-unconfirmed");
        await().until(() -> !changed.readiness().isReady());
        host.stop("n0");

        var policy = ResultPolicy.defaults().accepting(RaftProblem.REPLIES_UNCONFIRMED);
        var accepted = Replica.start(host, "n0", Account.charging(0).withResultPolicy(policy));
        assertThat(balance(accepted)).isEqualTo(100);
        awaitFinding(accepted, "[replies-unconfirmed]", "acknowledge");
    }

    @Test
    void gracefulStopIsRecordedSoThatARebootLosesNothing() throws IOException {
        useNodes(1);
        deposit(Replica.start(host, "n0", Account.charging(0)), 1);
        var file = folder.resolve("n0").resolve("raft.raft-run");
        assertThat(ByteBuffer.wrap(Files.readAllBytes(file)).getLong(Long.BYTES))
                .isNotZero();

        host.stop("n0");

        assertThat(ByteBuffer.wrap(Files.readAllBytes(file)).getLong(Long.BYTES))
                .isZero();
    }

    /** Its set has another order, and its refusal another text, in every call. */
    static final class Tags implements Machine<Integer, Tags.Reply> {
        record Reply(Set<Integer> tags) {}

        int count;

        @Override
        public Reply apply(Integer number, Context<Integer, Reply> context) {
            if (number < 0) {
                throw new RpcError(ErrorCode.PRECONDITION_FAILED, "refused by " + UUID.randomUUID());
            }
            count++;
            var tags = new HashSet<Integer>(1 << (UUID.randomUUID().hashCode() & 7));
            for (int i = 0; i < number; i++) {
                tags.add(i * 37);
            }
            context.publish("tags", new Reply(tags));
            return new Reply(tags);
        }
    }

    /** The next release of {@link Tags}, with a further field in its state and in its reply. */
    static final class CountedTags implements Machine<Integer, CountedTags.Reply> {
        @SuppressWarnings("SameNameButDifferent") // The programs have the same records.
        record Reply(Set<Integer> tags, int count) {}

        int count;
        String note = "";

        @Override
        public CountedTags.Reply apply(Integer number, Context<Integer, CountedTags.Reply> context) {
            if (number < 0) {
                throw new RpcError(ErrorCode.PRECONDITION_FAILED, "a better text");
            }
            var reply = new CountedTags.Reply(Set.of(number), ++count);
            context.publish("tags", reply);
            return reply;
        }
    }

    @Test
    void hashOrderTextsOfRefusalsAndNewFieldsStopNothing() {
        useNodes(3);
        var spec = ReplicaSpec.of(Tags.class, Tags::new).withHashInterval(OFTEN);
        var first = startAll(id -> spec).getFirst();
        for (int i = -2; i < 10; i++) {
            first.submit(i).handle((reply, refusal) -> true).join();
        }
        killAll();
        var old = List.of(Replica.start(host, "n0", spec), Replica.start(host, "n1", spec));
        var next = Replica.start(
                host, "n2", ReplicaSpec.of(CountedTags.class, CountedTags::new).withHashInterval(OFTEN));

        // Each comparison of the states is an entry beside the commands.
        long end = System.nanoTime() + 10 * OFTEN.toNanos();
        await().until(() -> {
            int before = next.read(tags -> tags.count).join();
            old.getFirst().submit(8).join();
            assertThat(next.read(tags -> tags.count).join()).isEqualTo(before + 1);
            return System.nanoTime() - end > 0;
        });

        assertThat(next.findings().join()).isEmpty();
        old.forEach(replica -> assertThat(replica.findings().join()).isEmpty());
    }

    // ---- states that differ behind equal replies

    static final class Quiet implements Machine<Long, Boolean> {
        private final transient long fee;
        long balance;

        Quiet(long fee) {
            this.fee = fee;
        }

        @Override
        public Boolean apply(Long cents, Context<Long, Boolean> context) {
            balance += cents - fee;
            return true;
        }
    }

    private static ReplicaSpec<Long, Boolean, Quiet> quiet(long fee) {
        return ReplicaSpec.of(Quiet.class, () -> new Quiet(fee)).withHashInterval(OFTEN);
    }

    /** A codec that writes equal states differently at each member, as one does that iterates over a hash table. */
    private record PaddingCodec(String padding) implements SnapshotCodec<Quiet> {
        @Override
        public void write(Quiet state, OutputStream out) throws IOException {
            var data = new DataOutputStream(out);
            data.writeLong(state.balance);
            data.writeUTF(padding);
        }

        @Override
        public Quiet read(InputStream in) throws IOException {
            var data = new DataInputStream(in);
            var state = new Quiet(0);
            state.balance = data.readLong();
            var unused = data.readUTF();
            return state;
        }
    }

    @Test
    void codecThatWritesEqualStatesDifferentlyStopsNothing() {
        useNodes(3);
        var all = startAll(id -> quiet(0).withSnapshotCodec(new PaddingCodec(id)));

        long end = System.nanoTime() + OFTEN.multipliedBy(20).toNanos();
        await().until(() -> {
            all.getFirst().submit(1L).join();
            all.forEach(replica -> assertThat(replica.findings().join()).isEmpty());
            return System.nanoTime() - end > 0;
        });
    }

    @Test
    void outvotedStateIsRepairedOnceAndStaysRightAfterAKill() {
        useNodes(3);
        var all = startAll(id -> quiet(id.equals("n2") ? 30 : 10));
        var odd = all.getLast();
        odd.index().join();

        all.getFirst().submit(500L).join();
        awaitFinding(odd, "[state-diverged]", "has been repaired");
        assertThat(odd.read(state -> state.balance).join()).isEqualTo(490);

        host.kill("n2");
        var again = Replica.start(host, "n2", quiet(30));
        assertThat(again.read(state -> state.balance).join()).isEqualTo(490);
    }

    @Test
    void withoutAMajorityAllStopUntilOneIsAcceptedAndTheOthersAreReplaced() {
        useNodes(3);
        var all = startAll(id -> quiet(host.nodeIds().indexOf(id)));
        all.forEach(replica -> replica.index().join());
        all.getFirst().submit(500L).join();
        all.forEach(replica -> awaitFinding(replica, "does not serve", "--accept-findings state-diverged"));
        host.nodeIds().forEach(host::stop);

        var restarted = startAll(id -> quiet(host.nodeIds().indexOf(id)));
        restarted.forEach(replica -> await().until(() -> replica.leader().join().isPresent()));
        restarted.forEach(replica -> awaitFinding(replica, "does not serve"));
        host.stop("n0");

        var best = Replica.start(
                host, "n0", quiet(0).withResultPolicy(ResultPolicy.defaults().accepting(RaftProblem.STATE_DIVERGED)));
        assertThat(best.submit(1L).join()).isTrue();
        assertThat(best.read(state -> state.balance).join()).isEqualTo(501);
    }

    @Test
    void replicaOnALocalHostBecomesReady() {
        useNodes(3);
        var all = startAll(id -> Account.charging(0));

        await().until(() -> all.stream().allMatch(replica -> replica.readiness().isReady()));
    }
}
