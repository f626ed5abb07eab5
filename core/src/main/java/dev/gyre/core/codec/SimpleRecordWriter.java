package dev.gyre.core.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.gyre.core.types.Presence;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The fast path for writing a {@link SimpleRecord}, as a message or on its own. Not thread-safe. */
public final class SimpleRecordWriter {
    private static final byte[] SRC = ascii("{\"src\":\"");
    private static final byte[] DEST = ascii("\",\"dest\":\"");
    private static final byte[] TYPE = ascii("\",\"body\":{\"type\":\"");
    private static final byte[] BODY = ascii("{\"type\":\"");
    private static final byte[] MSG_ID = ascii("\"msg_id\":");
    private static final byte[] IN_REPLY_TO = ascii("\"in_reply_to\":");
    private static final byte[] TRUE = ascii("true");
    private static final byte[] FALSE = ascii("false");
    private static final byte[] NULL = ascii("null");
    private static final byte[] END = ascii("}}\n");

    private static final int MAX_EXPECTED_BYTES = 1 << 30;

    /** The initial room for a line. Growing and trimming it is cheaper than a pass that measures nested values. */
    private static final int TYPICAL_LINE_BYTES = 256;

    /** The length up to which copying a string by characters is faster than in bulk. */
    private static final int SHORT_TEXT_CHARS = 16;

    /** Enough for a time or a fraction. */
    private static final int OTHER_VALUE_BYTES = 32;

    private final LineWriteBuffer out;

    /** Jackson escapes surrogates when it writes bytes, as for a message, but not when it writes a string, as for a line. */
    private final boolean escapesSurrogates;

    SimpleRecordWriter(LineWriteBuffer out) {
        this(out, true);
    }

    private SimpleRecordWriter(LineWriteBuffer out, boolean escapesSurrogates) {
        this.out = out;
        this.escapesSurrogates = escapesSurrogates;
    }

    /**
     * Writes one line. Returns false if Jackson must write it instead, in which case the caller must discard the
     * partial line.
     */
    boolean write(OutgoingHeader header, PayloadType<?> type, SimpleRecord simple, Object payload) {
        out.write(SRC);
        boolean isPlain = out.writePlain(header.src());
        out.write(DEST);
        isPlain &= out.writePlain(header.dest());
        out.write(TYPE);
        isPlain &= out.writePlain(type.name());
        out.write('"');
        writeId(MSG_ID, header.msgId());
        writeId(IN_REPLY_TO, header.inReplyTo());
        var values = isPlain ? valuesOf(simple, payload) : null;
        if (values == null || !writeFields(simple, values)) {
            return false;
        }
        out.write(END);
        return true;
    }

    /** Returns a record as a JSON object that begins with its type, or null if Jackson must write it instead. */
    static byte @Nullable [] body(PayloadType<?> type, SimpleRecord simple, Object record) {
        var values = valuesOf(simple, record);
        if (values == null) {
            return null;
        }
        long size = expectedSize(simple, values) + BODY.length + type.name().length() + "\"}".length();
        var out = new LineWriteBuffer((int) Math.min(size, MAX_EXPECTED_BYTES));
        out.write(BODY);
        boolean isPlain = out.writePlain(type.name());
        out.write('"');
        if (!isPlain || !new SimpleRecordWriter(out).writeFields(simple, values)) {
            return null;
        }
        out.write('}');
        return out.finish();
    }

    /** Returns a record as a line with its terminator, or null if Jackson must write it instead. */
    public static byte @Nullable [] line(SimpleRecord simple, Object record) {
        var values = valuesOf(simple, record);
        if (values == null) {
            return null;
        }
        var out = new LineWriteBuffer(TYPICAL_LINE_BYTES);
        boolean isWritten = new SimpleRecordWriter(out, false).writeObject(simple, values);
        out.write('\n');
        return isWritten ? out.finish() : null;
    }

    /** Returns a scalar as a JSON document, or null if Jackson must write it instead. */
    static byte @Nullable [] scalar(SimpleRecord.Kind kind, @Nullable Object value) {
        boolean isOfKind = switch (kind) {
            case STRING -> value instanceof String;
            case LONG -> value instanceof Long;
            case INT -> value instanceof Integer;
            case BOOLEAN -> value instanceof Boolean;
            default -> false;
        };
        if (!isOfKind) {
            return null;
        }
        var out = new LineWriteBuffer((int) Math.min(expectedSize(value), MAX_EXPECTED_BYTES));
        return new SimpleRecordWriter(out).writeValue(value) ? out.finish() : null;
    }

    private static @Nullable Object @Nullable [] valuesOf(SimpleRecord simple, Object record) {
        try {
            return simple.values(record);
        } catch (IllegalArgumentException e) {
            return null; // an accessor that throws: Jackson reports that
        }
    }

    /** Returns the length of some fields, each with a comma before it. */
    private static long expectedSize(SimpleRecord simple, @Nullable Object[] values) {
        long size = 0;
        for (int i = 0; i < values.length; i++) {
            size += ",\"\":".length() + simple.name(i).length;
            size += values[i] instanceof Object[] parts
                    ? expectedSize(simple.nested(i), parts) + 1
                    : expectedSize(values[i]);
        }
        return size;
    }

