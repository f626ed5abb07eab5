package dev.gyre.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.example.v1.Ledger;
import com.example.v1.Orders;
import com.example.v1.Sales;
import com.example.v2.Cards;
import com.example.v2.Loyalty;
import com.example.v2.Shards;
import dev.gyre.core.host.DirectoryStorage;
import dev.gyre.core.host.LocalClient;
import dev.gyre.examples.streamcount.StreamCountNode;
import dev.gyre.raft.storage.RaftLogReader;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.io.TextFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What any release has stored is opened by the same program on the code of now, is all there, and is gone on with. A failure is a broken promise: read the old format, too, and leave the resources as
 * they are.
 */
@Timeout(120)
class StoredTest {
    private static final String RELEASES = "dev.gyre.examples.released.Archive#releases";

    @TempDir
    private Path folder = Path.of("");

    private static void assertBalances(LocalClient<Ledger.Msg> client, int bookings) {
        for (int account = 0; account < 7; account++) {
            long cents = 0;
            int last = 0;
            for (int i = account; i < bookings; i += 7) {
                cents += i;
                last = i;
            }
            assertThat(MakeRelease.ask(client, "n0", new Ledger.Msg.Balance("account " + account)))
                    .isEqualTo(new Ledger.Msg.BalanceOk(cents, Optional.of("number " + last)));
        }
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void raftLogGivesItsSnapshotAndTheEntriesBehindIt(Path release) throws Exception {
        Archive.unpack(release.resolve(MakeRelease.RAFT_LOG), folder);
        for (int life = 0; life < 2; life++) {
            int booked = MakeRelease.BOOKINGS + 50 * life;
            try (var host = MakeRelease.ledger(folder)) {
                var client = host.client(Ledger.Msg.class);
                assertBalances(client, booked);
                var origin = (Ledger.Msg.OriginOk) MakeRelease.ask(client, "n0", new Ledger.Msg.Origin());
                assertThat(origin.restored()).isPositive();
                assertThat(origin.applied()).isPositive();
                MakeRelease.book(client, booked, booked + 50);
                assertBalances(client, booked + 50);
                assertThat(host.failures()).isEmpty();
            }
        }
    }

    /** A node repairs much of what it cannot read, and would hide that a part of a format is not understood any more. */
    @ParameterizedTest
    @MethodSource(RELEASES)
    void raftLogNeedsNoRepair(Path release) throws Exception {
        Archive.unpack(release.resolve(MakeRelease.RAFT_LOG), folder);
        try (var files = new DirectoryStorage(folder.resolve("n0"), Runnable::run, Runnable::run)) {
            assertThat(new RaftLogReader(files, "ledger").repair())
                    .isEqualTo(new RaftLogReader.Repair(List.of(), Optional.empty()));
        }
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void groupsThatShareAJournalHaveAllTheirEntries(Path release) throws Exception {
        assumeThat(release.resolve(MakeRelease.MANY_GROUPS))
                .as("what this format does not have")
                .exists();
        Archive.unpack(release.resolve(MakeRelease.MANY_GROUPS), folder);
        for (int count = MakeRelease.INCREMENTS; count < MakeRelease.INCREMENTS + 30; count += 10) {
            try (var host = MakeRelease.shards(folder)) {
                var client = host.client(Shards.Msg.class);
                for (int shard = 0; shard < Shards.COUNT; shard++) {
                    assertThat(MakeRelease.ask(client, "n0", new Shards.Msg.Get(shard)))
                            .isEqualTo(new Shards.Msg.Counted(count));
                }
                MakeRelease.increment(client, count, count + 10);
                assertThat(host.failures()).isEmpty();
            }
        }
    }

    @Test
    void nodeThatEndsInGoodOrderLeavesLogsThatAreWholeWithoutItsJournal() throws Exception {
        try (var host = MakeRelease.shards(folder)) {
            MakeRelease.increment(host.client(Shards.Msg.class), 0, MakeRelease.INCREMENTS);
        }
        try (var journals = Files.newDirectoryStream(folder.resolve("n0"), "raft-journal-*")) {
            for (var journal : journals) {
                Files.delete(journal);
            }
        }
        try (var host = MakeRelease.shards(folder)) {
            assertThat(MakeRelease.ask(host.client(Shards.Msg.class), "n0", new Shards.Msg.Get(Shards.COUNT - 1)))
                    .isEqualTo(new Shards.Msg.Counted(MakeRelease.INCREMENTS));
        }
    }

    /** Lets the job come to its end. */
    private void goOn(MakeRelease.Program program) throws Exception {
        var lines = TextFiles.transactional(MakeRelease.output(folder));
        try (var running = MakeRelease.start(program, new Orders(MakeRelease.ORDERS), lines, folder)) {
            boolean hasEnded = false;
            while (!hasEnded) { // what cannot be read is tried again and again
                hasEnded = running.await(Duration.ofMillis(100));
                assertThat(running.failure()).isEmpty();
            }
        }
    }

    private List<String> expected() throws Exception {
        return Files.readAllLines(folder.resolve(MakeRelease.EXPECTED));
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void jobThatWasKilledGoesOnToTheLinesOfAnUnbrokenRun(Path release) throws Exception {
        Archive.unpack(release.resolve(MakeRelease.KILLED_JOB), folder);
        goOn(Sales::job);
        assertThat(MakeRelease.lines(folder)).isEqualTo(expected());
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void jobGoesOnFromASnapshotOfWhatHadChanged(Path release) throws Exception {
        assumeThat(release.resolve(MakeRelease.CHANGED_JOB))
                .as("what this format does not have")
                .exists();
        Archive.unpack(release.resolve(MakeRelease.CHANGED_JOB), folder);
        goOn(Cards::job);
        assertThat(MakeRelease.lines(folder)).isEqualTo(expected());
    }

    /** The new snapshot may refer to sections of the old format, and add changes to them. */
    @ParameterizedTest
    @MethodSource(RELEASES)
    void jobResumesFromItsFirstSnapshotAfterAnUpgrade(Path release) throws Exception {
        assumeThat(release.resolve(MakeRelease.CHANGED_JOB))
                .as("what this format does not have")
                .exists();
        Archive.unpack(release.resolve(MakeRelease.CHANGED_JOB), folder);
        var orders = new Orders(120, MakeRelease.ORDERS);
        var lines = TextFiles.transactional(MakeRelease.output(folder));
        // Like the stored job's, this sink has no identity, so that the program is the same.
        try (var running = MakeRelease.start(Cards::job, orders, context -> lines.open(context), folder)) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> orders.read().getOrDefault("north", 0L)
                            == orders.open().get());
            assertThat(running.snapshot().join()).isInstanceOf(Answer.Done.class);
        }
        goOn(Cards::job);
        assertThat(MakeRelease.lines(folder)).isEqualTo(expected());
    }

    @ParameterizedTest
    @MethodSource("archivesWithTables")
    void jobWithTablesResumesOnTheHeap(Path archive) throws Exception {
        Archive.unpack(archive, folder);
        assertThat(MakeRelease.lines(folder))
                .isNotEmpty()
                .hasSizeLessThan(expected().size());
        goOn(Loyalty::job);
        assertThat(MakeRelease.lines(folder)).isEqualTo(expected());
    }

    static Stream<Path> archivesWithTables() throws Exception {
        return Archive.releases().stream()
                .flatMap(release ->
                        Stream.of(MakeRelease.TABLES_JOB, MakeRelease.DISK_JOB).map(release::resolve))
                .filter(Files::exists);
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void newJobStartsFromASavepoint(Path release) throws Exception {
        assumeThat(release.resolve(MakeRelease.SAVEPOINT))
                .as("what this format does not have")
                .exists();
        Archive.unpack(release.resolve(MakeRelease.SAVEPOINT), folder);
        var before = MakeRelease.lines(folder);
        try (var parts = Files.newDirectoryStream(MakeRelease.output(folder), "part-*")) {
            for (var part : parts) {
                Files.delete(part); // a job that began from nothing would write these lines again
            }
        }
        goOn((orders, lines) -> Sales.job(orders, lines).startingFrom(folder.resolve("savepoint")));

        assertThat(before).isNotEmpty();
        assertThat(Stream.concat(before.stream(), MakeRelease.lines(folder).stream())
                        .sorted()
                        .toList())
                .isEqualTo(expected());
    }

    /** What a window makes of records that come behind the end of a job is not promised; what it has made before is. */
    @ParameterizedTest
    @MethodSource(RELEASES)
    void jobThatWasCompleteReadsOnWithWhatItKnewOfEachKey(Path release) throws Exception {
        Archive.unpack(release.resolve(MakeRelease.COMPLETE_JOB), folder);
        var before = MakeRelease.lines(folder);
        goOn(Sales::job);
        var after = MakeRelease.lines(folder);
        assertThat(after).containsAll(before);
        assertThat(after.stream().filter(StoredTest::isOfAFold).toList())
                .isEqualTo(expected().stream().filter(StoredTest::isOfAFold).toList());
    }

    private static boolean isOfAFold(String line) {
        return line.startsWith("account ") || line.startsWith("shelf ") || line.startsWith("largest ");
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void nodesThatCountAnswerWithAllThatWasAdded(Path release) throws Exception {
        Archive.unpack(release.resolve(MakeRelease.STREAM_COUNT), folder);
        try (var host = MakeRelease.counters(folder)) {
            var client = host.client(StreamCountNode.Msg.class);
            for (int times = MakeRelease.ADDS; times < MakeRelease.ADDS + 3; times++) {
                for (int key = 0; key < MakeRelease.KEYS; key++) {
                    for (var node : host.nodeIds()) {
                        assertThat(MakeRelease.ask(client, node, new StreamCountNode.Msg.Total("key " + key)))
                                .as("key %s at %s", key, node)
                                .isEqualTo(new StreamCountNode.Msg.TotalOk((long) times * key));
                    }
                }
                MakeRelease.add(client, times + 1);
            }
            assertThat(host.failures()).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithKv")
    void kvClusterServesItsKeysAndKeepsTheMemberThatJoined(Path release) throws Exception {
        Archive.unpack(release.resolve(MakeRelease.KV), folder);
        try (var cluster = new KvCluster(folder)) {
            // Without n0 there is a majority only if n2, which joined later, is still a member.
            cluster.start("n1", System.getProperty("java.class.path"));
            cluster.start("n2", System.getProperty("java.class.path"));
            cluster.insist("n2", KvCluster.put("new", "value"));
            for (var node : List.of("n1", "n2")) {
                assertThat(cluster.hasSnapshot(node))
                        .as("%s has a snapshot", node)
                        .isTrue();
                assertThat(cluster.members(node)).isEqualTo(KvCluster.STORED);
                for (int key = 0; key < MakeRelease.KV_KEYS; key++) {
                    assertThat(cluster.get(node, "stored " + key)).isEqualTo("välue " + key);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithReplicas")
    void replicasKeepTheirStateSessionsTimersAndEvents(Path release) throws Exception {
        StoredReplicas.verify(Archive.unpack(release.resolve(StoredReplicas.ARCHIVE), folder));
    }

    static Stream<Path> releasesWithReplicas() throws Exception {
        return Archive.releases().stream().filter(release -> Files.exists(release.resolve(StoredReplicas.ARCHIVE)));
    }

    static Stream<Path> releasesWithKv() throws Exception {
        return Archive.releases().stream().filter(release -> Files.exists(release.resolve(MakeRelease.KV)));
    }
}
