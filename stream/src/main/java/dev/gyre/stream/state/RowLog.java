package dev.gyre.stream.state;

import dev.gyre.core.InvariantViolation;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The serialized state of one table or store: a sequence of rows, each of which holds updates in the form of a section. A row is
 * addressed by its offset.
 *
 * <p><b>The log is the snapshot.</b> A row that a snapshot may contain is never changed. It is superseded by a row at the end, or
 * followed by a <em>removal</em>. The live rows are therefore the whole state, and the live rows and removals after an earlier
 * end are the changes since then. The log remembers that end for each stored section, as a <em>mark</em>. A {@link View} needs only the present end, so
 * nothing is copied, tracked or encoded for a snapshot. A row after the last view is overwritten in place.
 *
 * <p><b>Pages.</b> The bytes are divided into pages, which rows may span. The oldest pages may be in the file of a {@link PageSpace}.
 *
 * <p><b>Cleaning.</b> When a third of the log is dead, its live rows move to new pages, in their order. A log with pages in the
 * file waits until half is dead, which halves the copying, because room on disk is cheaper than its reads and writes.
 */
final class RowLog {
    /** The address of no row. */
    static final int NONE = -1;

    static final int PAGE_BYTES = 1 << 12;

    /** The flag of a row that only removes state. It is a part of changes, but not of the whole state. */
    static final int REMOVAL = 1 << 7;

    /** The flag of a row that supersedes one which a snapshot may contain. */
    static final int SUCCESSOR = 1 << 6;

    /** The most unused bytes after a row. Their number shares a byte with the flags. */
    static final int MAX_SLACK = (1 << 6) - 1;

    /** A row begins with the hash of its key (4), the length of its content (4), and its flags (1). */
    static final int HEADER_BYTES = 9;

    private static final int LENGTH = 4;
    private static final int FLAGS = 8;

    /** Rows are further apart than this, so a set of them needs one bit for so many bytes. */
    private static final int GRAIN = 8;

    /** The waste that any log may have. Cleaning less would cost more in fixed work than it saves. */
    private static final int MIN_WASTE_BYTES = 512;

    private static final int MAX_BYTES = Integer.MAX_VALUE - PAGE_BYTES;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final byte[][] NO_PAGES = {};
    private static final int[] NO_INTS = {};
    private static final long[] NO_PLACES = {};

    /** Null for a page that is in the file. The first page starts small. */
    private byte[] @Nullable [] pages = NO_PAGES;

    private int end;

    /** The end of the last view. The rows before it must not change. */
    private int sealed;

    /** The number of pages, from the first on, that are in the file. */
    private int spilled;

    /** For each of those, its place there. */
    private long[] places = NO_PLACES;

    private @Nullable PageSpace space;

    /** The size of the pages that are not in the file. */
    private int heapBytes;

    /** The addresses of the superseded and removed rows, in the order in which they died. */
    private int[] dead = NO_INTS;

    private int deadCount;
    private int liveRows;
    private int liveBytes;

    /** The size of the removals that changes may still need. */
    private int removalBytes;

    /** For each section that holds this log, from the whole state on, the end of the log when it was written. */
    private int[] marks = NO_INTS;

    /** Whether a snapshot may contain rows, so that removals have to be logged. */
    private boolean isTracked;

    /** Whether removals since the last whole section have been dropped. */
    private boolean hasLostTrack;

    private boolean isViewed;
    private boolean isDiscarded;

    /** A row, in its page or in a copy. */
    @SuppressWarnings("ArrayRecordComponent") // a view of the page, which is never compared
    record Packed(byte[] bytes, int at) {
        int hash() {
            return (int) INT.get(bytes, at);
        }

        /** Returns the index at which the content begins. */
        int from() {
            return at + HEADER_BYTES;
        }

        /** Returns the length of the content. */
        int length() {
            return (int) INT.get(bytes, at + LENGTH);
        }

        /** Returns the bytes that the row takes in the log. */
        int size() {
            return HEADER_BYTES + length() + (bytes[at + FLAGS] & MAX_SLACK);
        }

        boolean has(int flag) {
            return (bytes[at + FLAGS] & flag) != 0;
        }
    }

