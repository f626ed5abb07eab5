package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.elle.RegisterOp.Read;
import dev.gyre.core.checker.elle.RegisterOp.Write;
import dev.gyre.core.checker.elle.graph.KeyReadsAndWrites;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The versions of registers: the initial one of each, and one for each write. A value that nobody wrote is taken for the initial
 * one: many nodes answer 0 for a register without a value.
 */
final class RegisterVersionIndex extends VersionIndex<OptionalLong> {
    /**
     * What a transaction did to a key, as seen from outside.
     *
     * @param key the key
     * @param read the version that it read before it wrote any, or {@link #NONE}
     * @param write the version that it wrote last, or {@link #NONE}
     */
    record Access(int key, int read, int write) {
        int first() {
            return read == NONE ? write : read;
        }

        int last() {
            return write == NONE ? read : write;
        }
    }

    private final Map<Integer, List<Integer>> readers = new LinkedHashMap<>();
    private final List<List<Access>> accesses = new ArrayList<>();

    /** Reads the writes of all transactions, then what was read. */
    RegisterVersionIndex(TransactionsByOutcome<RegisterOp> transactions) {
        super(transactions);
        transactions.forEachRequestedPart((op, t) -> {
            if (op instanceof Write(var name, long value)) {
                int k = keyId(name);
                initial(k); // numbered before the versions that follow it
                addWrite(k, OptionalLong.of(value), t);
            }
        });
        for (int t = 0; t < transactions.size(); t++) {
            accesses.add(accessesOf(t, transactions.parts(t), transactions.isAnswered(t)));
        }
    }

    private List<Access> accessesOf(int t, List<RegisterOp> parts, boolean answered) {
        Map<Integer, Access> byKey = new LinkedHashMap<>();
        for (var op : parts) {
            int k = keyId(op.key());
            var before = byKey.getOrDefault(k, new Access(k, NONE, NONE));
            if (op instanceof Write(var name, long value)) {
                byKey.put(k, new Access(k, before.read(), id(k, OptionalLong.of(value))));
            } else if (answered && op instanceof Read(var name, var value)) {
                int version = seen(k, value);
                byKey.putIfAbsent(k, new Access(k, version, NONE));
                if (writer(version) != t) {
                    addReader(version, t);
                }
            }
        }
        return List.copyOf(byKey.values());
    }

    private void addReader(int version, int t) {
        var list = readers.computeIfAbsent(version, first -> new ArrayList<>());
        if (list.isEmpty() || list.getLast() != t) {
            list.add(t);
        }
    }

    @Override
    String describeRepeated(String key, OptionalLong value) {
        return "value " + value.getAsLong() + " is written to key " + key + " more than once";
    }

    @Override
    boolean isRead(int version) {
        return readers.containsKey(version);
    }

    /** The version of a key before all writes, which has no value. It is numbered when it is first asked for. */
    int initial(int k) {
        return add(k, OptionalLong.empty());
    }

    /** Whether a version is the one before all writes. */
    boolean isInitial(int version) {
        return value(version).isEmpty();
    }

    /** The version that a read of a value has seen. */
    int seen(int k, OptionalLong value) {
        int version = id(k, value);
        return version == NONE ? initial(k) : version;
    }

    /** The writes and reads of each key by transactions that happened. */
    List<KeyReadsAndWrites> registers() {
        var happened = happened();
        List<List<KeyReadsAndWrites.Write>> writes = listPerKey();
        List<List<KeyReadsAndWrites.Read>> reads = listPerKey();
        for (int version = 0; version < size(); version++) {
            int by = Math.max(writer(version), KeyReadsAndWrites.INITIAL);
            if (by >= 0 && isLast(version) && happened.get(by)) {
                writes.get(key(version)).add(new KeyReadsAndWrites.Write(by, version));
            }
            for (int reader : readers(version)) {
                reads.get(key(version)).add(new KeyReadsAndWrites.Read(reader, by, version));
            }
        }
        return IntStream.range(0, keyCount())
                .mapToObj(k -> new KeyReadsAndWrites(writes.get(k), reads.get(k)))
                .toList();
    }

    /** The transactions that read a version of another, in their order. */
    List<Integer> readers(int version) {
        return readers.getOrDefault(version, List.of());
    }

    /** What a transaction did to each key; of an unknown one, what it wrote. */
    List<Access> accesses(int t) {
        return accesses.get(t);
    }
}
