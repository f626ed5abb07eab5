package dev.gyre.stream.codec;

import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.ClassModel;
import dev.gyre.core.types.Immutability;
import dev.gyre.core.types.Parts;
import dev.gyre.core.types.Presence;
import dev.gyre.core.types.RecordShape;
import dev.gyre.stream.types.RecordShapes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A registered record class, with the means to read its components and to construct it. */
final class RegisteredRecord extends RegisteredComposite {
    /** Compiling a codec takes a few milliseconds, about as much as reflection wastes on this many records. */
    static final int COMPILED_AFTER_USES = 100_000;

    /** Code that changes a record's values changes nearly all of them, so only the first records are tried. */
    private static final int VERIFIED_RECORDS = 1_000;

    private static final ClassCache<Optional<RegisteredRecord>> UNREGISTERED = new ClassCache<>() {
        @Override
        protected Optional<RegisteredRecord> computeValue(Class<?> type) {
            try {
                return type.isRecord()
                        ? Optional.of(new RegisteredRecord(type.getSimpleName(), type, 0))
                        : Optional.empty();
            } catch (IllegalArgumentException e) {
                return Optional.empty(); // its package is not open
            }
        }
    };

    private final RecordComponent[] components;
    private final String layout;
    private final RecordShape shape;

    /** This field and the following ones are racy by design: at worst, some work is done later or twice. */
    private @Nullable CompiledRecordCodec compiled;

    private @Nullable RecordTransposer transposer;
    private int uses;
    private int verified;

    RegisteredRecord(String name, Class<?> type, int id) {
        super(name, type, id, RecordShapes.of(type));
        this.shape = RecordShapes.of(type);
        this.components = shape.components().toArray(RecordComponent[]::new);

        this.layout = Arrays.stream(components)
                .map(one -> one.getType().isPrimitive() ? one.getType() + " " + one.getName() : one.getName())
                .collect(Collectors.joining(", ", "(", ")"));
    }

    /** Returns the form of a class that need not be registered; empty unless it is a record that is open. */
    static Optional<RegisteredRecord> ofAny(Class<?> type) {
        return UNREGISTERED.get(type);
    }

    RecordComponent[] components() {
        return components;
    }

    Parts partsOf(Object record) {
        return Parts.of(record, shape, true);
    }

    /** Appends all components of a record. */
    void write(ValueWriter out, Object instance) {
        var fast = compiled();
        if (fast != null) {
            fast.write(out, instance);
        } else {
            writeReflectively(out, instance);
        }
    }

    private void writeReflectively(ValueWriter out, Object instance) {
        if (verified < VERIFIED_RECORDS) {
            requireKept(instance);
            verified++;
        }
        for (int i = 0; i < components.length; i++) {
            out.write(value(instance, i));
        }
    }

    /** Refuses a record whose constructor or accessors change a scalar. Other components may be copied, and then need not be equal. */
    private void requireKept(Object instance) {
        var copy = shape.rebuild(instance);
        boolean isKept = copy.isPresent()
                && (!Immutability.is(type())
                        || ClassModel.overridesEquals(type())
                        || copy.get().equals(instance))
                && IntStream.range(0, components.length)
                        .filter(i -> Immutability.isScalar(shape.typeOf(i)))
                        .allMatch(i -> Objects.equals(value(instance, i), value(copy.get(), i)));
        if (!isKept) {
            throw new IllegalArgumentException("a " + type().getName()
                    + " would be read as another value, because its constructor does not keep what its accessors return."
                    + " Move that computation to a static factory or to another method");
        }
    }

    /**
     * Reads a record that was serialized with only its first {@code written} components.
     *
     * @throws InvocationTargetException if the constructor throws
     */
    Object read(ValueReader in, int written) throws InvocationTargetException {
        var fast = compiled();
        return fast != null && written == components.length ? fast.read(in) : readReflectively(in, written);
    }

    private Object readReflectively(ValueReader in, int written) throws InvocationTargetException {
        var values = new @Nullable Object[components.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = i < written ? new RecordComponentDecoder(this, i).read(in) : absent(i);
        }
        return create(values);
    }

    private @Nullable CompiledRecordCodec compiled() {
        var known = compiled;
        return known != null ? known : compileIfDue();
    }

    private @Nullable CompiledRecordCodec compileIfDue() {
        if (components.length <= CompiledRecordCodec.MAX_COMPONENTS && ++uses > COMPILED_AFTER_USES) {
            try {
                compiled = CompiledRecordCodec.of(this, shape.constructor(), shape.accessors());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(type().getName() + " became inaccessible after it was registered", e);
            }
        }
        return compiled;
    }

    /** Returns the component names and primitive types, on which two processes must agree to exchange columns. */
    String layout() {
        return layout;
    }

    boolean canBeTransposed() {
        return components.length <= CompiledRecordCodec.MAX_COMPONENTS;
    }

    RecordTransposer transposer() {
        var known = transposer;
        if (known == null) {
            try {
                known = new RecordTransposer(shape.constructor(), shape.accessors());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(type().getName() + " became inaccessible after it was registered", e);
            }
            transposer = known;
        }
        return known;
    }

    /** Returns the values of all components. */
    @Nullable Object[] values(Object instance) {
        return shape.values(instance);
    }

    /** Returns the declared type of a component, for error messages. */
    String declared(int component) {
        return components[component].getGenericType().getTypeName();
    }

    /**
     * Returns whether a record that was serialized with the given components can be read. They must be a prefix of the
     * current components, and the remaining ones must be optional or nullable.
     */
    boolean canRead(List<String> written) {
        if (names().equals(written)) {
            return true;
        }
        int count = written.size();
        return count <= names().size()
                && names().subList(0, count).equals(written)
                && Arrays.stream(components).skip(count).allMatch(RegisteredRecord::isOptional);
    }

    static boolean isOptional(RecordComponent component) {
        return Presence.of(component) != Presence.REQUIRED;
    }
}
