package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a log when it is opened, and determines the state from which it continues. It changes no file: {@link RaftLog}
 * carries out the result, and {@link RaftLogReader} only reports it.
 *
 * <p>A {@link SegmentScanner} finds the batches, and a {@link LogReplay} applies them. A segment is named after its
 * first batch, so a missing segment shows as a gap in the sequence numbers. Segments before a gap are left over from a
 * deletion that a crash undid, unless their entries are needed.
 *
 * <p>Entries that are damaged or missing can be fetched from other nodes. The log therefore continues from its intact
 * part, and reports in {@link #lacksUpTo} where it once ended. It is refused if no other node can have the entries, or
 * if the problem is not damage: the log has another owner or an unknown version, or a record cannot be decoded.
 */
final class LogRecovery<E> implements SegmentScanner.Visitor {
    private final Storage storage;
    private final RaftLogSettings settings;
    private final List<Segment> segments = new ArrayList<>();
    private final List<String> leftovers = new ArrayList<>();
    private final List<String> damages = new ArrayList<>();
    private final SegmentScanner scanner;
    private final LogReplay<E> replay;
    private PersistedState<E> state;
    private long validBytes;
    private long lastBatchOffset;
    private int segmentsBeforeGap;
    /** The sequence number of the last damaged batch, or {@link Long#MAX_VALUE} until a valid batch follows it. */
    private long lastDamagedBatch = Long.MAX_VALUE;

    private long lastReadBatch;
    /** The sequence number of the last batch that is missing or unreadable before one that was read, or 0. */
    private long lastSkippedBatch;

    private DurabilityPledge pledge = DurabilityPledge.NONE;
    private Position lacksUpTo = Position.START;
    private boolean isSnapshotLost;
    private boolean isCut;

    /**
     * A segment of the log, which may still be empty.
     *
     * @param first the sequence number of its first batch
     * @param lastIndexBefore the index of the last entry before it
     */
    record Segment(long first, long lastIndexBefore) {
        String name() {
            return SegmentScanner.nameOf(first);
        }
    }

    LogRecovery(Storage storage, RaftLogSettings settings, EntryCodec<E> codec) {
        this.storage = storage;
        this.settings = settings;
        replay = new LogReplay<>(codec, settings.bootstrap());
        state = replay.state();
        scanner = new SegmentScanner(storage, this);
    }

    /** Reads the whole log. Call it once, before the accessors. */
    void run() {
        scanner.run();
        pledge = DurabilityPledgeFile.read(storage);
        pledge = pledge.membersAt(membersIndexBeforeDamage());
        var members = replay.membership();
        var acknowledged = acknowledgedEnd();
        repair();
        if (!logState().last().isAtLeastAsUpToDateAs(acknowledged)) {
            lacksUpTo = acknowledged;
            if (members.electorate().size() == 1) {
                throw refusal();
            }
        }
        try {
            state = replay.state();
        } catch (IllegalArgumentException invalid) {
            throw corrupt(
                    storage, segments.getLast().name(), validBytes, "the log is inconsistent: " + invalid.getMessage());
        }
    }

    /** Returns the last position that this node may have acknowledged. */
    private Position acknowledgedEnd() {
        if (!damages.isEmpty() && pledge.batch() > 0 && pledge.batch() >= sequence()) {
            return pledge.acknowledgedEnd(); // exact, whereas the records around the damage give only a bound
        }
        // If no entry follows the damage, a pledge that covers the damaged batch shows where the log ended.
        boolean isShort =
                pledge.batch() > scanner.sequence() || (!replay.isEndKnown() && pledge.batch() >= lastDamagedBatch);
        var pledged = isShort ? pledge.acknowledgedEnd() : pledge.lacksUpTo();
        if (!replay.isEndKnown() && !isShort) {
            // The end is unknown, but not after this term. The leader of a later term has every committed entry.
            return new Position(Long.MAX_VALUE, logState().hardState().term());
        }
        var found = replay.logState().last();
        return found.isAtLeastAsUpToDateAs(pledged) ? found : pledged;
    }

    /**
     * Returns an index after which the log had no configuration entry, or {@link Long#MAX_VALUE} if that is unknown. A
     * power failure can leave the pledge behind the log. The later batches then have to be readable.
     */
    private long membersIndexBeforeDamage() {
        if (pledge.batch() >= scanner.sequence()) {
            return pledge.membersIndex();
        }
        if (lastSkippedBatch > pledge.batch() || !replay.isEndKnown()) {
            return Long.MAX_VALUE;
        }
        boolean isAllRead = pledge.batch() == 0 && !replay.isMended();
        return isAllRead ? replay.membersIndex() : Math.max(replay.membersIndex(), pledge.membersIndex());
    }

    /** Falls back to the intact part of the log, if entries or the snapshot are damaged. */
    private void repair() {
        boolean isWithoutStart = !segments.isEmpty() && segments.getFirst().first > 1 && !replay.hasStarted();
        if (isWithoutStart || !replay.isComplete()) {
            if (damages.isEmpty()) {
                damaged(segments.getFirst().first, 0, "a segment before this one is missing");
            }
            if (isWithoutStart && pledge.batch() == 0) {
                throw refusal(); // the vote is lost too
            }
            replay.fallBackToIntact();
            isCut = true;
        } else if (!replay.isMended()) {
            var unused = segments.subList(0, segmentsBeforeGap);
            unused.forEach(segment -> leftovers.add(segment.name()));
            unused.clear();
        }
        new SnapshotFiles(storage).findDamage(replay.logState().snapshot()).ifPresent(damage -> {
            damages.add(damage);
            replay.forgetSnapshot();
            isSnapshotLost = true;
        });
    }

    private StorageException refusal() {
        return damages.isEmpty()
                ? corrupt(
                        storage,
                        SegmentScanner.nameOf(
                                segments.isEmpty() ? 1 : segments.getLast().first()),
                        validBytes,
                        "the log was synced up to entry " + lacksUpTo.index() + ", but its end is damaged or missing")
                : corrupt(damages.getFirst());
    }

    // ---- the scanner's findings

    @Override
    public void gap(long last, long first) {
        if (!segments.isEmpty()) {
            segmentsBeforeGap = segments.size();
            lastDamagedBatch = Long.MAX_VALUE;
            replay.damaged();
        }
    }

    @Override
    public void segment(long first, int sizeBytes, Optional<SegmentHeader> header) {
        segments.add(new Segment(first, replay.logState().lastIndex()));
        validBytes = header.map(SegmentHeader::end).orElse(0);
        lastBatchOffset = 0;
        boolean isKnown = header.isPresent() && header.get().version() == SegmentHeader.VERSION;
        if (isKnown && !header.orElseThrow().owner().equals(settings.owner())) {
            throw refused(
                    storage,
                    SegmentScanner.nameOf(first),
                    0,
                    "the log belongs to \"" + header.orElseThrow().owner() + "\" and not to \"" + settings.owner()
                            + "\": give each node a directory of its own. Nothing was changed");
        }
    }

    @Override
    public void batch(long first, int offset, Frame frame) {
        boolean isFirst = frame.sequence() == first;
        if (lastDamagedBatch == Long.MAX_VALUE) {
            lastDamagedBatch = frame.sequence() - 1;
        }
        if (frame.sequence() != lastReadBatch + 1) {
            lastSkippedBatch = frame.sequence() - 1;
        }
        lastReadBatch = frame.sequence();
        replay.apply(frame.payload(), isFirst);
        if (isFirst) {
            segments.set(segments.size() - 1, new Segment(first, replay.startIndex()));
        }
        validBytes = frame.end();
        lastBatchOffset = isFirst ? 0 : offset;
    }

    @Override
    public void damage(long first, int offset, String what) {
        damaged(first, offset, what);
        lastDamagedBatch = Long.MAX_VALUE;
        replay.damaged();
    }

    private void damaged(long first, int offset, String what) {
        damages.add(describe(storage, SegmentScanner.nameOf(first), offset, what));
    }

    @Override
    public void corrected() {
        replay.corrected();
    }

    @Override
    public void unreadable(long first, int offset, String what) {
        throw corrupt(storage, SegmentScanner.nameOf(first), offset, what);
    }

    @Override
    public void torn(long first, int offset, int sizeBytes) {
        validBytes = offset;
    }

    private static StorageException corrupt(Storage storage, String name, long offset, String what) {
        return corrupt(describe(storage, name, offset, what));
    }

    static StorageException corrupt(String damage) {
        return new StorageException(StorageException.Kind.CORRUPT, withAdvice(damage));
    }

    static String withAdvice(String damage) {
        return damage + ". Nothing was changed. If the file is damaged and other members have the data,"
                + " start this node on an empty folder. Otherwise restore a backup into an empty group";
    }

    private static StorageException refused(Storage storage, String name, long offset, String what) {
        return new StorageException(StorageException.Kind.CORRUPT, describe(storage, name, offset, what));
    }

    static String describe(Storage storage, String name, long offset, String what) {
        return describe(storage.describe(name), offset, what);
    }

    static String describe(String file, long offset, String what) {
        return "file " + file + ", offset " + offset + ": " + what;
    }

    // ---- the result

    /**
     * Returns the content of the log. The hard state is the latest that was synced, even if only the pledge still has
     * it.
     */
    PersistedState<E> state() {
        return new PersistedState<>(logState().hardState(), state.snapshot(), state.entries());
    }

    /** Returns the state of the log after recovery. */
    LogState logState() {
        var replayed = replay.logState();
        return replayed.with(DurabilityPledge.later(replayed.hardState(), pledge.hardState()))
                .with(replayed.identity().learningUpTo(lacksUpTo));
    }

    /**
     * Returns where the log ended before damage removed needed entries, or {@link Position#START} if none are missing.
     */
    Position lacksUpTo() {
        return lacksUpTo;
    }

    /** Returns the latest pledge, with the index of the last membership change taken from the log if that is intact. */
    DurabilityPledge pledge() {
        return pledge.membersAt(lacksUpTo.equals(Position.START) ? membersIndex() : pledge.membersIndex());
    }

    private long membersIndex() {
        long index = state.snapshot().last().index();
        for (var entry : state.entries()) {
            index = entry instanceof Entry.Configuration<E> ? entry.index() : index;
        }
        return index;
    }

    /** Returns whether it is certain that no configuration entry was lost. */
    boolean knowsMembers() {
        return pledge.membersIndex() <= logState().lastIndex();
    }

    /** Returns a description of each damage with its file and offset, including damage to data that is not needed. */
    List<String> damages() {
        return List.copyOf(damages);
    }

    /** Appends the records that make this repair permanent, so that the next recovery reaches the same state. */
    void putRepairRecords(ByteSink sink) {
        if (!damages.isEmpty()
                || !logState().hardState().equals(replay.logState().hardState())) {
            LogRecords.putHardState(sink, logState().hardState());
        }
        if (!lacksUpTo.equals(Position.START)) {
            LogRecords.putIdentity(sink, logState().identity()); // the pledge also records the loss, but may be lost
        }
        if (isSnapshotLost) {
            LogRecords.putSnapshot(
                    sink, LogRecords.SNAPSHOT_INSTALLED, logState().snapshot());
        } else if (isCut) {
            LogRecords.putMended(sink, logState().lastIndex() + 1);
        }
    }

    /** Returns the segments in use, in order. The log appends to the last one. */
    List<Segment> segments() {
        return segments;
    }

    /** Returns the names of the obsolete segments. */
    List<String> leftovers() {
        return leftovers;
    }

    /**
     * Returns the sequence number of the last batch, or 0. If the last segment is empty, the next batch gets the number
     * in its name.
     */
    long sequence() {
        return segments.isEmpty()
                ? scanner.sequence()
                : Math.max(scanner.sequence(), segments.getLast().first() - 1);
    }

    /**
     * Returns how many bytes of the last segment are known to be synced. Valid bytes after them may be only in the page
     * cache.
     */
    long syncedBytes() {
        return Math.min(lastBatchOffset, validBytes);
    }

    /** Returns how many bytes of the last segment are valid. */
    long validBytes() {
        return validBytes;
    }
}
