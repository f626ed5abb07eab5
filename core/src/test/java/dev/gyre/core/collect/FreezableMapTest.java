package dev.gyre.core.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FreezableMapTest {
    private static final Seeds SEEDS = Seeds.of(10, 300);

    private record Frozen(Map<?, ?> map, Map<?, ?> expected) {}

    private static @Nullable Object outcome(Supplier<@Nullable Object> operation) {
        try {
            return operation.get();
        } catch (IllegalArgumentException | NoSuchElementException e) {
            return e.getClass();
        }
    }

    /** Applies the operation that a seed draws to a view that it draws. */
    private static @Nullable Object operate(NavigableMap<Integer, Integer> whole, long seed, int keys) {
        var random = new Random(seed);
        var map = whole;
        int center = random.nextInt(keys);
        for (int views = random.nextInt(4); views > 0; views--) {
            int bound = center + random.nextInt(-4, 5);
            map = switch (random.nextInt(4)) {
                case 0 -> map.descendingMap();
                case 1 -> map.headMap(bound, random.nextBoolean());
                case 2 -> map.tailMap(bound, random.nextBoolean());
                default ->
                    map.subMap(bound, random.nextBoolean(), bound + random.nextInt(-200, 200), random.nextBoolean());
            };
        }
        int key = center + random.nextInt(-6, 7);
        var set = map.navigableKeySet();
        return switch (random.nextInt(11)) {
            case 0 -> map.put(key, center);
            case 1 -> map.remove(key);
            case 2 -> Arrays.asList(map.get(key), map.containsKey(key), map.isEmpty(), map.size());
            case 3 ->
                Arrays.asList(map.lowerEntry(key), map.floorEntry(key), map.ceilingEntry(key), map.higherEntry(key));
            case 4 -> Arrays.asList(set.lower(key), set.floor(key), set.ceiling(key), set.higher(key));
            case 5 -> Arrays.asList(set.pollFirst(), set.pollLast());
            case 6 -> List.of(set.first(), set.last());
            case 7 -> map.values().stream().limit(100).toList();
            case 8 -> set.descendingSet().tailSet(key).stream().limit(100).toList();
            case 9 -> set.remove(key);
            default -> {
                var entries = map.entrySet().iterator();
                for (int i = 0; i < 80 && entries.hasNext(); i++) {
                    var entry = entries.next();
                    if (random.nextInt(4) == 0) {
                        entries.remove();
                    } else {
                        entry.setValue(entry.getValue() + 1);
                    }
                }
                yield entries.hasNext();
            }
        };
    }

    @Test
    @Sweep
    void sortedMapAndItsViewsBehaveLikeATreeMapThroughFreezes() {
        SEEDS.forEachRandom(random -> {
            int keys = random.nextInt(3) == 0 ? 150 : 15_000;
            Comparator<Integer> order = random.nextBoolean() ? Comparator.naturalOrder() : Comparator.reverseOrder();
            var map = new FreezableSortedMap<Integer, Integer>(order);
            var model = new TreeMap<Integer, Integer>(order);
            List<Frozen> frozen = new ArrayList<>();
            for (int phase = 0; phase < 8; phase++) {
                boolean isInOrder = random.nextBoolean();
                int from = random.nextInt(keys);
                for (int i = random.nextInt(2 * keys); i > 0; i--) {
                    int key = isInOrder ? (from + i) % keys : random.nextInt(keys);
                    if (phase % 2 == 0) {
                        assertEquals(model.put(key, i), map.put(key, i));
                    } else {
                        assertEquals(model.remove(key), map.remove(key));
                    }
                }
                frozen.add(new Frozen(map.freeze(), new TreeMap<>(model)));
                for (int i = 0; i < 150; i++) {
                    long seed = random.nextLong();
                    assertEquals(outcome(() -> operate(model, seed, keys)), outcome(() -> operate(map, seed, keys)));
                }
            }
            for (var one : frozen) {
                assertEquals(List.copyOf(one.expected.entrySet()), List.copyOf(one.map.entrySet()));
            }
        });
    }

    private record Pair(String name, Thread.State state) {}

    private static Object collidingKey(int number) {
        var text = Integer.toBinaryString(number).replace("0", "Aa").replace("1", "BB");
        return switch (number % 4) {
            case 0 -> text;
            case 1 -> number / 4;
            case 2 -> (long) (number / 4);
            default -> new Pair(text, Thread.State.NEW);
        };
    }

    @Test
    @Sweep
    void hashMapBehavesLikeAHashMapAndItsOrderAndSizeDependOnlyOnItsEntries() {
        SEEDS.forEachRandom(random -> {
            var map = new FreezableMap<Object, @Nullable String>();
            var model = new HashMap<Object, @Nullable String>();
            List<Frozen> frozen = new ArrayList<>();
            for (int i = 0; i < 6000; i++) {
                var key = collidingKey(random.nextInt(800));
                var value = i % 9 == 0 ? null : "v" + i;
                assertEquals(model.containsKey(key), map.containsKey(key));
                if (random.nextInt(3000) > i % 3000) {
                    assertEquals(model.put(key, value), map.put(key, value));
                } else {
                    assertEquals(model.remove(key), map.remove(key));
                }
                if (random.nextInt(500) == 0) {
                    frozen.add(new Frozen(map.freeze(), new HashMap<>(model)));
                }
            }
            var rebuilt = new FreezableMap<Object, @Nullable String>();
            rebuilt.putAll(model);

            frozen.forEach(one -> assertEquals(one.expected, one.map));
            assertEquals(List.copyOf(rebuilt.entrySet()), List.copyOf(map.entrySet()));
            assertEquals(rebuilt.footprint().heapBytes(), map.footprint().heapBytes());
        });
    }

    private static <M extends Map<Object, Object>> M deepCopy(Map<?, ?> map, Supplier<M> empty) {
        var copy = empty.get();
        map.forEach((key, value) -> copy.put(key, value instanceof Map<?, ?> inner ? deepCopy(inner, empty) : value));
        return copy;
    }

    @Test
    @Sweep
    void nestedMapsFreezeWithTheEnclosingOneWhileTheyAreChangedAndMoved() {
        SEEDS.forEachRandom(random -> {
            var maps =
                    Stream.generate(FreezableMap<Object, Object>::new).limit(8).toList();
            List<Frozen> frozen = new ArrayList<>();
            for (int i = 0; i < 2000; i++) {
                int index = random.nextInt(maps.size() - 1);
                var map = maps.get(index);
                int key = random.nextInt(3);
                switch (random.nextInt(12)) {
                    case 0 -> map.clear();
                    case 1 -> map.remove(key);
                    case 2, 3, 4 -> map.put(key, maps.get(random.nextInt(index + 1, maps.size())));
                    case 5, 6 -> {
                        if (!map.footprint().hasMutableValues()) {
                            frozen.add(new Frozen(map.freeze(), deepCopy(map, HashMap::new)));
                            FreezableMap<Object, Object> rebuilt = deepCopy(map, FreezableMap::new);
                            assertEquals(
                                    rebuilt.footprint().heapBytes(),
                                    map.footprint().heapBytes());
                        }
                    }
                    default -> map.put(key, "v" + i);
                }
            }
            assertThat(frozen).anyMatch(one -> one.expected.values().stream().anyMatch(Map.class::isInstance));
            frozen.forEach(one -> assertEquals(one.expected, one.map));
        });
    }

    private record Tags(List<String> all) {}

    @Test
    void mapWithAMutableValueIsFrozenOnlyShallowly() {
        var map = new FreezableMap<String, Tags>();
        map.put("a", new Tags(new ArrayList<>()));

        assertThatIllegalStateException().isThrownBy(map::freeze);
        assertThat(map.freezeShallow()).isEqualTo(map);

        map.put("a", new Tags(List.of("x")));
        assertThatThrownBy(map.freeze()::clear).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void keyWithoutAStableHashAndInsertionDuringIterationAreRefused() {
        var map = new FreezableMap<Object, Integer>();
        map.put(1, 1);
        var keys = map.keySet().iterator();
        map.put(2, 2);

        assertThatThrownBy(() -> map.put(new Object(), 1)).isInstanceOf(ClassCastException.class);
        assertThatThrownBy(keys::next).isInstanceOf(ConcurrentModificationException.class);
    }

    @Test
    void keysInOrderAreLoadedWithOneComparisonPerLevel() {
        var comparisons = new AtomicInteger();
        var map = new FreezableSortedMap<Integer, Integer>((one, other) -> {
            comparisons.incrementAndGet();
            return one.compareTo(other);
        });
        IntStream.range(0, 50_000).forEach(key -> map.put(key, key));

        assertThat(comparisons.get()).isBetween(50_000, 3 * 50_000);
    }

    @Test
    void examplesOfTheJavadoc() {
        var balances = new FreezableMap<String, Long>();
        balances.put("ann", 5L);
        Map<String, Long> before = balances.freeze();
        balances.put("ann", 7L); // before still has 5

        var orders = new FreezableSortedMap<Long, String>();
        orders.put(17L, "tea");
        NavigableMap<Long, String> frozen = orders.freeze();
        orders.headMap(20L).clear(); // frozen still has the order

        assertThat(before).containsEntry("ann", 5L);
        assertThat(frozen).containsEntry(17L, "tea");
        assertThat(orders).isEmpty();
    }
}
