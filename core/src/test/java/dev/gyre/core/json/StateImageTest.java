package dev.gyre.core.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StateImageTest {
    record State(Map<String, List<Long>> lists, BitSet bits, AtomicLong sum) {}

    private static Optional<String> difference(Object left, Object right) {
        return StateImage.of(left).difference(StateImage.of(right));
    }

    @Test
    void imageDoesNotFollowLaterChanges() {
        var list = new ArrayList<>(List.of(1L, 2L));
        var state = new State(new TreeMap<>(Map.of("a\n", list)), new BitSet(), new AtomicLong());
        var before = StateImage.of(state);

        list.set(1, 3L);
        assertThat(before.difference(StateImage.of(state)))
                .contains("state.lists[\"a\\n\"][1] is Long 2 in one and Long 3 in the other");
        assertThat(StateImage.digestOf(state)).isNotEqualTo(before.digest());

        list.set(1, 2L);
        state.bits().set(1);
        assertThat(before.difference(StateImage.of(state))).get().asString().startsWith("state.bits ");

        state.bits().clear();
        assertThat(before.difference(StateImage.of(state))).isEmpty();
    }

    @Test
    void differencesThatEqualsMissesAreFound() {
        var shared = new ArrayList<Long>();
        assertThat(difference(List.of(shared, shared), List.of(shared, new ArrayList<Long>())))
                .isPresent();
        assertThat(difference(new TreeSet<Long>(), new TreeSet<Long>(Comparator.reverseOrder())))
                .isPresent();
        assertThat(difference(new LinkedHashMap<>(), new LinkedHashMap<>(1, 1, true)))
                .isPresent();
        assertThat(difference(new LinkedHashSet<>(List.of(1, 2)), new LinkedHashSet<>(List.of(2, 1))))
                .isPresent();
    }

    @Test
    void valuesAreComparedExactly() {
        assertThat(difference(1L, 1)).isPresent();
        assertThat(difference(0.0, -0.0)).isPresent();
        assertThat(difference(new BigDecimal("2.20"), new BigDecimal("2.2"))).isPresent();
        assertThat(difference(new Random(1), new Random(2))).isPresent();
        assertThat(difference(new Random(1), new Random(1))).isEmpty();
        assertThat(difference(new double[] {Double.NaN}, new double[] {Double.NaN}))
                .isEmpty();
    }

    @Test
    void orderOfAHashTableDoesNotCount() {
        var small = new HashSet<>(List.of(1, 16));
        var large = new HashSet<Integer>(1024);
        large.addAll(small);

        assertThat(List.copyOf(small)).isNotEqualTo(List.copyOf(large));
        assertThat(difference(small, large)).isEmpty();
        assertThat(StateImage.digestOf(small)).isEqualTo(StateImage.digestOf(large));
        assertThat(difference(small, new HashSet<>(List.of(1, 17)))).isPresent();
    }

    @Test
    void cyclesEnd() {
        var left = new ArrayList<Object>();
        left.add(List.of(left));
        var right = new ArrayList<Object>();
        right.add(List.of(right));

        assertThat(difference(left, right)).isEmpty();
        assertThat(StateImage.digestOf(left)).isEqualTo(StateImage.of(right).digest());
    }
}
