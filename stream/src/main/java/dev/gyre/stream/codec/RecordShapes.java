package dev.gyre.stream.codec;

import java.util.OptionalInt;

/** Internal. Describes registered records. */
public final class RecordShapes {
    private RecordShapes() {}

    /** Returns the number of components of the record that is registered as {@code name}, if there is one. */
    public static OptionalInt componentCount(Types types, String name) {
        return types.named(name).map(RegisteredType::type).filter(Class::isRecord).stream()
                .mapToInt(record -> record.getRecordComponents().length)
                .findFirst();
    }
}
