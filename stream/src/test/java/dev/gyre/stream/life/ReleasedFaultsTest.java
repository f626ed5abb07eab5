package dev.gyre.stream.life;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows that {@link JobLifeTest} can find wrong results, by replaying some of its seeds on the engine of release
 * c6f5d1cb. Each seed shows another fault of that release, and passes on the current engine. If lives are drawn
 * differently, search for new seeds with {@link Replay}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // by JUnit
@Needs(Program.GIT)
@Slow
class ReleasedFaultsTest {
    private static final String RESTARTED_COUNT = " has too much: by \\w+: sensor \\d has 1 readings";
    private static final String CONTRADICTION = "has results that contradict each other";

    private ReleasedEngine engine;
    private BiFunction<Long, List<String>, String> release;

    @BeforeAll
    @SuppressWarnings("unchecked") // the same class, from another loader
    void compileTheRelease(@TempDir Path folder) throws Exception {
        engine = ReleasedEngine.compileIn(folder);
        release = (BiFunction<Long, List<String>, String>)
                engine.loadClass(Replay.class.getName()).getConstructor().newInstance();
    }

    @AfterAll
    void close() throws Exception {
        engine.close();
    }

    private void assertFound(long seed, String symptom) {
        assertThat(release.apply(seed, List.of())).as("the release").containsPattern(symptom);
        assertThat(new Replay().apply(seed, List.of())).as("the current engine").isEmpty();
    }

    /** Also shows that the change is the cause, and not the restart that it comes with. */
    private void assertFound(long seed, Change cause, String symptom) {
        assertFound(seed, symptom);
        assertThat(release.apply(seed, List.of(cause.name())))
                .as("the release without %s", cause)
                .isEmpty();
    }

    @Test
    void countsRestartWhenAKeyGainsAComponent() {
        assertFound(820, Change.KEY_GAINS_COMPONENT, RESTARTED_COUNT);
    }

    @Test
    void countsRestartWhenATypeInsideAKeyChanges() {
        assertFound(176, Change.TYPE_IN_LIST_KEY, RESTARTED_COUNT);
    }

    @Test
    void countsRestartWithOtherKeyGroups() {
        assertFound(746, Change.KEY_GROUPS, RESTARTED_COUNT);
    }

    @Test
    void windowsOfAnotherSizeSplitTheRecords() {
        assertFound(877, Change.WINDOW_SIZE, "the open window of .* lacks");
    }

    @Test
    void raisedLatenessGivesAFalseCorrection() {
        assertFound(311, Change.LATENESS_RAISED, CONTRADICTION);
    }

    @Test
    void nodeWithReorderedBranchesFeedsTheWrongBranch() {
        assertFound(6803, Change.BRANCHES_REORDERED, "sink \"by record\" has too much.*sink \"by list\" has too much");
    }

    @Test
    void lateRecordsMissTheirHandlerAfterARestart() {
        assertFound(8353, "is late but not diverted");
    }

    @Test
    void eventTimeIsForgottenAtTheEndOfTheInput() {
        assertFound(1117, CONTRADICTION);
    }
}
