package dev.gyre.core.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.gyre.core.codec.EncodedState;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.ObjectCodec;
import dev.gyre.core.collect.FreezableMap;
import dev.gyre.core.collect.FreezableSortedMap;
import dev.gyre.core.types.Freezable;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@SuppressWarnings({"ArrayRecordComponent", "SameNameButDifferent"}) // states have arrays; versions have one name
class BinaryCodecTest {
    @SuppressWarnings("unchecked") // the class of an S
    static <S> ObjectCodec<S> codecOf(Supplier<S> factory) {
        var initial = factory.get();
        return StateCodec.withFactory((Class<S>) initial.getClass(), initial, factory);
    }

    enum Tier {
        FREE,
        @JsonProperty("paid")
        PAID {}
    }

    record Account(
            String owner, long cents, Tier tier, @Nullable Instant opened, List<String> tags) {
        Account {
            tags = List.copyOf(tags);
        }
    }

    static Account account(int number) {
        return new Account(
                "Owner ✓".substring(number % 8),
                number,
                number % 2 == 0 ? Tier.FREE : Tier.PAID,
                number % 3 == 0 ? null : Instant.ofEpochMilli(number),
                List.of("t"));
    }

    static final class Bank {
        Map<String, Account> accounts = new HashMap<>();
        final Map<Tier, Map<UUID, BigDecimal>> fees = new FreezableMap<>();
        long total;

        Bank fill(int count) {
            for (int i = 0; i < count; i++) {
                accounts.put("a" + i, account(i));
                fees.computeIfAbsent(account(i).tier(), tier -> new FreezableSortedMap<>())
                        .put(new UUID(-i, i), BigDecimal.valueOf(i, 2));
            }
            total = count;
            return this;
        }
    }

    record Scalars(List<Object> all, Map<LocalDate, Character> byDay, ZoneId zone) {}

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("UnnecessaryStringBuilder") // one of the values
    void everyScalarSurvives(Route route) throws Exception {
        var state =
                new Scalars(new ArrayList<>(), new TreeMap<>(Map.of(LocalDate.MIN, '\ud800')), ZoneId.of("Asia/Tokyo"));
        var codec = StateCodec.of(Scalars.class, state).asObjectCodec();
        Collections.addAll(
                state.all,
                "ÿ".repeat(70_000),
                Long.MIN_VALUE,
                Integer.MIN_VALUE,
                (byte) -1,
                -0f,
                new AtomicLong(-5),
                new AtomicInteger(-6),
                new AtomicBoolean(true),
                LocalTime.MAX,
                Instant.MIN,
                Duration.ofNanos(-1),
                LocalDateTime.MAX,
                OffsetDateTime.MIN,
                ZonedDateTime.parse("2024-10-27T02:30+01:00[Europe/Berlin]"),
                new StringBuilder().append(1),
                new byte[] {-1},
                BitSet.valueOf(new long[] {5}),
                BigInteger.TEN.pow(30).negate(),
                new long[] {-1},
                new int[] {-2},
                new double[] {Double.NaN},
                new Random(3));

        assertThat(codec.encodeBinary(state).obstacle()).isEmpty();
        assertThat(Comparison.between(state, codec.decode(route.encode(codec, state))))
                .isEmpty();
    }

    @Test
    void hashDependsOnValuesButNotOnTheOrderOfAHashTable() throws IOException {
        var codec = codecOf(Bank::new);
        var bank = new Bank().fill(100);
        var summary = codec.encodeBinary(bank).summary();
        var accounts = bank.accounts;
        bank.accounts = new HashMap<>(1 << 14);
        bank.accounts.putAll(accounts);

        assertThat(List.copyOf(bank.accounts.keySet())).isNotEqualTo(List.copyOf(accounts.keySet()));
        assertThat(codec.summarize(bank)).isEqualTo(summary);
        assertThat(summary.hashMethod()).isEqualTo(EncodedState.BINARY_HASH);
        assertThat(summary.size()).isEqualTo(codec.sizeOf(bank));

        bank.accounts.put("a1", bank.accounts.put("a2", account(1)));
        assertThat(codec.summarize(bank).hash()).isNotEqualTo(summary.hash());
    }

    @Test
    void smallStatesHaveDifferentHashes() {
        record Grid(Map<Integer, Set<Integer>> cells, long x, long y) {}
        var codec = StateCodec.of(Grid.class, new Grid(Map.of(), 0, 0)).asObjectCodec();

        assertThat(IntStream.range(0, 4096)
                        .mapToLong(i -> codec.summarize(new Grid(
                                        Map.of(0, Set.of(i & 3, 4 + ((i >> 2) & 3)), 1, Set.of((i >> 4) & 3)),
                                        (i >> 6) & 7,
                                        i >> 9))
                                .hash())
                        .distinct()
                        .count())
                .isEqualTo(4096);
    }

