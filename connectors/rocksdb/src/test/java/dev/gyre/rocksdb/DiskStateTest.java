package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.DiskState;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.OrderedStore;
import dev.gyre.stream.state.SlotTable;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.state.StateTypeSignature;
import dev.gyre.stream.state.StoreLayout;
import dev.gyre.stream.state.StoreLayout.Column;
import dev.gyre.stream.state.StoreLayout.Shape;
import dev.gyre.stream.state.StoreSection;
import dev.gyre.stream.state.ValueFormat;
import dev.gyre.testsupport.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares tables and ordered stores on disk with those on the heap. */
class DiskStateTest {
    private static final Seeds SEEDS = Seeds.of(8, 400);

    /** From no cache at all to one that holds everything. */
    private static final long[] CACHE_BYTES = {0, 8 << 10, 64 << 10, 64 << 20};

    private static final Types TYPES = Types.builtIn().with(Colour.class, Item.class);
    private static final int VALUE = 0;
    private static final int MAP = 1;
    private static final int TIMERS = 2;
    private static final int QUEUE = 3;
    private static final StoreLayout LAYOUT = new StoreLayout(
            "test",
            List.of(
                    new Column("value", "value", Shape.VALUE, false),
                    new Column("map", "map", Shape.MAP, false),
                    new Column("timers", "timers", Shape.TIMERS, false),
                    new Column("queue", "queue", Shape.QUEUE, false)),
            List.of(),
            TYPES);

    private static Database database;

    enum Colour {
        RED,
        GREEN
    }

    record Item(Colour colour, String text) {}

    @BeforeAll
    static void open(@TempDir Path directory) {
        var unused = new RocksDbProvider().create(new DiskState.Settings(directory, 8 << 20, 0), TYPES);
        database = new Database(directory, 8 << 20);
    }

    @AfterAll
    static void close() {
        database.close();
    }

    private static StateBackend backend(long cacheBytes) {
        return new DiskBackend(database, new CacheBudget(cacheBytes), TYPES);
    }

    private static void forEachSeed(Function<Long, Integer> run) {
        var incremental = new AtomicInteger();
        SEEDS.forEach(seed -> incremental.addAndGet(run.apply(seed)));
        if (!SEEDS.isReplay()) {
            assertThat(incremental).as("incremental sections").hasPositiveValue();
        }
    }

    /** Returns a key. Equal lists are of different classes. */
    private static Object key(Random random, int keys) {
        long number = random.nextInt(keys);
        return switch ((int) (number % 4)) {
            case 0 -> number;
            case 1 -> "key " + number;
            case 2 -> new Item(Colour.RED, "key " + number);
            default -> random.nextBoolean() ? List.of(number) : new ArrayList<>(List.of(number));
        };
    }

    private static Object value(Random random) {
        var text = Long.toString(random.nextLong(), 36).repeat(random.nextInt(20) == 0 ? 200 : 1);
        return random.nextBoolean() ? text : new Item(Colour.GREEN, text);
    }

    private static Map<Object, Object> contents(SlotTable table) {
        var contents = new HashMap<>();
        table.forEachEntry(
                (key, hash, value) -> assertThat(contents.put(key, value)).isNull());
        assertThat(table.size()).isEqualTo(contents.size());
        return contents;
    }

    @Test
    void tableBehavesLikeAMapThroughSnapshotsAndRestores() {
        forEachSeed(seed -> {
            var random = new Random(seed);
            var backend = backend(CACHE_BYTES[(int) (seed % CACHE_BYTES.length)]);
            var table = backend.newTable();
            var model = new HashMap<>();
            var sections = new Sections(TYPES);
            for (int round = 0; round < 8; round++) {
                change(table, model, random);
                var atBarrier = Map.copyOf(model);
                if (random.nextBoolean()) {
                    var view = ((DiskTable) table).freeze().orElseThrow();
                    change(table, model, random);
                    sections.add(view);
                    view.discard();
                } else {
                    sections.add(table);
                    ((DiskTable) table).resetChanges();
                }
                for (var restored : List.of(HeapBackend.INSTANCE.newTable(), backend.newTable())) {
                    sections.readAll(TYPES, restored::readFrom);
                    assertThat(contents(restored)).isEqualTo(atBarrier);
                    restored.discard();
                }
            }
            assertThat(contents(table)).isEqualTo(model);
            table.discard();
            return sections.incremental();
        });
    }

