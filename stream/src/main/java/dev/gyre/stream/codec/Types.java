package dev.gyre.stream.codec;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.Internal;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.types.UnserializableType;
import java.lang.reflect.Modifier;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The set of types that a job can serialize. Keys, state, source positions and sink committables must be in this set,
 * and so must records that wait in a window or a join, or that travel between the nodes of a cluster. There is no
 * fallback to Java serialization or Kryo.
 *
 * <p>A job builds its set through {@link dev.gyre.stream.Job.Flow#types(Class...)}. Use this class directly to test
 * that values survive a round trip:
 *
 * <pre>{@code
 * Types types = Types.builtIn().with(Charset.class, new CharsetCodec()).with(Upload.class);
 * var uploads = List.of(new Upload(StandardCharsets.UTF_8, 3));
 * byte[] bytes = types.toBytes(uploads, "uploads");
 * assertThat(types.fromBytes(bytes, "uploads")).isEqualTo(uploads);
 * }</pre>
 *
 * <p>Instances are immutable and thread-safe. All processes of a job must register the same types.
 *
 * <h2>Built-in types</h2>
 * <ul>
 *   <li>null, the eight primitive wrappers, {@code String}, {@code BigInteger}, {@code BigDecimal}, {@code UUID},
 *       {@code URI}, {@code Currency}, {@code Locale}, {@code BitSet} and {@code RoundingMode};
 *   <li>arrays of primitives and of any supported type;
 *   <li>the dates, times, durations and zones of {@code java.time}; {@code DayOfWeek}, {@code Month},
 *       {@code ChronoUnit} and {@code TimeUnit}; {@code java.util.Date} and its subclasses in {@code java.sql};
 *   <li>{@code Optional} and its primitive forms, and {@code Map.Entry};
 *   <li>the lists, sets, maps and queues of {@code java.util} and {@code java.util.concurrent}, except for blocking
 *       queues, {@code IdentityHashMap}, {@code WeakHashMap} and {@code Properties};
 *   <li>Jackson's {@code JsonNode};
 *   <li>{@link Change}.
 * </ul>
 *
 * <p>A collection keeps its class, its order and its {@linkplain #withComparator comparator}, with two exceptions. A
 * {@code HashMap} or {@code HashSet} is restored as its linked subclass, which keeps the iteration order. A non-public
 * collection, unless it comes from {@code List.of}, is restored as a modifiable one: a view as the collection behind it.
 *
 * <h2>Registered types</h2>
 *
 * <p>{@linkplain #with(Class...) Records, enums, JavaBeans and sealed interfaces of these} only need to be registered.
 * Any other class needs a {@linkplain #with(Class, Codec) codec}. Values are serialized under the simple name of their
 * class unless it is {@linkplain #with(String, Class) given another}, so a class may move to another package.
 *
 * <h2>Copies</h2>
 *
 * <p>A job copies a mutable value of any of these types where two parties could otherwise modify one object: for each
 * branch of a stream, each window of a {@code reduce}, each key that starts from an initial or default value, and each
 * call under {@code onError}. Immutable values are never copied.
 *
 * <h2>Evolution</h2>
 *
 * <p>An enum may gain constants and reorder them. A record may gain components at its end, and a bean may gain fields,
 * if they are {@code Optional} or annotated {@code Nullable}; in older values they are empty or null. If the record is
 * a key, its state is re-keyed at the next start. Other changes are rejected with a {@link CodecException} when an old
 * value is read. See {@code docs/reference/codecs.md}.
 */
public final class Types {
    /** Serialized like a registered record, under a name that leaves {@code Change} free for an application's class. */
    static final RegisteredType CHANGE = new RegisteredRecord("gyre.Change", Change.class, 0);

    private static final Types BUILT_IN = new Types(new LinkedHashMap<>(), new TreeMap<>(), new TreeMap<>());

    private final Map<Class<?>, RegisteredType> byClass;

    /** The registered types and {@link #CHANGE} by class, for the lookup of each value. */
    private final IdentityHashMap<Class<?>, RegisteredType> forms;

    private final Map<String, RegisteredType> byName;
    private final SortedMap<String, Comparator<?>> comparators;
    private final ClassNames classNames;
    private final Map<JobCopier.Unknown, JobCopier> copiers = new EnumMap<>(JobCopier.Unknown.class);

    /** The codecs that apply to subclasses. */
    private final List<RegisteredType> hierarchies;

    /** The one of those that applies to each class that has been looked up. */
    private final Map<Class<?>, Optional<RegisteredType>> inherited = new ConcurrentHashMap<>();

    Types(
            Map<Class<?>, RegisteredType> byClass,
            Map<String, RegisteredType> byName,
            SortedMap<String, Comparator<?>> comparators) {
        this.byClass = byClass;
        this.forms = new IdentityHashMap<>(byClass.size());
        byClass.forEach(forms::put);
        forms.put(Change.class, CHANGE);
        this.byName = byName;
        this.comparators = comparators;
        this.classNames = new ClassNames(byName.values());
        this.hierarchies = byName.values().stream()
                .filter(form -> form instanceof RegisteredType.Coded coded && coded.coversSubclasses())
                .toList();
        for (var unknown : JobCopier.Unknown.values()) {
            copiers.put(unknown, new JobCopier(this, unknown));
        }
    }

    /** Returns the set that contains only the built-in types. */
    public static Types builtIn() {
        return BUILT_IN;
    }

    /**
     * Returns a set that also contains the given records, enums, JavaBeans and sealed interfaces, each under its simple
     * name. The permitted subtypes of a sealed interface are added too, and so are the types of these kinds that a
     * component or field declares, including type arguments. What a member of type {@code Object}, of another interface
     * or of a type variable holds is checked only when it is serialized.
     *
     * <p>A JavaBean is a concrete class with a constructor without parameters. Its state is its fields and those of its
     * superclasses, whatever their visibility, except for static and transient ones; getters and setters are not
     * called. It must not extend a class of the JDK, be a collection, or customize Java serialization.
     *
     * <p>A class that overrides {@code equals} and {@code hashCode} and has no transient fields needs no such
     * constructor, and is restored without calling any. That covers Kotlin's data classes and Lombok's {@code @Value}. A
     * singleton, such as a Kotlin {@code object}, is restored as itself.
     *
     * @throws IllegalArgumentException if a class is of another kind, if a component or field has an unsupported
     *     class, or if two classes have the same simple name
     */
    public Types with(Class<?>... types) {
        return extended(registry -> Arrays.stream(types).forEach(type -> registry.add(type, null)));
    }

    /**
     * Returns a set that also contains a record, an enum or a JavaBean under an explicit name, which then does not
     * depend on the name of the class.
     *
     * @param name the name in serialized data: 1 to 200 characters, and unique in this set
     * @throws IllegalArgumentException in the cases listed at {@link #with(Class...)}, if the name is invalid, or if
     *     the class is already registered under another name
     */
    public Types with(String name, Class<?> type) {
        return extended(registry -> registry.add(type, name));
    }

    /**
     * Returns a set that also contains {@code type}, serialized by {@code codec} under its simple name.
     *
     * <p>The codec of an interface or an abstract class applies to all its subclasses, and so does one that
     * {@linkplain Codec#handlesSubclasses says so}. A class that is registered itself keeps its own form, and of
     * several codecs that apply, the one for the most specific type is used. A codec also replaces a built-in form.
     *
     * @throws IllegalArgumentException if the class is primitive, an array or already registered, or if its name is
     *     taken
     */
    public <T> Types with(Class<T> type, Codec<T> codec) {
        return with(type.getSimpleName(), type, codec);
    }

    /**
     * Returns a set that also contains {@code type}, serialized by {@code codec} under an explicit name; otherwise
     * like {@link #with(Class, Codec)}.
     *
     * @param name the name in serialized data: 1 to 200 characters, and unique in this set
     * @throws IllegalArgumentException if the class is primitive, an array or already registered, or if the name is
     *     invalid or taken
     */
    @SuppressWarnings("unchecked") // the codec is only given values of this class
    public <T> Types with(String name, Class<T> type, Codec<T> codec) {
        return extended(registry -> registry.add(type, name, (Codec<Object>) codec));
    }

    /**
     * Returns a set in which sorted collections and priority queues may use {@code comparator}, or its reverse. A
     * collection is stored with the name, and restored with the comparator that then has this name.
     *
     * <p>Comparators are matched with {@code equals}, so keep a lambda in a constant and use that instance everywhere.
     * Natural order, reverse order, {@link String#CASE_INSENSITIVE_ORDER} and comparators of a registered type, such as
     * an enum, need no name.
     *
     * @param name the name in serialized data: 1 to 200 characters, and unique among the comparators of this set
     * @throws IllegalArgumentException if the name is invalid or taken
     */
    public Types withComparator(String name, Comparator<?> comparator) {
        return extended(registry -> registry.add(name, comparator));
    }

    private Types extended(Consumer<TypeRegistryBuilder> additions) {
        var registry = new TypeRegistryBuilder(byClass, byName, comparators);
        additions.accept(registry);
        return registry.types();
    }

    /**
     * Internal. Returns the declarations of the registered types, by their names.
     *
     * @hidden
     */
    @Internal
    public SortedMap<String, TypeShape> shapes() {
        var shapes = new TreeMap<String, TypeShape>();
        byName.forEach((name, form) -> shapes.put(name, TypeShape.of(form, this)));
        return shapes;
    }

    /** Returns the number of registered types, not counting the built-in ones. */
    public int registered() {
        return byName.size();
    }

    /** Returns the registered form that applies to instances of exactly this class, or null if there is none. */
    @Nullable RegisteredType form(Class<?> type) {
        var form = forms.get(type);
        if (form != null || hierarchies.isEmpty()) {
            return form;
        }
        var known = inherited.get(type);
        return (known == null ? inherited.computeIfAbsent(type, this::mostSpecificCodec) : known).orElse(null);
    }

    private Optional<RegisteredType> mostSpecificCodec(Class<?> type) {
        if (BuiltIn.of(type) == BuiltIn.SCALAR) {
            return Optional.empty(); // the engine itself stores these, and a codec for Comparable would cover them
        }
        var candidates = hierarchies.stream()
                .filter(form -> form.type().isAssignableFrom(type))
                .toList();
        var best = candidates.stream()
                .filter(form ->
                        candidates.stream().allMatch(other -> other.type().isAssignableFrom(form.type())))
                .findFirst();
        if (best.isEmpty() && !candidates.isEmpty()) {
            throw new IllegalArgumentException("the codecs of "
                    + candidates.stream().map(form -> form.type().getName()).collect(Collectors.joining(" and "))
                    + " all apply to " + type.getName() + "; register a codec for that class itself");
        }
        return best;
    }

    SortedMap<String, Comparator<?>> comparators() {
        return comparators;
    }

    ClassNames classNames() {
        return classNames;
    }

    JobCopier copier(JobCopier.Unknown unknown) {
        return Objects.requireNonNull(copiers.get(unknown));
    }

    Optional<RegisteredType> named(String name) {
        return Optional.ofNullable(name.equals(CHANGE.name()) ? CHANGE : byName.get(name));
    }

    String names() {
        return byName.isEmpty() ? "none" : String.join(", ", byName.keySet());
    }

    /**
     * Internal. Returns the name by which the keys of a class are sorted among others. No other class has it, and it stays
     * when a registered class is moved or renamed.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    public String sortName(Class<?> type) {
        // A class of the JDK keeps its place when it gets registered.
        var form = type.getClassLoader() == null ? null : byClass.get(type);
        return form == null ? type.getSimpleName() + "\0" + type.getName() : form.name();
    }

    /** Returns whether instances of exactly this class can be serialized, provided that their content can be. */
    public boolean has(Class<?> type) {
        return switch (BuiltIn.of(type)) {
            case NONE -> form(type) != null;
            case ARRAY -> classNames.nameOf(type) != null;
            default -> true;
        };
    }

    /**
     * Returns the name by which snapshots record the type of {@code value}. This is the registered name of a registered
     * type; {@code List}, {@code Queue}, {@code Set}, {@code SortedSet}, {@code Map}, {@code SortedMap} or
     * {@code Entry} for a built-in collection; {@code JsonNode} for any JSON tree; the simple name of any other
     * built-in class; and the full name of an unsupported class.
     */
    public String nameOf(Object value) {
        var type = value.getClass();
        var form = form(type);
        if (form != null) {
            return form.name();
        }
        if (!has(type)) {
            return type.getTypeName();
        }
        return switch (value) {
            case SortedSet<?> set -> "SortedSet";
            case Set<?> set -> "Set";
            case List<?> list -> "List";
            case Collection<?> queue -> "Queue";
            case SortedMap<?, ?> map -> "SortedMap";
            case Map<?, ?> map -> "Map";
            case Map.Entry<?, ?> entry -> "Entry";
            case JsonNode tree -> "JsonNode";
            case ZoneId zone when type == JdkValues.ZONE_REGION -> "ZoneId";
            default -> Objects.requireNonNull(classNames.nameOf(type));
        };
    }

    /**
     * Returns whether the registered type called {@code name} and the class of {@code value} have a common supertype
     * outside the JDK, so that a program may use both for the same state.
     *
     * @param name a name as returned by {@link #nameOf}; the result is false unless it is a registered name
     */
    public boolean areAkin(String name, Object value) {
        var form = byName.get(name);
        return form != null && shares(form.type(), value.getClass());
    }

    private static boolean shares(@Nullable Class<?> type, Class<?> other) {
        if (type == null || type.getClassLoader() == null) {
            return false; // JDK types such as Record and Comparable say nothing about the program
        }
        return type.isAssignableFrom(other)
                || shares(type.getSuperclass(), other)
                || Arrays.stream(type.getInterfaces()).anyMatch(each -> shares(each, other));
    }

    /** Returns the exception for a value of an unsupported class. */
    static IllegalArgumentException unknown(Class<?> type, String where) {
        return new UnserializableType(
                type,
                where + ": " + type.getTypeName() + " is not among the types that this job can serialize; "
                        + remedy(type));
    }

    private static String remedy(Class<?> type) {
        if (type.isArray()) {
            return remedy(type.getComponentType());
        }
        if (Enum.class.isAssignableFrom(type) && type.isAnonymousClass()) {
            return remedy(type.getSuperclass()); // a constant with a body
        }
        if (type.isRecord() || type.isEnum()) {
            return "register it where the job is built, with flow.types(" + type.getSimpleName() + ".class)";
        }
        if (RegisteredBean.obstacle(type).isEmpty() && !type.isHidden()) {
            return "register it where the job is built: as a JavaBean with flow.types(" + type.getSimpleName()
                    + ".class), or with flow.types(" + type.getSimpleName() + ".class, codec)";
        }
        boolean isHiddenInJdk = type.getClassLoader() == null && !Modifier.isPublic(type.getModifiers());
        if (isHiddenInJdk || type.isAnonymousClass() || type.isHidden()) { // a program cannot name the class
            return "use a record or a built-in type instead, or register a codec for a supertype or a wrapper class";
        }
        return "use a record or a built-in type instead, or register a codec where the job is built, with flow.types("
                + type.getSimpleName() + ".class, codec)";
    }

    /**
     * Returns a checker for the values that pass one place in a job. It remembers the last class that it accepted,
     * which makes it cheap enough to call for every record.
     *
     * @param where describes the place in error messages, such as the name of an operator
     */
    public Checker checker(String where) {
        return new Checker(this, where);
    }

    /** A check that values have a serializable class. This class is not thread-safe. */
    public static final class Checker {
        private final Types types;
        private final String where;
        private @Nullable Class<?> last;

        private Checker(Types types, String where) {
            this.types = types;
            this.where = where;
        }

        /**
         * Checks the class of {@code value}, which may be null. The content of a collection or record is not checked.
         *
         * @throws IllegalArgumentException if the class is neither built in nor registered
         */
        public void check(@Nullable Object value) {
            if (value != null && value.getClass() != last) {
                checkNew(value.getClass());
            }
        }

        private void checkNew(Class<?> type) {
            if (!types.has(type)) {
                throw unknown(type, where);
            }
            last = type;
        }
    }

    /**
     * Serializes one value, which may be null, into a self-contained array.
     *
     * @param where describes the origin of the value in error messages, such as the name of an operator
     * @throws IllegalArgumentException if the value, or anything that it contains, cannot be serialized
     */
    public byte[] toBytes(@Nullable Object value, String where) {
        var out = new BytesOut();
        new ValueWriter(this, out, where).write(value);
        return out.toBytes();
    }

    /**
     * Deserializes a value from the result of {@link #toBytes}.
     *
     * @param what describes the bytes in error messages
     * @return the value, which is null if null was serialized
     * @throws CodecException if the bytes are not exactly one value of a type in this set
     */
    public @Nullable Object fromBytes(byte[] bytes, String what) {
        var in = new BytesIn(bytes, what);
        var value = new ValueReader(this, in).read();
        in.end();
        return value;
    }
}
