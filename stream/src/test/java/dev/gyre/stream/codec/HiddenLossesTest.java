package dev.gyre.stream.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Losses that neither the class of a value nor its {@code equals} would show. */
class HiddenLossesTest {
    static final class Till {
        long taken;
        long refunded;
    }

    private static class ForgetfulCodec implements Codec<Till> {
        int reads;

        @Override
        public void write(Till till, BytesOut out) {
            out.writeLong(till.taken);
        }

        @Override
        public Till read(BytesIn in) {
            reads++;
            var till = new Till();
            till.taken = in.readLong();
            return till;
        }
    }

    private static Till refunded() {
        var till = new Till();
        till.refunded = 300;
        return till;
    }

    private static Object restored(Object value) {
        return Objects.requireNonNull(Types.builtIn().fromBytes(Types.builtIn().toBytes(value, "a test"), "a test"));
    }

    @Test
    void comparatorBehindReadOnlyViewsIsStoredAndCopied() {
        var map = new TreeMap<String, Long>(String.CASE_INSENSITIVE_ORDER);
        map.put("ann", 1L);
        var set = new TreeSet<>(map.navigableKeySet());
        for (var view : List.of(
                Collections.unmodifiableSet(set),
                Collections.unmodifiableSequencedSet(set),
                Collections.unmodifiableCollection(set),
                Collections.unmodifiableSet(Collections.synchronizedSet(set)),
                Collections.unmodifiableMap(map).keySet())) {
            assertThat(((Set<?>) restored(view)).contains("ANN")).isTrue();
            assertThat(((Set<?>) Copies.orSame(view, Types.builtIn())).contains("ANN"))
                    .isTrue();
        }
        assertThat(((Map<?, ?>) restored(Collections.unmodifiableMap(map))).get("ANN"))
                .isEqualTo(1L);
    }

    @Test
    void behaviorThatCannotBeStoredIsRefusedBehindAView() {
        var byLength = Collections.unmodifiableSet(new TreeSet<>(Comparator.comparingInt(String::length)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> restored(byLength))
                .withMessageContaining("flow.comparator");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> restored(Collections.unmodifiableMap(new IdentityHashMap<>())));
    }

    @Test
    void viewsOfPlainCollectionsKeepTheirItems() {
        var map = new HashMap<>(Map.of("a", 1L));
        assertThat(restored(Collections.unmodifiableMap(map))).isEqualTo(map);
        assertThat(restored(Collections.unmodifiableMap(map).values())).isEqualTo(List.of(1L));
        assertThat(restored(Collections.unmodifiableMap(map).entrySet())).isEqualTo(map.entrySet());
        assertThat(restored(Collections.unmodifiableSet(Set.of("a")))).isEqualTo(Set.of("a"));
    }

    @Test
    void codecThatForgetsAFieldIsRefusedWhenItWritesOrCopies() {
        var types = Types.builtIn().with(Till.class, new ForgetfulCodec());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> types.toBytes(refunded(), "a test"))
                .withMessageContainingAll("\"refunded\"", "transient")
                .withMessageNotContaining("300");
        assertThatIllegalArgumentException().isThrownBy(() -> Copies.orSame(refunded(), types));
    }

    @Test
    void laterValuesAreSampledByLongAndShortSequences() {
        var codec = new ForgetfulCodec();
        var types = Types.builtIn().with(Till.class, codec);
        var unused = types.toBytes(Collections.nCopies(100_000, new Till()), "a test");
        assertThat(codec.reads).isBetween(1024, 1500);

        var many = Collections.nCopies(RegisteredType.Coded.SAMPLING_INTERVAL, refunded());
        assertThatIllegalArgumentException().isThrownBy(() -> types.toBytes(many, "a test"));
        assertThatIllegalArgumentException().isThrownBy(() -> many.forEach(till -> types.toBytes(till, "a test")));
    }

    @Test
    void codecMayDefineWhichValuesAreEquivalent() {
        var types = Types.builtIn().with(Till.class, new ForgetfulCodec() {
            @Override
            public boolean isEquivalent(Till value, Till restored) {
                return value.taken == restored.taken;
            }
        });
        assertThat(types.toBytes(refunded(), "a test")).isNotEmpty();
    }
}
