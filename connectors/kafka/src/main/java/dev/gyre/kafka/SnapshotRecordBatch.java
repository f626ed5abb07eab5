package dev.gyre.kafka;

import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Records that belong to one snapshot, or to none, of one writer.
 *
 * @param ledger the {@link LedgeredBatchProducer} that tells whether they are written; empty: nobody does, and they are written again after a crash
 * @param number rises in a ledger, from 1 on
 * @param topic where the ledger's mark is
 * @param pieces see {@link PackedRecords}
 */
record SnapshotRecordBatch(String ledger, long number, String topic, long records, List<byte[]> pieces) {
    private static final long FORMAT = 1;

    long bytes() {
        return pieces.stream().mapToLong(piece -> piece.length).sum();
    }

    /** Gives its records to a consumer, in order. */
    void forEachRecord(Consumer<ProducerRecord<byte[], byte[]>> to) {
        pieces.forEach(piece -> PackedRecords.read(piece, to));
    }

    /** As a snapshot keeps them. */
    static Object toState(Collection<SnapshotRecordBatch> batches) {
        return batches.stream()
                .map(one -> List.of(FORMAT, one.ledger, one.number, one.topic, one.records, one.pieces))
                .toList();
    }

    /** What a snapshot has kept. */
    static List<SnapshotRecordBatch> ofState(Object state) {
        List<?> all = state instanceof List<?> some ? some : List.of(state);
        return all.stream().map(SnapshotRecordBatch::one).toList();
    }

    private static SnapshotRecordBatch one(Object state) {
        if (state instanceof List<?> parts
                && parts.size() == 6
                && parts.get(0) instanceof Long format
                && format == FORMAT
                && parts.get(1) instanceof String ledger
                && parts.get(2) instanceof Long number
                && parts.get(3) instanceof String topic
                && parts.get(4) instanceof Long records
                && parts.get(5) instanceof List<?> pieces
                && pieces.stream().allMatch(byte[].class::isInstance)) {
            return new SnapshotRecordBatch(
                    ledger,
                    number,
                    topic,
                    records,
                    pieces.stream().map(byte[].class::cast).toList());
        }
        throw new IllegalArgumentException(
                "the snapshot has what no KafkaSink of this version has prepared: give the sink another name, and drop the state of this one; or go on with the program that has written it");
    }
}
