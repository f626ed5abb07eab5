package dev.gyre.stream.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.node.ShortNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.net.URI;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A generator of random values for each supported class, and for each kind of registered type. */
@SuppressWarnings({"JdkObsolete", "JavaUtilDate"}) // programs have such values
final class ValueGenerators {
    static final Comparator<String> BY_LENGTH = Comparator.comparingInt(String::length);

    static final Types TYPES = Types.builtIn()
            .with(Counter.class, new CounterCodec())
            .with(Shape.class, Account.class, Sorting.class)
            .withComparator("by length", BY_LENGTH);

    private static final int MAX_DEPTH = 3;

    enum Sorting implements Comparator<String> {
        BY_HASH {
            @Override
            public int compare(String a, String b) {
                return Integer.compare(a.hashCode(), b.hashCode());
            }
        }
    }

    sealed interface Shape {}

    record Dot(int x) implements Shape {}

    record Box(Set<DayOfWeek> days, ZoneId zone, Object content) implements Shape {}

    static class Entity {
        long id;
    }

    static final class Account extends Entity {
        final List<Object> entries = new ArrayList<>();

        @Nullable Object note;
    }

    /** A hierarchy with one codec. */
    abstract static class Counter {
        long count;
    }

    static final class Up extends Counter {}

    static final class Down extends Counter {}

    private static final class CounterCodec implements Codec<Counter> {
        @Override
        public void write(Counter counter, BytesOut out) {
            out.writeByte(counter instanceof Up ? 1 : 0);
            out.writeLong(counter.count);
        }

        @Override
        public Counter read(BytesIn in) {
            var counter = in.readByte() == 1 ? new Up() : new Down();
            counter.count = in.readLong();
            return counter;
        }
    }

    private final Random random;
    private final RandomValues basics;
    private final List<Supplier<Object>> scalars;
    private final List<Supplier<Object>> generators = new ArrayList<>();
    private int depth;

    ValueGenerators(Random random) {
        this.random = random;
        this.basics = new RandomValues(random.nextLong());
        this.scalars = scalars();
        List.of(scalars, times(), mutableValues(), jsonLeaves(), collections(), maps(), composites())
                .forEach(generators::addAll);
    }

    /** Returns one value of each generator. */
    List<Object> all() {
        return generators.stream().map(Supplier::get).toList();
    }

    private Object any() {
        depth++;
        var value = pick(depth < MAX_DEPTH ? generators : scalars).get();
        depth--;
        return value;
    }

