package dev.gyre.stream.operator;

import dev.gyre.stream.exchange.KeyHash;

/**
 * The operator that chooses the key group in which a record without a key waits for an {@link AsyncLookup}. Records of one
 * key group keep their order through restarts and rescales, so those whose order has a meaning get the same hash.
 */
public final class Lane extends Operator {
    private final boolean keepsHash;
    private int laneHash;

    /**
     * Creates the operator. Records of a source get the hash of their partition, and those of a union that of the worker.
     *
     * @param keepsHash whether the records come from an exchange, and stay in the key group of their former key
     */
    public Lane(int worker, boolean keepsHash, Operator next) {
        super(next);
        this.keepsHash = keepsHash;
        this.laneHash = KeyHash.of(worker);
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        next.record(NO_KEY, keepsHash ? hash : laneHash, value, time);
    }

    @Override
    public void partitionEvent(PartitionEvent event) {
        if (event instanceof PartitionEvent.BatchStart batch) {
            laneHash = KeyHash.of(batch.partition());
        }
        next.partitionEvent(event);
    }
}
