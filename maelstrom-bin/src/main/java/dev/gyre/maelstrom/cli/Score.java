package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.Validity;
import dev.gyre.workloads.result.Figure;
import dev.gyre.workloads.result.Results;
import java.util.Optional;
import java.util.function.Function;

/**
 * The verdict and the figures of a run or of a sweep.
 *
 * @param figures returns the value of a figure, if it was measured. That of a sweep is the worst of its seeds
 */
record Score(Validity validity, Function<Figure, Optional<Double>> figures) {
    static Score of(Results results) {
        return new Score(results.validity(), figure -> figure.in(results.map()));
    }
}
