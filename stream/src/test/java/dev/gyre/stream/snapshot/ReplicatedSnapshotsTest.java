package dev.gyre.stream.snapshot;

import static dev.gyre.stream.snapshot.SnapshotStoreTest.content;
import static dev.gyre.stream.snapshot.SnapshotStoreTest.error;
import static dev.gyre.stream.snapshot.SnapshotStoreTest.random;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.stream.snapshot.ReplicatedSnapshots.Settings;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the replicated store in scripted scenarios. {@link StoreRun} tests it under random faults. */
class ReplicatedSnapshotsTest {
    /** Settings that split objects into many small chunks. */
    static final Settings SMALL = new Settings(400_000, 3000, 3, Duration.ofSeconds(1));

    private static final Duration TWO_SWEEPS = Duration.ofSeconds(5);

    private final SimulatedLoop loop = new SimulatedLoop(4, SMALL);
    private final SnapshotStore store = loop.store("n3");

    private void put(String name, int size) {
        loop.await(store.put(name, content(random(size)))).orThrow();
    }

    @Test
    void everyNodeHasWhatOneHasPut() {
        put("a", 10_000);
        for (var node : List.of("n0", "n1", "n2", "n3")) {
            assertThat(loop.await(loop.store(node).read("a", 0, 10_000)).orThrow())
                    .isEqualTo(random(10_000));
        }
    }

    @Test
    void objectBeyondTheLimitIsRefusedWithAdvice() {
        put("a", 300_000);
        var error = error(loop.await(store.put("b", content(random(100_000)))));
        assertThat(error.code()).isEqualTo(ErrorCode.TEMPORARILY_UNAVAILABLE);
        assertThat(error.text())
                .isEqualTo("replicated snapshots take 306656 bytes, 0 of them in unfinished uploads, and"
                        + " the 102432 bytes of b would exceed the limit of 400000; raise maxBytes of"
                        + " ReplicatedSnapshots.Settings to 2 to 3 times the" + " size of the state, or keep snapshots"
                        + " in a folder that all nodes share (JobSettings.withSnapshots)");
        loop.await(store.delete("a")).orThrow();
        put("b", 100_000);
        assertThat(loop.host("n3").table().counted()).isEqualTo(102_432);
    }

    @Test
    void emptyObjectsCountToo() {
        var small = new SimulatedLoop(1, SMALL.maxBytes(600));
        var objects = small.store("n0");
        small.await(objects.put("a", List.of())).orThrow();
        small.await(objects.put("b", List.of())).orThrow();
        assertThat(error(small.await(objects.put("c", List.of()))).code()).isEqualTo(ErrorCode.TEMPORARILY_UNAVAILABLE);
    }

    @Test
    void exactlyOneOfTwoPutsOfANameSucceeds() {
        var first = store.put("a", content(random(50_000)));
        var second = loop.store("n0").put("a", content(random(50_001)));
        boolean isFirst = loop.await(first) instanceof Outcome.Ok;
        assertThat(loop.await(second) instanceof Outcome.Ok).isNotEqualTo(isFirst);
        assertThat(loop.await(store.hasByteAt("a", 50_000)).orThrow()).isNotEqualTo(isFirst);
        loop.pass(Duration.ofSeconds(1));
        assertThat(loop.host("n0").table().open()).isEmpty();
    }

    @Test
    void leaderAbortsTheUploadOfACrashedNode() {
        store.put("a", content(random(300_000)));
        loop.pass(Duration.ofMillis(30));
        loop.node("n3").crash();
        loop.pass(Duration.ofMillis(100));
        var left = loop.host("n0").table().open();
        assertThat(left).hasSize(1);
        assertThat(loop.await(loop.store("n0").list()).orThrow()).isEmpty();
        loop.pass(TWO_SWEEPS);
        assertThat(left).isEmpty();
        assertThat(loop.host("n0").table().counted()).isZero();
    }

    @Test
    @EveryCommit
    void aPutThatTakesLongerThanSweepsIsNotDropped() {
        var patient = new SimulatedLoop(3, new Settings(400_000, 100, 1, Duration.ofMillis(200)));
        var objects = patient.store("n2");
        assertThat(patient.await(objects.put("a", content(random(100_000))))
                        .orThrow()
                        .size())
                .isEqualTo(100_000);
    }

