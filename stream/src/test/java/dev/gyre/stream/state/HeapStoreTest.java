package dev.gyre.stream.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.StoreLayout.Column;
import dev.gyre.stream.state.StoreLayout.Shape;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares a store, and a copy that is kept up to date through its sections, with a plain map. */
class HeapStoreTest {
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
            Types.builtIn());

    /** The contents of a store, by a path that sorts timers by time. */
    private static final class Model implements StoreUpdates {
        final TreeMap<String, Object> entries = new TreeMap<>();
        private Object key = "";

        static Map<String, Object> of(OrderedStore store) {
            var model = new Model();
            store.copyTo(model);
            return model.entries;
        }

        @Override
        public void select(Object newKey, int hash) {
            key = newKey;
        }

        @Override
        public void set(int column, Object value) {
            put(column, "", value);
        }

        @Override
        public void put(int column, Object sortKey, Object value) {
            entries.put(column + "/" + key + "/" + sortKey, value);
        }

        @Override
        public void remove(int column, Object sortKey) {
            entries.remove(column + "/" + key + "/" + sortKey);
        }

        @Override
        public void clear(int column) {
            entries.subMap(column + "/" + key + "/", column + "/" + key + "/~").clear();
        }

        @Override
        public void addTimer(int column, long time, long tag, @Nullable Object value) {
            entries.put(column + "/" + time + "/" + key + "/" + tag, String.valueOf(value));
        }

        @Override
        public void removeTimer(int column, long time, long tag) {
            entries.remove(column + "/" + time + "/" + key + "/" + tag);
        }
    }

    @Test
    @Sweep
    void sectionsReproduceTheStore() {
        var increments = new AtomicInteger();
        Seeds.of(30, 300).forEachRandom(random -> {
            var store = new HeapStore(LAYOUT);
            var copy = new HeapStore(LAYOUT);
            var model = new Model();
            int keys = 1 + random.nextInt(20);
            for (int step = 0; step < 1_000; step++) {
                change(store, model, "key " + random.nextInt(keys), step, random);
                if (random.nextInt(12) == 0) {
                    if (store.hasFewChanges()) {
                        increments.incrementAndGet();
                        transfer(
                                store.isAsWritten()
                                        ? null
                                        : out -> store.writeChanges(out, ObservedTypes.ofKeys(), new ObservedTypes()),
                                copy);
                    } else {
                        copy = new HeapStore(LAYOUT);
                        transfer(store::write, copy);
                    }
                    store.resetChanges();
                    assertThat(Model.of(store)).isEqualTo(model.entries);
                    assertThat(Model.of(copy)).isEqualTo(model.entries);
                    assertThat(store.entryCount()).isEqualTo(model.entries.size());
                }
            }
        });
        if (Seeds.checksCoverage()) {
            assertThat(increments).hasPositiveValue();
        }
    }

    private static void transfer(@Nullable Consumer<ValueWriter> section, OrderedStore to) {
        if (section != null) {
            var out = new BytesOut();
            section.accept(new ValueWriter(LAYOUT.types(), out, "a section"));
            to.readFrom(new ValueReader(LAYOUT.types(), new BytesIn(out.toBytes(), "a section")));
        }
    }

    private static void change(OrderedStore store, Model model, String key, int step, Random random) {
        long number = random.nextInt(10);
        int kind = random.nextInt(14);
        int column = random.nextInt(2);
        if (kind >= 12) {
            poll(store, model, TIMERS + column);
            return;
        }
        for (var target : List.of(store, model)) {
            target.select(key, KeyHash.of(key));
            switch (kind) {
                case 0, 1 -> target.set(VALUE, step);
                case 2, 3, 4 -> target.put(MAP, number, step);
                case 5, 6 -> target.remove(MAP, number);
                case 7 -> target.clear(column);
                case 8, 9 -> target.addTimer(TIMERS, number, 0, null);
                case 10 -> target.removeTimer(TIMERS, number, 0);
                default -> target.addTimer(QUEUE, number, step, step);
            }
        }
    }

    private static void poll(OrderedStore store, Model model, int column) {
        var first = store.firstTimer(column);
        var pending = model.entries.subMap(column + "/", column + "/~");
        assertThat(first == null).isEqualTo(pending.isEmpty());
        if (first != null) {
            assertThat(pending.firstKey()).startsWith(column + "/" + first.time() + "/");
            store.pollTimer(column);
            model.select(first.key(), first.hash());
            model.removeTimer(column, first.time(), first.tag());
        }
    }

    @Test
    void changesSurviveWhenMostRowsHaveGoneAndTheOthersAreMoved() {
        var store = new HeapStore(LAYOUT);
        var copy = new HeapStore(LAYOUT);
        LongConsumer select = key -> store.select(key, KeyHash.of(key));
        for (long key = 0; key < 1_000; key++) {
            select.accept(key);
            store.set(VALUE, key);
            store.put(MAP, 0L, key);
        }
        select.accept(999);
        LongStream.range(0, 10_000).forEach(entry -> store.put(MAP, entry, entry));
        transfer(store::write, copy);
        store.resetChanges();

        select.accept(990);
        store.set(VALUE, "changed");
        for (long key = 0; key < 950; key++) {
            select.accept(key);
            store.clear(VALUE);
            store.clear(MAP);
        }

        assertThat(store.hasFewChanges()).isTrue();
        transfer(out -> store.writeChanges(out, ObservedTypes.ofKeys(), new ObservedTypes()), copy);
        assertThat(Model.of(copy)).containsEntry("0/990/", "changed").isEqualTo(Model.of(store));
    }

    @Test
    void timersOfOneTimeAndKeyAreConsecutiveEvenIfHashesCollide() {
        var store = new HeapStore(LAYOUT);
        for (int tag = 0; tag < 6; tag++) {
            var key = tag % 2 == 0 ? "BB" : "Aa";
            store.select(key, KeyHash.of(key));
            store.addTimer(QUEUE, 1, tag, key + tag);
        }
        var polled = new ArrayList<>();
        for (var first = store.firstTimer(QUEUE); first != null; first = store.firstTimer(QUEUE)) {
            polled.add(Objects.requireNonNull(first.value()));
            store.pollTimer(QUEUE);
        }

        assertThat(polled).containsExactly("Aa1", "Aa3", "Aa5", "BB0", "BB2", "BB4");
    }
}
