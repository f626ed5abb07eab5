package dev.gyre.stream.writeahead;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes to a model of a destination with a quota, which lets a burst of ten seconds pass at once. */
class TransactionSizeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final int RECORD_BYTES = 1_000;
    private static final int RECORDS = 30_000;
    private static final StoredBatch BATCH =
            new StoredBatch("writer", 1, "topic", List.of(), RECORDS, List.of(new byte[RECORDS * RECORD_BYTES]));

    /** Writes the batch, and returns the seconds of each transaction. */
    private static List<Double> write(TransactionSize size, double bytesPerSecond) {
        var seconds = new ArrayList<Double>();
        double burst = 10 * bytesPerSecond;
        for (int left = RECORDS; left > 0; ) {
            int records = Math.min(left, size.records(BATCH));
            double free = Math.min(burst, (double) records * RECORD_BYTES);
            burst -= free;
            seconds.add(0.02 + ((double) records * RECORD_BYTES - free) / bytesPerSecond);
            size.committed(BATCH, records, (long) (seconds.getLast() * 1e9));
            left -= records;
        }
        return seconds;
    }

    @ParameterizedTest
    @ValueSource(doubles = {5e3, 2e4, 1e5, 1e6, 1e9})
    void noTransactionOfASuccessorTimesOut(double bytesPerSecond) {
        var size = new TransactionSize(TIMEOUT);
        size.inherited();

        assertThat(write(size, bytesPerSecond)).allMatch(seconds -> seconds < TIMEOUT.toSeconds());
    }

    @Test
    void fastDestinationSoonGetsEachBatchInOneTransaction() {
        var size = new TransactionSize(TIMEOUT);

        var transactions = IntStream.range(0, 6)
                .map(batch -> write(size, 1e9).size())
                .boxed()
                .toList();

        assertThat(transactions.getFirst()).isBetween(2, 25);
        assertThat(transactions.getLast()).isOne();
    }
}
