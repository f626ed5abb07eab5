package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.MutantHunt.Mutant;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the simulations detect planted bugs. An ordinary build runs the first mutant of each list, and only
 * compiles the others. {@code -Dstream.mutants=common} runs them all. {@code -Dstream.mutants=all} adds the rare ones,
 * tries many more seeds, and prints how many each bug took.
 */
class StreamMutantsTest {
    private static final String SELECTION = System.getProperty("stream.mutants", "");
    private static final boolean IS_FULL = SELECTION.equals("all");
    /** How many mutants of each list are run. Each costs seconds, because the module is loaded and compiled anew. */
    private static final int RUN_PER_LIST = SELECTION.isEmpty() ? 1 : Integer.MAX_VALUE;

    private static final String RESCALES = "worker.RescaleRun";
    private static final String CRASHES = "JobRun";
    private static final String LINKS = "LinkedJobRun";
    private static final String PIECES = "PiecesJobRun";
    private static final String INTAKES = "exchange.IntakeRun";
    private static final String OUTLETS = "operator.OutletRun";
    private static final String LIVES = "life.JobLifeRun";
    private static final String STORES = "StoredJobRun";
    private static final Pattern SEED = Pattern.compile("seed (\\d+): .*", Pattern.DOTALL);

    @TempDir
    private Path folder = Path.of("");

    @Test
    void mistakesInRescalesAreFound() throws Exception {
        hunt(StreamMutants.OF_RESCALES, RESCALES, IS_FULL ? 20_000 : 200);
        if (IS_FULL) {
            hunt(StreamMutants.RARE_OF_RESCALES, RESCALES, 20_000);
        }
    }

    @Test
    void mistakesInRecoveryAreFound() throws Exception {
        hunt(StreamMutants.OF_CRASHES, CRASHES, IS_FULL ? 1000 : 30);
        if (IS_FULL) {
            hunt(StreamMutants.RARE_OF_CRASHES, CRASHES, 1000);
        }
    }

    @Test
    void mistakesInCarryingFramesAreFound() throws Exception {
        hunt(StreamMutants.OF_LINKS, LINKS, IS_FULL ? 1000 : 30);
        hunt(StreamMutants.OF_PIECES, PIECES, IS_FULL ? 1000 : 30);
    }

    @Test
    void mistakesAtTheEndAreFound() throws Exception {
        hunt(StreamMutants.OF_ENDS, LINKS, 30);
    }

    @Test
    void mistakesOfOneEndOfAnEdgeAreFound() throws Exception {
        hunt(StreamMutants.OF_INTAKES, INTAKES, 2000);
        hunt(StreamMutants.OF_OUTLETS, OUTLETS, 2000);
    }

    @Test
    void mistakesInRollingForwardAreFound() throws Exception {
        hunt(StreamMutants.OF_KILLS, "KillSweep", 30);
    }

    @Test
    void mistakesInReplicatedSnapshotsAreFound() throws Exception {
        hunt(StreamMutants.OF_STORES, STORES, IS_FULL ? 1000 : 60);
    }

    @Test
    void mistakesBetweenOperationsAreFound() throws Exception {
        hunt(StreamMutants.OF_LIVES, LIVES, IS_FULL ? 2000 : 200);
    }

    /** Rare mutants are not run in every build, so they could otherwise go stale unnoticed when the code changes. */
    @Test
    void rareMistakesCanStillBeMade() throws Exception {
        var hunt = new MutantHunt(folder);
        for (var rare : List.of(StreamMutants.RARE_OF_RESCALES, StreamMutants.RARE_OF_CRASHES)) {
            for (var mutant : rare) {
                hunt.make(mutant);
            }
        }
    }

    /**
     * Otherwise a failure of the harness would count as a bug that was found. The sweeps' own tests cover later seeds.
     */
    @Test
    void nothingIsFoundWhereThereIsNoMistake() throws Exception {
        var none = new Mutant(
                "none", "exchange/Intake", "public final class Intake", "public /* as it is */ final class Intake");
        var hunt = new MutantHunt(folder);
        assertThat(hunt.hunt(none, RESCALES, IS_FULL ? 20_000 : 20)).isEmpty();
        assertThat(hunt.hunt(none, INTAKES, 2000)).isEmpty();
        assertThat(hunt.hunt(none, OUTLETS, 2000)).isEmpty();
        assertThat(hunt.hunt(none, CRASHES, IS_FULL ? 100 : 5)).isEmpty();
        assertThat(hunt.hunt(none, LINKS, IS_FULL ? 100 : 5)).isEmpty();
        assertThat(hunt.hunt(none, STORES, IS_FULL ? 100 : 5)).isEmpty();
    }

    private void hunt(List<Mutant> mutants, String sweep, int seeds) throws Exception {
        List<String> missed = new ArrayList<>();
        List<Long> found = new ArrayList<>();
        int run = Math.min(RUN_PER_LIST, mutants.size());
        for (var mutant : mutants.subList(run, mutants.size())) {
            new MutantHunt(folder).make(mutant);
        }
        for (var mutant : mutants.subList(0, run)) {
            var told = new MutantHunt(folder).hunt(mutant, sweep, seeds);
            var seed = SEED.matcher(told);
            if (seed.matches()) {
                found.add(Long.parseLong(seed.group(1)));
            } else {
                missed.add(mutant.name());
            }
            if (IS_FULL) {
                System.out.println(mutant.name() + ": "
                        + (told.isEmpty()
                                ? "NOT FOUND"
                                : "found by " + told.lines().findFirst().orElse("")));
            }
        }
        Collections.sort(found);
        assertThat(missed).as("not found in %d seeds of %s", seeds, sweep).isEmpty();
        System.out.printf(
                "%s finds %d mistakes: median seed %d, largest %d%n",
                sweep, found.size(), found.get(found.size() / 2), found.getLast());
    }
}
