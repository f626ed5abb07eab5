package dev.gyre.postgres;

import java.time.temporal.ChronoUnit;

/**
 * The latest transaction that a source knows to be in the log. A server that still has it shares the source's history up to there.
 * One that was reset to a copy of its disk has the same {@link History}, and reuses positions and ids, but commits at later times.
 *
 * @param first the least position that its commit may have
 * @param last the greatest. The two differ only for a transaction of the source itself, which the log has not shown yet
 * @param micros a time that is not before its commit, as the server counts it
 */
record Anchor(long first, long last, int transaction, long micros) {
    static Anchor of(LogEntry.Begin begin) {
        return new Anchor(begin.commitLsn(), begin.commitLsn(), begin.transaction(), microsOf(begin));
    }

    boolean matches(LogEntry.Begin begin) {
        return begin.transaction() == transaction
                && first <= begin.commitLsn()
                && begin.commitLsn() <= last
                && microsOf(begin) <= micros;
    }

    private static long microsOf(LogEntry.Begin begin) {
        return ChronoUnit.MICROS.between(LogEntry.EPOCH, begin.time());
    }
}
