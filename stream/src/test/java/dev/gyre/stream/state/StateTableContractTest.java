package dev.gyre.stream.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract of {@link StateTable}. A new implementation is added to {@link Kind}. */
class StateTableContractTest {
    private static final Types TYPES = Types.builtIn();

    /** An implementation, with the keys that it is made for. */
    enum Kind {
        LOG_BY_LONG,
        LOG_BY_STRING,
        SERIALIZING;

        StateTable create() {
            return backend().newTable();
        }

        StateBackend backend() {
            return this == SERIALIZING ? new SerializingBackend() : new HeapBackend(Types.builtIn());
        }

        Object key(long number) {
            return this == LOG_BY_STRING ? "key " + number : (Object) number;
        }
    }

    private final Random random = new Random(1);

    /** The entries that the table under test must have. */
    private final Map<Object, Object> expected = new HashMap<>();

    private StateTable put(StateTable table, Object key, Object value) {
        expected.put(key, value);
        table.put(key, KeyHash.of(key), value);
        return table;
    }

    private StateTable filled(Kind kind, int keys) {
        var table = kind.create();
        for (long number = -1; number < keys - 1; number++) {
            table = put(table, kind.key(number), random.nextLong());
        }
        return table;
    }

    private static Map<Object, Object> entries(StateTable table) {
        var entries = new HashMap<Object, Object>();
        table.forEachEntry((key, hash, value) -> {
            assertThat(hash).isEqualTo(KeyHash.of(key));
            assertThat(entries.put(key, value))
                    .as("an earlier visit of %s", key)
                    .isNull();
        });
        entries.forEach(
                (key, value) -> assertThat(table.select(key, KeyHash.of(key))).isEqualTo(value));
        assertThat(table.size()).isEqualTo(entries.size());
        return entries;
    }

    private static byte[] bytes(Consumer<ValueWriter> writing) {
        var bytes = new BytesOut();
        writing.accept(new ValueWriter(TYPES, bytes, "table"));
        return bytes.toBytes();
    }

    private static StateTable read(StateTable table, byte[] bytes) {
        var in = new BytesIn(bytes, "table");
        table.readFrom(new ValueReader(TYPES, in));
        in.end();
        return table;
    }

