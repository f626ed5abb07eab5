package dev.gyre.maelstrom.mutants;

import dev.gyre.core.checker.Validity;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The result of a search for a seed that exposes a mutant.
 *
 * @param seeds the number of seeds tried, including the one that exposed it; empty if none did
 * @param sentence the verdict's description of the anomaly, or of what was found instead, if anything
 */
record Hunt(OptionalInt seeds, String sentence) {
    /** All mutants, by workload. */
    static List<Mutant> mutants() {
        return Stream.of(
                        PlainMutants.all(),
                        SetMutants.all(),
                        CounterMutants.all(),
                        StoreMutants.all(),
                        KafkaMutants.all(),
                        TxnMutants.all(),
                        TotalsMutants.all())
                .flatMap(List::stream)
                .toList();
    }

    /** Runs a mutant with successive seeds until its anomaly appears, or {@code seedsMax} seeds have been tried. */
    static Hunt of(Mutant mutant, long first, int seedsMax) {
        String other = "";
        for (int i = 0; i < seedsMax; i++) {
            var results = Bed.run(mutant.workload(), mutant.program(), first + i);
            if (results.validity() == Validity.INVALID) {
                var sentence = results.sentences().getFirst();
                if (mutant.isExposedBy(results)) {
                    return new Hunt(OptionalInt.of(i + 1), sentence);
                }
                other = "caught for something else: " + sentence;
            }
        }
        return new Hunt(OptionalInt.empty(), other);
    }
}
