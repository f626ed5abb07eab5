package dev.gyre.stream.codec;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the comparator of a sorted collection. A comparator is code, so only a reference to it is stored: it
 * is one of the JDK's constants, has been registered under a name, or is a value of a registered type, such as an enum.
 * The reverse of each of these is supported too.
 */
final class Comparators {
    /** The index of each is stored in snapshots, so add new ones at the end only. */
    private static final List<Comparator<?>> CONSTANTS = List.of(
            Comparator.<String>naturalOrder(), Comparator.<String>reverseOrder(), String.CASE_INSENSITIVE_ORDER);

    // The kinds of references, which are stored in snapshots.
    private static final int NONE = 0;
    private static final int CONSTANT = 1;
    private static final int NAMED = 2;
    private static final int VALUE = 3;
    private static final int REVERSED = 4;

    private Comparators() {}

    /** Writes a comparator, which may be null, and returns whether it is supported. */
    static boolean write(@Nullable Comparator<?> comparator, Types types, ValueWriter values) {
        if (comparator == null) {
            values.bytes().writeByte(NONE);
            return true;
        }
        if (writeDirect(comparator, types, values)) {
            return true;
        }
        values.bytes().writeByte(REVERSED);
        return writeDirect(Collections.reverseOrder(comparator), types, values); // unwraps a reversed comparator
    }

    private static boolean writeDirect(Comparator<?> comparator, Types types, ValueWriter values) {
        var out = values.bytes();
        int constant = CONSTANTS.indexOf(comparator);
        if (constant >= 0) {
            out.writeByte(CONSTANT);
            out.writeVarint(constant);
            return true;
        }
        for (var named : types.comparators().entrySet()) {
            if (named.getValue().equals(comparator)) {
                out.writeByte(NAMED);
                out.writeString(named.getKey());
                return true;
            }
        }
        if (types.form(comparator.getClass()) == null) {
            return false;
        }
        out.writeByte(VALUE);
        values.write(comparator);
        return true;
    }

    static @Nullable Comparator<?> read(Types types, ValueReader values) {
        var in = values.bytes();
        int kind = in.readVarint(NONE, REVERSED, "a kind of comparator");
        return switch (kind) {
            case NONE -> null;
            case REVERSED ->
                Collections.reverseOrder(
                        readDirect(in.readVarint(CONSTANT, VALUE, "a kind of comparator"), types, values));
            default -> readDirect(kind, types, values);
        };
    }

    private static Comparator<?> readDirect(int kind, Types types, ValueReader values) {
        var in = values.bytes();
        int at = in.offset();
        if (kind == CONSTANT) {
            return CONSTANTS.get(in.readVarint(0, CONSTANTS.size() - 1, "a comparator"));
        }
        if (kind == NAMED) {
            var name = in.readString();
            var named = types.comparators().get(name);
            if (named == null) {
                throw in.malformed(
                        at,
                        "a collection is sorted by the comparator \"" + name + "\", which this job has not registered;"
                                + " register it with flow.comparator(\"" + name + "\", comparator)");
            }
            return named;
        }
        if (values.read() instanceof Comparator<?> value) {
            return value;
        }
        throw in.malformed(at, "the comparator of a collection does not implement Comparator");
    }
}
