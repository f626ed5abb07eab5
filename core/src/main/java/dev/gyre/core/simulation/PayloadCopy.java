package dev.gyre.core.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.ClassModel;
import dev.gyre.core.types.CollectionKind;
import dev.gyre.core.types.Copier;
import dev.gyre.core.types.Origin;
import dev.gyre.core.types.Parts;
import java.lang.reflect.AccessibleObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Deep copies of payloads, which keep the sender and the receivers of a message from sharing mutable objects.
 *
 * <p>Serializing every message would dominate the cost of a simulation, so the copy is structural. Like a decoded message,
 * a copied collection can be modified. An object that cannot be taken apart, such as a callback in a protocol that never
 * leaves the process, is shared. So are the JDK's classes for communication between threads.
 */
final class PayloadCopy extends Copier {
    private static final ClassModel.Cache MODELS = new ClassModel.Cache(AccessibleObject::trySetAccessible, true);

    private static final ClassCache<Optional<ClassModel>> COPIED = new ClassCache<>() {
        @Override
        protected Optional<ClassModel> computeValue(Class<?> type) {
            if (ClassModel.isJdk(type) || type.isHidden() || type.isArray()) {
                return Optional.empty();
            }
            var model = MODELS.get(type);
            boolean isCopied = switch (model.construction()) {
                case CANONICAL -> true;
                case DEFAULT_CONSTRUCTOR -> model.size() > 0;
                case ALLOCATION ->
                    Origin.of(type) == Origin.USER && model.obstacle().isEmpty();
                case SINGLETON, NONE -> false;
            };
            return isCopied && model.isOpen() ? Optional.of(model) : Optional.empty();
        }
    };

    /** The beans that enclose the current value. Only a bean can be part of a cycle that JSON would ignore. */
    private final List<Object> enclosing = new ArrayList<>(0);

    private PayloadCopy() {}

    /** Returns a deep copy of {@code payload}, or the payload itself if it is immutable. */
    static Object of(Object payload) {
        try {
            return Objects.requireNonNull(new PayloadCopy().copy(payload, 0));
        } catch (Impossible e) {
            throw new IllegalStateException("an object that cannot be copied is shared", e);
        }
    }

    /** Returns whether two payloads have the same content. Objects that are not copied are compared with equals. */
    static boolean isSame(Object one, Object other) {
        return new PayloadCopy().same(one, other);
    }

    /** Returns the name of the first component in which a payload differs from an earlier copy of it, if any. */
    static Optional<String> changed(Object payload, Object copy) {
        var comparison = new PayloadCopy();
        if (comparison.same(payload, copy)) {
            return Optional.empty();
        }
        // A record's constructor may reorder what it is given, so only two copies are certain to be alike.
        var now = of(payload);
        if (comparison.same(now, copy)) {
            return Optional.empty();
        }
        return Optional.of(modelOf(payload.getClass())
                .flatMap(shape -> IntStream.range(0, shape.size())
                        .filter(i -> !comparison.same(shape.get(now, i), shape.get(copy, i)))
                        .mapToObj(shape::name)
                        .findFirst())
                .orElse("body"));
    }

    /** Returns the model of a record, or of a bean with fields, if its module allows access. */
    private static Optional<ClassModel> modelOf(Class<?> type) {
        return COPIED.get(type);
    }

    private static boolean isRecord(ClassModel model) {
        return model.construction() == ClassModel.Construction.CANONICAL;
    }

    private static boolean isSimple(Object value) {
        return value instanceof String || value instanceof Long || value instanceof Integer || value instanceof Enum;
    }

    @SuppressWarnings("ReferenceEquality") // a value is its own copy exactly if it is immutable
    static boolean isIdentical(@Nullable Object one, @Nullable Object other) {
        return one == other;
    }

    private boolean encloses(Object value) {
        return !enclosing.isEmpty() && enclosing.stream().anyMatch(bean -> isIdentical(bean, value));
    }

    // Copying.

    @Override
    protected Object copyMutable(Object value, int depth) throws Impossible {
        if (value instanceof Record || ClassModel.isJdk(value.getClass())) {
            return super.copyMutable(value, depth);
        }
        if (encloses(value)) {
            return value;
        }
        enclosing.add(value);
        var copy = super.copyMutable(value, depth);
        enclosing.removeLast();
        return copy;
    }

    @Override
    protected @Nullable Parts partsOf(Object value) {
        var type = value.getClass();
        if (!(value instanceof Record)) {
            if (value instanceof BlockingQueue || type.getName().startsWith("java.util.concurrent.atomic.")) {
                return null;
            }
            var parts = type == LinkedHashMap.class // a decoded map is not in access order
                    ? Parts.ofContainer(value, CollectionKind.LINKED_HASH_MAP)
                    : Parts.ofBuiltIn(value, Parts.Fidelity.MODIFIABLE);
            if (parts != null) {
                // Receivers rely on being able to add to an empty or singleton collection.
                boolean isSmall = type.getName().startsWith("java.util.Collections$");
                return isSmall ? new Parts(parts.values(), false, parts.builder()) : parts;
            }
        }
        var model = modelOf(type).orElse(null);
        return model == null ? null : Parts.of(value, model, isRecord(model) || model.isRecordLike());
    }

    @Override
    protected Object copyUnknown(Object value) {
        return value;
    }

    // Comparing.

    private boolean same(@Nullable Object one, @Nullable Object other) {
        if (isIdentical(one, other)) {
            return true;
        }
        if (one == null || other == null) {
            return false;
        }
        if (isSimple(one) || one instanceof JsonNode) {
            return one.equals(other);
        }
        return switch (one) {
            case Collection<?> all -> other instanceof Collection<?> others && sameElements(all, others);
            case Map<?, ?> map ->
                other instanceof Map<?, ?> others
                        && sameElements(map.keySet(), others.keySet())
                        && sameElements(map.values(), others.values());
            case Map.Entry<?, ?> entry ->
                other instanceof Map.Entry<?, ?> another
                        && same(entry.getKey(), another.getKey())
                        && same(entry.getValue(), another.getValue());
            case StringBuilder text -> other instanceof StringBuilder another && text.compareTo(another) == 0;
            case Optional<?> optional ->
                other instanceof Optional<?> another && same(optional.orElse(null), another.orElse(null));
            case Object[] all ->
                other instanceof Object[] others && sameElements(Arrays.asList(all), Arrays.asList(others));
            default -> sameFields(one, other);
        };
    }

    private boolean sameElements(Collection<?> all, Collection<?> others) {
        if (all.size() != others.size()) {
            return false;
        }
        var rest = others.iterator();
        for (var element : all) {
            if (!same(element, rest.next())) {
                return false;
            }
        }
        return true;
    }

    private boolean sameFields(Object one, Object other) {
        var shape = modelOf(one.getClass()).orElse(null);
        if (shape == null || one.getClass() != other.getClass()) {
            return Objects.deepEquals(one, other);
        }
        if (encloses(one)) {
            return true;
        }
        if (!isRecord(shape)) {
            enclosing.add(one);
        }
        boolean isSame = true;
        for (int i = 0; isSame && i < shape.size(); i++) {
            isSame = same(shape.get(one, i), shape.get(other, i));
        }
        if (!isRecord(shape)) {
            enclosing.removeLast();
        }
        return isSame;
    }
}
