package dev.gyre.workloads.sweep;

import dev.gyre.core.checker.Validity;
import dev.gyre.core.explain.ConsoleReport;
import dev.gyre.core.explain.Reporting;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.search.ClusterSpec;
import dev.gyre.core.search.PassReport;
import dev.gyre.core.search.Program;
import dev.gyre.core.search.Subject;
import dev.gyre.core.search.Sweep;
import dev.gyre.core.search.SweepTotals;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.result.Story;
import dev.gyre.workloads.result.SweepVerdict;
import dev.gyre.workloads.shrink.ScriptRunner;
import dev.gyre.workloads.shrink.ScriptRunner.Outcome;
import dev.gyre.workloads.text.Phrases;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Runs a workload for a {@code Simulation}. Not thread-safe. */
public final class WorkloadSubject implements Subject<Outcome> {
    private final TestSpec spec;
    private final Program<?, ?> program;
    private final Optional<LongFunction<String>> replayCommand;
    private final SweepVerdict summary;
    private final Consumer<SweepTotals> onSummary;
    private final PassReport report;

    /** Creates the subject of one sweep. */
    public WorkloadSubject(TestSpec spec, ClusterSpec cluster) {
        this.spec = spec;
        this.program = cluster.program();
        this.summary = new SweepVerdict(program.findingRules());
        this.onSummary = cluster.onSummary();
        this.report = cluster.report();
        this.replayCommand = cluster.replayCommand();
    }

    private ScriptRunner runner(long seed) {
        var drawn = spec.simulated(seed, true);
        return new ScriptRunner(
                drawn.plan(),
                spec.workload(),
                drawn.options(),
                program,
                spec.checks().availability(),
                aborted -> exited(seed, aborted));
    }

    /** Prints that a step will never return, and returns the status with which the JVM should end. */
    private int exited(long seed, Outcome aborted) {
        // Build tools replace System.err with a buffer, which they no longer empty when the JVM is ending.
        var console = new PrintStream(new FileOutputStream(FileDescriptor.err), true, System.err.charset());
        console.println("seed " + seed + " fails, and ends all tests");
        aborted.results().sentences().forEach(console::println);
        replayCommand.ifPresent(command -> console.println("Replay: " + command.apply(seed)));
        return 1;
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
        summary.add(passed, passed.trial().simulated(), passed.trial().results());
    }

    @Override
    public SimulationFailure explain(Sweep.Seed<Outcome> failed, Optional<ShrinkBudget> budget, Reporting reporting) {
        failed.trial().run().wrongCall().ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        long seed = failed.number();
        var whole = runner(seed).failed(Optional.empty(), failed.trial());
        var command = replayCommand.map(it -> it.apply(seed));
        var shrunk = budget.flatMap(it -> whole.shrink(Optional.empty(), it));
        var outcome = shrunk.orElse(whole).trial();
        var sentences = new ArrayList<>(
                shrunk.isPresent()
                        ? Story.briefly(outcome.run(), outcome.results())
                        : outcome.results().sentences());
        sentences.addAll(PassReport.section(outcome.simulated().observations().findingLines(false)));
        var verdict = String.join("\n", sentences);
        var lines = new ArrayList<>(List.of("seed " + seed + " fails", verdict, ""));
        shrunk.ifPresent(it ->
                lines.add(outcome.script().describeShrinking(failed.trial().script()) + ":"));
        var explanation = reporting.explain(shrunk.orElse(whole));
        if (explanation.isPresent()) {
            lines.addAll(ConsoleReport.lines(explanation.get()));
            lines.add("");
            lines.add(reporting.writePage(explanation.get(), seed, verdict, command, budget));
        } else {
            lines.add(SweepVerdict.notDeterministic(seed));
        }
        command.ifPresent(it -> lines.add("Replay: " + it));
        var failure = new SimulationFailure(seed, String.join("\n", lines));
        outcome.simulated().thrown().ifPresent(failure::initCause);
        return failure;
    }

    @Override
    public void conclude(boolean hasSeveralSeeds) {
        onSummary.accept(summary.totals());
        var table = String.join("\n", summary.lines());
        if (hasSeveralSeeds && summary.validity() != Validity.VALID) {
            var sentences = new ArrayList<>(summary.sentences());
            sentences.addAll(PassReport.section(summary.findingLines()));
            throw new AssertionError(String.join("\n", sentences) + "\n\n" + table);
        }
        report.publish(summary.findingLines(), spec.workload() + " has passed:\n" + table);
    }
}
