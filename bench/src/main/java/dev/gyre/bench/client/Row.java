package dev.gyre.bench.client;

import java.util.Locale;

/** The measurements that a benchmark can take, in the order in which they are taken and printed. */
public enum Row {
    START("start to first write", 0),
    COLD_1("1 outstanding, cold", 1),
    COLD_64("64 outstanding, cold", 64),
    WARM_64("64 outstanding, warm", 64),
    WARM_1024("1,024 outstanding, warm", 1024),
    WARM_1("1 outstanding, warm", 1),
    FIXED_RATE("fixed rate, warm", 0),
    CONNECTIONS_64("64 connections, one each", Shape.CLIENTS, Shape.MANY_CONNECTIONS),
    CLIENTS_64("64 clients, one each", Shape.CLIENTS, Shape.MANY_CLIENTS),
    QUERY_CLIENTS_64("queries, 64 clients", Shape.CLIENTS, Shape.MANY_QUERYING_CLIENTS),
    QUERIES_64("queries, 64 outstanding", 64, Shape.QUERIES),
    WATCHES("64 outstanding, watches", 64, Shape.WATCHED),
    SNAPSHOTS_RATE("fixed rate, snapshots", 0),
    SNAPSHOTS_64("64 outstanding, snapshots", 64),
    MEMORY("memory after load", 0),
    RESTART("restart of all to next write", 0),
    FAIL_OVER("leader killed to next write", 0);

    final String title;

    /** The number of open writes, or 0 if the row is not a closed loop. */
    final int outstanding;

    final Shape shape;

    Row(String title, int outstanding) {
        this(title, outstanding, Shape.ONE_CLIENT);
    }

    Row(String title, int outstanding, Shape shape) {
        this.shape = shape;
        this.title = title;
        this.outstanding = outstanding;
    }

    /** Returns whether the row measures the first seconds of new servers. */
    boolean isCold() {
        return this == COLD_1 || this == COLD_64;
    }

    /** Returns whether the row is measured after the warm-up. */
    boolean isWarm() {
        return !isCold() && this != START && this != FAIL_OVER;
    }

    /** Returns whether the row lasts until every server has taken a snapshot. */
    boolean spansSnapshots() {
        return this == SNAPSHOTS_RATE || this == SNAPSHOTS_64;
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
