package dev.gyre.core.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Each test observes the restored state as a program would, without relying on the codec's own comparison. */
@ParameterizedClass
@EnumSource(Route.class)
class StateCodecTest {
    private final Route route;

    StateCodecTest(Route route) {
        this.route = route;
    }

    private static <S extends Record> StateCodec<S> codecOf(S initial) {
        @SuppressWarnings("unchecked") // the class of an S
        var type = (Class<S>) initial.getClass();
        return StateCodec.of(type, initial);
    }

    /** Decodes with a codec of its own, as a restarted process does. */
    private <S extends Record> S restarted(S initial, S sameInitial, Consumer<S> changes) throws Exception {
        var codec = codecOf(initial);
        changes.accept(initial);
        return codecOf(sameInitial).decode(route.encode(codec, initial));
    }

    private <S extends Record> S restarted(Supplier<S> initial, Consumer<S> changes) throws Exception {
        return restarted(initial.get(), initial.get(), changes);
    }

    record Job(String name, int priority) {}

    record Scheduler(Queue<Job> ready, SortedMap<String, SortedSet<Job>> byOwner) {
        static final Comparator<Job> BY_NAME = Comparator.comparing(Job::name);

        static Scheduler initial() {
            return new Scheduler(
                    new PriorityQueue<>(Comparator.comparingInt(Job::priority).reversed()),
                    new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
        }
    }

    @Test
    void comparatorsOfTheInitialStateAndOfConstantsAreRestored() throws Exception {
        var jobs = List.of(new Job("c", 1), new Job("b", 9), new Job("a", 5), new Job("d", 9));
        var restored = restarted(Scheduler::initial, state -> {
            state.ready().addAll(jobs);
            state.byOwner()
                    .computeIfAbsent("Ann", owner -> new TreeSet<>(Scheduler.BY_NAME))
                    .addAll(jobs);
        });

        assertThat(List.of(restored.ready().remove(), restored.ready().remove()))
                .extracting(Job::name)
                .containsExactly("b", "d");
        assertThat(restored.byOwner().get("ANN")).extracting(Job::name).containsExactly("a", "b", "c", "d");
    }

    @Test
    void comparatorWithoutANameIsRefusedWithItsPath() {
        var state = Scheduler.initial();
        var codec = codecOf(state);
        state.byOwner().put("ann", new TreeSet<>((a, b) -> a.priority() - b.priority()));

        assertThatThrownBy(() -> route.encode(codec, state))
                .isInstanceOf(route == Route.JSON ? UnrestorableStateException.class : IOException.class)
                .hasMessageContaining("state.byOwner[\"ann\"] has a comparator")
                .hasMessageContaining("static final field");
    }

    record Ranking(Map<String, Long> scores, SortedSet<String> players) {}

    @Test
    void comparatorThatReadsTheStateIsRefusedAtTheStart() {
        var scores = new TreeMap<String, Long>();
        var initial = new Ranking(scores, new TreeSet<>(Comparator.comparing(name -> scores.getOrDefault(name, 0L))));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecOf(initial))
                .withMessageContaining("state.players has a comparator");
    }

    enum Color {
        RED,
        BLUE {}
    }

    record Classes(
            Map<String, Long> sorted,
            Set<String> linked,
            Map<String, Long> recent,
            Map<Color, Long> counts,
            Set<Color> colors,
            List<List<String>> lists) {
        static Classes initial() {
            return new Classes(
                    new TreeMap<>(),
                    new LinkedHashSet<>(),
                    new LinkedHashMap<>(16, 0.75f, true),
                    new EnumMap<>(Color.class),
                    EnumSet.noneOf(Color.class),
                    new ArrayList<>());
        }
    }

