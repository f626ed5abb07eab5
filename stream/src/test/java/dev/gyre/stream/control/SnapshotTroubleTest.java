package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.control.ControlInput.ProposalOutcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that failing snapshots are reported, and that old ones are retired to make room. */
class SnapshotTroubleTest {
    private static final ControlSettings SETTINGS = new ControlSettings(
            1,
            Duration.ofSeconds(50),
            Duration.ofSeconds(10),
            Optional.of(Duration.ofSeconds(1)),
            Duration.ofSeconds(30),
            Duration.ofSeconds(10),
            Duration.ofSeconds(1),
            3);

    private final ControlState state = new ControlState(8);
    private final Coordinator coordinator = new Coordinator(state, SETTINGS, Optional.empty());
    private final List<String> log = new ArrayList<>();
    private long nowSeconds;

    private void step(ControlInput input) {
        var output = coordinator.step(input, Duration.ofSeconds(nowSeconds).toNanos());
        log.addAll(output.notices());
        output.propose().ifPresent(entry -> {
            state.apply(entry);
            step(new ControlInput.StateChanged());
            step(new ControlInput.ProposalEnded(ProposalOutcome.COMMITTED));
        });
    }

    private void report(Report report) {
        step(new ControlInput.Reported(1, report));
    }

    /** Begins the next snapshot unless one is in progress, and returns its id. */
    private long begun() {
        for (int i = 0; i < 3 && state.operation().isEmpty(); i++) {
            nowSeconds++;
            step(new ControlInput.Tick());
        }
        assertThat(state.operation()).isPresent();
        return state.nextSnapshot() - 1;
    }

    private void works() {
        long id = begun();
        report(new Report.SnapshotTaken(state.generation(), id, new SnapshotPart(1, "part-" + id, 10, 0, List.of())));
    }

    private void fails(String reason) {
        report(new Report.SnapshotFailed(state.generation(), begun(), reason));
    }

    private List<String> notices() {
        var output = coordinator.step(new ControlInput.Requested(new Request.Status("s")), nowSeconds * 1_000_000_000L);
        return ((Answer.Standing) output.answers().getFirst()).notices();
    }

    @BeforeEach
    void run() {
        step(new ControlInput.Leads());
        step(new ControlInput.ReadDone());
        state.apply(new ControlEntry.AdmitWorker(1, 1, Coordinating.PROGRAM));
        step(new ControlInput.StateChanged());
        report(new Report.Ready(1));
        report(new Report.PartitionsListed(1, "in", List.of("a"), true));
    }

    @Test
    void reasonIsToldOnceAndThatItIsOver() {
        works();
        assertThat(notices()).isEmpty();
        fails("part-2 cannot be written: the disk is full");
        fails("part-3 cannot be written: the disk is full");
        assertThat(log).hasSize(1);
        assertThat(log.getFirst())
                .isEqualTo("snapshots have been failing since snapshot 2 (failed: 1):"
                        + " worker 1: part-2 cannot be written: the" + " disk is full. The job keeps running, but a"
                        + " failure would restart it from snapshot 1;"
                        + " snapshots are retried automatically [snapshots-failing]");
        assertThat(notices()).singleElement().asString().contains("since snapshot 2 (failed: 2)", "part-3");
        fails("the folder is gone");
        assertThat(log).hasSize(2);
        works();
        assertThat(log).hasSize(3).last().isEqualTo("snapshots work again: 5 is committed");
        assertThat(notices()).isEmpty();
    }

    @Test
    void stoppedJobDoesNotClaimToKeepRunning() {
        works();
        fails("the disk is full");
        report(new Report.Failed(state.generation(), "the rows have changed their type", Optional.of(true)));
        nowSeconds++;
        step(new ControlInput.Tick());

        assertThat(state.stoppedBy()).isPresent();
        assertThat(notices()).anyMatch(notice -> notice.endsWith("the disk is full"));
        assertThat(notices()).noneMatch(notice -> notice.contains("keeps running"));
    }

    @Test
    void jobAtItsEndSaysWhatItWaitsFor() {
        report(new Report.PartitionFinished(1, "in", "a"));
        report(new Report.Ended(1, 1));
        fails("the disk is full");
        assertThat(notices()).singleElement().asString().contains("complete with the first snapshot that succeeds");
        works();
        report(new Report.Shown(1, state.nextSnapshot() - 1));
        assertThat(state.phase()).isEqualTo(JobPhase.COMPLETE);
    }

    @Test
    void olderOnesAreLetGoBeforeTheNextIsTriedAndNeverTheLast() {
        works();
        works();
        works();
        assertThat(state.committed()).hasSize(3);
        fails("no room");
        assertThat(state.committed().stream().map(CommittedSnapshot::snapshot)).containsExactly(3L);
        fails("no room");
        assertThat(state.committed()).hasSize(1);
        works();
        works();
        step(new ControlInput.Tick());
        assertThat(state.committed()).hasSize(1);
    }

    @Test
    void troubleIsKeptWithTheStateAndNotMissedInOldOnes() {
        fails("the disk is full");
        var bytes = state.encode();
        var copy = new ControlState(8);
        copy.restore(bytes);
        assertThat(copy.snapshotNotice()).isPresent().isEqualTo(state.snapshotNotice());
        var text = new String(bytes, StandardCharsets.UTF_8);
        var old = text.replaceAll(",\"trouble\":\\{[^}]*}", "");
        assertThat(old).isNotEqualTo(text);
        copy.restore(old.getBytes(StandardCharsets.UTF_8));
        assertThat(copy.snapshotNotice()).isEmpty();
        assertThat(copy.phase()).isEqualTo(JobPhase.RUNNING);
    }
}
