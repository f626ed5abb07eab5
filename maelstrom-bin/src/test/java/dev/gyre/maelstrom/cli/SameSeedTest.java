package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.templates.uniqueids.UniqueIdsNode;
import dev.gyre.testsupport.Slow;
import dev.gyre.workloads.Workload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that a seed that fails in one front end of the simulator can be examined in the other. */
class SameSeedTest {
    @SimulationTest(seeds = 2, firstSeed = 7)
    @Slow
    void seedGivesTheSameRunUnderJUnitAndUnderSimulate(Simulation<?, ?> simulation, @TempDir Path store) {
        var underJUnit = new ArrayList<String>();
        simulation
                .running(UniqueIdsNode.Msg.class, UniqueIdsNode::new)
                .nemesis("all")
                .transcribeFirstSeeds(underJUnit::addAll, false)
                .test(Workload.named("unique-ids"));

        var flags = "-w unique-ids --nemesis all --seeds 2 --seed 7 --service " + UniqueIdsNode.class.getName();
        var simulate = new SimulateCommand(Console.ofProcess(), store, List.of());
        new CommandLine(simulate).parseArgs(flags.split(" ", -1));

        assertThat(underJUnit).hasSizeGreaterThan(100).isEqualTo(simulate.transcribe());
    }
}
