package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Problem;
import dev.gyre.stream.control.ControlInput.ProposalOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CoordinatorTest extends Coordinating {
    @Test
    void nodeThatDoesNotLeadProposesNothingAndSendsUsersElsewhere() {
        alive(1, 2, 3);
        ask(new Request.SnapshotNow("s"));
        assertThat(proposed).isEmpty();
        assertThat(answers).containsExactly(new Answer.Elsewhere("s"));
    }

    @Test
    void leaderDecidesNothingBeforeItHasReadWhatWasCommitted() {
        assertThat(step(new ControlInput.Leads()).read()).isTrue();
        alive(1, 2);
        assertThat(proposed).isEmpty();
        assertThat(step(new ControlInput.ReadFailed()).read()).isFalse();
        assertThat(step(new ControlInput.Tick()).read()).isTrue();
        var output = step(new ControlInput.ReadDone());
        assertThat(proposed).isNotEmpty();
        assertThat(output.solicit()).isPresent();
    }

    @Test
    void readOfAnEarlierLeadershipDoesNotCount() {
        step(new ControlInput.Leads());
        step(new ControlInput.Follows());
        assertThat(step(new ControlInput.Leads()).read()).isFalse();
        alive(1, 2);
        assertThat(step(new ControlInput.ReadDone()).read()).isTrue();
        assertThat(proposed).isEmpty();
    }

    @Test
    void jobWaitsForItsWorkersToBegin() {
        lead();
        alive(1);
        assertThat(state.generation()).isZero();
        alive(7);
        assertThat(state.workers()).containsExactly(1, 7);
    }

    @Test
    void silentWorkerIsLostAndTheOthersGoOn() {
        run();
        waitSeconds(6, 1);
        assertThat(proposed)
                .containsExactly(
                        new ControlEntry.WorkerLost(2, 1),
                        new ControlEntry.StartGeneration(2, List.of(1), Optional.empty()));
    }

    @Test
    void workerThatIsStartingMayBeSilentForFourTimeouts() {
        run();
        alive(3);
        waitSeconds(6, 1, 3);

        waitSeconds(18, 1);
        assertThat(state.workers()).containsExactly(1, 3);
        waitSeconds(3, 1);
        assertThat(state.workers()).containsExactly(1);
    }

    @Test
    void spareWorkerTakesThePlaceOfOneThatIsLost() {
        run();
        alive(3);
        waitSeconds(6, 1, 3);
        assertThat(state.workers()).containsExactly(1, 3);
    }

    @Test
    void leaderThatStoodStillLosesNobodyForIt() {
        run();
        nowSeconds += 100;
        step(new ControlInput.Tick());
        assertThat(proposed).isEmpty();
    }

    @Test
    void snapshotIsCommittedWhenAllPartsAreThere() {
        run();
        ask(new Request.SnapshotNow("s"));
        taken(1, 1);
        assertThat(state.lastCommitted()).isEmpty();
        taken(1, 1, 2);
        assertThat(state.lastCommitted()).isPresent();
        assertThat(answers).containsExactly(new Answer.Done("s", "snapshot 1"));
        ask(new Request.SnapshotNow("s"));
        assertThat(answers).hasSize(2).containsOnly(new Answer.Done("s", "snapshot 1"));
    }

    @Test
    void partsOfAnotherSnapshotOrGenerationDoNotCount() {
        run();
        ask(new Request.SnapshotNow("s"));
        taken(7, 1, 2);
        report(1, new Report.SnapshotTaken(9, 1, new SnapshotPart(1, "x", 1, 1, List.of())));
        report(2, new Report.SnapshotTaken(1, 1, new SnapshotPart(1, "x", 1, 1, List.of())));
        assertThat(state.operation()).isPresent();
    }

    @Test
    void snapshotThatFailsOrTakesTooLongIsAborted() {
        run();
        ask(new Request.SnapshotNow("fails"));
        report(2, new Report.SnapshotFailed(1, 1, "disk full"));
        assertThat(answers).containsExactly(new Answer.Failed("fails", "worker 2: disk full"));
        ask(new Request.SnapshotNow("late"));
        waitSeconds(31, 1, 2);
        assertThat(answers.getLast()).isEqualTo(new Answer.Failed("late", "it took longer than PT30S"));
    }

    @Test
    void snapshotTimesOutOnlyAfterItHasStoppedAdvancing() {
        run();
        ask(new Request.SnapshotNow("slow"));
        for (int i = 0; i < 5; i++) {
            waitSeconds(20, 1, 2);
            observe(1, new Observation.SnapshotWanted(1, 1, false));
        }
        assertThat(answers).isEmpty();
        waitSeconds(31, 1, 2);
        assertThat(codes()).containsExactly(JobProblem.SNAPSHOT_ABORTED.id());
    }

    @Test
    void snapshotFollowsACommittedRescale() {
        run();
        alive(3);
        ask(new Request.RescaleTo("grow", 3));
        for (int worker : List.of(1, 2, 3)) {
            report(worker, new Report.RescaleDone(1, 2));
        }
        assertThat(answers).containsExactly(new Answer.Done("grow", "runs on workers [1, 2, 3]"));
        assertThat(proposed.getLast()).isEqualTo(new ControlEntry.BeginSnapshot(1, 1, 2, Optional.empty()));
    }

    @Test
    void rescaleThatTakesLongIsReportedAndGoesOn() {
        run();
        alive(3);
        ask(new Request.RescaleOnto("move", List.of(3)));
        waitSeconds(20, 1, 2, 3);
        assertThat(notices).hasSize(1).first().asString().contains(JobProblem.RESCALE_SLOW.id(), "PT10S");
        assertThat(state.operation()).isPresent();
        ask(new Request.CancelRescale("enough"));
        assertThat(answers)
                .contains(
                        new Answer.Failed("move", "cancelled by a user"),
                        new Answer.Done("enough", "cancelled the rescale to version 2"));
        assertThat(codes()).containsExactly(JobProblem.RESCALE_ABORTED.id());
        assertThat(state.generation()).isEqualTo(2);
    }

    @Test
    void requestsThatMakeNoSenseAreRefusedWithTheReason() {
        run();
        ask(new Request.RescaleTo("none", 0));
        ask(new Request.RescaleTo("more", 3));
        ask(new Request.RescaleTo("many", 9));
        ask(new Request.RescaleOnto("empty", List.of()));
        ask(new Request.RescaleOnto("who", List.of(1, 5)));
        ask(new Request.Resume("up"));
        ask(new Request.CancelRescale("what"));
        assertThat(answers)
                .containsExactly(
                        new Answer.Refused("none", "a job needs at least 1 worker, and cannot run on 0"),
                        new Answer.Refused("more", "cannot rescale to 3 workers, because only 2 are available"),
                        new Answer.Refused("many", "a job runs on 1 to 8 workers, not on 9"),
                        new Answer.Refused("empty", "a job needs at least one worker"),
                        new Answer.Refused("who", "worker 5 is unknown"),
                        new Answer.Refused("up", "the job is neither suspended nor complete"),
                        new Answer.Refused("what", "no rescale is under way"));
        assertThat(codes())
                .containsExactly(
                        JobProblem.INVALID_WORKER_COUNT.id(),
                        JobProblem.TOO_FEW_WORKERS.id(),
                        JobProblem.INVALID_WORKER_COUNT.id(),
                        JobProblem.INVALID_WORKER_COUNT.id(),
                        JobProblem.WORKER_UNAVAILABLE.id(),
                        JobProblem.JOB_NOT_STOPPED.id(),
                        JobProblem.NO_RESCALE_IN_PROGRESS.id());
        assertThat(proposed).hasSize(7).allMatch(ControlEntry.Settle.class::isInstance);
    }

    @Test
    void refusalIsToldOnlyWhenNothingOfTheRequestCanComeAnyMore() {
        run();
        commits = false;
        ask(new Request.Resume("up"));
        assertThat(answers).isEmpty();
        state.apply(proposed.getFirst());
        step(new ControlInput.StateChanged());
        assertThat(answers).singleElement().isInstanceOf(Answer.Refused.class);
        state.apply(new ControlEntry.Suspend(1, 1, 1, "stop"));
        state.apply(new ControlEntry.CommitSnapshot(
                1, 1, List.of(new SnapshotPart(1, "a", 1, 1, List.of()), new SnapshotPart(2, "b", 1, 1, List.of()))));
        assertThat(state.phase()).isEqualTo(JobPhase.SUSPENDED);
        state.apply(new ControlEntry.Resume("up")); // a delayed entry of an earlier leader
        assertThat(state.phase()).isEqualTo(JobPhase.SUSPENDED);
    }

    @Test
    void jobThatBeginsTogetherLosesWhoIsGoneAndWaitsForTheOthers() {
        run();
        alive(3);
        var next = new Coordinator(state, SETTINGS, Optional.of(new Together(3, Optional.of(1))));
        var entries = new ArrayList<ControlEntry>();
        next.step(new ControlInput.Leads(), 1);
        for (var input : List.<Supplier<ControlOutput>>of(
                () -> next.step(new ControlInput.ReadDone(), 1),
                () -> next.observe(1, new Observation.Joining(2, PROGRAM), 1),
                () -> next.observe(2, new Observation.Joining(2, PROGRAM), 1),
                () -> next.step(new ControlInput.Tick(), 1))) {
            var proposes = input.get().propose();
            while (proposes.isPresent()) {
                entries.add(proposes.get());
                state.apply(proposes.get());
                proposes = next.step(new ControlInput.ProposalEnded(ProposalOutcome.COMMITTED), 1)
                        .propose();
            }
        }
        assertThat(entries)
                .containsExactly(
                        new ControlEntry.WorkerLost(3, 1),
                        new ControlEntry.AdmitWorker(1, 2, PROGRAM),
                        new ControlEntry.AdmitWorker(2, 2, PROGRAM),
                        new ControlEntry.StartGeneration(2, List.of(1), Optional.empty()));
    }

    @Test
    void heartbeatWithoutAProgramRegistersNoWorker() {
        run();
        report(3, new Report.Alive(3, 1));
        report(1, new Report.Alive(1, 2));
        assertThat(proposed).isEmpty();
        alive(3);
        assertThat(proposed).containsExactly(new ControlEntry.AdmitWorker(3, 1, PROGRAM));
    }

    @Test
    void rescaleToTheWorkersOfNowIsDoneAtOnce() {
        run();
        ask(new Request.RescaleTo("same", 2));
        assertThat(answers).containsExactly(new Answer.Done("same", "runs on workers [1, 2] already"));
    }

    @Test
    void tooManyWaitingRequestsAreRefused() {
        run();
        for (int i = 0; i <= 65; i++) {
            ask(new Request.SnapshotNow("s" + i));
        }
        assertThat(answers).hasSize(2).allMatch(Answer.Refused.class::isInstance);
        assertThat(codes()).containsExactly(JobProblem.JOB_QUEUE_FULL.id(), JobProblem.JOB_QUEUE_FULL.id());
    }

    @Test
    void jobIsSuspendedAndResumed() {
        run();
        ask(new Request.Suspend("stop"));
        taken(1, 1, 2);
        assertThat(state.phase()).isEqualTo(JobPhase.SUSPENDED);
        ask(new Request.SnapshotNow("s"));
        ask(new Request.Suspend("again"));
        ask(new Request.Resume("go"));
        assertThat(answers)
                .containsExactly(
                        new Answer.Done("stop", "snapshot 1"),
                        new Answer.Refused("s", "the job is suspended, with a snapshot"),
                        new Answer.Done("again", "is suspended already"),
                        new Answer.Done("go", "resumes from snapshot 1"));
        assertThat(state.generation()).isEqualTo(2);
    }

    @Test
    void leaderThatLosesItsOfficeSendsItsUsersElsewhere() {
        run();
        ask(new Request.SnapshotNow("s"));
        step(new ControlInput.Follows());
        assertThat(answers).containsExactly(new Answer.Elsewhere("s"));
    }

    @Test
    void newLeaderAsksAgainAndCompletesWhatIsUnderWay() {
        run();
        ask(new Request.SnapshotNow("s"));
        taken(1, 1);
        step(new ControlInput.Follows());
        lead();
        alive(1, 2);
        taken(1, 2);
        assertThat(state.operation()).isPresent();
        taken(1, 1);
        assertThat(state.lastCommitted()).isPresent();
    }

    @Test
    void proposalOfUnknownFateIsJudgedAnewWhenTheStateWasRead() {
        run();
        commits = false;
        ask(new Request.SnapshotNow("s"));
        assertThat(proposed).hasSize(1);
        step(new ControlInput.Tick());
        assertThat(proposed).hasSize(1);
        assertThat(step(new ControlInput.ProposalEnded(ProposalOutcome.UNKNOWN)).read())
                .isTrue();
        state.apply(proposed.getFirst()); // it was committed after all
        step(new ControlInput.StateChanged());
        step(new ControlInput.ReadDone());
        assertThat(proposed).hasSize(1);
    }

    @Test
    void proposalThatFailedIsMadeAgainIfItIsStillWanted() {
        run();
        commits = false;
        ask(new Request.SnapshotNow("s"));
        step(new ControlInput.ProposalEnded(ProposalOutcome.FAILED));
        assertThat(proposed).hasSize(1);
        step(new ControlInput.ReadDone());
        assertThat(proposed).hasSize(2).containsOnly(proposed.getFirst());
    }

    /** A leader that refuses proposals may still serve reads, so an immediate retry would be a busy loop. */
    @Test
    void proposalThatFailedIsNotRetriedBeforeTheNextTick() {
        run();
        commits = false;
        ask(new Request.SnapshotNow("s"));
        assertThat(step(new ControlInput.ProposalEnded(ProposalOutcome.FAILED)).read())
                .isFalse();
        assertThat(step(new ControlInput.Tick()).read()).isTrue();
    }

    @Test
    void nothingBeginsBeforeAllWorkersAreReady() {
        lead();
        alive(1, 2);
        report(1, new Report.Ready(1));
        ask(new Request.SnapshotNow("s"));
        assertThat(state.operation()).isEmpty();
        report(2, new Report.Ready(1));
        assertThat(state.operation()).isPresent();
    }

    @Test
    void partitionsAreTakenFromTheListerAndFinishedByTheirOwners() {
        run();
        report(2, new Report.PartitionsListed(1, "in", List.of("wrong"), true));
        report(1, new Report.PartitionsListed(1, "in", List.of("a", "b"), false));
        report(1, new Report.PartitionsListed(1, "in", List.of("b", "c"), true));
        assertThat(state.knownPartitions("in")).containsExactly("b", "c");
        assertThat(state.isClosed("in")).isTrue();
        report(1, new Report.PartitionFinished(1, "in", "b"));
        assertThat(state.finishedPartitions()).isEmpty();
        report(2, new Report.PartitionFinished(1, "in", "b"));
        assertThat(state.finishedPartitions()).containsExactly(new PartitionId("in", "b"));
    }

    @Test
    void jobEndsWithALastSnapshotWhenAllHaveEnded() {
        run();
        report(1, new Report.PartitionsListed(1, "in", List.of(), true));
        report(1, new Report.Ended(1, 1));
        report(2, new Report.Ended(1, 0)); // under another assignment
        assertThat(state.operation()).isEmpty();
        report(2, new Report.Ended(1, 1));
        taken(1, 1, 2);
        report(1, new Report.Shown(1, 1));
        assertThat(state.phase()).isEqualTo(JobPhase.RUNNING);
        report(2, new Report.Shown(1, 1));
        assertThat(state.phase()).isEqualTo(JobPhase.COMPLETE);
        ask(new Request.SnapshotNow("s"));
        assertThat(codes()).containsExactly(JobProblem.JOB_COMPLETE.id());
    }

    @Test
    void oldSnapshotsAreRetired() {
        run();
        for (int i = 1; i <= 4; i++) {
            ask(new Request.SnapshotNow("s" + i));
            taken(i, 1, 2);
        }
        assertThat(state.committed().stream().map(CommittedSnapshot::snapshot)).containsExactly(3L, 4L);
    }

    @Test
    void everyNodeSaysHowTheJobStands() {
        ask(new Request.Status("how"));
        assertThat(answers)
                .containsExactly(new Answer.Standing(
                        "how",
                        JobPhase.STARTING,
                        0,
                        0,
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of()));
    }

    @Test
    void storedRefusalKeepsItsCodeAndOneOfAnEarlierReleaseItsText() {
        run();
        ask(new Request.Resume("new"));
        state.apply(new ControlEntry.Settle("old", false, "not on workers [1]"));

        state.restore(state.encode());

        assertThat(codes()).containsExactly(JobProblem.JOB_NOT_STOPPED.id());
        assertThat(state.request("old").orElseThrow().problem(new Request.Resume("old")))
                .contains(Problem.unclassified("not on workers [1]"));
    }
}
