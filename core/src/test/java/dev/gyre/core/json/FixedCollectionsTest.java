package dev.gyre.core.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.codec.ObjectCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FixedCollectionsTest {
    record Holder(List<Object> values) {}

    private static final ObjectCodec<Holder> CODEC =
            StateCodec.of(Holder.class, new Holder(new ArrayList<>())).asObjectCodec();

    private static Holder holding(Object... values) {
        return new Holder(new ArrayList<>(List.of(values)));
    }

    private static Stream<Object> collections() {
        var withNull = Arrays.<@Nullable String>asList("a", null);
        var nullValue = Collections.<String, @Nullable String>singletonMap("a", null);
        return Stream.of(
                List.of(),
                List.of("a"),
                List.of("a", "b", "c"),
                Stream.empty().toList(),
                Stream.of("a").toList(),
                withNull.stream().toList(),
                Collections.emptyList(),
                Collections.singletonList("a"),
                Collections.<@Nullable String>singletonList(null),
                Collections.nCopies(0, "a"),
                Collections.nCopies(1, "a"),
                Collections.<@Nullable String>nCopies(3, null),
                Collections.unmodifiableList(new ArrayList<>(withNull)),
                Collections.unmodifiableList(Collections.<@Nullable String>singletonList(null)),
                Set.of(),
                Set.of("a"),
                Collections.emptySet(),
                Collections.emptySortedSet(),
                Collections.singleton("a"),
                Collections.<@Nullable String>singleton(null),
                Collections.unmodifiableSet(new HashSet<>(withNull)),
                Map.of(),
                Map.of("a", "b"),
                Collections.emptyMap(),
                Collections.emptySortedMap(),
                Collections.singletonMap("a", "b"),
                nullValue,
                Collections.unmodifiableMap(nullValue),
                Collections.unmodifiableMap(new HashMap<>(nullValue)));
    }

    /** Returns the results of the calls in which the read-only collections differ. */
    private static List<String> behaviourOf(Object value) {
        Stream<Supplier<?>> calls = value instanceof Map<?, ?> map
                ? Stream.of(() -> map.containsKey(null), () -> map.containsValue(null), () -> map.remove("absent"))
                : Stream.of(
                        () -> ((Collection<?>) value).contains(null), () -> ((Collection<?>) value).remove("absent"));
        return calls.map(call -> {
                    try {
                        return String.valueOf(call.get());
                    } catch (RuntimeException e) {
                        return e.getClass().getName();
                    }
                })
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void readOnlyCollectionsComeBackWithTheirBehaviour(Route route) {
        assertThat(collections()).allSatisfy(original -> {
            var restored = CODEC.decode(route.encode(CODEC, holding(original)))
                    .values()
                    .getFirst();

            assertThat(restored).isEqualTo(original);
            assertThat(behaviourOf(restored)).as(original.getClass().getName()).isEqualTo(behaviourOf(original));
        });
    }

    @Test
    void copiesOfAMutableElementRemainOneObject() throws IOException {
        for (var route : Route.values()) {
            var state = holding(Collections.nCopies(2, new ArrayList<String>()));

            var copies =
                    (List<?>) CODEC.decode(route.encode(CODEC, state)).values().getFirst();

            assertThat(copies.get(0)).isSameAs(copies.get(1));
        }
    }

    @Test
    void snapshotOfRelease040WithNullsInSingletonsOpens() throws IOException {
        var snapshot = Base64.getMimeDecoder().decode("""
                Z3lyZS1zdGF0ZS0xCgAAAAAAAAVa2Ap7InR5cGUiOiJob2xkZXIiLCJmb3JtcyI6W3siZW5jb2RpbmciOiJSRUNPUkQiLCJkZWNs
                YXJlZCI6ImRldi5neXJlLmNvcmUuanNvbi5GaXhlZENvbGxlY3Rpb25zVGVzdCRIb2xkZXIiLCJuYW1lIjoiZGV2Lmd5cmUuY29y
                ZS5qc29uLkZpeGVkQ29sbGVjdGlvbnNUZXN0JEhvbGRlciIsImlzSW1wbGllZCI6dHJ1ZSwiY2hpbGRyZW4iOlt7Im5hbWUiOiJ2
                YWx1ZXMiLCJkZWNsYXJlZCI6ImphdmEudXRpbC5MaXN0PGphdmEubGFuZy5PYmplY3Q+IiwiaXNIaWRkZW4iOmZhbHNlLCJudWxs
                cyI6IlJFRlVTRUQifV0sImNvbnN0YW50cyI6W119LHsiZW5jb2RpbmciOiJDT05UQUlORVIiLCJkZWNsYXJlZCI6ImphdmEudXRp
                bC5MaXN0PGphdmEubGFuZy5PYmplY3Q+IiwibmFtZSI6IkFycmF5TGlzdCIsImlzSW1wbGllZCI6dHJ1ZSwiY2hpbGRyZW4iOlt7
                Im5hbWUiOiIiLCJkZWNsYXJlZCI6ImphdmEubGFuZy5PYmplY3QiLCJpc0hpZGRlbiI6ZmFsc2UsIm51bGxzIjoiUExBSU4ifV0s
                ImNvbnN0YW50cyI6W119LHsiZW5jb2RpbmciOiJDT05UQUlORVIiLCJkZWNsYXJlZCI6ImphdmEubGFuZy5PYmplY3QiLCJuYW1l
                IjoiTWFwLm9mIiwiaXNJbXBsaWVkIjpmYWxzZSwiY2hpbGRyZW4iOlt7Im5hbWUiOiIiLCJkZWNsYXJlZCI6ImphdmEubGFuZy5T
                dHJpbmciLCJpc0hpZGRlbiI6ZmFsc2UsIm51bGxzIjoiUExBSU4ifSx7Im5hbWUiOiIiLCJkZWNsYXJlZCI6ImphdmEubGFuZy5P
                YmplY3QiLCJpc0hpZGRlbiI6ZmFsc2UsIm51bGxzIjoiUExBSU4ifV0sImNvbnN0YW50cyI6W119LHsiZW5jb2RpbmciOiJTQ0FM
                QVIiLCJkZWNsYXJlZCI6ImphdmEubGFuZy5TdHJpbmciLCJuYW1lIjoiamF2YS5sYW5nLlN0cmluZyIsImlzSW1wbGllZCI6dHJ1
                ZSwiY2hpbGRyZW4iOltdLCJjb25zdGFudHMiOltdfSx7ImVuY29kaW5nIjoiQ09OVEFJTkVSIiwiZGVjbGFyZWQiOiJqYXZhLmxh
                bmcuT2JqZWN0IiwibmFtZSI6IlNldC5vZiIsImlzSW1wbGllZCI6ZmFsc2UsImNoaWxkcmVuIjpbeyJuYW1lIjoiIiwiZGVjbGFy
                ZWQiOiJqYXZhLmxhbmcuT2JqZWN0IiwiaXNIaWRkZW4iOmZhbHNlLCJudWxscyI6IlBMQUlOIn1dLCJjb25zdGFudHMiOltdfSx7
                ImVuY29kaW5nIjoiQ09OVEFJTkVSIiwiZGVjbGFyZWQiOiJqYXZhLmxhbmcuT2JqZWN0IiwibmFtZSI6Ikxpc3Qub2YiLCJpc0lt
                cGxpZWQiOmZhbHNlLCJjaGlsZHJlbiI6W3sibmFtZSI6IiIsImRlY2xhcmVkIjoiamF2YS5sYW5nLk9iamVjdCIsImlzSGlkZGVu
                IjpmYWxzZSwibnVsbHMiOiJQTEFJTiJ9XSwiY29uc3RhbnRzIjpbXX1dLCJzaGFyZWQiOltdLCJudWxscyI6W10sImVtYmVkZGVk
                Ijp7fSwiZnJlZXphYmxlcyI6e30sImhhc1RlbXBsYXRlIjpmYWxzZX3eJUH4AAAAAAAAABICAwADBAABBQJhAAYAAQAHAACDwV9M
                """);

        assertThat(new String(snapshot, UTF_8)).startsWith("gyre-state-1");
        for (var bytes : List.of(snapshot, StateCodec.toJsonSnapshot(snapshot))) {
            var values = CODEC.decode(bytes).values();
            assertThat(values)
                    .containsExactly(
                            Collections.<String, @Nullable String>singletonMap("a", null),
                            Collections.<@Nullable String>singleton(null),
                            List.of());
            assertThat(((List<?>) values.getLast()).contains(null)).isFalse();
        }
    }
}
