package dev.gyre.formats;

import dev.gyre.formats.FlatRecord.Field;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for reading a {@link FlatRecord} from a line. It gives up at anything that is invalid or unusual, such as
 * an escape, a nested value, or a string where a number belongs. Not thread-safe.
 */
final class FlatJsonReader<T> {
    /** Follows the line in {@link #chars}. No rule accepts it, so no loop needs to check for the end. */
    private static final char END = 0;

    /** Longer lines would leave a large buffer behind, and could exceed Jackson's limit for names. */
    private static final int MAX_LINE_CHARS = 1 << 15;

    /** Any number with this many digits fits a {@code long}. */
    private static final int MAX_DIGITS = 18;

    /** Longer numbers are rare, and Jackson limits their length. */
    private static final int MAX_NUMBER_CHARS = 64;

    /** Unknown fields are compared with each other to find duplicates, which is fast only for a few. */
    private static final int MAX_UNKNOWN_FIELDS = 64;

    private final Constructor<T> constructor;
    private final Field[] fields;
    private final char[][] names;
    /** For each field that is a string in JSON, the function that returns its value, or null to give up. */
    private final TextParser[] textParsers;

    /** The values of a record in which all fields are missing. */
    private final @Nullable Object[] absent;

    private final long required;
    private final int[] unknownHashes = new int[MAX_UNKNOWN_FIELDS];
    private int unknown;

    private String line = "";
    private char[] chars = new char[0];
    private int at;

    private interface TextParser extends Function<String, @Nullable Object> {}

    FlatJsonReader(FlatRecord<T> type) {
        constructor = type.constructor();
        fields = type.fields().toArray(Field[]::new);
        names = new char[fields.length][];
        textParsers = new TextParser[fields.length];
        absent = new Object[fields.length];
        long bits = 0;
        for (int i = 0; i < fields.length; i++) {
            names[i] = fields[i].name().toCharArray();
            textParsers[i] = textParser(fields[i]);
            absent[i] = fields[i].presence() == Presence.OPTIONAL ? Optional.empty() : null;
            bits |= fields[i].presence() == Presence.REQUIRED ? 1L << i : 0;
        }
        required = bits;
    }

    private static TextParser textParser(Field field) {
        return switch (field.kind()) {
            case ENUM -> {
                var constants = new HashMap<String, Object>();
                for (var constant : field.type().getEnumConstants()) {
                    constants.put(((Enum<?>) constant).name(), constant);
                }
                yield constants::get;
            }
            case TIME -> {
                var syntax = new TimeSyntax(field.type(), Optional.empty(), Optional.empty(), "", "");
                yield text -> {
                    try {
                        return syntax.parse(text);
                    } catch (MalformedRecordException e) {
                        return null; // Jackson fails likewise, and names the field
                    }
                };
            }
            case LONG, INT, DOUBLE, BOOLEAN, STRING -> text -> text;
        };
    }

