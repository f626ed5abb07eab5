package dev.gyre.kafka;

/**
 * Identifies the last record before a position. If another one is last there later, the log has been replaced. The leader
 * epoch does not always show that, because a cluster that is restored from a backup uses its epochs again.
 *
 * @param checksum the CRC-32C of the record's timestamp, key and value
 * @param isUncommitted whether it was read with {@code read_uncommitted}
 */
record LastRecord(long offset, int checksum, boolean isUncommitted) {}
