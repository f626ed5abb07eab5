package dev.gyre.kafka;

/**
 * The policy of an exactly-once {@link KafkaSink} for records that may or may not have been written.
 *
 * <p>The sink records its progress as a consumer group's offset. Brokers delete that offset when the topic is deleted,
 * or some time after the last transaction: seven days by default ({@code offsets.retention.minutes}, and
 * {@code transactional.id.expiration.ms} for the receipt that replaces the group of a closed writer). A job that
 * resumes after that cannot determine whether the records in its snapshot have reached the topic.
 *
 * @see KafkaSink#ifUnknown
 */
public enum Unknown {
    /** Fails the job with an exception that explains the choice. This is the default. */
    REFUSE,
    /** Writes the records, which duplicates them if they had been written. */
    WRITE,
    /**
     * Skips the records, which loses them if they had not been written. This is correct if the job was suspended or had
     * completed while the brokers were available.
     */
    LEAVE_OUT
}