    /** The log as it was at one moment. The log is not cleaned until the view is closed. */
    final class View {
        private final int limit = end;
        private final int deaths = deadCount;
        private final int rows = liveRows;
        private final int bytes = liveBytes;
        private final int removals = removalBytes;

        /** Returns whether the changes since each stored section are known. */
        boolean isContinuation() {
            return !hasLostTrack;
        }

        /** Returns the size of what has been logged since the last stored section. */
        int changedBytes() {
            return limit - startAfter(marks.length);
        }

        int liveBytes() {
            return bytes;
        }

        /** Returns the number of rows that {@link #forEach} visits. */
        int count(int keptSections) {
            if (keptSections == 0) {
                return rows;
            }
            var count = new int[1];
            forEach(keptSections, row -> count[0]++);
            return count[0];
        }

        /** Visits the rows that follow the first sections, which are all live rows if none is kept. */
        void forEach(int keptSections, Consumer<Packed> action) {
            int from = startAfter(keptSections);
            var skipped = deadBetween(from, limit, deaths);
            for (int address = from; address < limit; ) {
                var row = read(address);
                if (!skipped.get((address - from) / GRAIN) && (keptSections > 0 || !row.has(REMOVAL))) {
                    action.accept(row);
                }
                address += row.size();
            }
        }

        /** Records that this view is stored as the section after the first ones. */
        void stored(int keptSections) {
            marks = Arrays.copyOf(marks, keptSections + 1); // a log that is newer than those begins after them
            marks[keptSections] = limit;
            if (keptSections == 0) {
                hasLostTrack = false;
                removalBytes -= removals;
            }
        }

        /** Ends a view that {@link #freeze} has returned. */
        void close() {
            isViewed = false;
            if (isDiscarded) {
                discard();
            }
        }
    }

    private int startAfter(int sections) {
        return sections == 0 || marks.length == 0 ? 0 : marks[sections - 1];
    }

    private BitSet deadBetween(int from, int to, int count) {
        var found = new BitSet();
        for (int i = count - 1; i >= 0; i--) {
            if (dead[i] >= from && dead[i] < to) {
                found.set((dead[i] - from) / GRAIN);
            }
        }
        return found;
    }

    /** Returns a view that is valid until the log is changed. */
    View current() {
        return new View();
    }

    /** Returns a view that later changes do not affect. The previous one must have been closed. */
    View freeze() {
        if (isViewed) {
            throw new InvariantViolation("a key group is frozen for two snapshots at once");
        }
        isViewed = true;
        isTracked = true;
        sealed = end;
        return new View();
    }

    /** Returns whether a snapshot may contain a row. */
    boolean isSealed(int address) {
        return address < sealed;
    }

    boolean isTracked() {
        return isTracked;
    }

    /** Returns a row, which is valid until the log is changed. */
    Packed read(int address) {
        var page = pages[address / PAGE_BYTES];
        int at = address % PAGE_BYTES;
        if (page != null
                && at <= page.length - HEADER_BYTES
                && (int) INT.get(page, at + LENGTH) <= page.length - HEADER_BYTES - at) {
            return new Packed(page, at);
        }
        return copyOf(address);
    }

    private Packed copyOf(int address) {
        var header = new Packed(copy(address, HEADER_BYTES), 0);
        return new Packed(copy(address, HEADER_BYTES + header.length()), 0);
    }

    private byte[] copy(int address, int length) {
        var bytes = new byte[length];
        for (int done = 0, count; done < length; done += count) {
            int index = (address + done) / PAGE_BYTES;
            int at = (address + done) % PAGE_BYTES;
            count = Math.min(length - done, PAGE_BYTES - at);
            var page = index < spilled ? Objects.requireNonNull(space).read(places[index]) : pages[index];
            System.arraycopy(page, at, bytes, done, count);
        }
        return bytes;
    }

    /** This method and the next three read what an access needs, one step after the other, and return a meaningless number. */
    long prefetchFields() {
        return (long) end + (space == null ? 0 : 1);
    }

    long prefetchLists() {
        return (long) pages.length + dead.length;
    }

