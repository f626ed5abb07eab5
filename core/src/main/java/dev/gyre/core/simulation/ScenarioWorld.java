package dev.gyre.core.simulation;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.World;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * The circumstances that a seed has drawn for a scenario.
 *
 * @param script the nodes and the plans. Its other parts are decided during the run, unless it {@code isFixed}.
 * @param isFixed whether the run follows the script exactly, as while a failure is shrunk
 * @param nemesis the names of the faults that the nemesis injects
 * @param intervalNanos the mean time between two steps of such a fault
 * @param isGuided whether the nemesis aims its faults at unusual steps of the nodes
 */
record ScenarioWorld(
        ScenarioScript script,
        boolean isFixed,
        List<String> nemesis,
        long intervalNanos,
        Latency latency,
        boolean encodesMessages,
        boolean isGuided) {
    /** A plan names its nodes and depends on the timing of their messages, so its seeds draw neither. */
    private static final int NODES_OF_PLAN = 3;

    private static final Latency LATENCY_OF_PLAN = Latency.exponential(Duration.ofMillis(10));

    static ScenarioWorld draw(Simulation<?, ?> simulation, RandomStreams streams) {
        return simulation
                .plan()
                .map(plan -> ofPlan(simulation, plan, streams))
                .orElseGet(() -> ofNemesis(simulation, streams));
    }

    private static ScenarioWorld ofPlan(Simulation<?, ?> simulation, FaultPlan plan, RandomStreams streams) {
        return new ScenarioWorld(
                script(simulation, NODES_OF_PLAN, streams).withPlan(plan.steps()),
                false,
                List.of(),
                simulation.chaos().toNanos(),
                simulation.givenLatency().orElse(LATENCY_OF_PLAN),
                Draws.encodesMessages(streams.fork("wire format")),
                false);
    }

    private static ScenarioWorld ofNemesis(Simulation<?, ?> simulation, RandomStreams streams) {
        var selection = simulation.faults();
        selection.requireKnown(Roles.FURTHER_FAULTS);
        var world = World.draw(streams, simulation.givenChaos().map(chaos -> chaos.toNanos() / 1e9));
        boolean keepsNamed = streams.fork("named faults").nextBoolean();
        if (selection.mayBeGuided(keepsNamed)) {
            world = world.orGuided(streams);
        }
        var faults = new LinkedHashSet<>(selection.draw(streams, world, keepsNamed));
        faults.addAll(selection.drawFurther(streams, world, simulation.furtherFaults()));
        if (!simulation.roles().upgradable().isEmpty() && !selection.excluded().contains(Faults.UPGRADE)) {
            faults.add(Faults.UPGRADE);
        }
        return new ScenarioWorld(
                script(simulation, world.nodeCount(), streams),
                false,
                List.copyOf(faults),
                Math.round(world.nemesisIntervalSeconds() * 1e9),
                simulation.givenLatency().orElse(world.latency()),
                world.encodesMessages(),
                world.isGuided());
    }

    private static ScenarioScript script(Simulation<?, ?> simulation, int usualNodeCount, RandomStreams streams) {
        return new ScenarioScript(
                simulation.drawGroups(usualNodeCount, streams),
                simulation.chaos().toNanos(),
                List.of(),
                FaultPlan.NONE,
                List.of(),
                true);
    }

    /** Returns this world with a script that the run follows exactly. */
    ScenarioWorld following(ScenarioScript fixed) {
        return new ScenarioWorld(fixed, true, nemesis, intervalNanos, latency, encodesMessages, isGuided);
    }
}
