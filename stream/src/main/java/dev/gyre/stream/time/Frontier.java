package dev.gyre.stream.time;

/**
 * What the rounds have established about one stream.
 *
 * @param watermark the watermark that every worker may emit. It never decreases
 * @param slowest the watermark of the slowest partition that the stream meets, by the latest reports. It is not confirmed,
 *     and serves only to keep partitions from running ahead
 * @param silentIn the number of the last round during which all partitions were silent, or 0
 */
public record Frontier(long watermark, long slowest, long silentIn) {
    static final Frontier NONE = new Frontier(StreamReport.NO_TIME, StreamReport.NO_TIME, 0);
}
