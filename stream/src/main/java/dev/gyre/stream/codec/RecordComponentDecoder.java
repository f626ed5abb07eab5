package dev.gyre.stream.codec;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads one component of a record and checks its type. {@link CompiledRecordCodec} looks these methods up by name. */
record RecordComponentDecoder(RegisteredRecord form, int index) {
    @Nullable Object read(ValueReader values) {
        int from = values.offset();
        var value = values.read();
        if (!form.fits(index, value)) {
            throw values.bytes()
                    .malformed(
                            from,
                            "component " + form.names().get(index) + " of "
                                    + form.type().getName() + " is declared as " + form.declared(index)
                                    + ", but was serialized as "
                                    + (value == null ? "null" : value.getClass().getTypeName())
                                    + "; the type of a component cannot be changed");
        }
        return value;
    }

    long readLong(ValueReader values) {
        return values.bytes().skip(TypeTags.LONG)
                ? values.bytes().readZigzag()
                : (long) Objects.requireNonNull(read(values));
    }

    int readInt(ValueReader values) {
        return values.bytes().skip(TypeTags.INTEGER)
                ? (int) values.bytes().readZigzag(Integer.MIN_VALUE, Integer.MAX_VALUE, "an int")
                : (int) Objects.requireNonNull(read(values));
    }

    double readDouble(ValueReader values) {
        return values.bytes().skip(TypeTags.DOUBLE)
                ? values.bytes().readDouble()
                : (double) Objects.requireNonNull(read(values));
    }

    @Nullable String readText(ValueReader values) {
        return values.bytes().skip(TypeTags.STRING) ? values.bytes().readString() : (String) read(values);
    }
}
