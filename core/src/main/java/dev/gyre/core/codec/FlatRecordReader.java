package dev.gyre.core.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for parsing a {@link FlatRecord} from a message body. Its methods return null or -1 to fall back to
 * Jackson.
 */
final class FlatRecordReader {
    /** The most digits that are certain to fit into a {@code long}. */
    private static final int MAX_LONG_DIGITS = 18;

    private static final int MAX_INT_DIGITS = 9;
    private static final int BASE64_UNIT = 4;

    private static final byte[] TRUE = "true".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FALSE = "false".getBytes(StandardCharsets.US_ASCII);

    private final byte[] json;
    private final int to;
    private int at;

    private FlatRecordReader(byte[] json, int from, int to) {
        this.json = json;
        this.at = from;
        this.to = to;
    }

    /** Returns the parsed record, or null if the body must be parsed by Jackson. */
    static @Nullable Object read(FlatRecord flat, byte[] json, int from, int length) {
        try {
            var reader = new FlatRecordReader(json, from, from + length);
            var record = reader.read(flat);
            return reader.at == reader.to ? record : null;
        } catch (ReflectiveOperationException e) {
            return null; // the constructor rejected the values, which Jackson will report
        }
    }

    /** Returns the value of a document that is one scalar, or null if it must be parsed by Jackson. */
    static @Nullable Object scalar(FlatRecord.Kind kind, byte[] json) {
        var reader = new FlatRecordReader(json, 0, json.length);
        var value = reader.value(kind);
        return reader.at == reader.to ? value : null;
    }

    private @Nullable Object read(FlatRecord flat) throws ReflectiveOperationException {
        var values = new Object[flat.size()];
        int missing = values.length;
        if (!skip('{')) {
            return null;
        }
        do {
            int keyFrom = at + 1;
            int keyTo = closingQuote();
            if (keyTo < 0 || !skip(':')) {
                return null;
            }
            int component = indexOf(flat, keyFrom, keyTo);
            if (component < 0) {
                if (!skipPlainValue()) {
                    return null;
                }
                continue;
            }
            var value = value(flat, component);
            if (value == null || values[component] != null) {
                return null;
            }
            values[component] = value;
            missing--;
        } while (skip(','));
        return skip('}') && missing == 0 ? flat.create(values) : null;
    }

    private int indexOf(FlatRecord flat, int from, int end) {
        for (int i = 0; i < flat.size(); i++) {
            var name = flat.name(i);
            if (name.length == end - from && matches(name, from)) {
                return i;
            }
        }
        return -1;
    }

    private boolean matches(byte[] name, int from) {
        for (int i = 0; i < name.length; i++) {
            if (json[from + i] != name[i]) {
                return false;
            }
        }
        return true;
    }

    private @Nullable Object value(FlatRecord flat, int component) throws ReflectiveOperationException {
        var kind = flat.kind(component);
        return kind == FlatRecord.Kind.RECORD ? read(flat.nested(component)) : value(kind);
    }

    private @Nullable Object value(FlatRecord.Kind kind) {
        return switch (kind) {
            case STRING -> string();
            case LONG -> number(MAX_LONG_DIGITS);
            case INT -> {
                var value = number(MAX_INT_DIGITS);
                yield value == null ? null : (Object) value.intValue();
            }
            case OPTIONAL_LONG -> {
                var value = number(MAX_LONG_DIGITS);
                yield value == null ? null : OptionalLong.of(value);
            }
            case BOOLEAN -> bool();
            case BYTES -> bytes();
            case RECORD -> null;
            case TREE -> tree();
        };
    }

    private @Nullable JsonNode tree() {
        if (at < to && json[at] == '"') {
            var text = string();
            return text == null ? null : TextNode.valueOf(text);
        }
        var number = number(MAX_LONG_DIGITS);
        if (number == null) {
            return null;
        }
        return number == number.intValue() ? IntNode.valueOf(number.intValue()) : LongNode.valueOf(number);
    }

    private @Nullable String string() {
        int from = at + 1;
        int end = closingQuote();
        return end < 0 ? null : new String(json, from, end - from, StandardCharsets.ISO_8859_1);
    }

    private byte @Nullable [] bytes() {
        int from = at + 1;
        int end = closingQuote();
        if (end < 0 || (end - from) % BASE64_UNIT != 0) { // Jackson requires the padding
            return null;
        }
        try {
            return Base64.getDecoder().decode(Arrays.copyOfRange(json, from, end));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Skips an ASCII string without escapes and returns the index of its closing quote, or -1 for any other input. */
    private int closingQuote() {
        if (at >= to || json[at] != '"') {
            return -1;
        }
        int end = PlainText.end(json, at + 1, to);
        if (end == to || json[end] != '"') {
            return -1;
        }
        at = end + 1;
        return end;
    }

    private @Nullable Long number(int maxDigits) {
        boolean isNegative = at < to && json[at] == '-';
        int from = isNegative ? at + 1 : at;
        int i = from;
        long value = 0;
        while (i < to && json[i] >= '0' && json[i] <= '9') {
            value = value * 10 + (json[i++] - '0');
        }
        int digits = i - from;
        if (digits == 0 || digits > maxDigits || !isEndOfValue(i) || (digits > 1 && json[from] == '0')) {
            return null;
        }
        at = i;
        return isNegative ? -value : value;
    }

    private @Nullable Boolean bool() {
        if (skipWord(TRUE)) {
            return true;
        }
        return skipWord(FALSE) ? false : null;
    }

    private boolean skipWord(byte[] word) {
        int end = at + word.length;
        if (end > to || !matches(word, at) || !isEndOfValue(end)) {
            return false;
        }
        at = end;
        return true;
    }

    private boolean isEndOfValue(int index) {
        return index == to || json[index] == ',' || json[index] == '}';
    }

    private boolean skipPlainValue() {
        return (at < to && json[at] == '"') ? closingQuote() >= 0 : number(MAX_LONG_DIGITS) != null;
    }

    private boolean skip(char wanted) {
        if (at < to && json[at] == wanted) {
            at++;
            return true;
        }
        return false;
    }
}