    private @Nullable Object anyOrNull() {
        return random.nextInt(8) == 0 ? null : any();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private <E extends Enum<E>> E constant(Class<E> type) {
        return pick(List.of(type.getEnumConstants()));
    }

    private long number() {
        return basics.number();
    }

    private double real() {
        return random.nextInt(4) == 0
                ? pick(List.of(Double.NaN, -0.0, Double.NEGATIVE_INFINITY, Double.MIN_VALUE))
                : random.nextGaussian();
    }

    private byte[] bytes() {
        var bytes = new byte[random.nextInt(10)];
        random.nextBytes(bytes);
        return bytes;
    }

    private BigDecimal decimal() {
        return BigDecimal.valueOf(number() / 100 * 100, random.nextInt(-30, 30));
    }

    private List<Supplier<Object>> scalars() {
        return List.of(
                random::nextBoolean,
                () -> (byte) number(),
                () -> (short) number(),
                () -> (int) number(),
                this::number,
                () -> (float) real(),
                this::real,
                () -> (char) number(),
                basics::text,
                () -> BigInteger.valueOf(number()).pow(3),
                this::decimal,
                () -> new UUID(number(), number()),
                () -> URI.create(pick(List.of("", "../a%20b?q=", "HTTP://Example.com:80/#", "urn:n:")) + number()),
                () -> Currency.getInstance(pick(List.of("EUR", "JPY", "XAU"))),
                () -> pick(List.of(
                        Locale.ROOT,
                        Locale.CANADA_FRENCH,
                        Locale.of("no", "NO", "NY"),
                        Locale.of("not a language", "", "?"),
                        Locale.forLanguageTag("sr-Latn-RS-u-nu-latn"))),
                () -> random.nextBoolean() ? OptionalInt.empty() : OptionalInt.of((int) number()),
                () -> random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(number()),
                () -> random.nextBoolean() ? OptionalDouble.empty() : OptionalDouble.of(real()),
                () -> constant(RoundingMode.class),
                () -> Sorting.BY_HASH);
    }

    private LocalDate date() {
        return LocalDate.ofEpochDay(number() >> 28);
    }

    private LocalTime time() {
        return LocalTime.ofNanoOfDay(random.nextLong(Duration.ofDays(1).toNanos()));
    }

    private ZoneOffset offset() {
        return ZoneOffset.ofTotalSeconds(random.nextInt(-64_800, 64_801));
    }

    private ZoneId zone() {
        return ZoneId.of(pick(List.of("Europe/Berlin", "UTC", "GMT+02:00", "Australia/Lord_Howe")));
    }

    private List<Supplier<Object>> times() {
        return List.of(
                () -> Instant.ofEpochSecond(number() >> 10, random.nextInt(1_000_000_000)),
                () -> Duration.ofSeconds(number(), random.nextInt(1_000_000_000)),
                () -> Period.of((int) number(), (int) number(), (int) number()),
                this::date,
                this::time,
                this::offset,
                this::zone,
                () -> date().atTime(time()),
                () -> date().atTime(time()).atZone(zone()),
                () -> LocalDateTime.of(2026, 10, 25, 2, 30).atZone(zone()).withLaterOffsetAtOverlap(),
                () -> date().atTime(time()).atOffset(offset()),
                () -> time().atOffset(offset()),
                () -> Year.from(date()),
                () -> YearMonth.from(date()),
                () -> MonthDay.from(date()),
                () -> constant(DayOfWeek.class),
                () -> constant(Month.class),
                () -> constant(ChronoUnit.class),
                () -> constant(TimeUnit.class));
    }

    private Object array(Class<?> type, Supplier<?> elements) {
        int length = random.nextInt(4);
        var array = Array.newInstance(type, length);
        for (int i = 0; i < length; i++) {
            Array.set(array, i, elements.get());
        }
        return array;
    }

    private List<Supplier<Object>> mutableValues() {
        return List.of(
                this::bytes,
                () -> array(boolean.class, random::nextBoolean),
                () -> array(short.class, () -> (short) number()),
                () -> array(int.class, () -> (int) number()),
                () -> array(long.class, this::number),
                () -> array(float.class, () -> (float) real()),
                () -> array(double.class, this::real),
                () -> basics.text().toCharArray(),
                () -> BitSet.valueOf(bytes()),
                () -> new Date(number() >> 10),
                () -> new java.sql.Date(number() >> 10),
                () -> new Time(number() >> 10),
                () -> Timestamp.from(Instant.ofEpochSecond(number() >> 20, random.nextInt(1_000_000_000))));
    }

    private List<Supplier<Object>> jsonLeaves() {
        return List.of(
                () -> TextNode.valueOf(basics.text()),
                () -> BooleanNode.valueOf(random.nextBoolean()),
                NullNode::getInstance,
                MissingNode::getInstance,
                () -> ShortNode.valueOf((short) number()),
                () -> IntNode.valueOf((int) number()),
                () -> LongNode.valueOf(number()),
                () -> BigIntegerNode.valueOf(BigInteger.valueOf(number())),
                () -> FloatNode.valueOf((float) real()),
                () -> DoubleNode.valueOf(real()),
                () -> DecimalNode.valueOf(decimal()),
                () -> BinaryNode.valueOf(bytes()),
                () -> new POJONode(date()));
    }

    private JsonNode json() {
        return switch (random.nextInt(8)) {
            case 0 -> jsonObject();
            case 1 -> jsonArray();
            default -> (JsonNode) pick(jsonLeaves()).get();
        };
    }

    private ObjectNode jsonObject() {
        var object = JsonNodeFactory.instance.objectNode();
        return object.setAll(fill(new LinkedHashMap<String, JsonNode>(), basics::text, this::json));
    }

    private ArrayNode jsonArray() {
        return JsonNodeFactory.instance.arrayNode().addAll(fill(new ArrayList<JsonNode>(), this::json));
    }

    private <T extends @Nullable Object, C extends Collection<T>> C fill(C collection, Supplier<T> elements) {
        for (int i = random.nextInt(5); i > 0; i--) {
            collection.add(elements.get());
        }
        return collection;
    }

    private <K, V extends @Nullable Object, M extends Map<K, V>> M fill(M map, Supplier<K> keys, Supplier<V> values) {
        for (int i = random.nextInt(5); i > 0; i--) {
            map.put(keys.get(), values.get());
        }
        return map;
    }

    private Object key() {
        return pick(scalars).get();
    }

    private @Nullable Comparator<String> comparator() {
        if (random.nextInt(4) == 0) {
            return null;
        }
        Comparator<String> order =
                pick(List.of(Comparator.naturalOrder(), String.CASE_INSENSITIVE_ORDER, BY_LENGTH, Sorting.BY_HASH));
        return random.nextBoolean() ? order : order.reversed();
    }

    private List<Supplier<Object>> collections() {
        return List.of(
                () -> fill(new ArrayList<@Nullable Object>(), this::anyOrNull),
                () -> fill(new LinkedList<@Nullable Object>(), this::anyOrNull),
                () -> fill(new ArrayDeque<>(), this::any),
                () -> fill(new Vector<>(), this::any),
                () -> fill(new Stack<>(), this::any),
                () -> fill(new CopyOnWriteArrayList<>(), this::any),
                () -> fill(new ConcurrentLinkedQueue<>(), this::any),
                () -> fill(new ConcurrentLinkedDeque<>(), this::any),
                () -> fill(new PriorityQueue<String>(comparator()), basics::text),
                () -> fill(new HashSet<>(), this::key),
                () -> fill(new LinkedHashSet<>(), this::key),
                () -> fill(new CopyOnWriteArraySet<>(), this::key),
                () -> fill(ConcurrentHashMap.newKeySet(), this::key),
                () -> fill(new TreeSet<String>(comparator()), basics::text),
                () -> fill(new TreeSet<String>(comparator()), basics::text).descendingSet(),
                () -> fill(new ConcurrentSkipListSet<String>(comparator()), basics::text),
                () -> fill(EnumSet.noneOf(Month.class), () -> constant(Month.class)),
                () -> fill(EnumSet.noneOf(Sorting.class), () -> Sorting.BY_HASH),
                () -> List.copyOf(fill(new ArrayList<>(), this::any)),
                () -> Set.copyOf(fill(new HashSet<>(), this::key)),
                () -> Arrays.asList(anyOrNull(), anyOrNull()),
                () -> Collections.unmodifiableList(fill(new ArrayList<>(), this::any)),
                () -> Collections.synchronizedList(fill(new LinkedList<>(), this::any)),
                () -> fill(Collections.newSetFromMap(new LinkedHashMap<>(4, 1, true)), this::key));
    }

    private List<Supplier<Object>> maps() {
        return List.of(
                () -> fill(new HashMap<Object, @Nullable Object>(), this::key, this::anyOrNull),
                () -> fill(new LinkedHashMap<>(4, 1, random.nextBoolean()), this::key, this::any),
                () -> fill(new Hashtable<>(), this::key, this::any),
                () -> fill(new ConcurrentHashMap<>(), this::key, this::any),
                () -> fill(new TreeMap<String, Object>(comparator()), basics::text, this::any),
                () -> fill(new ConcurrentSkipListMap<String, Object>(comparator()), basics::text, this::any),
                () -> fill(new EnumMap<Month, Object>(Month.class), () -> constant(Month.class), this::any),
                () -> fill(new EnumMap<Sorting, Object>(Sorting.class), () -> Sorting.BY_HASH, this::any),
                () -> Map.copyOf(fill(new HashMap<>(), this::key, this::any)),
                () -> Collections.synchronizedMap(fill(new LinkedHashMap<>(4, 1, true), this::key, this::any)),
                () -> new AbstractMap.SimpleEntry<>(key(), any()),
                () -> new AbstractMap.SimpleImmutableEntry<>(key(), any()),
                () -> Map.entry(key(), any()));
    }

    private Shape shape() {
        return random.nextBoolean()
                ? new Dot(random.nextInt())
                : new Box(fill(EnumSet.noneOf(DayOfWeek.class), () -> constant(DayOfWeek.class)), zone(), any());
    }

    private Account account() {
        var account = new Account();
        account.id = number();
        account.note = anyOrNull();
        account.entries.addAll(fill(new ArrayList<>(), this::any));
        return account;
    }

    private Counter counter() {
        var counter = random.nextBoolean() ? new Up() : new Down();
        counter.count = number();
        return counter;
    }

    private List<Supplier<Object>> composites() {
        return List.of(
                () -> Optional.ofNullable(anyOrNull()),
                this::jsonObject,
                this::jsonArray,
                this::shape,
                this::account,
                this::counter,
                () -> array(Object.class, this::anyOrNull),
                () -> array(String.class, basics::text),
                () -> array(Shape.class, this::shape),
                () -> array(Entity.class, this::account),
                () -> array(Counter.class, this::counter),
                () -> array(double[].class, () -> array(double.class, this::real)));
    }
}
