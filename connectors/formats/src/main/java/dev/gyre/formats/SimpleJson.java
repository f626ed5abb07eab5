package dev.gyre.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.core.codec.SimpleRecord;
import dev.gyre.core.codec.SimpleRecord.Field;
import dev.gyre.core.codec.SimpleRecord.Kind;
import dev.gyre.core.codec.SimpleRecordReader;
import dev.gyre.core.codec.SimpleRecordWriter;
import dev.gyre.core.types.Presence;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The fast path for the lines of a {@link SimpleRecord}, which has the same results as {@link StrictJson}. Thread-safe. */
final class SimpleJson<T> {
    /** Jackson limits the length of strings, but far above this. */
    private static final int MAX_LINE_BYTES = 1 << 20;

    /** Deeper nesting of records is rare, and a record may contain its own type. */
    private static final int MAX_DEPTH = 8;

    private final Class<T> type;
    private final SimpleRecord simple;

    private SimpleJson(Class<T> type, SimpleRecord simple) {
        this.type = type;
        this.simple = simple;
    }

    /** Returns the fast path of {@code type}, or nothing if only Jackson can convert it. */
    static <T> Optional<SimpleJson<T>> of(Class<T> type) {
        return describe(type, 0).map(simple -> new SimpleJson<>(type, simple));
    }

    private static Optional<SimpleRecord> describe(Class<?> type, int depth) {
        return type.isRecord() && RecordType.shapeOf(type).size() > 0 && depth < MAX_DEPTH
                ? SimpleRecord.of(RecordType.shapeOf(type), component -> {
                    var declared = component.getGenericType();
                    var content =
                            declared instanceof ParameterizedType generic && generic.getRawType() == Optional.class
                                    ? generic.getActualTypeArguments()[0]
                                    : declared;
                    return field(content, Presence.of(component), depth);
                })
                : Optional.empty();
    }

    private static Optional<Field> field(Type type, Presence presence, int depth) {
        if (type instanceof Class<?> simple) {
            return simple.isRecord()
                    ? describe(simple, depth + 1).map(nested -> new Field(Kind.RECORD, presence, null, nested, null))
                    : scalar(simple, presence);
        }
        if (type instanceof ParameterizedType generic) {
            var arguments = generic.getActualTypeArguments();
            boolean isMap = generic.getRawType() == Map.class && arguments[0] == String.class;
            if (isMap || generic.getRawType() == List.class) {
                return field(arguments[arguments.length - 1], Presence.REQUIRED, depth)
                        .map(element -> new Field(isMap ? Kind.MAP : Kind.LIST, presence, null, null, element));
            }
        }
        return Optional.empty();
    }

    private static Optional<Field> scalar(Class<?> type, Presence presence) {
        if (type == BigDecimal.class) {
            return Optional.of(new Field(Kind.DECIMAL, presence));
        }
        if (type == double.class || type == Double.class) {
            return Optional.of(new Field(Kind.DOUBLE, presence));
        }
        if (type == Instant.class || type == LocalDate.class) {
            return Optional.of(new Field(Kind.PARSED, presence, timeParser(type), null, null));
        }
        if (type.isEnum() && !SimpleRecord.isCustomized(type)) {
            return Optional.of(new Field(Kind.PARSED, presence, constantParser(type), null, null));
        }
        return Kind.ofScalar(type).map(kind -> new Field(kind, presence));
    }

    private static Function<String, @Nullable Object> constantParser(Class<?> type) {
        var constants = new HashMap<String, Object>();
        for (var constant : type.getEnumConstants()) {
            constants.put(((Enum<?>) constant).name(), constant);
        }
        return constants::get;
    }

    private static Function<String, @Nullable Object> timeParser(Class<?> type) {
        var syntax = new TimeSyntax(type, Optional.empty(), Optional.empty(), "", "");
        return text -> {
            try {
                return syntax.parse(text);
            } catch (MalformedRecordException e) {
                return null; // Jackson fails likewise, and names the field
            }
        };
    }

    /** Returns the record in a line, or null if Jackson must read the line. */
    @Nullable T read(String line) {
        var json = line.getBytes(UTF_8);
        // A surrogate without its partner has become a question mark.
        return line.equals(new String(json, UTF_8)) ? read(json, 0, json.length) : null;
    }

    /** Returns the record in a line of UTF-8, or null if Jackson must read the line. */
    @Nullable T read(byte[] json, int offset, int length) {
        return length > MAX_LINE_BYTES ? null : type.cast(SimpleRecordReader.read(simple, json, offset, length));
    }

    /** Returns a record as a line with its terminator, or null if Jackson must write the record. */
    byte @Nullable [] write(Object record) {
        return type.isInstance(record) ? SimpleRecordWriter.line(simple, record) : null;
    }
}
