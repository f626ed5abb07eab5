package dev.gyre.stream.state;

import static java.lang.invoke.MethodType.methodType;

import dev.gyre.core.types.ClassCache;
import dev.gyre.stream.types.RecordShapes;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A conversion between the values of one class and a fixed number of {@code long} cells. There is one for {@code Long},
 * for {@code Double}, and for each accessible record whose components are all {@code long}, {@code int}, {@code double} or
 * {@code boolean}.
 *
 * @param width the number of cells
 * @param packer stores a value in the first cells of an array
 * @param unpacker creates a value from the first cells of an array
 */
record CellCodec(Class<?> type, int width, BiConsumer<Object, long[]> packer, Function<long[], Object> unpacker) {
    /** Stands for no conversion: no value has its type. */
    static final CellCodec NONE = new CellCodec(Void.class, 1, (value, cells) -> {}, cells -> cells);

    /** A wider value takes longer to create for each record than to fetch from memory. */
    private static final int MAX_WIDTH = 16;

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    private static final ClassCache<CellCodec> BY_CLASS = new ClassCache<>() {
        @Override
        protected CellCodec computeValue(Class<?> type) {
            if (type == Long.class) {
                return new CellCodec(type, 1, (value, cells) -> cells[0] = (Long) value, cells -> cells[0]);
            }
            if (type == Double.class) {
                return new CellCodec(
                        type,
                        1,
                        (value, cells) -> cells[0] = Double.doubleToRawLongBits((Double) value),
                        cells -> Double.longBitsToDouble(cells[0]));
            }
            try {
                return type.isRecord() ? ofRecord(type).orElse(NONE) : NONE;
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot access the components of " + type.getName(), e);
            }
        }
    };

    /** Returns the conversion for {@code type}, or {@link #NONE}. */
    static CellCodec of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    /** Returns whether {@code value} comes back from its cells unchanged, which a record's constructor may prevent. */
    boolean preserves(Object value) {
        if (value.getClass() != type) {
            return false;
        }
        var before = new long[width];
        var after = new long[width];
        packer.accept(value, before);
        try {
            packer.accept(unpacker.apply(before), after);
        } catch (RuntimeException | AssertionError refused) {
            return false; // the constructor does not accept what it has stored
        }
        return Arrays.equals(before, after);
    }

    /** Reads the fields rather than calling the accessors, which may be overridden. */
    @SuppressWarnings("unchecked") // the handles have these types
    private static Optional<CellCodec> ofRecord(Class<?> type) throws ReflectiveOperationException {
        var shape = RecordShapes.of(type);
        var constructor = shape.constructor();
        var types = constructor.getParameterTypes();
        boolean fits = types.length > 0
                && types.length <= MAX_WIDTH
                && Arrays.stream(types).allMatch(CellCodec::isCell);
        if (!fits || !shape.isOpen()) {
            return Optional.empty();
        }
        var pack = MethodHandles.empty(methodType(void.class, Object.class, long[].class));
        var reads = new MethodHandle[types.length];
        for (int i = 0; i < types.length; i++) {
            var field = type.getDeclaredField(shape.name(i));
            if (!field.trySetAccessible()) {
                return Optional.empty();
            }
            var get = LOOKUP.unreflectGetter(field).asType(methodType(types[i], Object.class));
            var set = MethodHandles.insertArguments(MethodHandles.arrayElementSetter(long[].class), 1, i);
            var copy = MethodHandles.filterArguments(set, 1, toCell(get));
            pack = MethodHandles.foldArguments(pack, MethodHandles.permuteArguments(copy, pack.type(), 1, 0));
            var cell = MethodHandles.insertArguments(MethodHandles.arrayElementGetter(long[].class), 1, i);
            reads[i] = fromCell(cell, types[i]);
        }
        var create = MethodHandles.filterArguments(LOOKUP.unreflectConstructor(constructor), 0, reads);
        var unpack = MethodHandles.permuteArguments(create, methodType(type, long[].class), new int[reads.length]);
        return Optional.of(new CellCodec(
                type,
                types.length,
                MethodHandleProxies.asInterfaceInstance(BiConsumer.class, pack),
                MethodHandleProxies.asInterfaceInstance(Function.class, unpack)));
    }

    private static boolean isCell(Class<?> type) {
        return type == long.class || type == int.class || type == double.class || type == boolean.class;
    }

    private static MethodHandle toCell(MethodHandle get) throws ReflectiveOperationException {
        if (get.type().returnType() == double.class) {
            var bits = LOOKUP.findStatic(Double.class, "doubleToRawLongBits", methodType(long.class, double.class));
            return MethodHandles.filterReturnValue(get, bits);
        }
        return MethodHandles.explicitCastArguments(get, get.type().changeReturnType(long.class));
    }

    private static MethodHandle fromCell(MethodHandle cell, Class<?> type) throws ReflectiveOperationException {
        if (type == double.class) {
            var number = LOOKUP.findStatic(Double.class, "longBitsToDouble", methodType(double.class, long.class));
            return MethodHandles.filterReturnValue(cell, number);
        }
        return MethodHandles.explicitCastArguments(cell, cell.type().changeReturnType(type));
    }
}
