package dev.gyre.core.types;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Takes records apart and converts their components. A loop would make a reflective call and several megamorphic ones for each
 * component. Here the accessors and conversions are constants of one method handle, which the JVM compiles like code that was
 * written for the record. It does so for each instance, so keep one for as long as possible. Thread-safe.
 */
public final class ComponentConverter {
    private final Copy<RuntimeException> copy;

    /**
     * The call of the handle.
     *
     * @param <E> what it throws: a handle declares everything, but this one passes on only unchecked exceptions
     */
    private interface Copy<E extends Throwable> {
        void accept(Object record, @Nullable Object[] values) throws E;
    }

    /**
     * The conversion of one component.
     *
     * @param component its index in the record
     * @param place the index of the result in the array
     */
    public record Conversion(int component, int place, Function<@Nullable Object, @Nullable Object> function) {}

    /** Combines conversions, which are applied in the given order. The record must be {@linkplain RecordShape#isOpen open}. */
    @SuppressWarnings("unchecked") // see Copy
    public ComponentConverter(RecordShape shape, List<Conversion> conversions) {
        var accessors = shape.accessors();
        var steps = conversions.stream()
                .map(conversion -> step(accessors[conversion.component], conversion))
                .toList();
        var all = sequence(steps);
        Copy<Throwable> call = (record, values) -> {
            all.invokeExact(record, values);
        };
        copy = (Copy<RuntimeException>) (Copy<?>) call;
    }

    /**
     * Stores the converted components of a record in {@code values}. It passes on the exceptions of the conversions.
     *
     * @throws IllegalArgumentException if an accessor throws
     */
    public void convert(Object record, @Nullable Object[] values) {
        copy.accept(record, values);
    }

    /** Returns a balanced tree, because the compiler inlines only to a certain depth. */
    private static MethodHandle sequence(List<MethodHandle> steps) {
        int half = steps.size() / 2;
        return switch (steps.size()) {
            case 0 -> MethodHandles.empty(methodType(void.class, Object.class, Object[].class));
            case 1 -> steps.getFirst();
            default ->
                MethodHandles.foldArguments(
                        sequence(steps.subList(half, steps.size())), sequence(steps.subList(0, half)));
        };
    }

    private static MethodHandle step(Method accessor, Conversion conversion) {
        try {
            var lookup = MethodHandles.lookup();
            var unary = methodType(Object.class, Object.class);
            var failed = lookup.findStatic(
                    ComponentConverter.class, "failed", methodType(Object.class, Method.class, Exception.class));
            var get = MethodHandles.catchException(
                    lookup.unreflect(accessor).asType(unary), Exception.class, failed.bindTo(accessor));
            var convert = lookup.findVirtual(Function.class, "apply", unary).bindTo(conversion.function);
            var store = MethodHandles.insertArguments(
                    MethodHandles.arrayElementSetter(Object[].class), 1, conversion.place);
            var step = MethodHandles.filterArguments(store, 1, MethodHandles.filterReturnValue(get, convert));
            return MethodHandles.permuteArguments(step, methodType(void.class, Object.class, Object[].class), 1, 0);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(accessor.getDeclaringClass().getName() + " is not open", e);
        }
    }

    @SuppressWarnings("UnusedMethod") // it is called through a method handle
    private static Object failed(Method accessor, Exception e) {
        throw new IllegalArgumentException(
                "the accessor " + accessor.getName() + "() of "
                        + accessor.getDeclaringClass().getName() + " threw " + e,
                e);
    }
}
