package dev.gyre.stream.control;

import dev.gyre.core.Internal;

/**
 * Internal. The assignment of a source partition to a worker.
 *
 * @param id the partition
 * @param owner the worker that reads it
 * @hidden
 */
@Internal
public record PartitionOwner(PartitionId id, int owner) {}
