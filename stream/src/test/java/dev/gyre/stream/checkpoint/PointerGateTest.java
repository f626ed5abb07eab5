package dev.gyre.stream.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlEntry.AbortSnapshot;
import dev.gyre.stream.control.ControlEntry.BeginSnapshot;
import dev.gyre.stream.control.ControlEntry.CommitSnapshot;
import dev.gyre.stream.control.ControlEntry.StartGeneration;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.Operation;
import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.stream.snapshot.BucketSnapshots;
import dev.gyre.stream.snapshot.MemoryBuckets;
import dev.gyre.stream.snapshot.SnapshotLocation;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the races between a former and a current leader of one cluster, which seeds find only rarely, in a bucket and in a folder. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class PointerGateTest {
    private static final int GROUPS = 8;
    private static final List<Integer> WORKERS = List.of(0);

    private final boolean isInFolder;
    private final SnapshotLocation location;
    private final Leader former;
    private final Leader current;

    PointerGateTest(boolean isInFolder, @TempDir Path folder) {
        this.isInFolder = isInFolder;
        location = isInFolder ? SnapshotLocation.of(folder) : new MemoryBuckets(1).location("a");
        former = new Leader();
        current = new Leader();
    }

    private PointerStore pointers() {
        var store = new BucketSnapshots(location, Background.INLINE);
        return isInFolder ? new FolderPointers(store, () -> false) : PointerStore.in(store);
    }

    /** A node with its own replica of the log. */
    private final class Leader {
        final ControlState state = new ControlState(GROUPS);
        final PointerGate gate = new PointerGate(state, pointers(), () -> 0, () -> {}, reason -> {});

        Optional<ControlEntry> start() {
            var last = state.lastCommitted().map(snapshot -> snapshot.snapshot());
            var start = new StartGeneration(state.generation() + 1, WORKERS, last);
            return persist(() -> gate.admitStart(start, GROUPS, Optional.empty()));
        }

        Optional<ControlEntry> commit() {
            var begun = (Operation.Snapshot) state.operation().orElseThrow();
            var part = new SnapshotPart(0, "snapshot-" + begun.snapshot() + "-by-c-of-0-in-1-1", 1, 0, List.of());
            var commit = new CommitSnapshot(begun.snapshot(), state.generation(), List.of(part));
            return persist(() -> gate.admitCommit(commit, begun));
        }

        void begin() {
            apply(new BeginSnapshot(state.nextSnapshot(), state.generation(), state.version(), Optional.empty()));
        }

        void apply(ControlEntry entry) {
            assertThat(state.apply(entry)).noneMatch(Decision.Refused.class::isInstance);
        }

        /** Asks often enough for a conflict, a read and a write. */
        private static Optional<ControlEntry> persist(Supplier<Optional<ControlEntry>> attempt) {
            return Stream.generate(attempt).limit(6).flatMap(Optional::stream).findFirst();
        }
    }

    /** Leaves both nodes in generation 1, with snapshot 1 committed and snapshot 2 in progress. */
    @BeforeEach
    void startJob() {
        for (var node : List.of(former, current)) {
            node.state.apply(new ControlEntry.NameCluster("c"));
            node.apply(new ControlEntry.RegisterWorker(0, 1));
        }
        everywhere(former.start().orElseThrow());
        former.begin();
        current.begin();
        everywhere(former.commit().orElseThrow());
        former.begin();
        current.begin();
    }

    private void everywhere(ControlEntry entry) {
        former.apply(entry);
        current.apply(entry);
    }

    private Pointer pointer() {
        return pointers().read("c").outcome().orThrow().pointer().orElseThrow();
    }

    @Test
    void pointerOfVersionOneIsReadAndAnUnknownVersionIsRefused() {
        var stored = """
                {"type":"pointer","version":1,"revision":2,"cluster":"c","takingOver":false,"generation":1,
                 "abortedUpTo":0,"groups":8,"snapshot":{"snapshot":1,"generation":1,"version":1,"finished":[],
                 "finishedSources":[],"parts":[
                  {"worker":0,"object":"snapshot-1-by-c-of-0-in-1-1","bytes":1,"checksum":0,"older":[]}]}}
                """;
        var other = new MemoryBuckets(1).location("b");
        var bucket = other.open();
        bucket.put(Pointer.NAME, List.of(UTF_8.encode(stored)));
        assertThat(Pointer.read(bucket, other).pointer()).contains(pointer());

        bucket.put(Pointer.NAME, List.of(UTF_8.encode(stored.replaceFirst("1", "2"))));
        assertThatThrownBy(() -> Pointer.read(bucket, other)).hasMessageContaining("has version 2");
    }

    @Test
    void recordedSnapshotIsAbortedInTheLogBeforeThePointerIsSetBack() {
        assertThat(former.commit()).containsInstanceOf(CommitSnapshot.class); // its proposal is delayed

        var first = current.start();
        assertThat(first).containsInstanceOf(AbortSnapshot.class);
        assertThat(pointer().snapshotId()).isEqualTo(2);

        current.apply(first.orElseThrow());
        assertThat(current.start()).containsInstanceOf(StartGeneration.class);
        assertThat(pointer().snapshotId()).isEqualTo(1);
    }

    @Test
    void recordedGenerationRulesOutTheSnapshotsOfThePreviousOne() {
        var start = current.start();
        assertThat(start).containsInstanceOf(StartGeneration.class);

        assertThat(former.commit()).isEqualTo(start);
        assertThat(pointer().snapshotId()).isEqualTo(1);
    }

    @Test
    void formerLeaderCannotSetThePointerBack() {
        current.apply(current.commit().orElseThrow());
        current.begin();
        current.apply(current.commit().orElseThrow());

        assertThat(former.commit()).isEmpty();
        var restarted = new Leader();
        restarted.state.restore(former.state.encode());
        assertThat(restarted.start()).isEmpty();
        assertThat(restarted.gate.trouble().orElseThrow()).contains("snapshot 3", "restored from a backup");
        assertThat(pointer().snapshotId()).isEqualTo(3);
    }

    @Test
    void formerLeaderCannotRecordASnapshotThatHasBeenSwept() {
        for (int i = 0; i < 10; i++) {
            current.apply(new AbortSnapshot(current.state.nextSnapshot() - 1, 1, "a worker cannot write"));
            current.gate.ruleOutAborted();
            current.begin();
        }

        assertThat(former.commit()).isEmpty();
        assertThat(pointer().snapshotId()).isEqualTo(1);
        assertThat(current.commit()).containsInstanceOf(CommitSnapshot.class);
    }

    @Test
    void pointerRulesOutOnlyAbortedSnapshotsThatItDoesNotName() {
        var named = new CommittedSnapshot(5, 1, 1, List.of(), List.of(), List.of());
        var atFive = new Pointer(
                Pointer.VERSION,
                1,
                "a",
                Optional.empty(),
                false,
                1,
                8,
                16,
                Optional.empty(),
                Optional.of(named),
                Optional.empty());

        assertThat(List.of(atFive.rulesOut(2, 4), atFive.rulesOut(6, 8))).containsOnly(true);
        assertThat(List.of(atFive.rulesOut(2, 5), atFive.rulesOut(5, 6), atFive.rulesOut(6, 9)))
                .containsOnly(false);
    }
}
