package dev.gyre.core.loop;

import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Limits how many lines of one kind a node logs per minute, and counts the rest. The count is logged before the next
 * line that passes, and when the node ends. It sets no timer, so that logging never changes the course of a simulation.
 * Thread-safe.
 */
public final class LogLimiter {
    /** Enough to see what is going on. */
    static final int LINES_PER_MINUTE = 20;

    private static final long MINUTE_NANOS = 60_000_000_000L;

    private final Logger log;
    private final String nodeId;
    private final String topic;
    private final LongSupplier clock;
    private long minuteStartNanos;
    private int lines;
    private long suppressed;

    /** Creates a limiter for lines about {@code topic}, such as "messages from clients". */
    public LogLimiter(Logger log, String nodeId, String topic, LongSupplier clock) {
        this.log = log;
        this.nodeId = nodeId;
        this.topic = topic;
        this.clock = clock;
    }

    /** Returns whether the caller may log one line now. If not, the line is counted as suppressed. */
    public synchronized boolean tryAcquire() {
        long now = clock.getAsLong();
        if (lines == 0 || now - minuteStartNanos >= MINUTE_NANOS) {
            flush();
            minuteStartNanos = now;
            lines = 0;
        }
        if (lines < LINES_PER_MINUTE) {
            lines++;
            return true;
        }
        if (suppressed++ == 0) {
            log.warn("{}: suppressing further log lines about {} for up to a minute", nodeId, topic);
        }
        return false;
    }

    /** Logs the number of suppressed lines, if there are any. */
    public synchronized void flush() {
        if (suppressed > 0) {
            log.warn("{}: suppressed {} log lines about {}", nodeId, suppressed, topic);
            suppressed = 0;
        }
    }
}
