package dev.gyre.stream.operator;

/** The updates of a broadcast that a record sees, and so the way in which the broadcast holds back the watermark. */
public enum BroadcastMode {
    /** A record sees the updates that have arrived. The watermark ignores the broadcast. */
    ON_ARRIVAL,

    /** A record sees the updates up to its timestamp. The watermark is the lower of both inputs'. */
    BY_TIME,

    /** All. The watermark waits for the end of the broadcast. */
    WHEN_COMPLETE
}
