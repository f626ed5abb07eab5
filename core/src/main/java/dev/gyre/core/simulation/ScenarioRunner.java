package dev.gyre.core.simulation;

import dev.gyre.core.SimulationProblem;
import dev.gyre.core.audit.Observations;
import dev.gyre.core.explain.Reporting;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.FailedRun;
import dev.gyre.core.search.PassReport;
import dev.gyre.core.search.Subject;
import dev.gyre.core.search.Sweep;
import dev.gyre.core.search.SweepTotals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs a scenario on the cluster of a simulation, and sums up the seeds that pass. */
final class ScenarioRunner<M> implements Subject<Attempt> {
    /** The step budget while a livelock is shrunk, because hundreds of runs with the full budget would take minutes. */
    private static final int LIVELOCK_STEPS = 20_000;

    private final Simulation<M, ?> simulation;
    private final Scenario<M> scenario;
    private final SweepTotals totals = new SweepTotals();

    ScenarioRunner(Simulation<M, ?> simulation, Scenario<M> scenario) {
        this.simulation = simulation;
        this.scenario = scenario;
        var faults = simulation.faults();
        var further = faults.further(simulation.furtherFaults());
        Stream.concat(faults.allowed().stream(), further.stream()).forEach(fault -> totals.injected(fault, 0));
    }

    @Override
    public Attempt run(long seed, boolean transcribes, boolean showsOutput) {
        var runLog = transcribes ? RunLog.transcribed() : RunLog.plain();
        return attempt(new RandomStreams(seed), Optional.empty(), showsOutput ? runLog : runLog.capturingOutput());
    }

    Attempt attempt(RandomStreams given, Optional<ScenarioScript> script, RunLog runLog) {
        return attempt(given, script, runLog, Long.MAX_VALUE);
    }

    /** Runs a script or, without one, what the streams draw. Returns a failure instead of throwing it. */
    @SuppressWarnings("try") // the guard and the capture work by being open
    private Attempt attempt(RandomStreams given, Optional<ScenarioScript> script, RunLog runLog, long stepsMax) {
        long seed = given.seed();
        simulation.runListener().accept(seed);
        var command = simulation.commandFor(seed);
        var untimed = given.stable();
        var streams = untimed.on(runLog.timeline());
        var drawn = ScenarioWorld.draw(simulation, untimed);
        var world = script.map(drawn::following).orElse(drawn);
        var cluster = new SimulatedCluster(simulation, world, streams, runLog);
        var run = new SimulationRun<>(simulation, world, cluster, streams, runLog);
        try (var guard = ExitGuard.open(runLog.timeline(), exit -> FailureReport.exited(seed, exit, command));
                var output = runLog.openOutput()) {
            if (script.isEmpty()) {
                simulation.plan().ifPresent(this::requireWithinChaos);
            }
            cluster.start();
            run.play(scenario, stepsMax);
            return new Attempt(seed, command, script.orElseGet(run::script), run.steps(), runLog, Optional.empty());
        } catch (SimulatedCluster.UnsupportedFault e) {
            throw e;
        } catch (Exception | AssertionError e) {
            return new Attempt(seed, command, script.orElseGet(run::script), run.steps(), runLog, Optional.of(e));
        } finally {
            runLog.timeline().endRun();
        }
    }

    private void requireWithinChaos(FaultPlan plan) {
        for (var step : plan.steps()) {
            if (step.at().compareTo(simulation.chaos()) >= 0
                    && PlannedFaults.nameOf(step.fault()).isPresent()) {
                throw new IllegalArgumentException(step.fault() + " would never be injected: it is planned for "
                        + step.at() + ", but the chaos phase ends at " + simulation.chaos());
            }
        }
    }

    @Override
    public void count(Sweep.Seed<Attempt> passed) {
        totals.add(passed, passed.trial().log().totals(), passed.trial().observations());
    }

