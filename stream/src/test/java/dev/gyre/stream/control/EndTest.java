package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.control.ControlInput.ProposalOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that no generation follows a permanent failure, until another coordinator tries again. */
class EndTest {
    private static final long SECOND = 1_000_000_000;

    private final ControlState state = new ControlState(8);
    private final List<Answer> answers = new ArrayList<>();
    private Coordinator coordinator = together();
    private long now;

    private Coordinator together() {
        return new Coordinator(state, ControlSettings.DEFAULT, Optional.of(new Together(3, Optional.empty())));
    }

    /** Steps the coordinator and commits its proposal. */
    private void step(ControlInput input) {
        carryOut(coordinator.step(input, now));
    }

    private void join(int worker, long incarnation) {
        carryOut(coordinator.observe(worker, new Observation.Joining(incarnation, Coordinating.PROGRAM), now));
    }

    private void carryOut(ControlOutput output) {
        answers.addAll(output.answers());
        if (output.read()) {
            step(new ControlInput.ReadDone());
        }
        output.propose().ifPresent(entry -> {
            state.apply(entry);
            step(new ControlInput.StateChanged());
            step(new ControlInput.ProposalEnded(ProposalOutcome.COMMITTED));
        });
    }

    private void report(int worker, Report report) {
        step(new ControlInput.Reported(worker, report));
    }

    private void wait(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            state.alive()
                    .forEach(worker -> report(
                            worker,
                            new Report.Alive(worker, state.incarnation(worker).orElseThrow())));
            step(new ControlInput.Tick());
        }
    }

    private void lead() {
        step(new ControlInput.Leads());
        join(1, 1);
        join(2, 1);
        wait(1);
    }

    private void fail() {
        report(1, new Report.Failed(state.generation(), "keys are texts", Optional.of(true)));
    }

    @Test
    void noGenerationFollows() {
        lead();
        long last = state.generation();
        fail();
        assertThat(state.phase()).as("the workers stop").isEqualTo(JobPhase.STARTING);
        join(1, 2); // the worker's next incarnation
        wait(60);
        assertThat(state.generation()).isEqualTo(last);
        assertThat(state.alive()).containsExactly(1, 2);
    }

    @Test
    void whoeverAsksIsToldWhy() {
        lead();
        fail();
        step(new ControlInput.Requested(new Request.SnapshotNow("s")));
        step(new ControlInput.Requested(new Request.Status("how")));
        assertThat(answers)
                .hasSize(2)
                .allSatisfy(answer -> assertThat(answer.toString()).contains("keys are texts"));
        assertThat(answers.getFirst()).isInstanceOf(Answer.Refused.class);
    }

    @Test
    void whoLeadsNextTriesOnce() {
        lead();
        long last = state.generation();
        fail();
        coordinator = together();
        lead();
        join(1, 5); // the coordinator after a restart
        join(2, 5);
        wait(1);
        assertThat(state.generation()).isGreaterThan(last);
    }

    /** In a cluster the failure is replicated, so later leaders and all followers know of it. */
    @Test
    void jobOfAClusterIsSuspendedWithTheReasonUntilItIsResumed() {
        coordinator = new Coordinator(state, ControlSettings.DEFAULT, Optional.empty());
        lead();
        long last = state.generation();
        fail();
        assertThat(state.phase()).isEqualTo(JobPhase.SUSPENDED);
        assertThat(state.stoppedBy()).contains("keys are texts");
        var restored = new ControlState(8);
        restored.restore(state.encode());
        assertThat(restored.stoppedBy()).contains("keys are texts");
        coordinator = new Coordinator(state, ControlSettings.DEFAULT, Optional.empty());
        lead();
        wait(60);
        assertThat(state.generation()).isEqualTo(last);
        step(new ControlInput.Requested(new Request.Status("how")));
        assertThat(answers.removeFirst().toString())
                .contains("would fail again: keys are texts; fix the cause, and resume");
        step(new ControlInput.Requested(new Request.Resume("on")));
        assertThat(answers).singleElement().isInstanceOf(Answer.Done.class);
        wait(1);
        assertThat(state.generation()).isEqualTo(last + 1);
        assertThat(state.stoppedBy()).isEmpty();
    }
}
