package dev.gyre.raft.administered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.ReleaseCheck;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows that the sweep of {@link AdministrationSweepTest} can find lost writes, by running it on the Raft of release
 * c6f5d1cb, which loses them in two ways.
 */
@ReleaseCheck
@Needs(Program.GIT)
class ReleasedFaultsTest {
    /** The search ends at the first seed that finds the fault, so its length does not depend on the effort. */
    private static final int MAX_SEEDS = 300;

    /** A node that joined later votes at once after it was wiped. */
    private static final Pattern JOINED_NODE = Pattern.compile("wipes (n\\d+) and restarts \\1 with --join");

    /** A wiped founder asks only the other founders before it votes. */
    private static final Pattern FOUNDER = Pattern.compile("wipes (n\\d+) and restarts \\1 as a founder");

    @Test
    void theSweepFindsBothLostWritesOfTheRelease(@TempDir Path folder, TestReporter reporter) throws Exception {
        try (var release = ReleasedRaft.of("c6f5d1cb", folder)) {
            @SuppressWarnings("unchecked") // the same class, from another loader
            var search = (Function<Pattern, Optional<String>>)
                    release.loadClass(Search.class.getName()).getConstructor().newInstance();

            var joined = search.apply(JOINED_NODE);
            var founder = search.apply(FOUNDER);

            assertThat(joined).as("a write that a joined node forgets").isPresent();
            assertThat(founder).as("a write that a founder forgets").isPresent();
            reporter.publishEntry("joined node", joined.get());
            reporter.publishEntry("founder", founder.get());
            assertThat(joined.get()).doesNotContainPattern(FOUNDER);
            assertThat(founder.get()).doesNotContainPattern(JOINED_NODE);
        }
    }

    /** Returns the shrunk story of the first seed that loses a write after a wipe of the given kind. */
    public static final class Search implements Function<Pattern, Optional<String>> {
        @Override
        public Optional<String> apply(Pattern wipe) {
            for (long seed = 1; seed <= MAX_SEEDS; seed++) {
                var simulation = StoreSweep.simulation(seed, Store::ofRelease);
                long tried = seed;
                var story = failure(() -> simulation.run(tried, StoreSweep::play))
                        .filter(whole -> isLossAfter(wipe, whole))
                        .flatMap(whole -> failure(() -> simulation.test(StoreSweep::play)))
                        .filter(shrunk -> isLossAfter(wipe, shrunk));
                if (story.isPresent()) {
                    return story;
                }
            }
            return Optional.empty();
        }

        private static Optional<String> failure(Runnable run) {
            try {
                run.run();
                return Optional.empty();
            } catch (SimulationFailure failure) {
                return Optional.ofNullable(failure.getMessage());
            }
        }

        /** The release has other bugs that stop nodes; seeds that hit those are skipped. */
        private static boolean isLossAfter(Pattern wipe, String story) {
            int lastWipe = story.lastIndexOf("wipes ");
            return story.contains(StoreSweep.LOST_WRITE)
                    && lastWipe >= 0
                    && wipe.matcher(story.substring(lastWipe)).lookingAt();
        }
    }
}
