package dev.gyre.stream.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.MutantHunt;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the simulation of buckets finds planted bugs, each compiled into a replacement class. */
@EnabledIfSystemProperty(named = "bucket.mutants", matches = "true")
class BucketMutantsTest {
    private static final int SEEDS = 60;

    @TempDir
    private Path folder = Path.of("");

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '`', textBlock = """
            checkpoint/PointerGate    ¦ if (pointer.snapshotId() == commit.snapshot()) {  ¦ if (true) {
            checkpoint/PointerGate    ¦ pointer.generation() == start.generation() && isRestored ¦ !pointer.takingOver()
            checkpoint/Pointer        ¦ JSON.encode(this), before.tag)                    ¦ JSON.encode(this), bucket.get(NAME).map(Bucket.Tagged::tag))
            checkpoint/SnapshotRouter ¦ stores.configured().deleteAborted(name)           ¦ stores.configured().delete(name)
            checkpoint/SnapshotRouter ¦ !kept.contains(name)                              ¦ true
            """)
    void mistakeIsFound(String file, String code, String bug) throws Exception {
        var mutant = new MutantHunt.Mutant(bug, file, code, bug);
        assertThat(new MutantHunt(folder).hunt(mutant, "checkpoint.BucketRun", SEEDS))
                .as("%s becomes %s", code, bug)
                .startsWith("seed ");
    }
}
