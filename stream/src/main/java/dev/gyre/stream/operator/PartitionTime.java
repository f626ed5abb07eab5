package dev.gyre.stream.operator;

import java.util.List;

/**
 * The event time of one partition at one {@link WatermarkGenerator}, as it is stored with the partition's position. It
 * holds timestamps rather than the partition's watermark, so the allowed out-of-orderness may change between runs.
 *
 * @param latest the highest timestamp that counts for the watermark, or {@link Operator#NO_TIME}
 * @param lateThrough the highest watermark that the partition's records have been judged by
 * @param jumps the number of consecutive records, up to the position, that were implausibly far ahead
 * @param lowestJump the lowest timestamp of those records
 * @param heldAt the timestamp at which the partition holds its watermark, or {@link #NOT_HELD}
 */
public record PartitionTime(long latest, long lateThrough, int jumps, long lowestJump, long heldAt) {
    /** The value of {@code heldAt} for a partition whose watermark follows {@code latest}. */
    static final long NOT_HELD = Long.MAX_VALUE;

    /** Returns a copy whose {@code lateThrough} is at most {@code watermark}. */
    public PartitionTime judgedUpTo(long watermark) {
        return new PartitionTime(latest, Math.min(lateThrough, watermark), jumps, lowestJump, heldAt);
    }

    /** Returns the stored form, which consists of built-in types. */
    public List<Long> toList() {
        return heldAt == NOT_HELD
                ? List.of(latest, lateThrough, (long) jumps, lowestJump)
                : List.of(latest, lateThrough, (long) jumps, lowestJump, heldAt);
    }

    /** Reads the result of {@link #toList}. */
    public static PartitionTime of(List<?> stored) {
        return new PartitionTime(
                (Long) stored.get(0),
                (Long) stored.get(1),
                ((Long) stored.get(2)).intValue(),
                (Long) stored.get(3),
                stored.size() > 4 ? (Long) stored.get(4) : NOT_HELD);
    }
}