    private static void change(SlotTable table, Map<Object, Object> model, Random random) {
        table.newKeyLoader().ifPresent(loader -> {
            for (int left = random.nextInt(100); left > 0; left--) {
                loader.add(table, key(random, 200));
            }
            loader.load();
        });
        for (int left = random.nextInt(random.nextBoolean() ? 20 : 400); left > 0; left--) {
            var key = key(random, 200);
            int slot = table.find(key, KeyHash.of(key));
            assertThat(slot < 0 ? null : table.value(slot)).isEqualTo(model.get(key));
            if (random.nextInt(4) > 0) {
                model.put(key, value(random));
                table.put(key, KeyHash.of(key), Objects.requireNonNull(model.get(key)));
            } else if (slot >= 0) {
                model.remove(key);
                table.remove(slot);
            }
        }
    }

    @Test
    void storeBehavesLikeTheHeapStoreThroughSnapshotsAndRestores() {
        forEachSeed(seed -> {
            var backend = backend(CACHE_BYTES[(int) (seed % CACHE_BYTES.length)]);
            var pair = new StorePair(new Random(seed), backend.newStore(LAYOUT));
            var sections = new Sections(TYPES);
            for (int round = 0; round < 6; round++) {
                pair.change();
                var expected = drain(copyOf(pair.heap));
                var view = pair.disk.freeze().orElseThrow();
                pair.change();
                sections.add(view);
                view.discard();
                for (var restored : List.of(HeapBackend.INSTANCE.newStore(LAYOUT), backend.newStore(LAYOUT))) {
                    sections.readAll(TYPES, in -> StoreSection.read(in, LAYOUT, restored));
                    assertThat(drain(restored)).isEqualTo(expected);
                    restored.discard();
                }
            }
            assertThat(drain(copyOf(pair.disk))).isEqualTo(drain(pair.heap));
            pair.disk.discard();
            return sections.incremental();
        });
    }

    private static OrderedStore copyOf(OrderedStore store) {
        var copy = HeapBackend.INSTANCE.newStore(LAYOUT);
        store.copyTo(copy);
        return copy;
    }

    private static List<Object> describe(int column, OrderedStore.Timer timer) {
        return List.of(column, timer.key(), timer.time(), timer.tag(), Optional.ofNullable(timer.value()));
    }

    /** Returns everything in a store, and removes its timers. */
    private static Set<Object> drain(OrderedStore store) {
        var contents = new HashSet<>();
        long entries = store.entryCount();
        store.forEachKey((key, hash) -> {
            store.select(key, hash);
            Optional.ofNullable(store.get(VALUE)).ifPresent(value -> contents.add(List.of(key, value)));
            for (var entry = store.seek(MAP, null, true, true);
                    entry != null;
                    entry = store.seek(MAP, entry.getKey(), true, false)) {
                contents.add(List.of(key, entry.getKey(), entry.getValue()));
            }
        });
        contents.addAll(pollThrough(store, TIMERS, Long.MAX_VALUE));
        contents.addAll(pollThrough(store, QUEUE, Long.MAX_VALUE));
        assertThat((long) contents.size()).isEqualTo(entries);
        return contents;
    }

    /** Returns the timers up to a time as a set, since the order of keys is not specified. */
    private static Set<Object> pollThrough(OrderedStore store, int column, long time) {
        var polled = new HashSet<>();
        long last = Long.MIN_VALUE;
        for (var timer = store.firstTimer(column);
                timer != null && timer.time() <= time;
                timer = store.firstTimer(column)) {
            assertThat(timer.time()).isGreaterThanOrEqualTo(last);
            last = timer.time();
            polled.add(describe(column, timer));
            store.pollTimer(column);
        }
        return polled;
    }

