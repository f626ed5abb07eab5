package dev.gyre.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.formats.FlatRecord.Field;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for writing a {@link FlatRecord} as a line of UTF-8. It gives up at a string that needs an escape, and at a
 * number that is not finite. Not thread-safe.
 */
final class FlatJsonWriter {
    /** A longer string would leave a large buffer behind. */
    private static final int MAX_STRING_CHARS = 1 << 15;

    private static final int MAX_LONG_BYTES = "-9223372036854775808".length();
    private static final byte[] END = "}\n".getBytes(UTF_8);
    private static final byte[] QUOTE = "\"".getBytes(UTF_8);
    private static final Object[] NO_ARGUMENTS = {};

    private final Field[] fields;
    /** For each field, the text from the end of the previous value to the start of its own. */
    private final byte[][] prefixes;

    private byte[] bytes = new byte[0];
    private int size;

    FlatJsonWriter(FlatRecord<?> type) {
        fields = type.fields().toArray(Field[]::new);
        prefixes = new byte[fields.length][];
        for (int i = 0; i < fields.length; i++) {
            prefixes[i] = ((i == 0 ? "{\"" : ",\"") + fields[i].name() + "\":").getBytes(UTF_8);
        }
    }

    /** Returns the line with its terminator, or null if Jackson must write the record. */
    byte @Nullable [] write(Object record) {
        size = 0;
        try {
            for (int i = 0; i < fields.length; i++) {
                append(prefixes[i]);
                var value = fields[i].accessor().invoke(record, NO_ARGUMENTS);
                if (!writeValue(value instanceof Optional<?> optional ? optional.orElse(null) : value)) {
                    return null;
                }
            }
        } catch (ReflectiveOperationException e) {
            return null; // an accessor that throws: Jackson calls it again, and reports the failure
        }
        append(END);
        return Arrays.copyOf(bytes, size);
    }

    private boolean writeValue(@Nullable Object value) {
        if (value instanceof String text) {
            return writeString(text);
        } else if (value instanceof Long || value instanceof Integer) {
            writeLong(((Number) value).longValue());
            return true;
        } else if (value == null || value instanceof Boolean || value instanceof Double) {
            append(String.valueOf(value).getBytes(UTF_8));
            return !(value instanceof Double number) || Double.isFinite(number);
        }
        return writeString(value instanceof Enum<?> constant ? constant.name() : value.toString());
    }

    private boolean writeString(String text) {
        if (text.length() > MAX_STRING_CHARS) {
            return false;
        }
        var encoded = text.getBytes(UTF_8);
        for (byte b : encoded) {
            if (b == '"' || b == '\\' || (b >= 0 && b < ' ')) {
                return false;
            }
        }
        append(QUOTE);
        append(encoded);
        append(QUOTE);
        return true;
    }

    /** Writes the digits from right to left. They are taken from the negative number, which cannot overflow. */
    private void writeLong(long number) {
        reserve(MAX_LONG_BYTES);
        int end = size + MAX_LONG_BYTES;
        int from = end;
        long rest = number < 0 ? number : -number;
        do {
            bytes[--from] = (byte) ('0' - rest % 10);
            rest /= 10;
        } while (rest != 0);
        if (number < 0) {
            bytes[--from] = '-';
        }
        System.arraycopy(bytes, from, bytes, size, end - from);
        size += end - from;
    }

    private void append(byte[] more) {
        reserve(more.length);
        System.arraycopy(more, 0, bytes, size, more.length);
        size += more.length;
    }

    private void reserve(int count) {
        if (bytes.length - size < count) {
            bytes = Arrays.copyOf(bytes, 2 * (size + count));
        }
    }
}
