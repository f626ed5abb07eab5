package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Problem;
import dev.gyre.stream.control.ControlInput.ProposalOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** A base class for tests that feed a coordinator and inspect its output. */
abstract class Coordinating {
    static final ControlSettings SETTINGS = new ControlSettings(
            2,
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            Optional.empty(),
            Duration.ofSeconds(30),
            Duration.ofSeconds(10),
            Duration.ofSeconds(1),
            2);

    static final ProgramDescription PROGRAM = ProgramDescription.of(8, new LinkedHashMap<>());

    final ControlState state = new ControlState(8);
    final Coordinator coordinator;
    final List<ControlEntry> proposed = new ArrayList<>();
    final List<Answer> answers = new ArrayList<>();
    final List<String> notices = new ArrayList<>();
    private final List<Request> asked = new ArrayList<>();
    boolean commits = true;
    long nowSeconds;

    Coordinating() {
        this(SETTINGS);
    }

    Coordinating(ControlSettings settings) {
        coordinator = new Coordinator(state, settings, Optional.empty());
    }

    final ControlOutput step(ControlInput input) {
        return carryOut(coordinator.step(input, Duration.ofSeconds(nowSeconds).toNanos()));
    }

    final void observe(int worker, Observation observation) {
        carryOut(coordinator.observe(
                worker, observation, Duration.ofSeconds(nowSeconds).toNanos()));
    }

    private ControlOutput carryOut(ControlOutput output) {
        answers.addAll(output.answers());
        notices.addAll(output.notices());
        if (output.propose().isPresent()) {
            proposed.add(output.propose().get());
            if (commits) {
                state.apply(output.propose().get());
                step(new ControlInput.StateChanged());
                step(new ControlInput.ProposalEnded(ProposalOutcome.COMMITTED));
            }
        }
        return output;
    }

    final void lead() {
        assertThat(step(new ControlInput.Leads()).read()).isTrue();
        step(new ControlInput.ReadDone());
    }

    final void report(int worker, Report report) {
        step(new ControlInput.Reported(worker, report));
    }

    /** Sends a heartbeat of each worker's first incarnation, which registers it if it is new. */
    final void alive(int... workers) {
        for (int worker : workers) {
            if (state.incarnation(worker).isEmpty()) {
                observe(worker, new Observation.Joining(1, PROGRAM));
            } else {
                report(worker, new Report.Alive(worker, 1));
            }
        }
    }

    /** Starts a generation on workers 1 and 2, and reports both as ready. */
    final void run() {
        lead();
        alive(1, 2);
        report(1, new Report.Ready(state.generation()));
        report(2, new Report.Ready(state.generation()));
        assertThat(state.phase()).isEqualTo(JobPhase.RUNNING);
        proposed.clear();
    }

    final void ask(Request request) {
        asked.add(request);
        step(new ControlInput.Requested(request));
    }

    final void taken(long snapshot, int... workers) {
        for (int worker : workers) {
            report(
                    worker,
                    new Report.SnapshotTaken(
                            state.generation(),
                            snapshot,
                            new SnapshotPart(worker, worker + "-" + snapshot, 1, 1, List.of())));
        }
    }

    final void waitSeconds(int seconds, int... alive) {
        for (int i = 0; i < seconds; i++) {
            nowSeconds++;
            alive(alive);
            step(new ControlInput.Tick());
        }
    }

    /** Returns the codes of the requests that were refused or aborted, in the order in which they were made. */
    final List<String> codes() {
        return asked.stream()
                .flatMap(request -> state.request(request.id()).flatMap(known -> known.problem(request)).stream())
                .map(Problem::code)
                .toList();
    }
}
