package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Mutants, together with the simulation that must detect them.
 *
 * <p>Each mutant is first run with its recorded seed. A change to the product or to the simulation can make that seed
 * draw another run, which misses the bug. The seeds from 1 are then searched, and the test passes and prints the seed to
 * record. It fails only if the search finds none.
 */
public final class MutantList {
    private final MutantCompiler compiler;
    private final String simulation;
    private final int maxSeed;
    private final List<Mutant> mutants;

    MutantList(MutantCompiler compiler, String simulation, int maxSeed, List<Mutant> mutants) {
        this.compiler = compiler;
        this.simulation = simulation;
        this.maxSeed = maxSeed;
        this.mutants = List.copyOf(mutants);
    }

    /**
     * Returns a list of mutants of the stream module.
     *
     * @param simulation a static method that runs one seed and throws if it fails, as {@code Class#method}. The class is
     *     named relative to {@code dev.gyre.stream}
     * @param maxSeed the last seed of a search
     */
    public static MutantList of(String simulation, int maxSeed, List<Mutant> mutants) {
        return new MutantList(MutantCompiler.ofStream(), simulation, maxSeed, mutants);
    }

    /** Asserts that the code that each mutant quotes occurs exactly once in its file. Nothing is compiled. */
    public void assertQuotationsMatch() {
        assertThat(mutants)
                .isNotEmpty()
                .allSatisfy(mutant -> compiler.mutation(mutant).source());
    }

    /** Asserts that the simulation detects the first mutant, which is compiled into {@code folder}. */
    public void assertFirstIsDetected(Path folder) throws IOException, ReflectiveOperationException {
        assertDetected(mutants.getFirst(), folder);
    }

    /**
     * Asserts that the recorded seeds pass if a file is compiled and loaded like a mutant, but without a bug. Otherwise
     * a failure of the harness or of the product would count as a detection.
     */
    public void assertUnchangedCodePasses(Path folder) throws IOException, ReflectiveOperationException {
        var first = mutants.getFirst();
        var unchanged = new Mutant(first.seed(), "unchanged", first.file(), first.code(), first.code());
        try (var loader = compiler.compile(unchanged, folder)) {
            for (long seed : mutants.stream().mapToLong(Mutant::seed).distinct().toArray()) {
                assertThat(compiler.failure(loader, simulation, seed))
                        .as("the failure of seed %d of %s without a mutant", seed, simulation)
                        .isEmpty();
            }
        }
    }

    /** Returns a test for each mutant, and one for the unchanged code. */
    public Stream<DynamicTest> allTests(Path folder) {
        return Stream.concat(
                mutants.stream().map(mutant -> dynamicTest(mutant.name(), () -> assertDetected(mutant, folder))),
                Stream.of(dynamicTest("unchanged code passes " + simulation, () -> assertUnchangedCodePasses(folder))));
    }

    private void assertDetected(Mutant mutant, Path folder) throws IOException, ReflectiveOperationException {
        var others = LongStream.rangeClosed(1, maxSeed).filter(seed -> seed != mutant.seed());
        try (var loader = compiler.compile(mutant, folder)) {
            for (long seed :
                    LongStream.concat(LongStream.of(mutant.seed()), others).toArray()) {
                if (compiler.failure(loader, simulation, seed).isPresent()) {
                    if (seed != mutant.seed()) {
                        System.out.printf(
                                "Seed %d no longer detects the mutant \"%s\". Record seed %d instead.%n",
                                mutant.seed(), mutant.name(), seed);
                    }
                    return;
                }
            }
        }
        throw new AssertionError("%s detects the mutant \"%s\" neither with its seed %d nor with the seeds 1 to %d"
                .formatted(simulation, mutant.name(), mutant.seed(), maxSeed));
    }

    @Override
    public String toString() {
        return simulation;
    }
}
