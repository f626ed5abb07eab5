package dev.gyre.raft.engine;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.storage.StoredLogs;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The checksums of this member's replies by the index of their entry, with which a replay and other members are compared.
 *
 * <p>They are appended to a file before a reply leaves, and are never synced. So they outlast the process, but the latest may not
 * outlast a power loss, which the {@link RunRecord} shows. A damaged record counts as missing. Two files take turns: one is
 * emptied when a snapshot covers all its entries.
 *
 * <p>A member that has just started may run another program than the group. It can therefore <em>hold</em> its new checksums
 * until the others have confirmed them. They are neither stored nor shown to others until then.
 */
public final class ReplyLog {
    private static final int RECORD_BYTES = Checksum.INDEXED_BYTES + Integer.BYTES;
    private static final int PAGE_BITS = 8;
    private static final int PAGE_MASK = (1 << PAGE_BITS) - 1;
    private static final int CHECKSUM_BYTES = Checksum.INDEXED_BYTES - Long.BYTES;

    /** The files may change turns after this many records, so at least as many remain for members that lag behind. */
    private static final int TURN_RECORDS = 1 << 12;

    private static final long NONE = Long.MAX_VALUE;

    private static final class Generation {
        final String name;
        long lastIndex;

        Generation(String name) {
            this.name = name;
        }
    }

    private final Supplier<Storage> storage;
    private final LongSupplier snapshotIndex;
    private final NavigableMap<Long, ByteBuffer> pages = new TreeMap<>();
    private final CRC32C crc = new CRC32C();

    /** The older and the current generation, once the files have been read. */
    private List<Generation> generations = List.of();

    private @Nullable StorageFile file;
    private ByteBuffer unwritten = ByteBuffer.allocate(RECORD_BYTES);
    private int recordsInTurn;
    private volatile boolean isHeld;
    private boolean isClosed;
    private long firstHeld = NONE;
    private long firstUnchecked = NONE;
    private long lastAdded;
    private long lastUnrecorded;

    /** The last entry of which an earlier process has stored a checksum. */
    private long lastInherited;

    /** @param storage is first called when the group is running */
    ReplyLog(Supplier<Storage> storage, LongSupplier snapshotIndex) {
        this.storage = storage;
        this.snapshotIndex = snapshotIndex;
    }

    // ---- checksums

    /** Returns the checksum of an entry, even if it is held. */
    public Optional<Checksum> get(long index) {
        load();
        var page = pages.get(index >> PAGE_BITS);
        return page == null || page.getInt(offsetOf(index)) == 0
                ? Optional.empty()
                : Optional.of(Checksum.read(page.position(offsetOf(index))));
    }

    /** Returns the checksum of an entry, unless it is held. */
    public Optional<Checksum> confirmed(long index) {
        return index < firstHeld ? get(index) : Optional.empty();
    }

    private static int offsetOf(long index) {
        return ((int) index & PAGE_MASK) * CHECKSUM_BYTES;
    }

    private void remember(long index, Checksum checksum) {
        pages.computeIfAbsent(index >> PAGE_BITS, page -> ByteBuffer.allocate(CHECKSUM_BYTES << PAGE_BITS))
                .position(offsetOf(index))
                .putInt(checksum.context())
                .putInt(checksum.outline())
                .putInt(checksum.shape())
                .putInt(checksum.content());
    }

    /** Adds or replaces a checksum, and returns whether it is the first that waits for {@link #flush}. */
    boolean add(long index, Checksum checksum) {
        load();
        if (isHeld && get(index).isEmpty()) {
            lastUnrecorded = Math.max(lastUnrecorded, index);
        }
        remember(index, checksum);
        firstUnchecked = Math.min(firstUnchecked, index);
        firstHeld = isHeld ? Math.min(firstHeld, index) : NONE;
        lastAdded = Math.max(lastAdded, index);
        if (unwritten.remaining() < RECORD_BYTES) {
            unwritten = ByteBuffer.allocate(2 * unwritten.capacity()).put(unwritten.flip());
        }
        int start = unwritten.position();
        checksum.write(index, unwritten);
        unwritten.putInt(crcOf(unwritten, start));
        return start == 0;
    }

    private int crcOf(ByteBuffer records, int start) {
        crc.reset();
        crc.update(records.array(), records.arrayOffset() + start, Checksum.INDEXED_BYTES);
        return (int) crc.getValue();
    }

    // ---- comparison with other members

    /** Returns whether checksums have been added that are not {@linkplain #checkedUpTo checked}. */
    public boolean hasUnchecked() {
        return firstUnchecked != NONE;
    }