    long prefetchEnd() {
        return end == 0 ? 0 : prefetch(end - 1) + (deadCount == 0 ? 0 : dead[deadCount - 1]);
    }

    long prefetch(int address) {
        var page = pages[address / PAGE_BYTES];
        int at = address % PAGE_BYTES;
        return page == null ? 0 : page[at] + page[Math.min(at + 56, page.length - 1)];
    }

    /**
     * Appends a row, and returns its address.
     *
     * @param row the content after {@link #HEADER_BYTES} bytes, which are overwritten
     * @param flags the flags, plus the number of bytes to leave for the content to grow
     */
    int append(byte[] row, int length, int hash, int flags) {
        INT.set(row, 0, hash);
        INT.set(row, LENGTH, length - HEADER_BYTES);
        row[FLAGS] = (byte) flags;
        return append(new Packed(row, 0));
    }

    private int append(Packed row) {
        int address = end;
        int size = row.size();
        if (size > MAX_BYTES - end) {
            throw new IllegalArgumentException(
                    "a key group has more than 2 GiB of state: spread it over more keys, or keep"
                            + " the state in RocksDB with JobSettings.withState");
        }
        int length = HEADER_BYTES + row.length();
        for (int done = 0, count; done < size; done += count) {
            int at = end % PAGE_BYTES;
            count = Math.min(size - done, PAGE_BYTES - at);
            var page = lastPage(at + count);
            if (done < length) {
                System.arraycopy(row.bytes, row.at + done, page, at, Math.min(count, length - done));
            }
            end += count;
        }
        if (row.has(REMOVAL)) {
            removalBytes += size;
        } else {
            liveRows++;
            liveBytes += size;
        }
        return address;
    }

    private byte[] lastPage(int minLength) {
        int index = end / PAGE_BYTES;
        if (index == pages.length) {
            pages = Arrays.copyOf(pages, Math.max(1, 2 * index));
        }
        if (index < spilled) {
            loadLastSpilled();
        }
        var page = pages[index];
        if (page == null || page.length < minLength) {
            int length = index > 0 ? PAGE_BYTES : Math.min(2 * minLength, PAGE_BYTES);
            charge(length - (page == null ? 0 : page.length));
            page = page == null ? new byte[length] : Arrays.copyOf(page, length);
            pages[index] = page;
        }
        return page;
    }

    /**
     * Replaces the content of a row if that is possible in place, and returns whether it is.
     *
     * @param size the size of the row in the log
     * @param row the content after {@link #HEADER_BYTES} bytes
     */
    boolean overwrite(int address, int size, byte[] row, int length) {
        int at = address % PAGE_BYTES;
        int slack = size - length;
        if (address < sealed || slack < 0 || slack > MAX_SLACK || size > PAGE_BYTES - at) {
            return false;
        }
        var page = pages[address / PAGE_BYTES];
        if (page != null) {
            INT.set(page, at + LENGTH, length - HEADER_BYTES);
            page[at + FLAGS] = (byte) ((page[at + FLAGS] & ~MAX_SLACK) | slack);
            System.arraycopy(row, HEADER_BYTES, page, at + HEADER_BYTES, length - HEADER_BYTES);
        }
        return page != null;
    }

    /** Records that a row has been superseded or removed. */
    void kill(int address, int size) {
        if (deadCount == dead.length) {
            dead = Arrays.copyOf(dead, Math.max(8, 2 * deadCount));
        }
        dead[deadCount++] = address;
        liveRows--;
        liveBytes -= size;
    }

    boolean needsCleaning() {
        int allowedWaste = spilled > 0 ? liveBytes : liveBytes / 2;
        return (end - liveBytes - removalBytes - MIN_WASTE_BYTES > allowedWaste || hasTooManyRemovals()) && !isViewed;
    }

    /** Returns whether the next snapshot had better be whole. That bounds the removals if no snapshot is taken. */
    private boolean hasTooManyRemovals() {
        return removalBytes - MIN_WASTE_BYTES > liveBytes;
    }

