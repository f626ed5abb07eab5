package dev.gyre.bench.client.kv;

import dev.gyre.bench.client.LoadDriver;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.WrongResult;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The client's record of the value that each key must have. It is thread-safe.
 *
 * <p>Concurrent writes may be applied in any order, so a key is not written again until its write is acknowledged. A
 * key whose write is never acknowledged is not used again, and may have the old or the new value.
 */
final class KeyLedger {
    /** The keys of a small store, and the least number that is checked. It is well above {@link LoadDriver#MAX_OPEN}. */
    static final int KEYS = 10_000;

    private static final String PREFIX = "key-";

    private static final long NONE = -1;

    /** The number of the first write that fills a store, which no measured write reaches. */
    private static final long FIRST_FILL = 900_000_000_000L;

    private final int keys;
    private final long[] acknowledged;
    private final long[] open;
    private int next;

    KeyLedger(int keys) {
        this.keys = keys;
        acknowledged = new long[keys];
        open = new long[keys];
        Arrays.fill(acknowledged, NONE);
        Arrays.fill(open, NONE);
    }

    static String name(int key) {
        return PREFIX + key;
    }

    /** Returns the number of keys that are written before the load. A small store starts empty. */
    int keysToFill() {
        return keys > KEYS ? keys : 0;
    }

    /** Returns the initial value of a key, which the caller must store. */
    synchronized String fill(int key) {
        acknowledged[key] = FIRST_FILL + key;
        return Payload.text(acknowledged[key]);
    }

    /** Returns the keys that {@link #verify} checks: all of a small store, and evenly spaced ones of a large store. */
    List<Integer> checkedKeys() {
        return IntStream.iterate(0, key -> key < keys, key -> key + keys / KEYS)
                .boxed()
                .toList();
    }

    /** Returns the key for the write with the given number. Keys are used in turn. */
    synchronized int begin(long number) {
        for (int tried = 0; tried < keys; tried++) {
            int key = next;
            next = (next + 1) % keys;
            if (open[key] == NONE) {
                open[key] = number;
                return key;
            }
        }
        throw new IllegalStateException("every key has a write that was not acknowledged");
    }

    /** Records that the open write of a key has been acknowledged. */
    synchronized void acknowledge(int key) {
        acknowledged[key] = open[key];
        open[key] = NONE;
    }

    /**
     * Returns a copy. Writes that are acknowledged while the store is being read remain open in it, since the read may
     * or may not see them.
     */
    synchronized KeyLedger copy() {
        var copy = new KeyLedger(keys);
        System.arraycopy(acknowledged, 0, copy.acknowledged, 0, keys);
        System.arraycopy(open, 0, copy.open, 0, keys);
        return copy;
    }

    /** Throws {@link WrongResult} unless each checked key has its last acknowledged value, or an open one. */
    synchronized void verify(Map<String, String> store) {
        for (int key : checkedKeys()) {
            var value = store.get(name(key));
            if (!isValueOf(acknowledged[key], value) && (open[key] == NONE || !isValueOf(open[key], value))) {
                throw new WrongResult("%s should be %s, but is %s"
                        .formatted(
                                name(key),
                                acknowledged[key] == NONE ? "missing" : "the value of write " + acknowledged[key],
                                value == null ? "missing" : value));
            }
        }
    }

    private static boolean isValueOf(long number, @Nullable String value) {
        return number == NONE ? value == null : Payload.text(number).equals(value);
    }
}
