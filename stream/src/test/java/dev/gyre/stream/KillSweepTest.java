package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A node of a job is killed between any two messages of a snapshot and of rescales: see {@link KillSweep}. */
@Slow
class KillSweepTest {
    /** The number of messages between kill points. Searches reach the points in between. */
    private static final int STRIDE = Effort.isFull() ? 30 : 150;

    private static final Path TABLE = Path.of("target", "job-kills.txt");

    @Test
    @Sweep(weight = Sweep.DEEP)
    void operationEndsIfANodeIsKilledAfterARandomMessage() {
        Seeds.of(1, 10).forEach(KillSweep::check);
    }

    @Test
    void operationsEndWhicheverNodeIsKilledAfterWhicheverMessage() throws IOException {
        var sweep = KillSweep.of(STRIDE);
        Files.createDirectories(TABLE.getParent());
        Files.writeString(TABLE, sweep.toString());
        System.out.printf("%d nodes killed, one after every %d messages:%n%s", sweep.kills(), STRIDE, sweep);
        assertThat(sweep.failures()).isEmpty();
        var outcomes = new TreeSet<KillOutcome>();
        sweep.table().values().forEach(row -> outcomes.addAll(row.keySet()));
        assertThat(outcomes)
                .as("the outcomes of kills")
                .contains(
                        KillOutcome.SAME_LEADER,
                        KillOutcome.ROLLED_FORWARD,
                        KillOutcome.ABORTED,
                        KillOutcome.NEXT_GENERATION);
    }
}