    /** Returns the record in {@code text}, or null if Jackson must read the line. */
    @Nullable T read(String text) {
        int length = text.length();
        if (length > MAX_LINE_CHARS) {
            return null;
        }
        if (length >= chars.length) {
            chars = new char[2 * length + 1];
        }
        text.getChars(0, length, chars, 0);
        chars[length] = END;
        line = text;
        at = 0;
        unknown = 0;
        var values = absent.clone();
        if (!accept('{') || !readFields(values) || !accept('}') || at != length) {
            return null;
        }
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            return null; // a constructor that validates its arguments: Jackson calls it again, and reports the failure
        }
    }

    private boolean readFields(@Nullable Object[] values) {
        long seen = 0;
        int expected = 0;
        do {
            int from = at + 1;
            if (!skipString()) {
                return false;
            }
            int to = at - 1;
            int index = indexOf(from, to, expected);
            if (!accept(':')) {
                return false;
            }
            if (index < 0) {
                if (!isFirstOccurrence(from, to) || !skipScalar()) {
                    return false;
                }
            } else {
                if ((seen & (1L << index)) != 0 || !readField(index, values)) {
                    return false;
                }
                seen |= 1L << index;
                expected = index + 1;
            }
        } while (accept(','));
        return (seen & required) == required;
    }

    /** Returns the index of the field whose name is in a range of the line, or -1. Most lines have the fields in order. */
    private int indexOf(int from, int to, int expected) {
        for (int i = expected; i < expected + names.length; i++) {
            int index = i < names.length ? i : i - names.length;
            if (names[index].length == to - from && Arrays.equals(names[index], 0, to - from, chars, from, to)) {
                return index;
            }
        }
        return -1;
    }

    /** Notes the name of an unknown field, and returns false if it may have occurred before. */
    private boolean isFirstOccurrence(int from, int to) {
        int hash = 0;
        for (int i = from; i < to; i++) {
            hash = 31 * hash + chars[i];
        }
        for (int i = 0; i < unknown; i++) {
            if (unknownHashes[i] == hash) {
                return false;
            }
        }
        unknownHashes[unknown++] = hash;
        return unknown < MAX_UNKNOWN_FIELDS;
    }

    private boolean readField(int index, @Nullable Object[] values) {
        var field = fields[index];
        if (chars[at] == 'n') {
            return field.presence() != Presence.REQUIRED && skip("null");
        }
        Object value = switch (field.kind()) {
            case LONG -> readLong();
            case INT -> readInt();
            case DOUBLE -> readDouble();
            case BOOLEAN -> skip("true") ? Boolean.TRUE : skip("false") ? Boolean.FALSE : null;
            case STRING, ENUM, TIME -> readText(textParsers[index]);
        };
        values[index] = field.presence() == Presence.OPTIONAL ? Optional.ofNullable(value) : value;
        return value != null;
    }

    private @Nullable Object readText(TextParser parser) {
        int from = at + 1;
        return skipString() ? parser.apply(line.substring(from, at - 1)) : null;
    }

    /** Reads the digits of an integer. A fraction is left unread, and is then not accepted as the end of the field. */
    private @Nullable Long readLong() {
        boolean isNegative = chars[at] == '-';
        int from = isNegative ? at + 1 : at;
        int end = from;
        long number = 0;
        for (char c = chars[end]; isDigit(c); c = chars[++end]) {
            number = 10 * number + (c - '0');
        }
        at = end;
        if (end == from || end - from > MAX_DIGITS || (chars[from] == '0' && end - from > 1)) {
            return null;
        }
        return isNegative ? -number : number;
    }

    private @Nullable Integer readInt() {
        var number = readLong();
        return number != null && number == number.intValue() ? (Integer) number.intValue() : null;
    }

    private @Nullable Double readDouble() {
        int from = at;
        var number = skipNumber() ? line.substring(from, at) : null;
        // As an integer, "-0" has no sign.
        return number == null || number.equals("-0") ? null : Double.valueOf(number);
    }

    private boolean skipScalar() {
        return chars[at] == '"' ? skipString() : skip("true") || skip("false") || skip("null") || skipNumber();
    }

    /** Skips a string that has no escapes. */
    private boolean skipString() {
        if (chars[at] != '"') {
            return false;
        }
        int end = at + 1;
        char c = chars[end];
        while (c != '"' && c != '\\' && c >= ' ') {
            c = chars[++end];
        }
        at = end + 1;
        return c == '"';
    }

    /** Skips a number by the grammar of RFC 8259, section 6. */
    private boolean skipNumber() {
        int from = at;
        skip("-");
        boolean isValid = (skip("0") || skipDigits()) && (!skip(".") || skipDigits());
        if (isValid && (skip("e") || skip("E"))) {
            at += chars[at] == '+' || chars[at] == '-' ? 1 : 0;
            isValid = skipDigits();
        }
        return isValid && at - from <= MAX_NUMBER_CHARS;
    }

    private boolean skipDigits() {
        int from = at;
        while (isDigit(chars[at])) {
            at++;
        }
        return at > from;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private boolean skip(String literal) {
        boolean isNext = line.startsWith(literal, at);
        at += isNext ? literal.length() : 0;
        return isNext;
    }

    /** Skips a punctuation mark if it is next, together with the spaces around it. */
    private boolean accept(char mark) {
        skipSpaces();
        if (chars[at] != mark) {
            return false;
        }
        at++;
        skipSpaces();
        return true;
    }

    private void skipSpaces() {
        while (chars[at] == ' ') {
            at++;
        }
    }
}
