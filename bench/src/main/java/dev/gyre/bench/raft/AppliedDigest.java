package dev.gyre.bench.raft;

import java.io.Serializable;

/**
 * What a replica's state machine has applied.
 *
 * @param count how many operations
 * @param checksum of their bytes and order
 */
public record AppliedDigest(long count, long checksum) implements Serializable {}
