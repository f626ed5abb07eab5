package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.internal.Interner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The versions of all keys, lists or registers, and who wrote them. Keys and versions are numbered from 0, in the order in which they
 * were met.
 *
 * @param <V> what tells the versions of one key apart
 */
abstract class VersionIndex<V> {
    /** Says that there is no such version, transaction or place. */
    static final int NONE = -1;

    private record Version<V>(int key, V value) {}

    private final TransactionsByOutcome<?> transactions;
    private final Interner<String> keys = new Interner<>();
    private final Interner<Version<V>> versions = new Interner<>();
    private final Map<Integer, Integer> latestOfKey = new HashMap<>();
    private final BitSet last = new BitSet();
    private int[] writer = new int[64];
    private Optional<String> repeated = Optional.empty();

    VersionIndex(TransactionsByOutcome<?> transactions) {
        this.transactions = transactions;
    }

    /** Says that a value was written to a key more than once. */
    abstract String describeRepeated(String key, V value);

    /** Whether a read shows a version. */
    abstract boolean isRead(int version);

    /** Notes a write. Those of one transaction must come one after the other, in its order. */
    void addWrite(int k, V value, int transaction) {
        int version = add(k, value);
        if (writer[version] != NONE) {
            repeated = Optional.of(describeRepeated(keyName(k), value));
        }
        writer[version] = transaction;
        last.set(version);
        Integer earlier = latestOfKey.put(k, version);
        if (earlier != null && writer[earlier] == transaction) {
            last.clear(earlier);
        }
    }

    /** The version that a value of a key stands for; if there is none yet, a new one without a writer. */
    int add(int k, V value) {
        int next = size();
        int version = versions.number(new Version<>(k, value));
        if (version == next) {
            if (version == writer.length) {
                writer = Arrays.copyOf(writer, 2 * version);
            }
            writer[version] = NONE;
        }
        return version;
    }

    /** Says which value was written twice, which leaves unknown who wrote what was read. */
    Optional<String> repeated() {
        return repeated;
    }

    /** The number of a key. */
    int keyId(String name) {
        return keys.number(name);
    }

    /** The name of a key. */
    String keyName(int k) {
        return keys.value(k);
    }

    /** How many keys there are. */
    int keyCount() {
        return keys.size();
    }

    /** A new, empty list for each key, by its number. */
    <T> List<List<T>> listPerKey() {
        return Stream.<List<T>>generate(ArrayList::new).limit(keyCount()).toList();
    }

    /** How many versions there are. Those of one transaction follow each other in its order. */
    int size() {
        return versions.size();
    }

    /** The version that a value of a key stands for, or {@link #NONE} if there is none. */
    int id(int k, V value) {
        return versions.find(new Version<>(k, value));
    }

    /** The key of a version. */
    int key(int version) {
        return versions.value(version).key();
    }

    /** The value of a version. */
    V value(int version) {
        return versions.value(version).value();
    }

    /** The transaction that wrote a version; {@link #NONE} if none did, less if it failed. */
    int writer(int version) {
        return writer[version];
    }

    /** What to call the transaction that wrote a version. */
    String writerName(int version) {
        return transactions.name(writer[version]);
    }

    /** Whether its transaction wrote no more to the key. */
    boolean isLast(int version) {
        return last.get(version);
    }

    /** The transactions that happened. One whose outcome is unknown did if somebody read what it wrote; otherwise it explains nothing. */
    BitSet happened() {
        var happened = new BitSet();
        IntStream.range(0, transactions.size()).filter(transactions::happened).forEach(happened::set);
        for (int version = 0; version < size(); version++) {
            if (writer[version] >= 0 && isRead(version)) {
                happened.set(writer[version]);
            }
        }
        return happened;
    }
}