    /** Returns the length of a value as JSON. It is exact for the common kinds, which saves a copy of the result. */
    private static long expectedSize(@Nullable Object value) {
        if (value instanceof String text) {
            return text.length() + 2L;
        }
        if (value instanceof Long || value instanceof Integer) {
            return LineWriteBuffer.decimalLength(((Number) value).longValue());
        }
        if (value instanceof Boolean bool) {
            return (bool ? TRUE : FALSE).length;
        }
        if (value instanceof OptionalLong number) {
            return LineWriteBuffer.decimalLength(number.orElse(0));
        }
        return value instanceof byte[] bytes ? 4 * Math.ceilDiv(bytes.length, 3L) + 2 : OTHER_VALUE_BYTES;
    }

    /** Writes further fields of an object that has some already. */
    private boolean writeFields(SimpleRecord simple, @Nullable Object[] values) {
        return writeFields(simple, values, ',');
    }

    private boolean writeFields(SimpleRecord simple, @Nullable Object[] values, char beforeFirst) {
        for (int i = 0; i < values.length; i++) {
            out.write(i == 0 ? beforeFirst : ',');
            out.write(simple.key(i));
            if (!writeField(simple.field(i), values[i])) {
                return false;
            }
        }
        return true;
    }

    private boolean writeField(SimpleRecord.Field field, @Nullable Object value) {
        if (value == null) {
            out.write(NULL);
            return field.presence() != Presence.REQUIRED;
        }
        if (field.kind() == SimpleRecord.Kind.PARSED) {
            return writeText(value instanceof Enum<?> constant ? constant.name() : value.toString());
        }
        var element = field.element();
        if (element != null) {
            // A collection class of the application may have annotations for Jackson.
            return value.getClass().getClassLoader() == null
                    && (field.kind() == SimpleRecord.Kind.LIST
                            ? writeList(element, (List<?>) value)
                            : writeMap(element, (Map<?, ?>) value));
        }
        return field.nested() == null ? writeValue(value) : writeObject(field.nested(), (Object[]) value);
    }

    private boolean writeList(SimpleRecord.Field element, List<?> list) {
        out.write('[');
        int start = out.size();
        for (var value : list) {
            if (out.size() > start) {
                out.write(',');
            }
            if (!writeElement(element, value)) {
                return false;
            }
        }
        out.write(']');
        return true;
    }

    private boolean writeMap(SimpleRecord.Field element, Map<?, ?> map) {
        out.write('{');
        int start = out.size();
        for (var entry : map.entrySet()) {
            if (out.size() > start) {
                out.write(',');
            }
            boolean hasKey = entry.getKey() instanceof String key && writeText(key);
            out.write(':');
            if (!hasKey || !writeElement(element, entry.getValue())) {
                return false;
            }
        }
        out.write('}');
        return true;
    }

    private boolean writeElement(SimpleRecord.Field element, @Nullable Object value) {
        var nested = element.nested();
        return writeField(element, nested == null || value == null ? value : valuesOf(nested, value));
    }

    private boolean writeObject(SimpleRecord simple, @Nullable Object[] values) {
        boolean isWritten = values.length > 0 && writeFields(simple, values, '{');
        out.write('}');
        return isWritten;
    }

    private void writeId(byte[] key, OptionalLong id) {
        if (id.isPresent()) {
            out.write(',');
            out.write(key);
            out.writeDecimal(id.getAsLong());
        }
    }

    private boolean writeValue(@Nullable Object value) {
        // A pattern switch would be linked at run time, which delays the first message of a process.
        if (value instanceof String text) {
            return writeText(text);
        } else if (value instanceof Double fraction) {
            out.write(ascii(fraction.toString()));
            return Double.isFinite(fraction);
        } else if (value instanceof Long || value instanceof Integer) {
            return writeNumber(((Number) value).longValue());
        } else if (value instanceof OptionalLong number) {
            return number.isPresent() && writeNumber(number.getAsLong());
        } else if (value instanceof Boolean bool) {
            out.write(bool ? TRUE : FALSE);
            return true;
        } else if (value instanceof byte[] bytes) {
            out.write('"');
            out.write(Base64.getEncoder().encode(bytes));
            out.write('"');
            return true;
        } else if (value instanceof BigDecimal decimal) {
            out.write(ascii(decimal.toString()));
            return true;
        } else if (value instanceof TextNode text) {
            return writeText(text.textValue());
        }
        return (value instanceof IntNode || value instanceof LongNode) && writeNumber(((JsonNode) value).longValue());
    }

    private boolean writeText(String text) {
        out.write('"');
        boolean isWritten =
                (text.length() <= SHORT_TEXT_CHARS ? writeShort(text) : out.writePlain(text)) || writeUnescaped(text);
        out.write('"');
        return isWritten;
    }

    /** Has the effect of {@link LineWriteBuffer#writePlain}. */
    private boolean writeShort(String text) {
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next < ' ' || next > Byte.MAX_VALUE || next == '"' || next == '\\') {
                out.truncate(out.size() - i);
                return false;
            }
            out.write(next);
        }
        return true;
    }

    /** Writes text beyond ASCII, unless it needs an escape. */
    private boolean writeUnescaped(String text) {
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next < ' ' || next == '"' || next == '\\') {
                return false;
            }
            if (Character.isSurrogate(next)) {
                if (escapesSurrogates || Character.isBmpCodePoint(text.codePointAt(i))) {
                    return false; // UTF-8 has no form for a surrogate without its partner
                }
                i++;
            }
        }
        out.write(text.getBytes(StandardCharsets.UTF_8));
        return true;
    }

    private boolean writeNumber(long number) {
        out.writeDecimal(number);
        return true;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
