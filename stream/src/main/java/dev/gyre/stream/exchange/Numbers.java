package dev.gyre.stream.exchange;

/**
 * Records whose keys and values are numbers, with no object for any of them. What a {@link Batch} is to objects.
 *
 * <p>Key, value and event time of a record lie side by side: who goes through all of them has one array to hold, and a record is in one line of the cache or two. For loops
 * over them {@link #cells} is public.
 */
public final class Numbers implements Records {
    /** Cells of a record: its key, and behind it the two below. */
    public static final int WIDTH = 3;

    /** Where its value is, from its key. */
    public static final int VALUE = 1;

    /** Where its event time is, in nanoseconds. */
    public static final int TIME = 2;

    /** What has no room at all: stands where there are no numbers. */
    public static final Numbers NONE = new Numbers(0);

    /** The records one after the other, of no meaning behind {@link #end}. */
    public final long[] cells;

    private final int[] hashes;
    private int size;
    /** So many of the first records have their hashes. */
    private int hashed;

    /** No records, with room for {@link Batch#CAPACITY}. */
    public Numbers() {
        this(Batch.CAPACITY);
    }

    /**
     * No records.
     *
     * @param capacity how many there is room for
     */
    public Numbers(int capacity) {
        cells = new long[capacity * WIDTH];
        hashes = new int[capacity];
    }

    /**
     * Adds a record. There must be room.
     *
     * @return whether it is full now
     */
    public boolean add(long key, long value, long time) {
        int i = size * WIDTH;
        cells[i] = key;
        cells[i + VALUE] = value;
        cells[i + TIME] = time;
        size++;
        return isFull();
    }

    /**
     * As {@link #add(long, long, long)}, for a sender that has hashed the key and so spares the receiver that.
     *
     * @param hash {@link KeyHash} of the key
     */
    public boolean addHashed(long key, int hash, long value, long time) {
        if (hashed == size) { // else an earlier record lacks its hash, and all from there on are computed
            hashes[hashed++] = hash;
        }
        return add(key, value, time);
    }

    /** The {@link KeyHash} of each key, by the number of its record. Those that were not given are computed now. */
    public int[] hashes() {
        for (; hashed < size; hashed++) {
            hashes[hashed] = KeyHash.of(cells[hashed * WIDTH]);
        }
        return hashes;
    }

    /** Whether there is no room for another record. */
    public boolean isFull() {
        return size == hashes.length;
    }

    /** Behind the last cell of the last record. */
    public int end() {
        return size * WIDTH;
    }

    /** The event time of a record, in nanoseconds. */
    public long time(int record) {
        return cells[record * WIDTH + TIME];
    }

    /** Empties it, so that whoever has read it, and is the only one to refer to it, may fill it again. Whether it has room for {@link Batch#CAPACITY}. */
    public boolean clear() {
        size = 0;
        hashed = 0;
        return cells.length == Batch.CAPACITY * WIDTH;
    }

    /** The same records, in columns of their size. */
    public Numbers copy() {
        return part(0, size());
    }

    /**
     * Some of the records, in columns of their size.
     *
     * @param from the first of them
     * @param to behind the last
     */
    public Numbers part(int from, int to) {
        var part = new Numbers(to - from);
        part.size = to - from;
        System.arraycopy(cells, from * WIDTH, part.cells, 0, part.end());
        return part;
    }

    @Override
    public Numbers takeOut() {
        var taken = copy();
        clear();
        return taken;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Batch asObjects() {
        var batch = new Batch(Math.max(1, size()));
        for (int i = 0; i < end(); i += WIDTH) {
            batch.add(cells[i], KeyHash.of(cells[i]), cells[i + VALUE], cells[i + TIME]);
        }
        return batch;
    }
}
