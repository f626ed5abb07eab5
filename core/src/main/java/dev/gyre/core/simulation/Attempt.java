package dev.gyre.core.simulation;

import dev.gyre.core.audit.Observations;
import dev.gyre.core.audit.UnexplainedFinding;
import dev.gyre.core.explain.Blame;
import dev.gyre.core.search.ScriptedTrial;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The result of a run that may have failed.
 *
 * @param command the command that replays the seed, if the test framework has supplied one
 * @param script the script that the run was given, which includes the parts that it never reached, or else the one that it has drawn
 */
record Attempt(
        long seed, Optional<String> command, ScenarioScript script, long steps, RunLog log, Optional<Throwable> failure)
        implements ScriptedTrial<ScenarioScript> {
    Report reportOrThrow() {
        if (failure.isPresent()) {
            throw FailureReport.of(this);
        }
        var simulated = Duration.ofNanos(log.timeline().nowNanos());
        return new Report(seed, log.trace().hash(), log.trace().events(), simulated);
    }

    Observations observations() {
        return log.timeline().audit().finish(seed);
    }

    @Override
    public boolean hasFailed() {
        return failure.isPresent();
    }

    @Override
    public Optional<Transcript> transcript() {
        return log.transcript();
    }

    @Override
    public List<Long> strikeNanos() {
        return log.strikeNanos();
    }

    @Override
    public String verdict() {
        return failure.map(Throwable::getMessage).orElse("");
    }

    @Override
    public List<Blame> blamed() {
        return violation().map(HistoryViolation::blamed).orElse(List.of());
    }

    @Override
    public List<UnaryOperator<ScenarioScript>> guesses() {
        return violation().map(HistoryViolation::guesses).orElse(List.of());
    }

    private Optional<HistoryViolation> violation() {
        return failure.filter(HistoryViolation.class::isInstance).map(HistoryViolation.class::cast);
    }

    /** Identifies the failure by its exception class and the line of the check that raised it. */
    @Override
    public Optional<String> signature() {
        if (failure.orElse(null) instanceof HistoryViolation violation && violation.getCause() == null) {
            return Optional.of("history " + violation.kind());
        }
        if (failure.orElse(null) instanceof BrokenInvariant broken) {
            return Optional.of("invariant " + broken.invariant());
        }
        if (failure.orElse(null) instanceof UnexplainedFinding finding && finding.getCause() == null) {
            return Optional.of("finding " + finding.code());
        }
        return failure.map(UserFrames::rootCause)
                .map(cause -> cause.getClass().getName()
                        + Stream.of(cause.getStackTrace())
                                .filter(frame -> !UserFrames.isLibrary(frame))
                                .findFirst()
                                .map(frame -> " at " + frame)
                                .orElse(""));
    }
}
