package dev.gyre.bench.bugs.log;

import dev.gyre.bench.bugs.support.PlantedBug;

/** Further bugs of {@link LogNode}, which are held out. */
public enum LogExtraBug implements PlantedBug.Extra<LogBug> {
    /**
     * A broker acknowledges a duplicate at once, although the original is not durable yet. A sync takes so long that
     * the message is sent again. The sync then fails or the broker loses power, so the acknowledged message is lost and
     * another gets its offset.
     *
     * <p>Source: apache/pulsar#5218, fixed in part by apache/pulsar#5243.
     */
    PENDING_DUPLICATE_ACKNOWLEDGED
}
