package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that many groups on a node cost little more than one, by counting operations rather than timing them. */
class ManyGroupsTest {
    private static final int GROUPS = 60;

    sealed interface Msg {
        record None() implements Msg {}
    }

    /** The groups of each node, in its current incarnation. */
    private final TreeMap<String, List<RaftService<byte[]>>> nodes = new TreeMap<>();

    private Service<Msg, Runnable> node(NodeContext<Msg, Runnable> node) {
        var all = RaftGroups.embed(node);
        var groups = IntStream.range(0, GROUPS)
                .mapToObj(i -> all.add(RaftOptions.of(EntryCodec.bytes()).named("g" + i), event -> (Runnable) () -> {}))
                .toList();
        nodes.put(node.nodeId(), groups);
        return (event, network) -> {
            if (event instanceof Event.Signal<Msg, Runnable>(var action)) {
                action.run();
            }
        };
    }

    @Test
    @EveryCommit
    void manyGroupsStartWithAboutOneElectionEachAndSpreadTheirLeaders() {
        Simulation.<Msg, Runnable>of(Msg.class, this::node)
                .nodes(3)
                .chaos(Duration.ofSeconds(2))
                .faults(FaultPlan.NONE)
                .run(1, run -> run.check(this::checkLeaders));
    }

    private void checkLeaders() {
        List<Integer> led = new ArrayList<>();
        long elections = 0;
        for (var groups : nodes.values()) {
            var states = groups.stream().map(RaftService::status).toList();
            led.add((int) states.stream()
                    .filter(status -> status.core().leadership().role() == RoleName.LEADER)
                    .count());
            elections += states.stream()
                    .mapToLong(status -> status.counts().elections())
                    .sum();
        }
        assertThat(led.stream().mapToInt(count -> count).sum()).isEqualTo(GROUPS);
        assertThat(led).allMatch(count -> count > GROUPS / 4);
        assertThat(elections).isLessThan(GROUPS * 5 / 4);
    }
}
