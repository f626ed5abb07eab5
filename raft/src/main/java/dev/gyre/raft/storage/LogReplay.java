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
 * Makes a state of the batches of a log, one after the other.
 *
 * <p>Where batches are {@link #damaged}, what stands behind them is a run of entries of its own, and of use if a snapshot covers all before it. Else the log
 * {@link #goOnFromWhole goes on} from what is whole, and a record says so: then the damage may stay in the files, and harms no later start.
 */
final class LogReplay<E> {
    private final EntryCodec<E> codec;
    private HardState hardState = HardState.INITIAL;
    private Snapshot snapshot;
    /** Entries from the one behind this on are in {@link #log}. */
    private long base;

    private List<Entry<E>> log = new ArrayList<>();
    private GroupIdentity identity = GroupIdentity.NONE;
    private Roster roster = Roster.NONE;
    private boolean hasStarted;
    private long startIndex;
    /** What stands before the first damage; null if there is none. */
    private @Nullable Run<E> whole;
    /** Since the last damage nothing has told where the log stands. */
    private boolean isAstray;

    private boolean isMended;

    private record Run<E>(long base, List<Entry<E>> log) {}

    LogReplay(EntryCodec<E> codec, Membership bootstrap) {
        this.codec = codec;
        snapshot = Snapshot.initial(bootstrap);
    }

    /**
     * Applies a batch; what it throws besides is that the batch makes no sense, though its checksum is right.
     *
     * @param isFirst whether it is the first of a segment, which has to say where the log stood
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
                throw new IllegalArgumentException("a segment's first batch does not say where the log stood");
            }
            isStart = false;
            if (isMended && next instanceof LogRecord.Truncated<E>(long fromIndex)) {
                goOnFromWhole(fromIndex - 1);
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
        if (!hasStarted || whole != null) {
            hardState = start.hardState();
            snapshot = start.snapshot();
        }
        if (!hasStarted || isAstray) {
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
        whole = null;
        restartAfter(received.last().index());
    }

    private void restartAfter(long index) {
        base = index;
        log.clear();
        isAstray = false;
    }

    private void append(Entry<E> entry) {
        if (isAstray) {
            restartAfter(entry.index() - 1);
        }
        if (entry.index() != lastIndex() + 1) {
            throw new IllegalArgumentException("entry " + entry.index() + " follows entry " + lastIndex());
        }
        log.add(entry);
    }

    // ---- damage

    /** Batches are missing here: what they said is not known. */
    void damaged() {
        long end = lastIndex();
        if (whole == null) {
            whole = new Run<>(base, log);
            log = new ArrayList<>();
        }
        restartAfter(end);
        isAstray = true;
    }

    /** What was damaged last is told after all, for where the log stood. */
    void corrected() {
        isAstray = false;
    }

    /** The latest snapshot is damaged: nothing that follows on it is of use. */
    void forgetSnapshot() {
        install(Snapshot.initial(membership()));
    }

    /** Whether where the log ended is known, in spite of damage. */
    boolean isEndKnown() {
        return !isAstray;
    }

    /** Drops what stands behind damage, and keeps what is whole: the latest snapshot, and entries that follow it. */
    void goOnFromWhole() {
        isMended = true;
        var before = whole;
        long covered = snapshot.last().index();
        restartAfter(covered);
        if (before != null && follows(before)) {
            base = before.base;
            log = before.log;
        }
        whole = null;
    }

    /** Whether a run of entries goes on behind the snapshot: what a lost truncation was to replace may not. */
    private boolean follows(Run<E> run) {
        var covered = snapshot.last();
        int behind = (int) Math.max(-1, covered.index() - run.base);
        if (behind < 0 || behind >= run.log.size()) {
            return false;
        }
        return run.log.get(behind).term() >= covered.term()
                && (behind == 0 || run.log.get(behind - 1).term() == covered.term());
    }

    /** As an earlier start has done, up to {@code last}. More may be damaged since. */
    private void goOnFromWhole(long last) {
        goOnFromWhole();
        if (lastIndex() > last) {
            truncate(last + 1);
        } else if (lastIndex() < last) {
            damaged();
            restartAfter(last);
        }
    }

    // ---- what there is

    private Position last() {
        if (!log.isEmpty()) {
            return new Position(lastIndex(), log.getLast().term());
        }
        return base == snapshot.last().index() ? snapshot.last() : new Position(base, hardState.term());
    }

    private long lastIndex() {
        return base + log.size();
    }

    LogStateAtBatchBoundary mark() {
        return new LogStateAtBatchBoundary(hardState, snapshot, last(), identity, roster);
    }

    /** The latest one, committed or not. */
    Membership membership() {
        for (int i = log.size() - 1; i >= 0; i--) {
            if (log.get(i) instanceof Entry.Configuration<E> configuration) {
                return configuration.membership();
            }
        }
        return snapshot.membership();
    }

    /** Where the log stood before the last segment, as its first record says. */
    long startIndex() {
        return startIndex;
    }

    /** Whether anything was there, and sound. */
    boolean hasStarted() {
        return hasStarted;
    }

    /** Whether entries of before a damage are in use. */
    boolean isMended() {
        return isMended;
    }

    /** Whether all entries behind the snapshot are there. */
    boolean isComplete() {
        return !isAstray && base <= snapshot.last().index();
    }

    PersistedState<E> state() {
        int covered = (int) Math.min(log.size(), snapshot.last().index() - base);
        return new PersistedState<>(hardState, snapshot, log.subList(covered, log.size()));
    }
}
