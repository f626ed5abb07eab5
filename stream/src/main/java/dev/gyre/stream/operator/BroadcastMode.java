package dev.gyre.stream.operator;

/** The updates of a broadcast that a record sees, and so the way in which the broadcast holds back the watermark. */
public enum BroadcastMode {
    /** A record sees the updates that have arrived. The watermark ignores the broadcast. */
    ON_ARRIVAL,

    /** A record sees the updates up to its timestamp. The watermark is the lower of both inputs'. */
    BY_TIME,

    /** A record sees all updates. The watermark waits for the end of the broadcast. */
    WHEN_COMPLETE;

    /**
     * The earliest watermark, which the keyed records count as having sent if they wait for a complete broadcast. It says
     * nothing about the records, and is not passed on.
     */
    public static final long OPENING = Operator.NO_TIME + 1;
}
