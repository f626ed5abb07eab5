package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a coordinator reacts to workers that cannot reach each other. The job starts on the workers 1 and 2. */
class LinkCutsTest extends Coordinating {
    private final Map<Integer, List<Integer>> unreachable = new TreeMap<>();
    private final Map<Integer, List<Integer>> reachableLost = new TreeMap<>();

    @BeforeEach
    void start() {
        coordinator.setNodes(List.of("n0", "n1", "n2", "n3"), List.of("n0", "n1", "n2", "n3"));
        run();
        report(1, new Report.PartitionsListed(1, "numbers", List.of("0"), false));
        proposed.clear();
    }

    private void beat(int seconds, int... workers) {
        for (int i = 0; i < seconds; i++) {
            nowSeconds++;
            for (int worker : workers) {
                var view = new Report.LinkView(
                        unreachable.getOrDefault(worker, List.of()), reachableLost.getOrDefault(worker, List.of()));
                report(worker, new Report.Alive(worker, 1, Optional.of(view)));
                report(worker, new Report.Ready(state.generation()));
            }
        }
    }

    private String finding() {
        return coordinator.finding().map(Problem::toString).orElse("");
    }

    private void cutOffWorkerTwo() {
        unreachable.put(1, List.of(2));
        beat(13, 1, 2);
        assertThat(state.workers()).containsExactly(1);
        proposed.clear();
    }

    @Test
    void cutThatOneEndReportsRestartsTheJobOnceWithASpare() {
        alive(3);
        proposed.clear();
        unreachable.put(2, List.of(1));

        beat(9, 1, 2, 3);
        assertThat(proposed).isEmpty();
        assertThat(finding()).isEmpty();

        beat(60, 1, 2, 3);
        assertThat(proposed).containsExactly(new ControlEntry.StartGeneration(2, List.of(1, 3), Optional.empty()));
        assertThat(finding()).contains("between n1 and n2", JobProblem.LINK_CUT.id());
    }

    @Test
    void workerWithSeveralCutsIsTheOneToGo() {
        alive(3);
        unreachable.put(2, List.of(1));
        beat(3, 1, 2, 3);
        unreachable.put(3, List.of(1));

        beat(10, 1, 2, 3);

        assertThat(state.workers()).containsExactly(2, 3);
        assertThat(state.generation()).isEqualTo(2);
    }

    @Test
    void pauseOfAWorkerIsNoCut() {
        coordinator.watchConnections(worker -> true);
        unreachable.put(1, List.of(2));

        beat(14, 1);
        beat(8, 1, 2);
        unreachable.clear();
        beat(20, 1, 2);

        assertThat(proposed).isEmpty();
        assertThat(notices).isEmpty();
    }

    @Test
    void newLeaderDoesNotTakeTheWorkerBack() {
        cutOffWorkerTwo();

        step(new ControlInput.Follows());
        lead();
        beat(30, 2, 1);

        assertThat(proposed).isEmpty();
        assertThat(finding()).contains("between n1 and n2");
    }

    @Test
    void workerReturnsWhenTheLinkHeals() {
        cutOffWorkerTwo();

        unreachable.clear();
        beat(7, 1, 2);
        taken(1, 1);

        assertThat(finding()).isEmpty();
        assertThat(proposed).endsWith(new ControlEntry.BeginRescale(3, 2, List.of(1, 2), Optional.empty()));
    }

    @Test
    void rescaleAcrossACutIsRefused() {
        cutOffWorkerTwo();

        ask(new Request.RescaleOnto("onto", List.of(1, 2)));
        ask(new Request.RescaleTo("to", 2));

        assertThat(codes()).containsExactly(JobProblem.LINK_CUT.id(), JobProblem.TOO_FEW_WORKERS.id());
    }

    @Test
    void cutToALostWorkerIsNamedOnlyWhileAnotherReachesIt() {
        alive(3);
        unreachable.put(1, List.of(2));
        reachableLost.put(3, List.of(2));
        beat(13, 1, 3);
        assertThat(state.alive()).containsExactly(1, 3);
        assertThat(finding()).contains("between n1 and n2");

        reachableLost.clear();
        beat(4, 1, 3);

        assertThat(finding()).isEmpty();
    }
}
