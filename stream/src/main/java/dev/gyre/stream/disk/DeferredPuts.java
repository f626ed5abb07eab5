package dev.gyre.stream.disk;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The large map entries of a {@link DiskStore} that have been overwritten, but not serialized again yet. A function that
 * adds each record to a growing accumulator in a map would otherwise pay for the whole accumulator each time.
 *
 * <p>An entry is serialized again after one put for every {@value #BYTES_PER_PUT} of its bytes. That makes the cost per put
 * constant, and still notices an entry that grows.
 */
final class DeferredPuts {
    /** The size from which deferring an entry saves more than it costs. */
    private static final int MIN_BYTES = 512;

    private static final int BYTES_PER_PUT = 32;

    private final Map<Address, Entry> entries = new LinkedHashMap<>();
    private long heapBytes;

    /** The place of a map entry. */
    record Address(Object key, int hash, int column, Object sortKey) {}

    private static final class Entry {
        final int bytes;
        int puts;

        /** The latest value, or null if the store has it. */
        @Nullable Object value;

        Entry(int bytes) {
            this.bytes = bytes;
        }
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Returns an estimate of the heap that the entries may keep in use. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns whether an entry of this size is worth deferring. */
    static boolean isLarge(int bytes) {
        return bytes >= MIN_BYTES;
    }

    /** Notes that the store has serialized a large entry, whose next puts may be deferred. */
    void serialized(Address address, int bytes) {
        entries.put(address, new Entry(bytes));
        heapBytes += Cell.heapBytes(1, bytes);
    }

    /** Takes a put and returns true, or forgets the entry and returns false if the store has to serialize it. */
    boolean defer(Address address, Object value) {
        var entry = entries.get(address);
        if (entry == null || ++entry.puts > entry.bytes / BYTES_PER_PUT) {
            forget(address);
            return false;
        }
        entry.value = value;
        return true;
    }

    /** Returns the value of an entry if it is newer than the store's, and otherwise null. */
    @Nullable Object get(Address address) {
        var entry = entries.get(address);
        return entry == null ? null : entry.value;
    }

    void forget(Address address) {
        var entry = entries.remove(address);
        heapBytes -= entry == null ? 0 : Cell.heapBytes(1, entry.bytes);
    }

    /** Forgets all entries, and returns the values that the store does not have. */
    Map<Address, Object> drain() {
        var newer = new LinkedHashMap<Address, Object>();
        entries.forEach((address, entry) -> {
            if (entry.value != null) {
                newer.put(address, entry.value);
            }
        });
        entries.clear();
        heapBytes = 0;
        return newer;
    }
}
