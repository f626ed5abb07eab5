package dev.gyre.raft;

import java.util.List;

/**
 * The mutants of one part of the module, and the tests that must find them.
 *
 * @param mutants the bugs; every build runs the first
 * @param knownSeed a seed that finds the first mutant
 * @param sweep a class whose static {@code runSeed(long)} throws if the seed fails
 * @param maxSeeds the number of seeds after which a mutant counts as missed
 * @param scenarios classes whose static {@code firstDifference()} names the first scenario that fails, or returns an
 *     empty string. They find the bugs that need a rare chain of events
 */
public record MutantList(
        String name, List<Mutant> mutants, long knownSeed, Class<?> sweep, int maxSeeds, List<Class<?>> scenarios) {
    @Override
    public String toString() {
        return name;
    }
}