    @Test
    void collectionsKeepTheirClassOrderAndMutability() throws Exception {
        var restored = restarted(Classes::initial, state -> {
            state.sorted().put("b", 1L);
            state.linked().addAll(List.of("z", "a"));
            state.recent().put("old", 1L);
            state.recent().put("new", 2L);
            state.counts().put(Color.BLUE, 1L);
            state.lists().addAll(List.of(List.of("fixed"), new ArrayList<>(List.of("open"))));
        });
        restored.sorted().put("a", 2L);
        restored.recent().put("old", 3L);
        restored.lists().get(1).add("more");

        assertThat(restored.sorted().keySet()).containsExactly("a", "b");
        assertThat(restored.linked()).containsExactly("z", "a");
        assertThat(restored.recent().keySet()).containsExactly("new", "old");
        assertThat(restored.counts()).isInstanceOf(EnumMap.class).containsEntry(Color.BLUE, 1L);
        assertThat(restored.colors()).isInstanceOf(EnumSet.class);
        assertThat(restored.lists().get(0)).isUnmodifiable();
    }

    record Hashed(Map<String, Integer> map, Set<Integer> set) {}

    @Test
    void hashTablesThatHaveShrunkKeepTheirIterationOrder() throws Exception {
        var state = new Hashed(new HashMap<>(), new HashSet<>());
        var codec = codecOf(state);
        for (int i = 0; i < 1000; i++) {
            state.map().put("key" + i, i);
            state.set().add(i);
        }
        state.map().values().removeIf(i -> i % 101 != 0);
        state.set().removeIf(i -> i % 101 != 0);

        var restored = codec.decode(route.encode(codec, state));
        for (var replica : List.of(state, restored)) {
            replica.map().put("later", 1);
            replica.set().add(77);
        }

        assertThat(restored.map().keySet())
                .containsExactlyElementsOf(state.map().keySet());
        assertThat(restored.set()).containsExactlyElementsOf(state.set());
    }