    /** Drops what is dead, and returns the new address for each old one of a live row. */
    IntUnaryOperator clean() {
        if (hasTooManyRemovals()) {
            hasLostTrack = true;
            isTracked = false;
            sealed = 0;
            marks = NO_INTS;
        }
        int firstRemoval = marks.length == 0 ? end : marks[0];
        var skipped = deadBetween(0, end, deadCount);
        var dense = new RowLog();
        var moves = new Moves(end, liveRows);
        for (int address = 0; address < end; ) {
            var row = read(address);
            if (row.has(REMOVAL) ? address >= firstRemoval : !skipped.get(address / GRAIN)) {
                moves.add(address, dense.append(row));
            }
            address += row.size();
        }
        moves.add(end, dense.end);
        sealed = moves.applyAsInt(sealed);
        Arrays.setAll(marks, i -> moves.applyAsInt(marks[i]));
        replacePages(dense);
        return moves;
    }

    private void replacePages(RowLog other) {
        for (int index = 0; index < spilled; index++) {
            Objects.requireNonNull(space).free(places[index]);
        }
        spilled = 0;
        places = NO_PLACES;
        pages = other.pages;
        end = other.end;
        dead = NO_INTS;
        deadCount = 0;
        liveRows = other.liveRows;
        liveBytes = other.liveBytes;
        removalBytes = other.removalBytes;
        charge(other.heapBytes - heapBytes);
    }

    /** The addresses of rows before and after a cleaning. Any other address maps to that of the next row. */
    private static final class Moves implements IntUnaryOperator {
        private static final int BLOCK_BYTES = 128;

        /** For each block of old addresses, the index of the first move from there on. */
        private final int[] firstMoves;

        /** Each old address followed by the new one. */
        private int[] moves;

        private int size;
        private int blocks;

        Moves(int end, int rows) {
            firstMoves = new int[end / BLOCK_BYTES + 1];
            moves = new int[2 * (rows + 1)];
        }

        void add(int from, int to) {
            while (blocks <= from / BLOCK_BYTES) {
                firstMoves[blocks++] = size;
            }
            if (size == moves.length) {
                moves = Arrays.copyOf(moves, 2 * size);
            }
            moves[size++] = from;
            moves[size++] = to;
        }

        @Override
        public int applyAsInt(int address) {
            int at = firstMoves[address / BLOCK_BYTES];
            while (moves[at] < address) {
                at += 2;
            }
            return moves[at + 1];
        }
    }

    int heapBytes() {
        return heapBytes;
    }

    private void charge(int bytes) {
        heapBytes += bytes;
        if (space != null) {
            space.chargePages(this, bytes);
        }
    }

    /** Moves the older half of the pages on the heap to the file, as far as that has room. The last page returns with the next row. */
    void spill() {
        var target = Objects.requireNonNull(space);
        places = places.length < pages.length ? Arrays.copyOf(places, pages.length) : places;
        for (int left = Math.ceilDiv(heapBytes, 2 * PAGE_BYTES); left > 0; left--) {
            var page = Objects.requireNonNull(pages[spilled]);
            var place = target.write(page.length == PAGE_BYTES ? page : Arrays.copyOf(page, PAGE_BYTES));
            if (place.isEmpty()) {
                return;
            }
            places[spilled] = place.getAsLong();
            pages[spilled++] = null;
            charge(-page.length);
        }
    }

    /** Brings all pages to the heap. */
    void load() {
        while (spilled > 0) {
            loadLastSpilled();
        }
    }

    private void loadLastSpilled() {
        var source = Objects.requireNonNull(space);
        int index = spilled - 1;
        var page = Arrays.copyOf(source.read(places[index]), index > 0 ? PAGE_BYTES : Math.min(end, PAGE_BYTES));
        source.free(places[index]);
        pages[index] = page;
        spilled = index;
        charge(page.length);
    }

    /** Lets the pages count towards another space, or towards none. */
    void moveTo(@Nullable PageSpace target) {
        load();
        if (space != null) {
            space.remove(this);
        }
        space = target;
        if (target != null) {
            target.chargePages(this, heapBytes);
        }
    }

    /** Frees all pages, at the latest when the view is closed. */
    void discard() {
        isDiscarded = true;
        if (!isViewed) {
            replacePages(new RowLog());
            moveTo(null);
        }
    }
}