    /** A store on disk and one on the heap, which receive the same random operations. */
    private static final class StorePair {
        final OrderedStore heap = HeapBackend.INSTANCE.newStore(LAYOUT);
        final OrderedStore disk;
        private final Random random;
        private long now;
        private long sequence;

        StorePair(Random random, OrderedStore disk) {
            this.random = random;
            this.disk = disk;
        }

        private void update(Consumer<OrderedStore> operation) {
            operation.accept(heap);
            operation.accept(disk);
        }

        private void compare(Function<OrderedStore, @Nullable Object> query) {
            assertThat(query.apply(disk)).isEqualTo(query.apply(heap));
        }

        /** A few keys get most operations, so that their maps grow to several pages. */
        void change() {
            for (int visits = random.nextInt(random.nextBoolean() ? 10 : 200); visits > 0; visits--) {
                var key = key(random, random.nextBoolean() ? 3 : 60);
                update(store -> store.select(key, KeyHash.of(key)));
                for (int left = random.nextInt(12); left > 0; left--) {
                    operate();
                }
            }
            compare(OrderedStore::entryCount);
        }

        private void operate() {
            var value = value(random);
            long sortKey = random.nextInt(300);
            long time = now + random.nextInt(100);
            long tag = sequence++;
            boolean isAscending = random.nextBoolean();
            boolean isInclusive = random.nextBoolean();
            switch (random.nextInt(20)) {
                case 0 -> update(store -> store.set(VALUE, value));
                case 1 -> update(store -> store.clear(sortKey < 15 ? MAP : VALUE));
                case 2 -> compare(store -> store.get(VALUE));
                case 3 -> compare(store -> store.get(MAP, sortKey));
                case 4 -> compare(store -> store.size(MAP));
                case 5, 6 -> compare(store -> store.seek(MAP, sortKey, isAscending, isInclusive));
                case 7 -> update(store -> store.remove(MAP, sortKey));
                case 8 ->
                    update(store -> Optional.ofNullable(store.seek(MAP, null, isAscending, true))
                            .ifPresent(end -> store.remove(MAP, end.getKey())));
                case 9, 10 -> update(store -> store.addTimer(TIMERS, time, 0, null));
                case 11 -> update(store -> store.removeTimer(TIMERS, time, 0));
                case 12 -> update(store -> store.addTimer(QUEUE, time, tag, value));
                case 13 -> {
                    now += sortKey < 100 ? 1 : 0;
                    compare(store -> pollThrough(store, isAscending ? TIMERS : QUEUE, now));
                }
                default -> update(store -> store.put(MAP, sortKey, value));
            }
        }
    }

    @Test
    void oneUpdateOfALargeMapMakesASmallSection() {
        var store = backend(64 << 10).newStore(LAYOUT);
        store.select("key", KeyHash.of("key"));
        LongStream.range(0, 100_000).forEach(number -> store.put(MAP, number, number));
        var sections = new Sections(TYPES);
        sections.add(store);
        store.resetChanges();
        assertThat(store.isAsWritten()).isTrue();

        store.put(MAP, 5L, 6L);
        sections.add(store);

        assertThat(store.isAsWritten()).isFalse();
        assertThat(sections.lastBytes()).isLessThan(200);
    }

    @Test
    void cacheStaysWithinItsBudgetWhileValuesGrowInPlace() {
        var cache = new RowCache(database, new CacheBudget(100_000));
        var table = new DiskTable(cache, new RowCodec("test", TYPES), ValueFormat.IDENTITY);
        for (long key = 0; key < 50; key++) {
            var list = new ArrayList<String>();
            table.put(key, KeyHash.of(key), list);
            for (int i = 0; i < 100; i++) {
                list.add("x".repeat(100));
                table.modified(table.find(key, KeyHash.of(key)), list);
            }
        }
        assertThat(table.allCached()).isEmpty();
        assertThat(cache.bytes()).isBetween(15_000L, 150_000L);
    }

