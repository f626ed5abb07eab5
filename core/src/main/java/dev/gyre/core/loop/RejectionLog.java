package dev.gyre.core.loop;

import dev.gyre.core.log.LogText;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs messages that a node refuses or drops. Senders decide how often that happens and what the messages contain, so
 * lines are rate-limited, truncated and escaped. Clients and peers have separate limits: a flood from clients does not
 * hide a problem between nodes.
 */
final class RejectionLog {
    private final Logger log;
    private final Predicate<String> isClient;
    private final LogLimiter clients;
    private final LogLimiter peers;
    private final LogLimiter lateReplies;

    RejectionLog(Logger log, String nodeId, LongSupplier clock, Predicate<String> isClient) {
        this.log = log;
        this.isClient = isClient;
        this.clients = new LogLimiter(log, nodeId, "messages from clients", clock);
        this.peers = new LogLimiter(log, nodeId, "messages from nodes", clock);
        this.lateReplies = new LogLimiter(log, nodeId, "late replies", clock);
    }

    /** Logs a warning about a message from {@code src}. The problem must not quote the payload. */
    void warn(String where, String src, String problem) {
        write(isClient.test(src) ? clients : peers, Level.WARN, where, src, problem);
    }

    /** Logs a warning with a detail that may quote the payload, and is therefore omitted if a client sent it. */
    void warn(String where, String src, String problem, String detail) {
        warn(where, src, isClient.test(src) ? problem : problem + ": " + LogText.truncate(detail));
    }

    /** Logs a reply that no call waits for, which is normal after a timeout. */
    void lateReply(String where, String src, String problem) {
        write(isClient.test(src) ? clients : lateReplies, Level.INFO, where, src, problem);
    }

    /** Logs the numbers of suppressed lines. */
    void flush() {
        clients.flush();
        peers.flush();
        lateReplies.flush();
    }

    private void write(LogLimiter limiter, Level level, String where, String src, String problem) {
        if (log.isEnabledForLevel(level) && limiter.tryAcquire()) {
            var line = LogText.of(where) + ": from " + LogText.of(src) + ": " + LogText.escape(problem);
            if (level == Level.WARN) {
                log.warn("{}", line);
            } else {
                log.info("{}", line);
            }
        }
    }
}
