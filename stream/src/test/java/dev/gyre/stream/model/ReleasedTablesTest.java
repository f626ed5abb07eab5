package dev.gyre.stream.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.life.ReleasedEngine;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.ReleaseCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Shows that the model finds the faults of release aacf66c0. For each, it searches for a seed that fails in that way, that
 * passes without the feature that causes the fault, and that passes on the current code.
 */
@ReleaseCheck
@Needs(Program.GIT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // by JUnit
class ReleasedTablesTest {
    private static final int MAX_SEEDS = 3_000;
    private static final String BOUND = "BOUND";

    private ReleasedEngine engine;
    private BiFunction<Long, List<String>, String> release;

    /** Runs a seed with the named features, or checks the bound of its state, and returns its failure or an empty string. */
    public static final class Attempt implements BiFunction<Long, List<String>, String> {
        @Override
        public String apply(Long seed, List<String> features) {
            try {
                if (features.contains(BOUND)) {
                    RandomJobs.onHeap(Set.of()).checkBound(seed);
                } else {
                    RandomJobs.onHeap(features.stream().map(Feature::valueOf).collect(Collectors.toSet()))
                            .compare(seed);
                }
                return "";
            } catch (AssertionError failure) {
                return String.valueOf(failure.getMessage());
            }
        }
    }

    @BeforeAll
    @SuppressWarnings("unchecked") // the same class, from another loader
    void compileTheRelease(@TempDir Path folder) throws Exception {
        engine = ReleasedEngine.of("aacf66c0", folder);
        release = (BiFunction<Long, List<String>, String>)
                engine.loadClass(Attempt.class.getName()).getConstructor().newInstance();
    }

    @AfterAll
    void close() throws IOException {
        engine.close();
    }

    /** The last of the features is the cause. The time in the first symptom is just after that of the future record. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            future record freezes an idle table ; SILENCE FUTURE     ; (?s)= table\\[.*but was.*time=3162240000000000001
            join sees a future row              ; SILENCE OVERTAKING ; the records of n\\d+ = stream-table join
            row of a window is inserted twice   ; RESUME             ; the chain of n\\d+ = window with a trigger
            later record erases an entry        ;                    ; the records of n\\d+ = map with a time to live
            null record blocks a table          ; MISTAKE            ; NULL_RECORD, the right program fails
            changed type of rows is accepted    ; RESUME MISTAKE     ; the failure for the mistake ROW_TYPE
            changed type of broadcast keys      ; RESUME MISTAKE     ; the failure for the mistake BROADCAST_KEY_TYPE
            new reader of a broadcast           ; RESUME MISTAKE     ; the refusals of the mistake NEW_BROADCAST_READER
            deletions pile up                   ; BOUND              ; the state of (n\\d+) after .* \\1 = table\\[
            """)
    void modelFinds(String fault, @Nullable String names, String symptom, TestReporter reporter) {
        var features = names == null ? List.<String>of() : List.of(names.split(" "));
        var pattern = Pattern.compile(symptom);
        var found = LongStream.rangeClosed(1, MAX_SEEDS)
                .filter(seed -> pattern.matcher(release.apply(seed, features)).find())
                .filter(seed -> features.isEmpty()
                        || features.contains(BOUND)
                        || release.apply(seed, features.subList(0, features.size() - 1))
                                .isEmpty())
                .findFirst();

        assertThat(found).as("a seed for: %s", fault).isPresent();
        assertThat(new Attempt().apply(found.getAsLong(), features))
                .as("the current code")
                .isEmpty();
        reporter.publishEntry("seed", String.valueOf(found.getAsLong()));
    }
}
