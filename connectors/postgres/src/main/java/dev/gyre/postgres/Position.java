package dev.gyre.postgres;

import dev.gyre.core.json.JsonRecords;
import dev.gyre.stream.api.PermanentFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a source has read, and how far. Snapshots store it as JSON, so the components of these records must keep their names.
 *
 * @param lsn the position in the log before which all commits have been read
 * @param needed the position up to which the output depends on the log, or 0 at the start. A failover may lose the rest
 * @param tables in the order of the program that has last connected
 * @param anchor the proof of the log, if there is one yet
 */
record Position(History history, long lsn, long needed, List<Progress> tables, Optional<Anchor> anchor) {
    static final Position START = new Position(new History("", 0, 0), 0, 0, List.of());

    private static final String FORMAT = "postgres 2";

    /**
     * The format during a reload, which has the same JSON. A reload that is stored in {@link #FORMAT} has not emitted its
     * deletions first, so these may undo its insertions, and a replay must follow it.
     */
    private static final String RELOAD_FORMAT = "postgres 3";

    private static final JsonRecords<Position> JSON = JsonRecords.of(Position.class);

    private static final String FIRST_FORMAT = "postgres 1";
    private static final Pattern FIRST_ORIGIN =
            Pattern.compile("server (\\S+), table (\\d+), key \\[(.+)], publication (\\d+)");

    Position(History history, long lsn, long needed, List<Progress> tables) {
        this(history, lsn, needed, tables, Optional.empty());
    }

    boolean isStart() {
        return needed == 0;
    }

    /** Returns whether the initial load of any table is incomplete. */
    boolean isLoading() {
        return isStart() || tables.stream().anyMatch(Progress::isLoading);
    }

    /**
     * Returns whether the output so far is the state of all tables at {@link #lsn}. It is not within a transaction, and not before
     * the log has passed every transaction that a part of a load has seen.
     */
    boolean isConsistent() {
        return !isLoading()
                && tables.stream()
                        .allMatch(table -> table.skip() == 0 && table.parts().isEmpty());
    }

    Position with(List<Progress> others) {
        return new Position(history, lsn, needed, others, anchor);
    }

    /** Returns this position with another anchor, unless its own is later. */
    Position anchoredAt(Anchor other) {
        return anchor.isPresent() && anchor.get().first() > other.first()
                ? this
                : new Position(history, lsn, needed, tables, Optional.of(other));
    }

    /** Returns this position with the progress of one table, whose output depends on the log before {@code upTo}. */
    Position with(int table, Progress progress, long upTo) {
        var all = new ArrayList<>(tables);
        all.set(table, progress);
        return new Position(history, lsn, Math.max(needed, upTo), all, anchor);
    }

    /** Returns this position after the next transaction, whose commit ends at {@code end}. */
    Position afterCommit(long end) {
        var all = new ArrayList<>(tables);
        all.replaceAll(table -> table.skipping(0));
        return with(all).advancedTo(end);
    }

    /** Returns this position after the log has shown that no further transaction commits before {@code later}. */
    Position advancedTo(long later) {
        if (later <= lsn) {
            return this;
        }
        var all = new ArrayList<>(tables);
        all.replaceAll(table -> table.advancedTo(later));
        return new Position(history, later, needed, all, anchor);
    }

    /** Returns a later position, although the log before it has not been read. An earlier anchor would claim that it has. */
    Position skippingTo(long later) {
        return new Position(history, lsn, needed, tables, anchor.filter(known -> known.first() >= later))
                .advancedTo(later);
    }

    /** Returns this position on a server with the given {@linkplain History#lineage lineage}, unless that lacks what was emitted. */
    Optional<Position> continuedIn(List<History> lineage) {
        long shared = history.sharedWith(lineage);
        return shared < needed
                ? Optional.empty()
                : Optional.of(new Position(
                        lineage.getLast(),
                        Math.min(lsn, shared),
                        needed,
                        tables,
                        anchor.filter(known -> known.last() < shared)));
    }

    /**
     * Returns the form for a snapshot, which every job can serialize.
     *
     * @param numbered see {@link Envelope#numbered}
     */
    Object stored(long numbered) {
        var json = new String(JSON.encode(isStart() ? START : this), StandardCharsets.UTF_8);
        var format = tables.stream().anyMatch(Progress::isReloading) ? RELOAD_FORMAT : FORMAT;
        return numbered == 0 ? List.of(format, json) : List.of(format, json, numbered);
    }

    /** Returns the count with which a position was {@linkplain #stored stored}. */
    static long numbered(Object stored) {
        return stored instanceof List<?> all && all.size() == 3 ? (Long) all.get(2) : 0;
    }

    static Position parse(Object stored) {
        if (stored instanceof List<?> all
                && (all.size() == 2 || all.size() == 3)
                && (FORMAT.equals(all.get(0)) || RELOAD_FORMAT.equals(all.get(0)))) {
            var position = JSON.decode(((String) all.get(1)).getBytes(StandardCharsets.UTF_8));
            return FORMAT.equals(all.get(0)) ? position.withReplayAfterReloads() : position;
        }
        if (stored instanceof List<?> all
                && all.size() == 6
                && FIRST_FORMAT.equals(all.get(0))
                && all.get(1) instanceof String text
                && all.get(2) instanceof Long lsn
                && all.get(3) instanceof Long skip
                && all.get(4) instanceof List<?> load
                && all.get(5) instanceof Long horizon) {
            if (text.isEmpty()) {
                return START;
            }
            var origin = FIRST_ORIGIN.matcher(text);
            if (origin.matches()) {
                var key = Arrays.stream(origin.group(3).split(", ", -1))
                        .map(Integer::valueOf)
                        .toList();
                var identity =
                        new Schema.Identity(Long.parseLong(origin.group(2)), key, Long.parseLong(origin.group(4)));
                var parts = load.stream().map(part -> parsePart((List<?>) part)).toList();
                var table = new Progress(Schema.unknown(identity), skip, parts, horizon, Optional.empty());
                return new Position(new History(origin.group(1), 0, 0), lsn, Math.max(lsn, horizon), List.of(table));
            }
        }
        throw new PermanentFailure(
                "changes",
                "cannot resume from the position " + stored
                        + ", which another kind of source or a later release has stored");
    }

    private Position withReplayAfterReloads() {
        return with(tables.stream()
                .map(table -> table.isReloading() ? table.replayed(Progress.Kept.REPLAY_DUE) : table)
                .toList());
    }

    private static Progress.Part parsePart(List<?> stored) {
        return new Progress.Part(
                Visibility.parse((String) stored.get(0)),
                ((List<?>) stored.get(1)).stream().map(String.class::cast).toList());
    }
}