    @ParameterizedTest
    @EnumSource
    void behavesLikeAMap(Kind kind) {
        var table = kind.create();
        assertThat(table.isEmpty()).isTrue();
        for (int i = 0; i < 2_000; i++) {
            var key = kind.key(random.nextLong(-300, 300));
            assertThat(table.select(key, KeyHash.of(key))).isEqualTo(expected.get(key));
            table = put(table, key, random.nextLong());
        }
        assertThat(table.isEmpty()).isFalse();
        assertThat(entries(table)).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void acceptsKeysAndValuesOfAnyType(Kind kind) {
        var withOtherValue = put(filled(kind, 20), kind.key(3), "text");
        assertThat(entries(withOtherValue)).isEqualTo(expected);

        expected.clear();
        var withOtherKey = put(filled(kind, 20), List.of(1L, "a"), 7L);
        assertThat(entries(withOtherKey)).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void writesACountAndThenKeysWithValues(Kind kind) {
        var table = put(kind.create(), kind.key(5), 7L);

        assertThat(bytes(table::write)).isEqualTo(bytes(out -> {
            out.write(1L);
            out.write(kind.key(5));
            out.write(7L);
        }));
    }

    @ParameterizedTest
    @EnumSource
    void everyImplementationRestoresItsSnapshot(Kind kind) {
        byte[] snapshot = bytes(filled(kind, 200)::write);

        for (var other : Kind.values()) {
            assertThat(entries(read(other.create(), snapshot))).as("%s", other).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @EnumSource
    void laterSectionReplacesTheKeysThatItContains(Kind kind) {
        var table = filled(kind, 20);
        var section = put(put(kind.create(), kind.key(3), -3L), kind.key(99), -99L);

        assertThat(entries(read(table, bytes(section::write)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void frozenViewIgnoresLaterChanges(Kind kind) {
        for (int keys : new int[] {20, 3_000}) {
            expected.clear();
            var table = filled(kind, keys);
            var atBarrier = Map.copyOf(expected);
            var frozen = table.freeze();
            assertThat(frozen.isPresent()).as("heap tables can be frozen").isEqualTo(kind != Kind.SERIALIZING);

            table = put(put(table, kind.key(3), -3L), kind.key(keys), 1L);

            assertThat(entries(table)).isEqualTo(expected);
            frozen.ifPresent(view -> assertThat(entries(read(
                            kind.create(),
                            bytes(out -> view.write(out, 0, ObservedTypes.ofKeys(), new ObservedTypes())))))
                    .isEqualTo(atBarrier));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LOG_BY_LONG", "LOG_BY_STRING"})
    void fullSnapshotAndChangesRestoreALargeTable(Kind kind) {
        var table = filled(kind, 3_000);
        byte[] full = bytes(table::write);
        try (var view = table.freeze().orElseThrow()) {
            view.stored(0);
        }

        put(put(table, kind.key(3), -3L), kind.key(3_000), 1L);
        table.select(kind.key(5), KeyHash.of(kind.key(5)));
        table.remove();
        expected.remove(kind.key(5));

        var view = table.freeze().orElseThrow();
        assertThat(view.hasFewChanges()).isTrue();
        byte[] changes = bytes(out -> view.write(out, 1, ObservedTypes.ofKeys(), new ObservedTypes()));
        assertThat(entries(read(kind.create(), changes))).hasSize(2);
        assertThat(entries(read(read(kind.create(), full), changes))).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void reportsTheTypesOfKeysAndValues(Kind kind) {
        var keyTypes = new ObservedTypes();
        var stateTypes = new ObservedTypes();

        filled(kind, 5).observeTypes(keyTypes, stateTypes);

        assertThat(keyTypes.tree(TYPES).names()).containsExactly(TYPES.nameOf(kind.key(0)));
        assertThat(stateTypes.tree(TYPES).names()).containsExactly("Long");
    }

    @ParameterizedTest
    @EnumSource(names = {"LOG_BY_LONG", "LOG_BY_STRING", "SERIALIZING"})
    void addsReplacesAndRemovesEntries(Kind kind) {
        var table = kind.backend().newTable();
        for (long i = 0; i < 2_000; i++) {
            var key = kind.key(random.nextLong(-50, 50));
            assertThat(table.select(key, KeyHash.of(key))).isEqualTo(expected.get(key));
            if (random.nextBoolean()) {
                table.set(i);
                expected.put(key, i);
            } else {
                table.remove();
                expected.remove(key);
            }
        }
        assertThat(entries(table)).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOG_BY_LONG", "SERIALIZING"})
    void keepsAChangeInPlaceOnceItIsReported(Kind kind) {
        var table = kind.backend().newTable();
        table.put(1L, KeyHash.of(1L), new long[] {1});

        var value = (long[]) Objects.requireNonNull(table.select(1L, KeyHash.of(1L)));
        value[0]++;
        table.set(value);

        assertThat(table.select(1L, KeyHash.of(1L))).isEqualTo(new long[] {2});
    }

    @ParameterizedTest
    @EnumSource(names = {"LOG_BY_LONG", "SERIALIZING"})
    void storesValuesInTheirFormat(Kind kind) {
        var format = new ValueFormat(Object::toString, stored -> Path.of((String) stored));
        byte[] snapshot = bytes(put(kind.backend().newTable(format), 1L, Path.of("a"))::write);

        assertThat(entries(read(kind.create(), snapshot))).isEqualTo(Map.of(1L, "a"));
        assertThat(read(kind.backend().newTable(format), snapshot).select(1L, KeyHash.of(1L)))
                .isEqualTo(Path.of("a"));
    }
}
