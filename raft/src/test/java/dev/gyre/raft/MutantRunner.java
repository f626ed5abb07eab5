package dev.gyre.raft;

import dev.gyre.testsupport.MutantLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A runner of seeds and scenarios against Raft with one planted bug. */
final class MutantRunner implements AutoCloseable {
    private static final String PREFIX = "dev.gyre.raft.";

    /** The scenarios run after this many seeds, so that a bug which only they find does not cost a whole sweep. */
    private static final int SEEDS_BEFORE_SCENARIOS = 50;

    private final MutantList list;
    private final MutantLoader loader;

    private MutantRunner(MutantList list, MutantLoader loader) {
        this.list = list;
        this.loader = loader;
    }

    /** Compiles a mutant in an empty folder, and returns a runner for the tests of {@code list}. */
    static MutantRunner of(MutantList list, Mutant mutant, Path folder) throws IOException {
        var classPath =
                List.of(MutantLoader.locationOf(RaftService.class), MutantLoader.locationOf(MutantRunner.class));
        return new MutantRunner(list, mutant.mutation().compile(folder, PREFIX, classPath));
    }

    /** Describes the first seed or scenario that fails, trying the seeds 1 to {@code maxSeeds}. */
    Optional<String> search(int maxSeeds) throws ReflectiveOperationException {
        int early = Math.min(maxSeeds, SEEDS_BEFORE_SCENARIOS);
        var found = failingSeed(1, early);
        if (found.isEmpty()) {
            found = failingScenario();
        }
        return found.isPresent() ? found : failingSeed(early + 1, maxSeeds);
    }

    /** Describes the first seed from {@code first} to {@code last} that fails. */
    Optional<String> failingSeed(long first, long last) throws ReflectiveOperationException {
        for (long seed = first; seed <= last; seed++) {
            var failure =
                    loader.failure(list.sweep().getName(), "runSeed", seed).orElse(null);
            if (failure != null) {
                var cause = failure.getCause() == null ? failure : failure.getCause();
                return Optional.of("seed " + seed + ": "
                        + cause.toString().lines().findFirst().orElse(""));
            }
        }
        return Optional.empty();
    }

    private Optional<String> failingScenario() throws ReflectiveOperationException {
        for (var scenarios : list.scenarios()) {
            var firstDifference = loader.loadClass(scenarios.getName()).getDeclaredMethod("firstDifference");
            firstDifference.setAccessible(true);
            if (firstDifference.invoke(null) instanceof String found && !found.isEmpty()) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
