package dev.gyre.postgres;

import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts PostgreSQL's text of values to Java's types. */
final class TextValues {
    private static final Pattern TIMESTAMP =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d(?:\\.\\d{1,9})?");
    private static final int FRACTION_START = "2026-01-02 03:04:05.".length();
    private static final int NANO_DIGITS = 9;

    /** Stands for every type of column. */
    private static final Set<String> ANY = Set.of();

    private static final Map<Class<?>, Conversion> BY_CLASS = Map.ofEntries(
            entry(String.class, ANY, text -> text),
            entry(Boolean.class, Set.of("bool"), Sql::isTrue),
            entry(Short.class, Set.of("int2"), Short::valueOf),
            entry(Integer.class, Set.of("int2", "int4"), Integer::valueOf),
            entry(Long.class, Set.of("int2", "int4", "int8", "oid"), Long::valueOf),
            entry(Float.class, Set.of("float4"), Float::valueOf),
            entry(Double.class, Set.of("int2", "int4", "float4", "float8"), Double::valueOf),
            entry(BigDecimal.class, Set.of("int2", "int4", "int8", "numeric"), BigDecimal::new),
            entry(UUID.class, Set.of("uuid"), UUID::fromString),
            entry(byte[].class, Set.of("bytea"), text -> HexFormat.of().parseHex(text, 2, text.length())),
            entry(LocalDate.class, Set.of("date"), LocalDate::parse),
            entry(LocalTime.class, Set.of("time"), LocalTime::parse),
            entry(LocalDateTime.class, Set.of("timestamp"), TextValues::timestamp),
            entry(Instant.class, Set.of("timestamptz"), text -> inUtc(text).toInstant()),
            entry(OffsetDateTime.class, Set.of("timestamptz"), TextValues::inUtc),
            entry(Duration.class, Set.of("interval"), Duration::parse));

    /**
     * The conversion to one Java type.
     *
     * @param columnTypes the internal names of the types whose values fit, or empty for all
     * @param parser throws a {@link RuntimeException} for a value that the Java type cannot hold, such as {@code infinity}
     */
    record Conversion(Set<String> columnTypes, Function<String, Object> parser) {
        boolean accepts(String columnType) {
            return columnTypes.isEmpty() || columnTypes.contains(columnType);
        }
    }

    private TextValues() {}

    private static Map.Entry<Class<?>, Conversion> entry(
            Class<?> type, Set<String> columnTypes, Function<String, Object> parser) {
        return Map.entry(type, new Conversion(columnTypes, parser));
    }

    /** Returns the conversion to a type, if that is supported. */
    static Optional<Conversion> to(Type type) {
        return switch (type) {
            case Class<?> named when named.isEnum() -> Optional.of(new Conversion(ANY, text -> constant(named, text)));
            case Class<?> named ->
                Optional.ofNullable(
                        BY_CLASS.get(MethodType.methodType(named).wrap().returnType()));
            case ParameterizedType list
            when list.getRawType() == List.class && list.getActualTypeArguments()[0] instanceof Class<?> element ->
                to(element).map(TextValues::listOf);
            default -> Optional.empty();
        };
    }

    private static Conversion listOf(Conversion element) {
        var arrays = element.columnTypes().stream().map(type -> "_" + type).collect(Collectors.toUnmodifiableSet());
        return new Conversion(
                arrays, text -> elements(text).stream().map(element.parser()).toList());
    }

    private static Object constant(Class<?> type, String text) {
        return Arrays.stream(type.getEnumConstants())
                .filter(constant -> ((Enum<?>) constant).name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(type.getSimpleName() + " has no such constant"));
    }

    /** Parses {@code 2026-01-02 03:04:05.678}. With a {@code DateTimeFormatter}, this took half the time of a load. */
    static LocalDateTime timestamp(String text) {
        if (!TIMESTAMP.matcher(text).matches()) {
            throw new IllegalArgumentException("it is not a time in the years 1 to 9999");
        }
        int nanos = 0;
        for (int at = FRACTION_START; at < FRACTION_START + NANO_DIGITS; at++) {
            nanos = 10 * nanos + (at < text.length() ? text.charAt(at) - '0' : 0);
        }
        return LocalDateTime.of(
                Integer.parseInt(text, 0, 4, 10),
                twoDigits(text, 5),
                twoDigits(text, 8),
                twoDigits(text, 11),
                twoDigits(text, 14),
                twoDigits(text, 17),
                nanos);
    }

    private static int twoDigits(String text, int at) {
        return Integer.parseInt(text, at, at + 2, 10);
    }

    private static OffsetDateTime inUtc(String text) {
        if (!text.endsWith("+00")) {
            throw new IllegalArgumentException("it is not a time in UTC");
        }
        return timestamp(text.substring(0, text.length() - "+00".length())).atOffset(ZoneOffset.UTC);
    }

    /** Splits an array such as <code>{a,"b \"c\""}</code>. */
    private static List<String> elements(String array) {
        if (!array.startsWith("{") || array.startsWith("{{")) {
            throw new IllegalArgumentException("it is not an array of one dimension that counts from 1");
        }
        var elements = new ArrayList<String>();
        for (int at = 1; at < array.length() - 1; at++) {
            boolean isQuoted = array.charAt(at) == '"';
            var element = new StringBuilder();
            for (at += isQuoted ? 1 : 0;
                    isQuoted ? array.charAt(at) != '"' : array.charAt(at) != ',' && array.charAt(at) != '}';
                    at++) {
                at += array.charAt(at) == '\\' ? 1 : 0;
                element.append(array.charAt(at));
            }
            at += isQuoted ? 1 : 0;
            if (!isQuoted && "NULL".contentEquals(element)) {
                throw new IllegalArgumentException("a list cannot contain null");
            }
            elements.add(element.toString());
        }
        return elements;
    }
}
