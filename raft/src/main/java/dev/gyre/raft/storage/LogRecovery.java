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
 * Reads the segments of a log, in order, and changes nothing. A segment is named after its first batch, so that a missing one shows:
 * the next name does not follow on the last batch. One before a gap is left over from a deletion that a crash undid, unless entries
 * of it are needed.
 *
 * <p>What is damaged or missing and still needed can be had from other nodes. So the log goes on from what is whole, and says {@link #lacksUpTo up to where}
 * it had more; see {@link RaftLog}. It is refused where nobody else has it, or where it is not damage: another's log, an unknown version, values that the codec
 * does not know.
 */
final class LogRecovery<E> implements SegmentScanner.Visitor {
    private final Storage storage;
    private final RaftLogSettings settings;
    private final List<Segment> segments = new ArrayList<>();
    private final List<String> leftovers = new ArrayList<>();
    private final List<StorageException> damages = new ArrayList<>();
    private final SegmentScanner walk;
    private final LogReplay<E> replay;
    private PersistedState<E> state;
    private long soundBytes;
    private long lastBatchOffset;
    private int segmentsBeforeGap;
    private DurabilityPledge pledge = DurabilityPledge.NONE;
    private Position lacksUpTo = Position.START;
    private boolean isSnapshotLost;
    private boolean isCut;

    /**
     * A segment that holds something, or is to.
     *
     * @param first the sequence number of its first batch
     * @param lastIndexBefore the last entry before it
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
        walk = new SegmentScanner(storage, this);
    }

    /** Reads all; to be called once, before the accessors. */
    void run() {
        walk.run();
        pledge = DurabilityPledgeFile.read(storage);
        var members = replay.membership();
        var promised = promised();
        mend();
        if (!mark().last().isAtLeastAsUpToDateAs(promised)) {
            lacksUpTo = promised;
            if (members.electorate().size() == 1) {
                throw refusal();
            }
        }
        try {
            state = replay.state();
        } catch (IllegalArgumentException senseless) {
            throw corrupt(
                    storage,
                    segments.getLast().name(),
                    soundBytes,
                    "the log makes no sense: " + senseless.getMessage());
        }
    }

    /** The end of all that others may have been promised. */
    private Position promised() {
        boolean isShort = pledge.batch() > walk.sequence();
        var pledged = isShort ? pledge.promised() : pledge.lacksUpTo();
        if (!replay.isEndKnown() && !isShort) {
            // Somewhere in this term or before: who leads a later one has all that counts.
            return new Position(Long.MAX_VALUE, mark().hardState().term());
        }
        var found = replay.mark().last();
        return found.isAtLeastAsUpToDateAs(pledged) ? found : pledged;
    }

    /** Goes back to what is whole. */
    private void mend() {
        boolean isWithoutStart = !segments.isEmpty() && segments.getFirst().first > 1 && !replay.hasStarted();
        if (isWithoutStart || !replay.isComplete()) {
            if (damages.isEmpty()) {
                damaged(segments.getFirst().first, 0, "a segment before this one is missing");
            }
            if (isWithoutStart && pledge.batch() == 0) {
                throw refusal(); // then nothing tells what was voted
            }
            replay.goOnFromWhole();
            isCut = true;
        } else if (!replay.isMended()) {
            var unused = segments.subList(0, segmentsBeforeGap);
            unused.forEach(segment -> leftovers.add(segment.name()));
            unused.clear();
        }
        try {
            new SnapshotFiles(storage).verify(replay.mark().snapshot());
        } catch (StorageException damaged) {
            if (damaged.kind() != StorageException.Kind.CORRUPT) {
                throw damaged;
            }
            damages.add(damaged);
            replay.forgetSnapshot();
            isSnapshotLost = true;
        }
    }

    private StorageException refusal() {
        return damages.isEmpty()
                ? corrupt(
                        storage,
                        SegmentScanner.nameOf(
                                segments.isEmpty() ? 1 : segments.getLast().first()),
                        soundBytes,
                        "what follows was synced up to entry " + lacksUpTo.index() + ", and is damaged or gone")
                : damages.getFirst();
    }

    // ---- what the walk tells

    @Override
    public void gap(long last, long first) {
        if (!segments.isEmpty()) {
            segmentsBeforeGap = segments.size();
            replay.damaged();
        }
    }

    @Override
    public void segment(long first, int sizeBytes, Optional<SegmentHeader> header) {
        segments.add(new Segment(first, replay.mark().lastIndex()));
        soundBytes = header.map(SegmentHeader::end).orElse(0);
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
        replay.apply(frame.payload(), isFirst);
        if (isFirst) {
            segments.set(segments.size() - 1, new Segment(first, replay.startIndex()));
        }
        soundBytes = frame.end();
        lastBatchOffset = isFirst ? 0 : offset;
    }

    @Override
    public void damage(long first, int offset, String what) {
        damaged(first, offset, what);
        replay.damaged();
    }

    private void damaged(long first, int offset, String what) {
        damages.add(corrupt(storage, SegmentScanner.nameOf(first), offset, what));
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
        soundBytes = offset;
    }

    static StorageException corrupt(Storage storage, String name, long offset, String what) {
        return refused(
                storage,
                name,
                offset,
                what
                        + ". Nothing was changed. If the file is damaged, restore it from"
                        + " a copy, or remove the node from the cluster and add it again with an empty directory");
    }

    private static StorageException refused(Storage storage, String name, long offset, String what) {
        return new StorageException(
                StorageException.Kind.CORRUPT, "file " + storage.describe(name) + ", offset " + offset + ": " + what);
    }

    // ---- what came of it

    /** What the log holds; its hard state is the latest that was synced, though the record of it may be gone. */
    PersistedState<E> state() {
        return new PersistedState<>(mark().hardState(), state.snapshot(), state.entries());
    }

    /** Where the log stands. */
    LogStateAtBatchBoundary mark() {
        var mark = replay.mark();
        return mark.with(DurabilityPledge.later(mark.hardState(), pledge.hardState()))
                .with(mark.identity().learningUpTo(lacksUpTo));
    }

    /** Where the log ended once, if damage took a part of it that is needed; else {@link Position#START}. */
    Position lacksUpTo() {
        return lacksUpTo;
    }

    /** The latest pledge that was found, and what the log tells now of changes of the members. */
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

    /** Whether the pledge is as late as the log, and no change of the members was lost. */
    boolean knowsMembers() {
        return pledge.batch() >= walk.sequence() && pledge.membersIndex() <= mark().lastIndex();
    }

    /** What was damaged or missing, needed or not: file, offset, and what. */
    List<String> damages() {
        return damages.stream()
                .map(damage -> String.valueOf(damage.getMessage()).replaceFirst("\\. Nothing was changed.*", ""))
                .toList();
    }

    /** Puts down what the batches do not tell, or not any more: the next start then comes to the same. */
    void putMended(ByteSink sink) {
        if (!damages.isEmpty() || !mark().hardState().equals(replay.mark().hardState())) {
            LogRecords.putHardState(sink, mark().hardState());
        }
        if (!lacksUpTo.equals(Position.START)) {
            LogRecords.putIdentity(sink, mark().identity()); // the pledge tells of the loss too, but may be lost itself
        }
        if (isSnapshotLost) {
            LogRecords.putSnapshot(sink, LogRecords.SNAPSHOT_INSTALLED, mark().snapshot());
        } else if (isCut) {
            LogRecords.putMended(sink, mark().lastIndex() + 1);
        }
    }

    /** The segments that count, in order; the last one is written on. */
    List<Segment> segments() {
        return segments;
    }

    /** Files of no use any more. */
    List<String> leftovers() {
        return leftovers;
    }

    /** The last batch that is there or was; 0 if there is none. The next one gets the name of the last segment, if that has no other. */
    long sequence() {
        return segments.isEmpty()
                ? walk.sequence()
                : Math.max(walk.sequence(), segments.getLast().first() - 1);
    }

    /** How much of the last segment is known to have been synced. What is sound behind that may be in the cache alone. */
    long syncedBytes() {
        return Math.min(lastBatchOffset, soundBytes);
    }

    /** How much of the last segment is sound. */
    long soundBytes() {
        return soundBytes;
    }
}
