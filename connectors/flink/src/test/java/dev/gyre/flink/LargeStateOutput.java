package dev.gyre.flink;

import static dev.gyre.flink.LargeStateJob.ITEM_BYTES;
import static dev.gyre.flink.LargeStateJob.LAST_ROUND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/** The check of the output of a {@link LargeStateJob}, which computes each item on its own, without a job or stored state. */
final class LargeStateOutput {
    private LargeStateOutput() {}

    /** Asserts that the committed output has each expected line once, and no other. */
    static void assertExact(LargeStateJob job) throws IOException {
        var written = new ArrayList<String>();
        for (var sink : List.of("keys", "entries")) {
            written.addAll(FlinkJobsTest.lines(job.output().resolve(sink)));
        }
        var byItem = new String[job.items()][];
        Arrays.fill(byItem, new String[0]);
        for (var line : written) {
            int item = Integer.parseInt(line, 0, line.indexOf(' '), 10);
            byItem[item] = Arrays.copyOf(byItem[item], byItem[item].length + 1);
            byItem[item][byItem[item].length - 1] = line;
        }
        for (int item = 0; item < job.items(); item++) {
            assertThat(Arrays.asList(byItem[item])).isEqualTo(expected(item));
        }
    }

    /** Returns the sorted lines of an item. */
    private static List<String> expected(int item) {
        var lines = new ArrayList<String>();
        var bytes = LargeStateJob.noise(0, item);
        for (int round = 1; round <= LAST_ROUND; round++) {
            if (LargeStateJob.isChanged(round, item)) {
                var noise = LargeStateJob.noise(round, item);
                for (int i = 0; i < ITEM_BYTES; i++) {
                    bytes[i] = (byte) (31 * bytes[i] + noise[i]);
                }
                var checksum = new CRC32C();
                checksum.update(bytes);
                lines.add(item + " round " + round + " " + checksum.getValue());
            }
        }
        if (LargeStateJob.isHot(item)) {
            lines.add(item + " timer");
        }
        return lines;
    }
}
