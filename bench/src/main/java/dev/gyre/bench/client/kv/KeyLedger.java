package dev.gyre.bench.client.kv;

import dev.gyre.bench.client.LoadDriver;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.WrongResult;
import java.util.Arrays;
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
    /** The number of keys, which is well above {@link LoadDriver#MAX_OPEN}. */
    static final int KEYS = 10_000;

    /** The beginning of every key. */
    static final String PREFIX = "key-";

    private static final long NONE = -1;
    private static final String[] NAMES =
            IntStream.range(0, KEYS).mapToObj(key -> PREFIX + key).toArray(String[]::new);

    private final long[] acknowledged = new long[KEYS];
    private final long[] open = new long[KEYS];
    private int next;

    KeyLedger() {
        Arrays.fill(acknowledged, NONE);
        Arrays.fill(open, NONE);
    }

    static String name(int key) {
        return NAMES[key];
    }

    /** Returns the key for the write with the given number. Keys are used in turn. */
    synchronized int begin(long number) {
        for (int tried = 0; tried < KEYS; tried++) {
            int key = next;
            next = (next + 1) % KEYS;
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
        var copy = new KeyLedger();
        System.arraycopy(acknowledged, 0, copy.acknowledged, 0, KEYS);
        System.arraycopy(open, 0, copy.open, 0, KEYS);
        return copy;
    }

    /** Throws {@link WrongResult} unless each key of the store has its last acknowledged value, or an open one. */
    synchronized void verify(Map<String, String> store) {
        for (int key = 0; key < KEYS; key++) {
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
