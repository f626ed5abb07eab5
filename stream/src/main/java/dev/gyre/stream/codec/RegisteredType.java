package dev.gyre.stream.codec;

import dev.gyre.core.codec.FieldComparison;
import dev.gyre.stream.types.UnserializableType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A record, enum, bean or class with a codec that has been registered with {@link Types}. */
sealed interface RegisteredType permits RegisteredComposite, RegisteredType.Constants, RegisteredType.Coded {
    /** Returns the name under which values are serialized. */
    String name();

    /** Returns the class; for an enum, the one that declares the constants. */
    Class<?> type();

    /** Returns the index among the registered types. It is local to this process, and never serialized. */
    int id();

    /** An enum. Its constants are serialized by name, so they may be added and reordered. */
    record Constants(String name, Class<?> type, int id) implements RegisteredType {
        Enum<?>[] all() {
            return (Enum<?>[]) type.getEnumConstants();
        }

        @Nullable Enum<?> find(String constant) {
            for (var each : all()) {
                if (each.name().equals(constant)) {
                    return each;
                }
            }
            return null;
        }
    }

    /**
     * A class with a user-defined codec.
     *
     * @param verified the subclasses for which the codec has been seen to restore the class
     * @param uses the number of values that have been compared at first sight, and then of the writers that have begun to sample
     */
    record Coded(String name, Class<?> type, int id, Codec<Object> codec, Set<Class<?>> verified, AtomicLong uses)
            implements RegisteredType {
        /** So many values are all compared with what the codec reads back, which takes some milliseconds. */
        private static final int FIRST_VALUES = 1024;

        /** One in so many later values is compared, at a cost of about a percent. A prime does not follow a period of the input. */
        static final int SAMPLING_INTERVAL = 251;

        Coded(String name, Class<?> type, int id, Codec<Object> codec) {
            this(name, type, id, codec, ConcurrentHashMap.newKeySet(), new AtomicLong());
        }

        /** Counts a value, and returns whether it is among the first. */
        boolean takeFirst() {
            return uses.get() < FIRST_VALUES && uses.incrementAndGet() <= FIRST_VALUES;
        }

        /** Returns the number of values after which a new writer takes its first sample. It varies, since a writer may see few. */
        int firstSample() {
            return 1 + (int) (uses.incrementAndGet() % SAMPLING_INTERVAL);
        }

        /** Copies a value, and checks the first copies. */
        Object copy(Object value) {
            var copy = codec.copy(value);
            if (takeFirst()) {
                requireEquivalent(value, copy, "a copy");
            }
            return copy;
        }

        /** Checks that a value comes back equal from its bytes. */
        void readBack(Object value, BytesIn written, String where) {
            Object restored;
            try {
                restored = CodecRoundTrip.read(codec, written);
            } catch (RuntimeException e) {
                throw new UnserializableType(
                        type,
                        where + ": " + codec.getClass().getName() + " cannot read what it has written: "
                                + e.getMessage(),
                        e);
            }
            requireEquivalent(value, restored, where);
        }

        private void requireEquivalent(Object value, Object restored, String where) {
            if (!codec.isEquivalent(value, restored)) {
                var difference = FieldComparison.between(value, restored).orElse("a " + type.getName());
                throw new UnserializableType(
                        type,
                        where + ": " + FieldComparison.describe(codec, difference)
                                + ". For a class of a library, override Codec.isEquivalent");
            }
        }

        boolean coversSubclasses() {
            return Modifier.isAbstract(type.getModifiers()) || codec.handlesSubclasses();
        }

        /**
         * Checks, for the first value of each subclass, that the codec restores that subclass. Otherwise a snapshot
         * would be committed from which the job cannot resume. No program can depend on a non-public class of a library
         * that it knows by a public supertype, so such a class may be restored as another.
         */
        void verify(Object value, String where) {
            var subclass = value.getClass();
            if (subclass == type || verified.contains(subclass)) {
                return;
            }
            Object copy;
            try {
                copy = CodecRoundTrip.of(codec, value);
            } catch (CodecException e) {
                throw new IllegalArgumentException(
                        where + ": the codec of " + type.getName() + " cannot restore a " + subclass.getName() + " ("
                                + e.getMessage() + "); extend it, or register a codec for the subclass",
                        e);
            }
            var restored = copy.getClass();
            boolean isVisible = Modifier.isPublic(subclass.getModifiers()) || !Modifier.isPublic(type.getModifiers());
            if (isVisible && !subclass.isAssignableFrom(restored)) {
                throw new IllegalArgumentException(where + ": the codec of " + type.getName() + " restores a "
                        + subclass.getName() + " as a " + restored.getName()
                        + "; make it restore the same class, or register a codec for the subclass");
            }
            requireEquivalent(value, copy, where);
            verified.add(subclass);
        }
    }

    /** Returns the exception for a class whose module denies reflection. */
    static IllegalArgumentException notAccessible(Class<?> type) {
        return new IllegalArgumentException(type.getName() + " is not accessible by reflection; open its package"
                + " to dev.gyre.stream in module-info.java, or register a codec for it");
    }

    /** Unwraps the exception that the user's code threw. */
    static Throwable cause(InvocationTargetException e) {
        var cause = e.getCause();
        return cause == null ? e : cause;
    }
}