    @Test
    @Sweep
    void damagedSnapshotIsRefused() throws IOException {
        var codec = codecOf(Bank::new);
        var snapshot = Route.BINARY.encode(codec, new Bank().fill(1500));
        assertThat(snapshot.length).isGreaterThan(BlockOutput.BLOCK_BYTES);
        assertThat(codec.decode(snapshot).accounts).isEqualTo(new Bank().fill(1500).accounts);

        Seeds.of(200, 5000).forEachRandom(random -> {
            int at = random.nextInt(List.of(40, 4000, snapshot.length).get(random.nextInt(3)));
            var damaged = Arrays.copyOf(snapshot, random.nextInt(5) == 0 ? at + 1 : snapshot.length);
            damaged[at] ^= (byte) random.nextInt(1, 256);

            assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(damaged));
            assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(StateCodec.toJsonSnapshot(damaged)));
        });
    }

    static final class Cell {
        static final ThreadLocal<AtomicInteger> CREATED = ThreadLocal.withInitial(AtomicInteger::new);
        private long value;

        Cell() {
            CREATED.get().incrementAndGet();
        }

        public long getValue() {
            return value;
        }

        public void setValue(long value) {
            this.value = value;
        }
    }

    record Cells(List<Cell> all) {}

    @Test
    void snapshotWithoutCodeOfTheApplicationIsReadBackOnce() throws Exception {
        var codec = StateCodec.of(Cells.class, new Cells(new ArrayList<>()));
        var cells = new Cells(Stream.generate(Cell::new).limit(100).toList());
        Cell.CREATED.remove();

        var snapshot = Route.BINARY.encode(codec, cells);

        assertThat(Cell.CREATED.get()).hasValue(101); // and one to try the constructor
        assertThat(codec.decode(snapshot).all()).hasSize(100);
    }

    record Sorting(List<Integer> all) {
        Sorting {
            Collections.sort(all);
        }
    }

    record Swapping(int left, int right) {
        Swapping(int left, int right) {
            this.left = right;
            this.right = left;
        }
    }

    record Named(String name) {}

    static final class Holder {
        final Sorting sorting = new Sorting(new ArrayList<>());
        final Set<List<Integer>> lists = new HashSet<>();
        final Map<Object, Object> any = new HashMap<>();
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("NullAway") // one of the mistakes
    void stateThatWouldComeBackChangedIsRefusedAndLeftAlone(Route route) {
        List<Consumer<Holder>> mistakes = List.of(
                holder -> holder.sorting.all.addAll(List.of(2, 1)),
                holder -> holder.any.put("a", new Swapping(1, 2)),
                holder -> holder.any.put("a", new Named(null)),
                holder -> holder.any.put(1L, "a"),
                holder -> holder.any.put(null, "a"),
                holder -> holder.any.put("a", new LinkedBlockingQueue<>(3)),
                holder -> {
                    holder.lists.add(new ArrayList<>(List.of(1)));
                    holder.lists.add(new ArrayList<>(List.of(2)));
                    holder.lists.forEach(List::clear);
                });
        var codec = codecOf(Holder::new);
        for (var mistake : mistakes) {
            var holder = new Holder();
            mistake.accept(holder);
            var before = StateImage.of(holder);

            assertThatThrownBy(() -> route.encode(codec, holder), "mistake %d", mistakes.indexOf(mistake))
                    .isInstanceOfAny(IOException.class, IllegalArgumentException.class);
            assertThat(before.difference(StateImage.of(holder))).isEmpty();
        }
    }

    static final class Priced {
        public String note = "";
        public final long cents;
        public final List<String> tags;
        final transient long doubled;

        @JsonCreator
        Priced(@JsonProperty("tags") List<String> tags, @JsonProperty("cents") long cents) {
            this.cents = cents;
            this.tags = new ArrayList<>(tags);
            doubled = 2 * cents;
        }
    }

    record Prices(List<Priced> all, List<List<String>> tags) {}

    @ParameterizedTest
    @EnumSource
    void classWithACreatorIsStoredByItsFields(Route route) throws IOException {
        var codec =
                StateCodec.of(Prices.class, new Prices(List.of(), List.of())).asObjectCodec();
        var priced = new Priced(List.of("a"), 4);
        priced.note = "b";
        var state = new Prices(List.of(priced), List.of(priced.tags));

        var restored = codec.decode(route.encode(codec, state));

        assertThat(codec.encodeBinary(state).obstacle()).isEmpty();
        assertThat(restored.all.getFirst()).usingRecursiveComparison().isEqualTo(priced);
        assertThat(restored.all.getFirst().tags).isSameAs(restored.tags.getFirst());
    }

    static final class Configured {
        final transient @Nullable String region;
        private final List<String> names = new ArrayList<>();
        long total;

        @JsonCreator
        Configured(@JsonProperty("setting") @Nullable String setting) {
            region = setting;
        }

        public List<String> getNames() {
            return Collections.synchronizedList(names);
        }
    }

    @Test
    void machineWhoseCreatorTakesOnlySettingsHasABinaryEncoding() throws IOException {
        var codec = codecOf(() -> new Configured("eu"));
        var machine = new Configured("eu");
        machine.total = 5;
        machine.getNames().add("a");

        assertThat(codec.encodeBinary(machine).obstacle()).isEmpty();
        assertThat(codec.decode(Route.BINARY.encode(codec, machine)))
                .usingRecursiveComparison()
                .isEqualTo(machine);
    }

    record Stamp(long millisecondsAtTheLastModification) {}

    record Values(List<Object> all) {}

    @Test
    void stateCountsForNoLessThanItsJson() throws IOException {
        var codec = StateCodec.of(Values.class, new Values(List.of())).asObjectCodec();
        var texts = Stream.of("ä", "漢", "\0", "\"", "😀").<Object>map(text -> text.repeat(500));
        for (var value : Stream.concat(texts, Stream.of(new Stamp(Long.MAX_VALUE), new UUID(1, 2)))
                .toList()) {
            var state = new Values(new ArrayList<>(Collections.nCopies(100, value)));

            assertThat(codec.sizeOf(state).heapBytes()).isGreaterThan(codec.encode(state).length);
        }
    }

    static final class Locked {
        final ReentrantLock lock = new ReentrantLock();
    }

    @Test
    void stateWithoutABinaryEncodingIsWrittenAsJsonWithTheReason() throws IOException {
        var encoded = codecOf(Locked::new).encodeBinary(new Locked());

        assertThat(encoded.obstacle()).get().asString().contains("ReentrantLock");
        assertThat(encoded.summary().hashMethod()).isEqualTo(EncodedState.JSON_HASH);
    }

    static final class Secret {
        private long value;
    }

    static final class Standard {
        final Map<String, Secret> hashed = new HashMap<>();
        public SortedMap<String, Long> sorted = new TreeMap<>();
        final TreeMap<String, Secret> exact = new TreeMap<>(Comparator.reverseOrder());
        final Map<String, Long> before = new HashMap<>();
        final Map<String, Map<String, Long>> nested = new HashMap<>();
    }

    static final class Changed {
        final Map<String, Secret> hashed = new FreezableMap<>();
        public SortedMap<String, Long> sorted = new FreezableSortedMap<>();
        final FreezableSortedMap<String, Secret> exact = new FreezableSortedMap<>(Comparator.reverseOrder());

        @JsonAlias("before")
        final Map<String, Long> after = new FreezableMap<>();

        final Map<String, FreezableMap<String, Long>> nested = new FreezableMap<>();
        final Map<String, Long> added = new FreezableMap<>();
    }

    @ParameterizedTest
    @EnumSource
    void fieldsThatHaveBecomeFreezableMapsOpenOldSnapshots(Route route) throws IOException {
        var old = new Standard();
        old.hashed.computeIfAbsent("a", key -> new Secret()).value = 1;
        old.sorted.put("b", 2L);
        old.exact.computeIfAbsent("c", key -> new Secret()).value = 3;
        old.exact.put("d", new Secret());
        old.before.put("e", 4L);
        old.nested.put("f", new HashMap<>(Map.of("g", 5L)));

        var changed = codecOf(Changed::new).decode(route.encode(codecOf(Standard::new), old));

        assertThat(List.<Object>of(changed.hashed, changed.sorted, changed.after, changed.nested, changed.added))
                .allMatch(Freezable.class::isInstance);
        assertThat(changed.hashed.values()).extracting(secret -> secret.value).containsExactly(1L);
        assertThat(changed.exact.values()).extracting(secret -> secret.value).containsExactly(0L, 3L);
        assertThat(List.of(changed.sorted, changed.after, changed.nested))
                .isEqualTo(List.of(old.sorted, old.before, old.nested));
    }

    record Store(SortedMap<String, Long> values) {}

    @ParameterizedTest
    @EnumSource
    void mapIsConvertedOnlyIfTheInitialStateHasChanged(Route route) throws Exception {
        var standard = StateCodec.of(Store.class, new Store(new TreeMap<>()));
        var freezable = StateCodec.of(Store.class, new Store(new FreezableSortedMap<>()));
        var state = new Store(new TreeMap<>(Map.of("a", 1L)));

        var converted = freezable.decode(route.encode(standard, state));

        assertThat(converted.values).isInstanceOf(FreezableSortedMap.class).isEqualTo(state.values);
        assertThat(StateImage.digestOf(converted)).isEqualTo(StateImage.digestOf(state));
        assertThat(new String(freezable.encode(converted), UTF_8)).contains("\"kind\":\"TreeMap\"");
        assertThat(freezable.decode(route.encode(freezable, state)).values).isInstanceOf(TreeMap.class);
    }

    @Test
    void snapshotIsPrintedWithItsPrivateFields() throws IOException {
        var out = new ByteArrayOutputStream();
        StateCodec.print(new ByteArrayInputStream(Route.BINARY.encode(codecOf(Bank::new), new Bank().fill(2))), out);

        assertThat(Json.MAPPER.readTree(out.toByteArray()).at("/machine/accounts/a1"))
                .hasToString("""
                        {"owner":"wner ✓","cents":1,"tier":"paid","opened":"1970-01-01T00:00:00.001Z","tags":["t"]}""");
    }
}
