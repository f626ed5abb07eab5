package dev.gyre.kafka;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;

/**
 * Identifies the last record before a position. If its offset holds another record later, the log has been replaced. The
 * leader epoch does not always show that, because a cluster that is restored from a backup uses its epochs again.
 *
 * <p>The contents are left out, because a proxy may change them from one run to the next.
 */
record LastRecord(long offset, long timestamp) {
    static LastRecord of(ConsumerRecord<?, ?> record) {
        return new LastRecord(record.offset(), record.timestamp());
    }

    /**
     * Returns whether a record at this offset, or between it and the position, shows that the log has been replaced.
     *
     * @param isolation the consumer's level. An earlier run may have skipped aborted records that this one sees
     */
    boolean isContradictedBy(ConsumerRecord<?, ?> record, IsolationLevel isolation) {
        return record.offset() == offset ? record.timestamp() != timestamp : isolation == IsolationLevel.READ_COMMITTED;
    }
}