    record Cache(Map<String, String> entries) {
        static Cache holding(int max) {
            return new Cache(new LinkedHashMap<>(16, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<String, String> eldest) {
                    return size() > max;
                }
            });
        }
    }

    @Test
    void anonymousLruCacheStillEvicts() throws Exception {
        var restored = restarted(() -> Cache.holding(2), state -> {
            state.entries().put("a", "1");
            state.entries().put("b", "2");
        });
        restored.entries().put("a", "3");
        restored.entries().put("c", "4");

        assertThat(restored.entries().keySet()).containsExactly("a", "c");
    }

    record Allocator(BitSet used, Random random) {}

    @Test
    void bitSetAndRandomContinue() throws Exception {
        var twin = new Random(7);
        var unusedFirst = twin.nextGaussian();
        var restored = restarted(() -> new Allocator(new BitSet(), new Random(7)), state -> {
            state.used().set(0, 3);
            var unused = state.random().nextGaussian(); // leaves a second one pending
        });

        assertThat(restored.used().nextClearBit(0)).isEqualTo(3);
        assertThat(restored.random().nextGaussian()).isEqualTo(twin.nextGaussian());
        assertThat(restored.random().nextLong()).isEqualTo(twin.nextLong());
    }

    record Dice(Map<String, SplittableRandom> byPlayer) {}

    @Test
    void jdkClassWithoutAJsonFormIsRefusedFromTheTypesAlone() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecOf(new Dice(new TreeMap<>())))
                .withMessageContaining("\"byPlayer\"")
                .withMessageContaining("java.util.SplittableRandom");
    }

    record Anything(SortedMap<String, Object> values) {}

    @Test
    void valuesDeclaredAsObjectKeepTheirClass() throws Exception {
        var values = Map.<String, Object>of(
                "long",
                1L,
                "float",
                1.5f,
                "nan",
                Double.NaN,
                "time",
                Instant.EPOCH,
                "color",
                Color.BLUE,
                "job",
                new Job("a", 1),
                "set",
                new TreeSet<>(Set.of(1L, 2L)));

        var restored = restarted(
                () -> new Anything(new TreeMap<>()), state -> state.values().putAll(values));

        assertThat(restored.values()).isEqualTo(values);
    }

    static class Account {
        private long balance;
        private int failedLogins;
        private @Nullable String note = "new";
        private final Map<String, Long> limits = new HashMap<>();
        private final ReentrantLock lock = new ReentrantLock();
        private transient int cached;

        @JsonIgnore
        int ignored;

        public long getBalance() {
            return balance;
        }

        public @Nullable String getNote() {
            return note;
        }

        public Map<String, Long> getLimits() {
            return limits;
        }
    }

    static final class Savings extends Account {
        private final List<Long> interest = new ArrayList<>();
    }

    record Bank(SortedMap<String, Account> accounts) {}

    @Test
    void privateFieldsNullsAndSubclassesAreRestored() throws Exception {
        var savings = new Savings();
        savings.interest.add(3L);
        Account account = savings;
        account.balance = 5;
        account.failedLogins = 2;
        account.note = null;
        account.limits.put("day", 7L);
        account.cached = 1;
        account.ignored = 1;

        var restored = restarted(
                        () -> new Bank(new TreeMap<>()), bank -> bank.accounts().put("a", account))
                .accounts()
                .firstEntry()
                .getValue();

        assertThat(restored)
                .isInstanceOfSatisfying(
                        Savings.class, same -> assertThat(same.interest).containsExactly(3L));
        assertThat(restored.balance).isEqualTo(5);
        assertThat(restored.failedLogins).isEqualTo(2);
        assertThat(restored.note).isNull();
        assertThat(restored.limits).isExactlyInstanceOf(HashMap.class).containsEntry("day", 7L);
        assertThat(restored.lock.isLocked()).isFalse();
        assertThat(restored.cached + restored.ignored).isZero();
    }

    record Shared(List<String> all, List<String> view, SortedMap<String, List<String>> byName) {
        static Shared initial() {
            var all = new ArrayList<String>();
            return new Shared(all, Collections.unmodifiableList(all), new TreeMap<>());
        }
    }

    @Test
    void objectReferencedTwiceIsOneObjectAgain() throws Exception {
        var restored = restarted(Shared::initial, state -> {
            state.byName().put("same", state.all());
            state.byName().put("equal", new ArrayList<>());
        });
        restored.all().add("x");

        assertThat(restored.view()).containsExactly("x").isUnmodifiable();
        assertThat(restored.byName()).isEqualTo(Map.of("same", List.of("x"), "equal", List.of()));
    }

    @Test
    void viewOfAnotherCollectionIsRefused() {
        var state = Shared.initial();
        var codec = codecOf(state);
        state.all().add("x");
        state.byName().put("head", state.all().subList(0, 1));

        assertThatThrownBy(() -> route.encode(codec, state))
                .hasMessageContaining("state.byName[\"head\"] is a java.util.");
    }

    @SuppressWarnings("NullableOptional")
    record Nulls(
            AtomicReference<@Nullable String> owner,
            @Nullable Optional<String> missing,
            Optional<Optional<String>> nested,
            List<@Nullable String> holes) {}

    @Test
    void nullsAndEmptyOptionalsStayApart() throws Exception {
        var restored = restarted(
                () -> new Nulls(new AtomicReference<>(), null, Optional.of(Optional.empty()), new ArrayList<>()),
                state -> state.holes().add(null));

        assertThat(restored.owner().get()).isNull();
        assertThat(restored.missing()).isNull();
        assertThat(restored.nested()).contains(Optional.empty());
        assertThat(restored.holes()).containsExactly((String) null);
    }

    record Name(@JsonValue String text) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Pair(long left, List<Long> right) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Dog.class, name = "dog"))
    interface Animal {}

    record Dog(Map<String, Long> tricks) implements Animal {}

    static final class Money {
        private final long cents;
        private final Map<String, Long> parts;

        @JsonCreator
        Money(@JsonProperty("cents") long cents, @JsonProperty("parts") Map<String, Long> parts) {
            this.cents = cents;
            this.parts = parts;
        }

        public long getCents() {
            return cents;
        }

        public Map<String, Long> getParts() {
            return parts;
        }
    }

    record Box<T>(T content) {}

    record Annotated(
            @JsonProperty("renamed") Map<String, Name> names,
            Pair pair,
            List<Animal> animals,
            Money money,
            Box<Set<Long>> box,
            ZoneId zone) {}

    @Test
    void stateWithJacksonAnnotationsIsAccepted() throws Exception {
        var restored = restarted(
                () -> new Annotated(
                        new TreeMap<>(Map.of("a", new Name("b"))),
                        new Pair(1, List.of(2L)),
                        List.of(new Dog(new HashMap<>(Map.of("sit", 1L)))),
                        new Money(5, new TreeMap<>()),
                        new Box<>(new TreeSet<>(Set.of(3L))),
                        ZoneId.of("Europe/Berlin")),
                state -> {});

        assertThat(restored.names()).isInstanceOf(TreeMap.class).containsEntry("a", new Name("b"));
        assertThat(restored.pair()).isEqualTo(new Pair(1, List.of(2L)));
        assertThat(restored.animals()).containsExactly(new Dog(Map.of("sit", 1L)));
        assertThat(restored.money().getParts()).isInstanceOf(TreeMap.class);
        assertThat(restored.box().content()).isInstanceOf(TreeSet.class).containsExactly(3L);
    }

    record Doubling(long amount) {
        Doubling {
            amount *= 2;
        }
    }

    record Amounts(List<Doubling> all) {}

    @Test
    void valueThatComesBackChangedIsRefusedWithBothValues() {
        var state = new Amounts(new ArrayList<>());
        var codec = codecOf(state);
        state.all().addAll(List.of(new Doubling(0), new Doubling(1)));

        assertThatThrownBy(() -> route.encode(codec, state))
                .hasMessageContaining("state.all[1].amount is Long 2, but would be restored as Long 4");
    }

    record Chain(List<Chain> next) {}

    @Test
    void deepStateIsRestoredAndACycleIsRefused() throws Exception {
        var state = new Chain(new ArrayList<>());
        var codec = codecOf(state);
        var last = state;
        for (int i = 0; i < 1_500; i++) {
            last.next().add(new Chain(new ArrayList<>()));
            last = last.next().getFirst();
        }
        int depth = 0;
        for (var link = codec.decode(route.encode(codec, state));
                !link.next().isEmpty();
                link = link.next().getFirst()) {
            depth++;
        }
        assertThat(depth).isEqualTo(1_500);

        state.next().set(0, state);
        assertThatThrownBy(() -> route.encode(codec, state))
                .hasMessageContaining("state.next[0].next refers to an object that contains it");
    }

    @Test
    void snapshotCannotNameAClassOutsideOfTheProgramsTypes() {
        var snapshot = """
                {"type":"anything","@shape":{"components":{"values":{"kind":"TreeMap","items":
                [{"count":1,"shape":{"kind":"java.util.Timer"}}]}}},"values":{"a":{}}}""";

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecOf(new Anything(new TreeMap<>())).decode(snapshot.getBytes(UTF_8)))
                .withMessageContaining("names the class \"java.util.Timer\", which this program does not have");
    }

    interface First {
        record Shop(Map<String, Long> stock, Set<String> dropped) {}
    }

    interface Second {
        @JsonIgnoreProperties("dropped")
        record Shop(SortedMap<String, Long> stock, Optional<String> added) {}
    }

    @Test
    void laterVersionOfTheRecordReadsASnapshotWithAShape() throws Exception {
        var first = new First.Shop(new HashMap<>(Map.of("tea", 1L)), new TreeSet<>());

        var second =
                codecOf(new Second.Shop(new TreeMap<>(), Optional.empty())).decode(route.encode(codecOf(first), first));

        assertThat(second).isEqualTo(new Second.Shop(new TreeMap<>(Map.of("tea", 1L)), Optional.empty()));
    }

    @Test
    void bytesOfAnotherStateAreNotCalledAMessage() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecOf(new Bank(new TreeMap<>())).decode("{\"type\":\"bank\"}".getBytes(UTF_8)))
                .withMessage("the JSON cannot be read as a " + Bank.class.getName() + ": \"accounts\" is missing");
    }
}
