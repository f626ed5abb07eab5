package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.SimulationHooks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicaComparisonTest {
    private final ReplicaComparison replicas = new ReplicaComparison();

    record Text(String text) {}

    record Names(List<String> names) {}

    @Test
    void aStateIsComparedAsItWasWhenItWasReported() {
        var live = new Names(new ArrayList<>(List.of("ann")));
        assertThat(replicas.applied("n0", "g", 1, live)).isEmpty();
        live.names.add("bob");
        assertThat(replicas.applied("n0", "g", 2, live)).isEmpty();

        assertThat(replicas.applied("n1", "g", 1, new Names(List.of("ann")))).isEmpty();
        assertThat(replicas.applied("n1", "other", 2, new Names(List.of()))).isEmpty();
        assertThat(replicas.applied("n1", "g", 2, new Names(List.of("ann", "eve")))
                        .orElseThrow())
                .contains("index 2", "n0", "n1", "names[1]", "bob", "eve");
    }

    @Test
    void aRestoredStateIsComparedWithThatOfTheLastEntryInTheSnapshot() {
        assertThat(replicas.applied("n0", "g", 3, new Text("three"))).isEmpty();
        assertThat(replicas.applied("n0", "g", 7, new Text("seven"))).isEmpty();

        assertThat(replicas.restored("n1", "g", 2, new Text("initial"))).isEmpty();
        assertThat(replicas.restored("n1", "g", 5, new Text("three"))).isEmpty();
        assertThat(replicas.restored("n1", "g", 7, new Text("three")).orElseThrow())
                .contains("restored from a snapshot", "seven");
    }

    @Test
    void aLastingDifferenceInALargeStateIsFoundAFewEntriesLater() {
        var names = new ArrayList<String>();
        var other = new ArrayList<String>();
        var differing = new ArrayList<Integer>();
        for (int index = 1; index <= 3_000; index++) {
            names.add("name");
            other.add(index == 2_000 ? "typo" : "name");
            assertThat(replicas.applied("n0", "g", index, names)).isEmpty();
            if (replicas.applied("n1", "g", index, other).isPresent()) {
                differing.add(index);
            }
        }

        assertThat(differing.getFirst()).isBetween(2_000, 2_050);
        assertThat(differing).hasSizeLessThan(500);
    }

    private static Simulation<Text, Void> withRandomStates() {
        return Simulation.<Text, Void>of(Text.class, node -> {
                    SimulationHooks.of(node).applied("g", 1, UUID.randomUUID());
                    return (event, network) -> {};
                })
                .faults(FaultPlan.NONE.with(Duration.ofSeconds(1), new Fault.Loss(0)));
    }

    @Test
    void differentReplicasFailTheRunUnlessTheComparisonIsOff() {
        assertThatThrownBy(() -> withRandomStates().run(1, run -> {})).hasMessageContaining("differ at index 1");
        withRandomStates().compareReplicas(false).run(1, run -> {});
    }

    @Test
    void verifyFindsARandomStateOfASingleReplica() {
        assertThatThrownBy(() -> withRandomStates().nodes(1).verify(1, run -> {}))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("n0 has at index 1");
    }

    @Test
    void verifyFindsARandomPayload() {
        var simulation = Simulation.<Text, Void>of(Text.class, node -> (event, network) -> {
                    if (event instanceof Event.Received<Text, Void>(var message)) {
                        network.reply(message, new Text(UUID.randomUUID().toString()));
                    }
                })
                .faults(FaultPlan.NONE);

        assertThatThrownBy(() -> simulation.verify(1, run -> {
                    var unused = run.client().call("n0", new Text("id?"), Duration.ofSeconds(1));
                }))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("n0 -> c1 text re #1 carries");
    }
}
