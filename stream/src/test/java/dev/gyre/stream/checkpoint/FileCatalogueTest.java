package dev.gyre.stream.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.control.ClusterIdentity;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.stream.snapshot.Bucket;
import dev.gyre.stream.snapshot.BucketSnapshots;
import dev.gyre.stream.snapshot.MemoryBuckets;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.testsupport.CapturedLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the sweeps of a job that has committed snapshot 2 and aborted snapshots 1 and 3. */
@Isolated
class FileCatalogueTest {
    private static final String CLUSTER = "00000000000000a1";
    private static final String OF_ANOTHER_CLUSTER = new ClusterIdentity("00000000000000b2", 0).objectName(1, 1, 1, 1);

    private final SnapshotStore memory = new MemorySnapshots().store(Runnable::run);
    private final SnapshotStore store = mock(SnapshotStore.class, delegatesTo(memory));

    private final ControlState state = new ControlState(8);
    private long nowSeconds;
    private final FileCatalogue catalogue = new FileCatalogue(
            state,
            () -> store,
            () -> store,
            cluster -> false,
            () -> Duration.ofSeconds(nowSeconds).toNanos(),
            damage -> {});

    private static String object(long snapshot) {
        return new ClusterIdentity(CLUSTER, 0).objectName(snapshot, 1, 1, 1);
    }