    /** Returns the first of those checksums that follow an index. */
    public NavigableMap<Long, Checksum> unchecked(long after, int maxCount) {
        var found = new TreeMap<Long, Checksum>();
        long from = Math.max(firstUnchecked, after + 1);
        for (long page : pages.tailMap(from >> PAGE_BITS, true).keySet()) {
            long last = Math.min(lastAdded, (page << PAGE_BITS) + PAGE_MASK);
            for (long index = Math.max(from, page << PAGE_BITS); index <= last && found.size() < maxCount; index++) {
                var checksum = get(index);
                if (checksum.isPresent()) {
                    found.put(index, checksum.get());
                }
            }
        }
        return found;
    }

    /** Records that the checksums up to an index need not be compared again. */
    public void checkedUpTo(long index) {
        firstUnchecked = index >= lastAdded ? NONE : Math.max(firstUnchecked, index + 1);
    }

    /** Holds all further checksums until {@link #release}. */
    public void hold() {
        isHeld = true;
    }

    /** Returns whether new checksums are held. Any thread may call this. */
    public boolean isHeld() {
        return isHeld;
    }

    /** Returns the last entry whose checksum has been held, and did not replace an earlier one, or 0. */
    public long lastUnrecorded() {
        return lastUnrecorded;
    }

    /** Returns the last entry before any whose checksum is held. */
    public long lastConfirmed() {
        return firstHeld - 1;
    }

    /** Returns whether stored checksums are not shown to others, because they follow one that is held. */
    public boolean hidesStored() {
        return firstHeld <= lastInherited;
    }

    boolean holdsAny() {
        return firstHeld != NONE;
    }

    public void release() {
        isHeld = false;
        firstHeld = NONE;
        flush();
    }

    // ---- files

    private void load() {
        if (generations.isEmpty()) {
            var found = StoredLogs.REPLIES.stream().map(Generation::new).toList();
            found.forEach(generation -> read(generation, false));
            generations = found.stream()
                    .sorted(Comparator.comparingLong(generation -> generation.lastIndex))
                    .toList();
            generations.forEach(generation -> read(generation, true));
            lastInherited = generations.getLast().lastIndex;
        }
    }

    /** Finds the last index in a file, and perhaps lets its records replace those that were read before. */
    private void read(Generation generation, boolean remembers) {
        if (isClosed || !storage.get().list().contains(generation.name)) {
            return;
        }
        try (var stored = storage.get().open(generation.name)) {
            var records = ByteBuffer.allocate(RECORD_BYTES * TURN_RECORDS);
            for (long at = 0; stored.read(at, records.clear()) >= RECORD_BYTES; at += records.capacity()) {
                for (int start = 0, end = records.position(); start + RECORD_BYTES <= end; start += RECORD_BYTES) {
                    if (records.getInt(start + Checksum.INDEXED_BYTES) == crcOf(records, start)) {
                        long index = records.position(start).getLong();
                        generation.lastIndex = Math.max(generation.lastIndex, index);
                        if (remembers) {
                            remember(index, Checksum.read(records));
                        }
                    }
                }
            }
        }
    }

    /** Hands the new checksums to the operating system, unless they are held. */
    public void flush() {
        if (unwritten.position() == 0 || isHeld || isClosed) {
            return;
        }
        var current = generations.getLast();
        if (file == null) {
            file = storage.get().open(current.name);
            if (file.size() % RECORD_BYTES != 0) {
                file.truncate(file.size() - file.size() % RECORD_BYTES);
            }
            recordsInTurn = (int) Math.min(TURN_RECORDS, file.size() / RECORD_BYTES);
        }
        recordsInTurn += unwritten.position() / RECORD_BYTES;
        current.lastIndex = Math.max(current.lastIndex, lastAdded);
        file.append(unwritten.flip());
        unwritten = unwritten.capacity() > RECORD_BYTES * TURN_RECORDS
                ? ByteBuffer.allocate(RECORD_BYTES)
                : unwritten.clear();
        if (recordsInTurn >= TURN_RECORDS) {
            recordsInTurn = 0;
            changeTurnsIfCovered();
        }
    }

    private void changeTurnsIfCovered() {
        var older = generations.getFirst();
        if (older.lastIndex <= snapshotIndex.getAsLong()) {
            pages.headMap(older.lastIndex >> PAGE_BITS).clear();
            delete(older);
            generations = List.of(generations.getLast(), older);
        }
    }

    private void delete(Generation generation) {
        closeFile();
        generation.lastIndex = 0;
        if (!isClosed && storage.get().list().contains(generation.name)) {
            storage.get().delete(generation.name);
        }
    }

    /** Forgets all checksums, because they are those of a wrong state. */
    public void clear() {
        load();
        generations.forEach(this::delete);
        pages.clear();
        unwritten.clear();
        lastUnrecorded = 0;
        firstHeld = NONE;
        firstUnchecked = NONE;
    }

    private void closeFile() {
        if (file != null) {
            file.close();
            file = null;
        }
    }

    /** Leaves the files alone from now on, because the group has stopped, and may be deleted. */
    void close() {
        flush();
        closeFile();
        isClosed = true;
    }
}
