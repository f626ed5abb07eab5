package dev.gyre.core.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ShortNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.Members;
import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.ClassModel;
import dev.gyre.core.types.Footprint;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The closed set of classes, comparators and prototypes that a {@link Shape} may name. It is collected from the program
 * itself, from its declared types and its initial state, so the bytes of a snapshot never cause a class to be loaded.
 * Immutable once constructed.
 */
final class Catalog {
    /** The prefix of a name that is a path in the initial state. */
    private static final String INITIAL = "initial ";

    private static final List<Class<?>> SCALARS = List.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            Instant.class,
            Duration.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            OffsetDateTime.class,
            ZonedDateTime.class,
            byte[].class,
            int[].class,
            long[].class,
            double[].class,
            AtomicBoolean.class,
            AtomicInteger.class,
            AtomicLong.class,
            StringBuilder.class,
            BitSet.class,
            Random.class,
            TextNode.class,
            BooleanNode.class,
            NullNode.class,
            BinaryNode.class,
            ShortNode.class,
            IntNode.class,
            LongNode.class,
            FloatNode.class,
            DoubleNode.class,
            BigIntegerNode.class,
            DecimalNode.class);

    /** Cached because reflection is slow, and a simulation starts thousands of nodes. */
    private static final ClassCache<List<Class<?>>> DECLARED = new ClassCache<>() {
        @Override
        protected List<Class<?>> computeValue(Class<?> root) {
            Set<Class<?>> found = new LinkedHashSet<>();
            collect(Json.MAPPER.constructType(root), found);
            for (var type : List.copyOf(found)) {
                if (!ClassModel.isJdk(type)) {
                    found.addAll(List.of(type.getNestMembers()));
                }
            }
            return List.copyOf(found);
        }
    };

    private final Map<String, Class<?>> classes = new LinkedHashMap<>();
    private final Map<String, Comparator<?>> comparators = new LinkedHashMap<>();
    private final Map<Part.Opaque, String> comparatorNames = new LinkedHashMap<>();

    private final Map<String, String> constantNames = new LinkedHashMap<>();

    /** Empty copies of the initial state's subclasses of {@code HashMap}, such as LRU caches. */
    private final Map<String, HashMap<?, ?>> prototypes = new LinkedHashMap<>();

    /** The classes that are stored under another name than their own. */
    private final Map<Class<?>, String> aliases;

    /** The classes whose instances are not created as Jackson would. */
    private final Map<Class<?>, Creation> creations;

    Catalog(List<Class<?>> roots, Object initial, Map<Class<?>, String> aliases, Map<Class<?>, Creation> creations) {
        this.creations = new LinkedHashMap<>(creations);
        this.aliases = new LinkedHashMap<>(aliases);
        this.aliases.forEach((type, name) -> classes.put(name, type));
        SCALARS.forEach(this::add);
        roots.forEach(root -> DECLARED.get(root).forEach(this::add));
        add("naturalOrder", Comparator.<String>naturalOrder());
        add("reverseOrder", Comparator.<String>reverseOrder());
        add("caseInsensitive", String.CASE_INSENSITIVE_ORDER);
        Trail.walk(trail -> new Survey(trail).visit(initial)).addTo(this);
        classes.values().forEach(this::addConstants);
        // These come last, so that a reversed comparator that the program declares itself has the name of its
        // declaration.
        new LinkedHashMap<>(comparators).forEach((name, comparator) -> {
            if (!name.startsWith(INITIAL)) {
                add(name + " reversed", Collections.reverseOrder(comparator));
            }
        });
    }

    /** Returns the classes of the application that the declarations of a type lead to. */
    static List<Class<?>> reachableFrom(JavaType type) {
        var found = new LinkedHashSet<Class<?>>();
        collect(type, found);
        return found.stream()
                .filter(each -> !ClassModel.isJdk(each) && !each.isEnum())
                .toList();
    }

    private static void collect(JavaType type, Set<Class<?>> found) {
        type.getBindings().getTypeParameters().forEach(parameter -> collect(parameter, found));
        var raw = type.getRawClass();
        if (type.isArrayType()) {
            collect(type.getContentType(), found);
        } else if (found.add(raw) && !ClassModel.isJdk(raw) && !raw.isEnum()) {
            if (raw.isSealed()) {
                Arrays.stream(raw.getPermittedSubclasses())
                        .forEach(permitted -> collect(Json.MAPPER.constructType(permitted), found));
            }
            if (!raw.isInterface()) {
                Members.of(raw).all().forEach(member -> collect(member.type(), found));
            }
        }
    }

    private void add(Class<?> type) {
        classes.put(type.getName(), type);
    }

    private void add(String name, Comparator<?> comparator) {
        comparators.putIfAbsent(name, comparator);
        comparatorNames.putIfAbsent(Part.behaviorOf(comparator), name);
    }

    private void addConstants(Class<?> type) {
        if (ClassModel.isJdk(type)) {
            return;
        }
        var fields = type.getDeclaredFields();
        Arrays.sort(fields, Comparator.comparing(field -> field.getName()));
        for (var field : fields) {
            boolean isConstant = Modifier.isStatic(field.getModifiers()) && Modifier.isFinal(field.getModifiers());
            if (isConstant && Comparator.class.isAssignableFrom(field.getType()) && Footprint.open(field)) {
                try {
                    if (field.get(null) instanceof Comparator<?> comparator) {
                        var name = type.getName() + "." + field.getName();
                        add(name, comparator);
                        nameOf(comparator)
                                .filter(first -> first.startsWith(INITIAL))
                                .ifPresent(path -> constantNames.putIfAbsent(path, name));
                    }
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(field + " was made accessible", e);
                }
            }
        }
    }

    boolean has(Class<?> type) {
        return classes.get(type.getName()) == type;
    }

    Creation creationOf(Class<?> type) {
        return creations.getOrDefault(type, Creation.BY_JACKSON);
    }

    boolean hasAlias(Class<?> type) {
        return aliases.containsKey(type);
    }

    String nameOf(Class<?> type) {
        return aliases.getOrDefault(type, type.getName());
    }

    @Nullable Class<?> classNamed(String name) {
        return classes.get(name);
    }

    Optional<String> nameOf(Comparator<?> comparator) {
        return Optional.ofNullable(comparatorNames.get(Part.behaviorOf(comparator)));
    }

    @Nullable Comparator<?> comparatorNamed(String name) {
        return comparators.get(name);
    }

    /**
     * Returns the name of a constant for each comparator that is named by its path in the initial state, but is that constant too.
     * A later program may have another comparator at that path, while other collections still use the constant.
     */
    Map<String, String> constantNames() {
        return constantNames;
    }

    /** Returns whether the program has a comparator besides the three of the JDK. */
    boolean hasOwnComparators() {
        return comparatorNames.values().stream().anyMatch(name -> name.contains("."));
    }

    /** Returns the name of a prototype with the same class and fields as a map. */
    Optional<String> prototypeOf(Object map) {
        return prototypes.entrySet().stream()
                .filter(prototype -> prototype.getValue().getClass() == map.getClass()
                        && settingsOf(prototype.getValue()).equals(settingsOf(map)))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns a new, empty map like the named prototype. */
    @Nullable Object newMap(String name) {
        var prototype = prototypes.get(name);
        return prototype == null ? null : prototype.clone();
    }

    private static List<@Nullable Object> settingsOf(Object map) {
        List<@Nullable Object> values = new ArrayList<>();
        Members.of(map.getClass()).all().forEach(member -> values.add(member.get(map)));
        return values;
    }

    /** A walk over the initial state. What it finds is named by its path, which is as stable as the JSON itself. */
    private static final class Survey {
        private final Set<Object> mutable = Collections.newSetFromMap(new IdentityHashMap<>());
        private final Set<Class<?>> classes = new LinkedHashSet<>();
        private final Map<String, Object> templates = new LinkedHashMap<>();
        private final Trail trail;

        Survey(Trail trail) {
            this.trail = trail;
        }

        Survey visit(@Nullable Object value) {
            if (value == null || Part.isSimple(value)) {
                return this;
            }
            var part = Part.of(value);
            if (part.identity != null && !mutable.add(part.identity)) {
                return this;
            }
            var object = part.identity != null ? part.identity : value; // a view's backing collection
            classes.add(Part.classOf(object));
            if (Contents.comparatorOf(object) != null || (object instanceof HashMap && Container.of(object) == null)) {
                templates.putIfAbsent(INITIAL + trail, object);
            }
            for (var field : part.fields) {
                trail.enterField(field.getKey());
                visit(field.getValue());
                trail.leave();
            }
            int index = 0;
            for (var item : part.items) {
                if (part.isMap && item instanceof Map.Entry<?, ?> entry) {
                    trail.enter(entry.getKey());
                    visit(entry.getValue());
                } else {
                    trail.enter(index++);
                    visit(item);
                }
                trail.leave();
            }
            return this;
        }

        /** Leaves out what refers to the initial state's own objects: a restored state has other ones. */
        void addTo(Catalog catalog) {
            classes.stream().filter(type -> !type.isHidden()).forEach(catalog::add);
            templates.forEach((name, container) -> {
                var comparator = Contents.comparatorOf(container);
                if (comparator != null && !Captures.reaches(comparator, mutable::contains)) {
                    catalog.add(name, comparator);
                } else if (container instanceof HashMap<?, ?> map
                        && settingsOf(map).stream().allMatch(Part::isSimple)) {
                    var prototype = (HashMap<?, ?>) map.clone();
                    prototype.clear();
                    catalog.prototypes.put(name, prototype);
                }
            });
        }
    }
}
