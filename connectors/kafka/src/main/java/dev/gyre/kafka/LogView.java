package dev.gyre.kafka;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;

/**
 * The settings that decide what a consumer sees of a log, and so which {@link LastRecord} it can find again.
 *
 * @param isIntercepted whether it has interceptors, which may drop or change records differently each time
 * @param isUncommitted whether it sees aborted records
 */
record LogView(boolean isIntercepted, boolean isUncommitted) {
    static LogView of(ClientProperties properties) {
        return new LogView(properties.hasInterceptors(), properties.isolation() == IsolationLevel.READ_UNCOMMITTED);
    }

    /** Identifies a record. It must not have been emitted yet, because the job may change its arrays. */
    Optional<LastRecord> identify(ConsumerRecord<byte[], byte[]> record) {
        if (isIntercepted) {
            return Optional.empty();
        }
        var checksum = new CRC32C();
        checksum.update(
                ByteBuffer.allocate(Long.BYTES).putLong(record.timestamp()).array());
        Optional.ofNullable(record.key()).ifPresent(checksum::update);
        Optional.ofNullable(record.value()).ifPresent(checksum::update);
        return Optional.of(new LastRecord(record.offset(), (int) checksum.getValue(), isUncommitted));
    }

    /** Returns whether the consumer finds a record of an earlier run again, if the log is the same. */
    boolean canFind(LastRecord last) {
        return !isIntercepted && last.isUncommitted() == isUncommitted;
    }
}