    @Override
    public void conclude(boolean hasSeveralSeeds) {
        var observations = totals.observations();
        var unmet = totals.sometimes().unmet();
        // Without a served request, checks of safety pass whatever the nodes do. An unmet assertion of the test says
        // more.
        if (hasSeveralSeeds && unmet.isEmpty() && totals.hasNeverServed()) {
            observations.add(
                    SimulationProblem.NEVER_SERVED.problem(
                            "no request was served in " + Wording.count(totals.seeds(), "seed")
                                    + ", so the test has checked nothing. Look at the errors that the clients get"),
                    "",
                    true);
        }
        var summary = new SweepSummary(totals);
        var objections = new ArrayList<>(hasSeveralSeeds ? idleFaults(observations) : List.of());
        objections.addAll(observations.objections(simulation.findingRules()));
        simulation.publish(summary);
        if (!objections.isEmpty()) {
            throw new AssertionError(String.join("\n", objections) + "\n" + summary);
        }
        if (!hasSeveralSeeds) {
            PassReport.warn(observations.findingLines(false));
            return;
        }
        if (!unmet.isEmpty()) {
            throw FailureReport.unmet(unmet, summary);
        }
        simulation.passReport().publish(observations.findingLines(true), summary.describeCoverage());
    }

    /**
     * Reports the named faults that had nothing to act on, and returns the reasons to fail for that. A service may tolerate a
     * partition by sending no messages, so without roles only a fault that lacked its target fails the test.
     */
    private List<String> idleFaults(Observations observations) {
        var reasons = new ArrayList<String>();
        for (var fault : simulation.faults().named()) {
            boolean lacksTarget = totals.injectionsOf(fault) == 0 && Faults.needsTarget(fault);
            observations
                    .reportIfIdle(fault, Faults.resourceOf(fault))
                    .filter(reason -> lacksTarget || !simulation.roles().isEmpty())
                    .ifPresent(reasons::add);
        }
        return simulation.findingRules().fails(SimulationProblem.FAULT_WITHOUT_EFFECT.id(), true) ? reasons : List.of();
    }

    @Override
    public SimulationFailure explain(Sweep.Seed<Attempt> failed, Optional<ShrinkBudget> budget, Reporting reporting) {
        var found = failed.trial();
        if (budget.isEmpty() && reporting.pages().isEmpty() && reporting.step() == 0) {
            return FailureReport.of(found); // recording a whole run can take seconds
        }
        return budget.flatMap(it -> shrink(found, it, reporting))
                .or(() -> reporting
                        .explain(failed(found))
                        .map(explanation -> FailureReport.explained(found, explanation, reporting)))
                .orElseGet(() -> FailureReport.notRecurring(found));
    }

    /** Returns the report of the smallest run, or nothing if the failure does not follow from its script. */
    private Optional<SimulationFailure> shrink(Attempt found, ShrinkBudget budget, Reporting reporting) {
        var quick = found.failure().orElseThrow() instanceof Livelock
                ? new ScenarioRunner<>(
                        simulation.copy().stepBudget(Math.min(simulation.stepBudget(), LIVELOCK_STEPS)), scenario)
                : this;
        var whole = quick.failed(found);
        var unshrunk = Optional.of(new FailedRun<>(whole.runner(), Optional.of(found.script()), found));
        return whole.shrink(Optional.empty(), budget)
                .or(() -> unshrunk.filter(any -> budget.isSpent()))
                .flatMap(smallest -> {
                    // The message of a livelock must name the budget of the test.
                    var shown = quick.equals(this)
                            ? smallest.trial()
                            : failed(found).runner().repeat(smallest.script(), Optional.empty(), Long.MAX_VALUE);
                    return shown.failure()
                            .flatMap(failure -> reporting.explain(smallest))
                            .map(explanation ->
                                    FailureReport.shrunk(shown, found.script(), budget, explanation, reporting));
                });
    }

    private FailedRun<ScenarioScript, Attempt> failed(Attempt found) {
        return new FailedRun<>(
                (script, rerun, stepsMax) -> {
                    var streams = new RandomStreams(found.seed()).stable();
                    var runLog = rerun.map(RunLog::of).orElseGet(RunLog::plain);
                    return attempt(
                            rerun.map(streams::varying).orElse(streams), script, runLog.capturingOutput(), stepsMax);
                },
                Optional.empty(),
                found);
    }
}
