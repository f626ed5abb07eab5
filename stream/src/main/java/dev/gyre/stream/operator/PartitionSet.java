package dev.gyre.stream.operator;

/** The completeness of a worker's view of a source's partitions. */
public enum PartitionSet {
    /** Some are not listed or not assigned yet, so the watermark stands still. */
    UNKNOWN,
    /** More may appear at any time, so the watermark advances only by rounds. */
    GROWING,
    /** All are assigned, and no more appear. */
    FIXED
}