    @Test
    @EveryCommit
    void acknowledgedObjectSurvivesAnAbortThatFollowsItsSeal() {
        var cluster = new SimulatedLoop(4, new Settings(400_000, 100, 1, Duration.ofMillis(200)));
        var voters = List.of(cluster.node("n0"), cluster.node("n1"), cluster.node("n2"));
        var put = cluster.store("n3").put("a", content(random(300)));
        cluster.runUntil(() -> cluster.host("n3").table().open().stream().anyMatch(ChunkedSnapshotObject::isWhole));

        // The seal stays uncommitted for two sweeps of the leader, while the uploader's timeout does not expire.
        cluster.node("n3").skew(Duration.ZERO, 0.01);
        voters.forEach(voter -> voter.hangDisk(true));
        cluster.pass(Duration.ofMillis(850));
        assertThat(put.isDone()).isFalse();
        voters.forEach(voter -> voter.hangDisk(false));

        cluster.await(put).orThrow();
        cluster.pass(TWO_SWEEPS);
        assertThat(cluster.await(cluster.store("n0").read("a", 0, 300)).orThrow())
                .isEqualTo(random(300));
    }

    @Test
    void uploadWithAnUnknownOutcomeIsRemoved() {
        put("before", 10);
        var put = store.put("a", content(random(2_000)));
        for (var node : List.of("n0", "n1", "n2")) {
            loop.network().cut("test", node, "n3"); // it can send, but not receive
        }
        assertThat(loop.await(put)).isInstanceOf(Outcome.Unknown.class);
        loop.network().heal();
        loop.pass(TWO_SWEEPS);
        assertThat(loop.await(store.list()).orThrow()).containsExactly("before");
        assertThat(loop.host("n3").table().open()).isEmpty();
    }

    @Test
    @EveryCommit
    void restartedNodeRestoresItsObjectsWithoutRetainingDeletedOnes() {
        for (int i = 0; i < 60; i++) {
            put("object-" + i, 20_000 + i);
            if (i >= 5) {
                loop.await(store.delete("object-" + (i - 5))).orThrow();
            }
        }
        loop.node("n3").crash();
        loop.node("n3").start();
        assertThat(loop.await(loop.store("n3").list()).orThrow()).hasSize(5);
        assertThat(loop.await(loop.store("n3").read("object-57", 0, 20_057)).orThrow())
                .isEqualTo(random(20_057));
        for (var object : loop.host("n3").table().sealed()) {
            for (var piece : object.chunks()) {
                assertThat(Objects.requireNonNull(piece).array().length).isLessThan(SMALL.chunkBytes() + 100);
            }
        }
    }

    @Test
    void withoutAQuorumNothingIsStoredAndNothingRead() {
        put("a", 10);
        loop.node("n0").crash();
        loop.node("n1").crash();
        assertThat(loop.await(store.put("b", content(random(10))))).isNotInstanceOf(Outcome.Ok.class);
        assertThat(error(loop.await(store.read("a", 0, 10))).code()).isEqualTo(ErrorCode.TEMPORARILY_UNAVAILABLE);
        loop.node("n0").start();
        loop.pass(TWO_SWEEPS);
        assertThat(loop.await(store.read("a", 0, 10)).orThrow()).isEqualTo(random(10));
    }

    @Test
    void settingsThatCannotWorkAreRefused() {
        var patience = Duration.ofSeconds(1);
        assertThatThrownBy(() -> new Settings(0, 1, 1, patience))
                .hasMessageContaining("maxBytes must be from 1 to 1073741824");
        assertThatThrownBy(() -> new Settings((1L << 30) + 1, 1, 1, patience)).hasMessageContaining("were 1073741825");
        assertThatThrownBy(() -> new Settings(1, 0, 1, patience)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Settings(1, (256 << 10) + 1, 1, patience))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Settings(1, 1, 0, patience)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Settings(1, 1, 1, Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
    }
}
