package dev.gyre.core.codec;

import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.Immutability;
import dev.gyre.core.types.Presence;
import dev.gyre.core.types.RecordShape;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The search for required components that are null. An instance knows where to look in one record class. */
final class NullSearch {
    private static final ClassCache<NullSearch> ALL = new ClassCache<>() {
        @Override
        protected NullSearch computeValue(Class<?> type) {
            return new NullSearch(type);
        }
    };

    private final RecordShape shape;

    /** The components that are neither primitive, nor {@code @Nullable}, nor checked by Kotlin. */
    private final int[] required;

    /** The components that may contain records. */
    private final int[] compound;

    private NullSearch(Class<?> type) {
        shape = RecordShape.of(type);
        int size = shape.isOpen() ? shape.size() : 0; // components in a closed module cannot be checked
        required = IntStream.range(0, KotlinClasses.includes(type) ? 0 : size)
                .filter(i -> !shape.typeOf(i).isPrimitive()
                        && !Presence.isMarkedNullable(shape.components().get(i)))
                .toArray();
        compound = IntStream.range(0, size)
                .filter(i -> mayContainRecords(shape.components().get(i).getGenericType()))
                .toArray();
    }

    private static boolean mayContainRecords(Type type) {
        return switch (type) {
            case Class<?> array when array.isArray() -> mayContainRecords(array.getComponentType());
            case Class<?> plain -> !Immutability.isScalar(plain);
            case ParameterizedType generic
            when generic.getTypeName().startsWith("java.util.") ->
                Arrays.stream(generic.getActualTypeArguments()).anyMatch(NullSearch::mayContainRecords);
            default -> true;
        };
    }

    /** Searches the components of a record, but not their content. */
    static @Nullable Loss inComponentsOf(Object value) {
        return value instanceof Record ? ALL.get(value.getClass()).inComponents(value) : null;
    }

    /** Searches every record that is reachable through records, collections, optionals and arrays. */
    static @Nullable Loss within(Object value) {
        if (value instanceof Record) {
            var search = ALL.get(value.getClass());
            if (search.compound.length == 0) {
                return search.inComponents(value);
            }
        }
        return Loss.find(levels -> within(value, levels));
    }

    private static @Nullable Loss within(@Nullable Object value, int levels) {
        return switch (value) {
            case Record record -> ALL.get(record.getClass()).inRecord(record, Loss.descend(levels));
            case Collection<?> all -> inElements(all, Loss.descend(levels));
            case Map<?, ?> map -> inValues(map, Loss.descend(levels));
            case Optional<?> optional -> within(optional.orElse(null), levels);
            case Object[] all -> inElements(Arrays.asList(all), Loss.descend(levels));
            case null, default -> null;
        };
    }

    private @Nullable Loss inComponents(Object record) {
        for (int part : required) {
            if (shape.get(record, part) == null) {
                return new Loss("\"" + shape.name(part) + "\" of "
                                + shape.type().getName()
                                + " is null, so it could not be read back: give it a value, or mark it @Nullable")
                        .inField(shape.name(part));
            }
        }
        return null;
    }

    private @Nullable Loss inRecord(Object record, int levels) {
        for (int part : compound) {
            var loss = within(shape.get(record, part), levels);
            if (loss != null) {
                return loss.inField(shape.name(part));
            }
        }
        return inComponents(record);
    }

    private static @Nullable Loss inElements(Collection<?> all, int levels) {
        int index = 0;
        for (var element : all) {
            var loss = within(element, levels);
            if (loss != null) {
                return loss.at(index);
            }
            index++;
        }
        return null;
    }

    private static @Nullable Loss inValues(Map<?, ?> map, int levels) {
        for (var entry : map.entrySet()) {
            var loss = within(entry.getValue(), levels);
            if (loss != null) {
                return loss.at(entry.getKey());
            }
        }
        return null;
    }
}
