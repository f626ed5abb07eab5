package dev.gyre.kafka;

import dev.gyre.stream.writeahead.StoredBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The meaning of a {@link StoredBatch} for Kafka. Its writer is the name of a {@link Ledger}, or for a batch of an
 * at-least-once sink a name without one. Its target names the topic of that ledger's mark, and its pieces are
 * {@link PackedRecords}.
 */
final class Batches {
    /** How long the original job may take to write a batch from a savepoint: the default timeout of a transaction. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final String TOPIC = "topic ";

    /** The beginning of the names of writers that have no ledger. */
    private static final String UNMARKED = "at least once ";

    /** The first element of a batch in the layout that predates {@link StoredBatch}. */
    private static final Long FORMAT_1 = 1L;

    private Batches() {}

    static String target(String topic) {
        return TOPIC + topic;
    }

    static String topic(StoredBatch batch) {
        return batch.target().substring(TOPIC.length());
    }

    /** Returns a new name for a writer that has no ledger, whose batches are written again after a failure. */
    static String unmarkedWriter() {
        return UNMARKED + Uuid.randomUuid();
    }

    static boolean hasLedger(String writer) {
        return !writer.startsWith(UNMARKED);
    }

    /** Returns whether a mark lies within a batch, and so is not the number of one. */
    static boolean isPartial(long mark) {
        return mark > Integer.MAX_VALUE;
    }

    /** Reads a batch of format 1: the format, the ledger or "", the number, the topic, the count and the pieces. */
    static Optional<StoredBatch> migrate(Object stored) {
        if (stored instanceof List<?> parts
                && parts.size() == 6
                && FORMAT_1.equals(parts.get(0))
                && parts.get(1) instanceof String ledger
                && parts.get(2) instanceof Long number
                && parts.get(3) instanceof String topic
                && parts.get(4) instanceof Long records
                && parts.get(5) instanceof List<?> pieces
                && pieces.stream().allMatch(byte[].class::isInstance)) {
            return Optional.of(new StoredBatch(
                    ledger.isEmpty() ? unmarkedWriter() : ledger,
                    number,
                    target(topic),
                    List.of(),
                    Math.toIntExact(records),
                    pieces.stream().map(byte[].class::cast).toList()));
        }
        return Optional.empty();
    }
}
