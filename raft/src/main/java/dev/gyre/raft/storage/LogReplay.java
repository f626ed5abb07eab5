package dev.gyre.raft.storage;

import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the state of a log by applying its batches in order.
 *
 * <p>After {@linkplain #damaged damage}, the following entries form a separate run, which is usable only if a snapshot
 * covers everything before it. Otherwise the log {@linkplain #fallBackToIntact() falls back} to the intact run before the
 * damage, and a {@link LogRecords#MENDED} record notes that. The damage can then stay in the files, because every later
 * replay takes the same path.
 */
final class LogReplay<E> {
    private final EntryCodec<E> codec;
    private HardState hardState = HardState.INITIAL;
    private Snapshot snapshot;
    /** The index before the first entry in {@link #log}. */
    private long base;

    private List<Entry<E>> log = new ArrayList<>();
    private GroupIdentity identity = GroupIdentity.NONE;
    private Roster roster = Roster.NONE;
    private boolean hasStarted;
    private long startIndex;
    /** The run of entries before the first damage, or null if there is no damage. */
    private @Nullable Run<E> intactRun;
    /** True if no record since the last damage has shown where the log ends. */
    private boolean isEndUnknown;

    private boolean isMended;
    private long lastConfigurationIndex;

    private record Run<E>(long base, List<Entry<E>> log) {}

    LogReplay(EntryCodec<E> codec, Membership bootstrap) {
        this.codec = codec;
        snapshot = Snapshot.initial(bootstrap);
    }

    /**
     * Applies a batch.
     *
     * @param isFirst whether it is the first batch of a segment, which must begin with a start record
     * @throws IllegalArgumentException if the records are inconsistent although the checksum is valid
     */
    void apply(ByteBuffer payload, boolean isFirst) {
        boolean isStart = isFirst;
        while (payload.hasRemaining() || isStart) {
            var named = isStart ? Optional.<GroupIdentity>empty() : LogRecords.identity(payload);
            if (named.isPresent()) {
                identity = named.get();
                continue;
            }
            var listed = isStart ? Optional.<Roster>empty() : LogRecords.roster(payload);
            if (listed.isPresent()) {
                roster = listed.get();
                continue;
            }
            boolean isMended = payload.hasRemaining() && payload.get(payload.position()) == LogRecords.MENDED;
            var next = LogRecords.next(payload, codec);
            if (isStart && !(next instanceof LogRecord.Start)) {
                throw new IllegalArgumentException("the first batch of a segment has no start record");
            }
            isStart = false;
            if (isMended && next instanceof LogRecord.Truncated<E>(long fromIndex)) {
                fallBackToIntact(fromIndex - 1);
            } else {
                apply(next);
            }
        }
    }

    private void apply(LogRecord<E> next) {
        switch (next) {
            case LogRecord.Start<E> start -> start(start);
            case LogRecord.HardState<E>(var state) -> hardState = state;
            case LogRecord.Truncated<E>(long fromIndex) -> truncate(fromIndex);
            case LogRecord.Appended<E>(var entry) -> append(entry);
            case LogRecord.SnapshotKept<E>(var kept) -> snapshot = kept;
            case LogRecord.SnapshotInstalled<E>(var received) -> install(received);
        }
    }

    private void start(LogRecord.Start<E> start) {
        startIndex = start.lastIndex();
        if (!hasStarted || intactRun != null) {
            hardState = start.hardState();
            snapshot = start.snapshot();
        }
        if (!hasStarted || isEndUnknown) {
            restartAfter(start.lastIndex());
        }
        hasStarted = true;
    }

    private void truncate(long from) {
        if (from <= base) {
            restartAfter(from - 1);
        } else if (from <= lastIndex()) {
            log.subList((int) (from - base - 1), log.size()).clear();
        }
    }

    private void install(Snapshot received) {
        snapshot = received;
        intactRun = null;
        restartAfter(received.last().index());
    }

    private void restartAfter(long index) {
        base = index;
        log.clear();
        isEndUnknown = false;
    }

    private void append(Entry<E> entry) {
        if (isEndUnknown) {
            restartAfter(entry.index() - 1);
        }
        if (entry.index() != lastIndex() + 1) {
            throw new IllegalArgumentException("entry " + entry.index() + " follows entry " + lastIndex());
        }
        log.add(entry);
        if (entry instanceof Entry.Configuration) {
            lastConfigurationIndex = entry.index();
        }
    }

    // ---- damage

    /** Records that batches are missing at this point. */
    void damaged() {
        long end = lastIndex();
        if (intactRun == null) {
            intactRun = new Run<>(base, log);
            log = new ArrayList<>();
        }
        restartAfter(end);
        isEndUnknown = true;
    }

    /** Records that the damaged batch could be corrected and is applied next, which shows where the log ended. */
    void corrected() {
        isEndUnknown = false;
    }

    /** Discards the latest snapshot, which is damaged, and with it all entries, which depend on it. */
    void forgetSnapshot() {
        install(Snapshot.initial(membership()));
    }

    /** Returns whether the end of the log is known despite any damage. */
    boolean isEndKnown() {
        return !isEndUnknown;
    }

    /** Discards the entries after the damage, and keeps the latest snapshot and the intact entries that follow it. */
    void fallBackToIntact() {
        isMended = true;
        var before = intactRun;
        long covered = snapshot.last().index();
        restartAfter(covered);
        if (before != null && follows(before)) {
            base = before.base;
            log = before.log;
        }
        intactRun = null;
    }

    /** Returns whether a run of entries continues the snapshot. It may not, if the record that truncated it is lost. */
    private boolean follows(Run<E> run) {
        var covered = snapshot.last();
        int next = (int) Math.max(-1, covered.index() - run.base);
        if (next < 0 || next >= run.log.size()) {
            return false;
        }
        return run.log.get(next).term() >= covered.term()
                && (next == 0 || run.log.get(next - 1).term() == covered.term());
    }

    /**
     * Repeats the repair of an earlier recovery, which kept the entries up to {@code last}. More may have been damaged
     * since.
     */
    private void fallBackToIntact(long last) {
        fallBackToIntact();
        if (lastIndex() > last) {
            truncate(last + 1);
        } else if (lastIndex() < last) {
            damaged();
            restartAfter(last);
        }
    }

    // ---- the result

    private Position last() {
        if (!log.isEmpty()) {
            return new Position(lastIndex(), log.getLast().term());
        }
        return base == snapshot.last().index() ? snapshot.last() : new Position(base, hardState.term());
    }

    private long lastIndex() {
        return base + log.size();
    }

    LogState logState() {
        return new LogState(hardState, snapshot, last(), identity, roster);
    }

    /** Returns the latest membership, committed or not. */
    Membership membership() {
        for (int i = log.size() - 1; i >= 0; i--) {
            if (log.get(i) instanceof Entry.Configuration<E> configuration) {
                return configuration.membership();
            }
        }
        return snapshot.membership();
    }

    /** Returns an index after which the applied batches have no configuration entry, on either side of any damage. */
    long membersIndex() {
        return Math.max(lastConfigurationIndex, snapshot.last().index());
    }

    /** Returns the last index before the latest segment, according to its start record. */
    long startIndex() {
        return startIndex;
    }

    /** Returns whether any valid start record was found. */
    boolean hasStarted() {
        return hasStarted;
    }

    /** Returns whether the log has fallen back to entries from before a damage. */
    boolean isMended() {
        return isMended;
    }

    /** Returns whether all entries after the snapshot are present. */
    boolean isComplete() {
        return !isEndUnknown && base <= snapshot.last().index();
    }

    PersistedState<E> state() {
        int covered = (int) Math.min(log.size(), snapshot.last().index() - base);
        return new PersistedState<>(hardState, snapshot, log.subList(covered, log.size()));
    }
}