    private static <T> Promise<T> unavailable() {
        return Promise.of(new Outcome.Failed<>(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "there is no leader")));
    }

    @BeforeEach
    void runTheJob() {
        doReturn(true).when(store).isOfOneJob();
        List.of(
                        new ControlEntry.NameCluster(CLUSTER),
                        new ControlEntry.RegisterWorker(1, 1),
                        new ControlEntry.StartGeneration(1, List.of(1), Optional.empty()),
                        new ControlEntry.PartitionsFound("in", List.of(), true),
                        new ControlEntry.BeginSnapshot(1, 1, 1, Optional.empty()),
                        new ControlEntry.AbortSnapshot(1, 1, "it took too long"),
                        new ControlEntry.BeginSnapshot(2, 1, 1, Optional.empty()),
                        new ControlEntry.CommitSnapshot(2, 1, List.of(new SnapshotPart(1, object(2), 1, 0, List.of()))),
                        new ControlEntry.BeginSnapshot(3, 1, 1, Optional.empty()),
                        new ControlEntry.AbortSnapshot(3, 1, "it took too long"))
                .forEach(state::apply);
        for (var name : List.of(object(1), object(2), object(3), OF_ANOTHER_CLUSTER)) {
            memory.put(name, List.of(ByteBuffer.allocate(1))).outcome().orThrow();
        }
    }

    private void complete() {
        state.apply(new ControlEntry.Complete(1, 2));
        assertThat(state.phase()).isEqualTo(JobPhase.COMPLETE);
    }

    private void waitSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowSeconds++;
            catalogue.tick(true);
        }
    }

    private List<String> objects() {
        return memory.list().outcome().orThrow();
    }

    @Test
    void completeJobDeletesItsOrphansOnce() {
        complete();
        waitSeconds(600);

        assertThat(objects()).containsExactlyInAnyOrder(object(2), OF_ANOTHER_CLUSTER);
        verify(store, times(1)).list();
    }

    @Test
    void sweepIsRepeatedAfterAFailedListingAndAfterAFailedDeletion() {
        doReturn(unavailable()).doAnswer(delegatesTo(memory)).when(store).list();
        doReturn(unavailable()).doAnswer(delegatesTo(memory)).when(store).delete(any());

        complete();
        waitSeconds(60);

        assertThat(objects()).containsExactlyInAnyOrder(object(2), OF_ANOTHER_CLUSTER);
        verify(store, times(3)).list();
    }

    @Test
    void storeThatKeepsFailingIsAskedLessAndLessOften() {
        doReturn(unavailable()).when(store).list();

        complete();
        waitSeconds(3600);

        verify(store, times(10)).list();
    }

    @Test
    void sweepEndsWithinAnHourOfALongOutage() {
        doReturn(unavailable()).when(store).list();
        complete();
        waitSeconds(5 * 3600);

        doAnswer(delegatesTo(memory)).when(store).list();
        waitSeconds(3600);

        assertThat(objects()).containsExactlyInAnyOrder(object(2), OF_ANOTHER_CLUSTER);
    }

    private List<String> warningsWithinSeconds(int seconds) {
        return CapturedLog.during(() -> waitSeconds(seconds)).linesWith("has not finished");
    }

    @Test
    void hungListingIsReportedUntilItEnds() {
        var listing = new Promise<List<String>>();
        doReturn(listing).when(store).list();
        complete();

        assertThat(warningsWithinSeconds(60)).isEmpty();
        assertThat(warningsWithinSeconds(600))
                .map(line -> line.replaceAll(".* after (\\d+ s)\\. Check .*", "$1"))
                .containsExactly("60 s", "120 s", "240 s", "480 s");

        listing.complete(memory.list().outcome());

        assertThat(warningsWithinSeconds(3600)).isEmpty();
        assertThat(objects()).containsExactlyInAnyOrder(object(2), OF_ANOTHER_CLUSTER);
        verify(store, times(1)).list();
    }

    @Test
    void hungDeletionIsReportedAndRepeatedIfItFails() {
        var deletion = new Promise<SnapshotStore.Deleted>();
        doReturn(deletion).doAnswer(delegatesTo(memory)).when(store).delete(any());
        complete();
        assertThat(warningsWithinSeconds(100)).hasSize(1);

        deletion.complete(new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, "the file server does not answer")));

        assertThat(warningsWithinSeconds(3600)).isEmpty();
        assertThat(objects()).containsExactlyInAnyOrder(object(2), OF_ANOTHER_CLUSTER);
    }

    @Test
    void objectsOfAJobThatWasResumedElsewhereAreSpared() {
        complete();
        memory.put(object(4), List.of(ByteBuffer.allocate(1))).outcome().orThrow();

        waitSeconds(60);

        assertThat(objects()).containsExactlyInAnyOrder(object(2), object(4), OF_ANOTHER_CLUSTER);
    }

    @Test
    void filesOfAbortedSnapshotsStayUntilTheirGenerationEnds() {
        var file = ClusterIdentity.fileName(ClusterIdentity.withFiles(object(3)), "000007.sst");
        memory.put(file, List.of(ByteBuffer.allocate(1))).outcome().orThrow();
        waitSeconds(1);
        assertThat(objects()).containsExactlyInAnyOrder(object(2), file, OF_ANOTHER_CLUSTER);

        state.apply(new ControlEntry.StartGeneration(2, List.of(1), Optional.of(2L)))
                .forEach(decision -> catalogue.apply(decision, 1));
        waitSeconds(3);
        assertThat(objects()).containsExactlyInAnyOrder(object(2), OF_ANOTHER_CLUSTER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newLeaderAbortsTheObsoleteUploadsOfACrashedNode(boolean isInFolder, @TempDir Path folder) {
        var location = isInFolder ? SnapshotLocation.of(folder) : new MemoryBuckets(1).location("a");
        var crashed = new BucketSnapshots(location, Background.INLINE).bucket();
        crashed.put(object(2), List.of(ByteBuffer.allocate(1)));
        List.of(object(1), object(4)).forEach(crashed::beginUpload);
        state.apply(new ControlEntry.BeginSnapshot(4, 1, 1, Optional.empty()));
        var own = new BucketSnapshots(location, Background.INLINE);

        new FileCatalogue(state, () -> own, () -> own, cluster -> false, () -> 0, damage -> {}).tick(true);

        assertThat(own.bucket().uploads()).map(Bucket.Upload::name).containsExactly(object(4));
    }

    @Test
    void idleClusterSparesTheObjectsOfItsSuccessor() {
        var bucket = new BucketSnapshots(new MemoryBuckets(1).location("a"), Background.INLINE);
        var ofSuccessor = new ClusterIdentity("c3", 0).objectName(3, 1, 2, 1);
        List.of(object(2), OF_ANOTHER_CLUSTER, ofSuccessor)
                .forEach(name -> bucket.put(name, List.of(ByteBuffer.allocate(1)))
                        .outcome()
                        .orThrow());
        state.apply(new ControlEntry.BeginSnapshot(4, 1, 1, Optional.empty()));
        state.apply(new ControlEntry.CommitSnapshot(
                4, 1, state.lastCommitted().orElseThrow().parts()));

        new FileCatalogue(state, () -> bucket, () -> bucket, cluster -> false, () -> 0, damage -> {}).tick(true);

        assertThat(bucket.list().outcome().orThrow()).containsExactly(object(2), ofSuccessor);
    }
}
