package dev.gyre.core.json;

import static dev.gyre.core.json.BinaryCodecTest.codecOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.gyre.core.collect.FreezableMap;
import dev.gyre.core.collect.FreezableSortedMap;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreezerTest {
    static final class Box {
        long count;
    }

    record Owner(String name, Map<String, Long> orders) {}

    static final class Shop {
        final Map<String, Map<String, Long>> nested = new FreezableMap<>();
        final Map<String, Box> boxes = new FreezableSortedMap<>();
        final Map<String, Owner> owners = new FreezableMap<>();
        final Map<String, byte[]> blobs = new FreezableMap<>();
        final Map<Integer, String> plain = new HashMap<>();
        final Map<Integer, Box> plainBoxes = new TreeMap<>();
        final Random random = new Random(1);
        Map<String, Long> current = new FreezableMap<>();
        Box last = new Box();
        long total;

        void change(Random draws) {
            var key = "k" + draws.nextInt(4);
            total += random.nextInt(9);
            switch (draws.nextInt(12)) {
                case 0 ->
                    nested.computeIfAbsent(key, any -> new FreezableMap<>()).put("x", total);
                case 1 -> last = boxes.computeIfAbsent(key, any -> new Box());
                case 2 -> last.count++;
                case 3 ->
                    owners.computeIfAbsent(key, name -> new Owner(name, new FreezableMap<>()))
                            .orders
                            .put("x", total);
                case 4 -> blobs.computeIfAbsent(key, any -> new byte[1])[0]++;
                case 5 -> IntStream.range(0, 300).forEach(i -> plain.put(i, "v" + total));
                case 6 -> IntStream.range(0, 300).forEach(i -> plainBoxes.computeIfAbsent(i, any -> new Box()).count++);
                case 7 -> nested.put(key, current);
                case 8 -> current.put(key, total);
                case 9 -> nested.remove(key);
                default -> current = new FreezableMap<>();
            }
        }
    }

    @Test
    @Sweep
    void copyIsTheStateAtTheFreezeWhateverChangesAfterwards() {
        var codec = codecOf(Shop::new);
        Seeds.of(10, 500).forEach(seed -> {
            var random = new Random(seed);
            var shop = new Shop();
            int copies = 0;
            for (int round = 0; round < 20; round++) {
                var expected = StateImage.of(shop);
                var frozen = codec.freeze(shop);
                for (int i = 0; i < 10; i++) {
                    shop.change(random);
                }
                if (frozen.isPresent()) {
                    copies++;
                    var restored =
                            codec.decode(Route.BINARY.encode(codec, frozen.get().get()));
                    assertThat(expected.difference(StateImage.of(restored))).isEmpty();
                }
            }
            assertThat(copies).isGreaterThan(1);
        });
    }

    /** Every copy of entries or of nodes allocates, so allocated bytes count the work. */
    private static long bytesToFreezeMeasureAndWrite(int entries) {
        var codec = codecOf(Shop::new);
        var shop = new Shop();
        for (int i = 0; i < entries; i++) {
            shop.nested.computeIfAbsent("k" + i, key -> new FreezableMap<>()).put("x", 1L);
        }
        var size = codec.summarize(shop).size();
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            assertThat(codec.freeze(shop)).isPresent();
            assertThat(codec.trackedSize(shop)).contains(size);
            Objects.requireNonNull(shop.nested.get("k1")).put("x", 2L);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }

    @Test
    void costOfFreezingAndMeasuringDoesNotGrowWithTheMaps() {
        long small = bytesToFreezeMeasureAndWrite(200);

        assertThat(bytesToFreezeMeasureAndWrite(20_000)).isLessThan(small + 8000);
    }

    @Test
    void stateWithManyMutableValuesIsNeitherFrozenNorTracked() {
        var shop = new Shop();
        IntStream.range(0, 20_000).forEach(i -> shop.boxes.put("k" + i, new Box()));

        assertThat(codecOf(Shop::new).freeze(shop)).isEmpty();
        assertThat(codecOf(Shop::new).trackedSize(shop)).isEmpty();
    }

    static final class Indexed {
        final Map<String, Long> values = new FreezableMap<>();
        final transient List<String> recent = new ArrayList<>();
    }

    @Test
    void copyForACodecOfTheApplicationHasItsOwnTransientFields() {
        var machine = new Indexed();
        var frozen = StateCodec.freezeAllFields(machine).orElseThrow();
        machine.values.put("a", 1L);
        machine.recent.add("a");

        var copy = frozen.get();

        assertThat(copy.values).isEmpty();
        assertThat(copy.recent).isEmpty();
        assertThat(StateCodec.freezeAllFields(new Box())).isEmpty();
    }
}
