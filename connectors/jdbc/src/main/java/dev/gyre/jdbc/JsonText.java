package dev.gyre.jdbc;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import dev.gyre.core.codec.Utf8;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Timestamp;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAmount;

/** Writes {@linkplain ColumnValues#of normalized} values as JSON. Times become text, and bytes Base64. */
final class JsonText {
    private static final ObjectWriter WRITER = new ObjectMapper()
            .registerModule(new SimpleModule()
                    .addSerializer(Temporal.class, ToStringSerializer.instance)
                    .addSerializer(TemporalAmount.class, ToStringSerializer.instance)
                    .addSerializer(Timestamp.class, ToStringSerializer.instance))
            .writer();

    private JsonText() {}

    /** Returns the JSON of a value, or of a list or a map of values. */
    static String of(Object value) {
        return write(WRITER, value);
    }

    /** Returns the same JSON as {@link #of}, with all characters outside ASCII escaped. */
    static String asciiOf(Object value) {
        return write(WRITER.with(JsonWriteFeature.ESCAPE_NON_ASCII), value);
    }

    private static String write(ObjectWriter writer, Object value) {
        try {
            return Utf8.encodableJson(writer.writeValueAsString(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
