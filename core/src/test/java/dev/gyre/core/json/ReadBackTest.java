package dev.gyre.core.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the verification of binary snapshots in which no constructor or setter receives a mutable object. */
class ReadBackTest {
    /** An order that depends on something outside the state, and notes how far apart the compared keys are. */
    private static final class Order implements Comparator<Integer> {
        private final transient Set<Integer> retired = new HashSet<>();
        private transient int widestGap;

        @Override
        public int compare(Integer one, Integer other) {
            if (retired.contains(one)) {
                throw new IllegalStateException("the key " + one + " has no rank");
            }
            widestGap = Math.max(widestGap, Math.abs(one - other));
            return one.compareTo(other);
        }
    }

    record Ranking(SortedMap<Integer, String> names) {}

    private final Order order = new Order();
    private final Ranking ranking = new Ranking(new TreeMap<>(order));
    private final StateCodec<Ranking> codec = StateCodec.of(Ranking.class, ranking);

    private void fill(int count) {
        IntStream.range(0, count).forEach(key -> ranking.names().put(key, "name " + key));
        order.widestGap = 0;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 50_000})
    void snapshotThatCannotBeReadIsRefused(int count) throws IOException {
        fill(count);
        order.retired.add(count - 1);

        var encoded = codec.encodeBinary(ranking);

        assertThatIOException().isThrownBy(encoded::verify).withMessageContaining((count - 1) + " has no rank");
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 80_000})
    void largeCollectionIsReadBackInPortions(int count) throws IOException {
        fill(count);

        codec.encodeBinary(ranking).verify();

        assertThat(order.widestGap).isBetween(1_000, 10_000);
    }

    record Counted(List<String> items, int count) {
        Counted {
            if (items.size() != count) {
                throw new IllegalArgumentException("items are missing");
            }
        }
    }

    static final class Basket {
        public List<String> items = new ArrayList<>();
        public int version;
    }

    record Shop(Optional<Counted> counted, Map<String, Basket> byName, List<Basket> all) {}

    @Test
    void ownersOfLargeAndSharedValuesAreNotRefused() throws IOException {
        var shops = StateCodec.of(Shop.class, new Shop(Optional.empty(), new HashMap<>(), List.of()))
                .asObjectCodec();
        var items = IntStream.range(0, 50_000).mapToObj(Integer::toString).toList();
        var large = new Basket();
        large.items.addAll(items);
        var small = new Basket();
        var shop = new Shop(
                Optional.of(new Counted(items, items.size())),
                Map.of("large", large, "small", small),
                List.of(large, small));

        assertThat(shops.encodeBinary(shop).obstacle()).isEmpty();
        var restored = shops.decode(Route.BINARY.encode(shops, shop));

        assertThat(StateImage.of(restored).difference(StateImage.of(shop))).isEmpty();
    }
}
