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
 */
public record PartitionTime(long latest, long lateThrough, int jumps, long lowestJump) {
    /** Returns the stored form, which consists of built-in types. */
    public List<Long> toList() {
        return List.of(latest, lateThrough, (long) jumps, lowestJump);
    }

    /** Reads the result of {@link #toList}. */
    public static PartitionTime of(List<?> stored) {
        return new PartitionTime(
                (Long) stored.get(0), (Long) stored.get(1), ((Long) stored.get(2)).intValue(), (Long) stored.get(3));
    }
}
