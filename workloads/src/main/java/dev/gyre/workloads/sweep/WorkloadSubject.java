package dev.gyre.workloads.sweep;

import dev.gyre.core.checker.Validity;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.search.ClusterSpec;
import dev.gyre.core.search.Edition;
import dev.gyre.core.search.Subject;
import dev.gyre.core.search.Sweep;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.shrink.RunNarrative;
import dev.gyre.workloads.shrink.ScriptRunner;
import dev.gyre.workloads.shrink.ScriptRunner.Outcome;
import dev.gyre.workloads.shrink.Shrunk;
import dev.gyre.workloads.simulate.Program;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a workload for a {@code Simulation}. Not thread-safe. */
public final class WorkloadSubject implements Subject<Outcome> {
    private static final Logger log = LoggerFactory.getLogger(Simulation.class);

    private final TestSpec spec;
    private final Program<?, ?> program;
    private final Optional<LongFunction<String>> replayCommand;
    private final Set<String> warnings = new TreeSet<>();
    private final SweepTotals totals = new SweepTotals();

    /** Creates the subject of one sweep. */
    public <M, S> WorkloadSubject(TestSpec spec, ClusterSpec<M, S> cluster) {
        this.spec = spec;
        this.program = new Program<>(
                        cluster.payloads(),
                        cluster.factory(),
                        cluster.arguments(),
                        cluster.invariants(),
                        cluster.stepBudget(),
                        cluster.beforeEachRun())
                .reportingWarnings(warnings::add);
        this.replayCommand = cluster.replayCommand();
    }

    private ScriptRunner runner(long seed) {
        var drawn = spec.simulated(seed, true, Edition.CURRENT);
        return new ScriptRunner(
                drawn.plan(),
                spec.workload(),
                drawn.options(),
                program,
                spec.checks().availability());
    }

    @Override
    public Outcome run(long seed, boolean transcribes, boolean showsOutput) {
        var console = System.err; // before the run captures it
        return runner(seed).runSeed(transcribes, new RunObserver() {
            @Override
            public void log(long atNanos, String node, String line) {
                if (showsOutput) {
                    console.println(node + " " + Phrases.seconds(atNanos, 6) + " " + line);
                }
            }
        });
    }

    @Override
    public void count(Sweep.Seed<Outcome> passed) {
        totals.add(passed);
    }

    @Override
    public SimulationFailure explain(Sweep.Seed<Outcome> failed, Optional<ShrinkBudget> budget) {
        warnings.forEach(log::warn);
        long seed = failed.number();
        var lines = new ArrayList<>(List.of("seed " + seed + " fails"));
        lines.addAll(budget.flatMap(it -> Shrunk.of(runner(seed), Optional.empty(), Optional.empty(), it))
                .map(RunNarrative::of)
                .orElse(failed.trial().results().sentences()));
        replayCommand.ifPresent(command -> lines.add("\nReplay: " + command.apply(seed)));
        return new SimulationFailure(seed, String.join("\n", lines));
    }

    @Override
    public void conclude(boolean hasSeveralSeeds) {
        warnings.forEach(log::warn);
        var summary = totals.summary();
        var table = String.join("\n", summary.lines());
        if (hasSeveralSeeds && summary.validity() != Validity.VALID) {
            throw new AssertionError(String.join("\n", summary.sentences()) + "\n\n" + table);
        }
        log.info("{} has passed:\n{}", spec.workload(), table);
    }
}