    @Test
    void loaderBringsTheRowsOfItsKeysIntoTheCache() {
        var table = (DiskTable) backend(100_000).newTable();
        LongStream.range(0, 5_000).forEach(key -> table.put(key, KeyHash.of(key), key));
        table.find(-1L, KeyHash.of(-1L));
        assertThat(table.reserve(7L)).isNotNull();

        var loader = table.newKeyLoader().orElseThrow();
        LongStream.range(0, 100).forEach(key -> loader.add(table, key % 50));
        loader.load();

        assertThat(table.reserve(7L)).isNull();
        assertThat(table.get(7L, KeyHash.of(7L))).isEqualTo(7L);
        assertThat(contents(table)).hasSize(5_000);
    }

    record Evolved(Colour colour, String text, Optional<Long> added) {}

    @Test
    void sectionIsReadByAProgramWhoseTypesHaveChanged() {
        var table = backend(0).newTable();
        table.put(1L, KeyHash.of(1L), new Item(Colour.GREEN, "a"));
        var sections = new Sections(TYPES);
        sections.add(table);

        var restored = HeapBackend.INSTANCE.newTable();
        sections.readAll(Types.builtIn().with("Item", Evolved.class), restored::readFrom);

        assertThat(contents(restored)).isEqualTo(Map.of(1L, new Evolved(Colour.GREEN, "a", Optional.empty())));
    }

    @Test
    void typeThatNoValueHasAnyLongerNeedNotBeRegistered() {
        var table = backend(0).newTable();
        var sections = new Sections(TYPES);
        table.put(1L, KeyHash.of(1L), new Item(Colour.GREEN, "a"));
        table.put(2L, KeyHash.of(2L), "b");
        table.put(1L, KeyHash.of(1L), "a");
        sections.add(table);

        var restored = HeapBackend.INSTANCE.newTable();
        sections.readAll(Types.builtIn(), restored::readFrom);

        assertThat(contents(restored)).isEqualTo(Map.of(1L, "a", 2L, "b"));
    }

    @Test
    void typesAndTheExtremeKeysAreObservedWithoutAScan() {
        var table = backend(0).newTable();
        var keys = LongStream.range(0, 100).boxed().toList();
        keys.forEach(key -> table.put(key, KeyHash.of(key), List.of(key == 50 ? new Item(Colour.RED, "") : "text")));
        var hashes = new ArrayList<Long>();
        var states = new ObservedTypes();

        table.observeTypes(ObservedTypes.ofKeys(key -> hashes.add(Integer.toUnsignedLong(KeyHash.of(key)))), states);

        var all = keys.stream()
                .mapToLong(key -> Integer.toUnsignedLong(KeyHash.of(key)))
                .summaryStatistics();
        assertThat(hashes).containsExactly(all.getMin(), all.getMax());
        assertThat(StateTypeSignature.of(ObservedTypes.ofKeys(), states, new ObservedTypes(), true, TYPES)
                        .toMap()
                        .toString())
                .contains("Item", "String");
    }

    @Test
    void unregisteredTypeIsAPermanentFailure() {
        record Unknown() {}
        var store = backend(0).newStore(LAYOUT);
        store.select(1L, KeyHash.of(1L));

        assertThatThrownBy(() -> store.put(MAP, 1L, new Unknown()))
                .isInstanceOf(PermanentFailure.class)
                .hasMessageContainingAll("\"test\" cannot be stored on disk", "Unknown");
    }

    @Test
    void stateOfAClosedStoreFailsInsteadOfTouchingNativeMemory(@TempDir Path directory) {
        var disk = new RocksDbProvider().create(new DiskState.Settings(directory, 8 << 20, 0), TYPES);
        var first = disk.open(1);
        var second = disk.open(1);
        var table = (DiskTable) first.backend().newTable();
        table.put(1L, KeyHash.of(1L), "a");
        var view = table.freeze().orElseThrow();
        first.close();
        assertThat(contents(table)).containsEntry(1L, "a");

        second.close();

        assertThat(directory).isEmptyDirectory();
        assertThatThrownBy(() -> new Sections(TYPES).add(view)).isInstanceOf(StorageException.class);
        view.discard();
    }
}
