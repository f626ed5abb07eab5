package dev.gyre.stream.exchange;

import java.util.Arrays;
import java.util.Objects;

/**
 * Records, column by column: it is filled by one sender, handed on, and not changed after that. Columns rather than objects, as a record costs
 * no allocation of its own and a loop over one column is the fastest that a machine can do.
 *
 * <p>The columns are public: this is the innermost loop of the dataflow. Beyond {@link #size} they mean nothing.
 *
 * <p>A batch {@linkplain #withLongKeys with long keys} has less for the receiver to fetch from the sender's cache: no object for a key, and maybe no times. Code that is not
 * in a hurry takes it {@link #asObjects}.
 */
public final class Batch implements Records {
    /** Records a batch holds at most: enough to make the costs of a hand-over vanish, few enough to stay in a core's own cache. */
    public static final int CAPACITY = 1024;

    private static final long NO_TIME = Long.MIN_VALUE;
    private static final Object[] NO_KEYS = {};
    private static final long[] NO_LONG_KEYS = {};

    /** Shared by all batches without times, and never written. */
    private static final long[] NO_TIMES = new long[CAPACITY];

    static {
        Arrays.fill(NO_TIMES, NO_TIME);
    }

    /** The key of each record; always the same object in a stream that has none. Empty in a batch with long keys. */
    public final Object[] keys;

    /** The key of each record in a batch with long keys; else empty. */
    public final long[] longKeys;

    /** {@link KeyHash} of each key; of no meaning in a stream without keys. */
    public final int[] hashes;

    /** The values. */
    public final Object[] values;

    /** Event times, in nanoseconds. */
    public final long[] times;

    private int size;

    /** A batch without records, with room for {@link #CAPACITY}. */
    public Batch() {
        this(CAPACITY);
    }

    /**
     * A batch without records.
     *
     * @param capacity how many fit, at least 1
     */
    public Batch(int capacity) {
        this(new Object[capacity], NO_LONG_KEYS, new int[capacity], new Object[capacity], new long[capacity]);
    }

    private Batch(Object[] keys, long[] longKeys, int[] hashes, Object[] values, long[] times) {
        this.keys = keys;
        this.longKeys = longKeys;
        this.hashes = hashes;
        this.values = values;
        this.times = times;
    }

    /**
     * A batch without records, with room for {@link #CAPACITY} whose keys are of {@link Long}.
     *
     * @param hasTimes whether any of them has an event time
     */
    public static Batch withLongKeys(boolean hasTimes) {
        var times = hasTimes ? new long[CAPACITY] : NO_TIMES;
        return new Batch(NO_KEYS, new long[CAPACITY], new int[CAPACITY], new Object[CAPACITY], times);
    }

    /** Whether its keys are in {@link #longKeys}, and not in {@link #keys}. */
    public boolean hasLongKeys() {
        return longKeys.length > 0;
    }

    /** Whether it takes a record of this time. Only a batch with long keys may be without times. */
    public boolean takes(long time) {
        return time == NO_TIME || hasTimes();
    }

    @SuppressWarnings("ReferenceEquality") // it is the shared column or another
    private boolean hasTimes() {
        return times != NO_TIMES;
    }

    /**
     * Adds a record. There must be room, and the batch must not have long keys.
     *
     * @return whether it is full now
     */
    public boolean add(Object key, int hash, Object value, long time) {
        keys[size] = key;
        times[size] = time;
        return add(hash, value);
    }

    /**
     * Adds a record whose key is a {@link Long}, to a batch of either kind. There must be room.
     *
     * @return whether it is full now
     * @throws IllegalArgumentException when the batch does not {@linkplain #takes take} its time
     */
    public boolean addLongKey(long key, int hash, Object value, long time) {
        if (hasLongKeys()) {
            longKeys[size] = key;
        } else {
            keys[size] = key;
        }
        if (hasTimes()) {
            times[size] = time;
        } else if (time != NO_TIME) {
            throw new IllegalArgumentException("a batch without times is given a record that has one");
        }
        return add(hash, value);
    }

    private boolean add(int hash, Object value) {
        int i = size;
        hashes[i] = hash;
        values[i] = value;
        size = i + 1;
        return i + 1 == values.length;
    }

    /** Says how many records there are, for who fills the columns themselves. */
    public void setSize(int records) {
        size = Objects.checkIndex(records, values.length + 1);
    }

    @Override
    public Batch takeOut() {
        var taken = new Batch(
                hasLongKeys() ? NO_KEYS : Arrays.copyOf(keys, size),
                hasLongKeys() ? Arrays.copyOf(longKeys, size) : NO_LONG_KEYS,
                Arrays.copyOf(hashes, size),
                Arrays.copyOf(values, size),
                Arrays.copyOf(times, size));
        taken.size = size;
        Arrays.fill(keys, 0, taken.keys.length, null);
        Arrays.fill(values, 0, size, null);
        size = 0;
        return taken;
    }

    @Override
    public int size() {
        return size;
    }

    /** Has as much room as this one, and takes any record. The two may share columns, so add to only one of them. */
    @Override
    public Batch asObjects() {
        if (!hasLongKeys()) {
            return this;
        }
        var objects =
                new Batch(new Object[values.length], NO_LONG_KEYS, hashes, values, hasTimes() ? times : times.clone());
        for (int i = 0; i < size; i++) {
            objects.keys[i] = longKeys[i];
        }
        objects.size = size;
        return objects;
    }
}
