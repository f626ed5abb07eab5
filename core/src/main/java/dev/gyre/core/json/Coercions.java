package dev.gyre.core.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.gyre.core.codec.Json;
import dev.gyre.core.types.ClassCache;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The scalars that Jackson accepts for a type although it changes them. Only a program with other types can have stored one. */
final class Coercions {
    private static final Set<Class<?>> INTEGERS = Set.of(Short.class, Integer.class, Long.class, BigInteger.class);
    private static final Pattern PADDED_INTEGER = Pattern.compile("\\+\\d+|-?0\\d+|-0");

    private static final ClassCache<Boolean> HAS_ONLY_NAMES = new ClassCache<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Arrays.stream(type.getDeclaredMethods()).noneMatch(it -> it.isAnnotationPresent(JsonCreator.class))
                    && Arrays.stream(type.getEnumConstants())
                            .allMatch(constant ->
                                    Json.MAPPER.valueToTree(constant).isTextual());
        }
    };

    private Coercions() {}

    /** Describes the change of the parser's current token, if it is a number that the type does not keep. */
    static Optional<String> ofValue(JsonParser in, Class<?> type) throws IOException {
        return in.currentToken().isNumeric() && !keeps(in, type)
                ? Optional.of(
                        "the number " + Trail.abridge(in.getText()) + ", which a " + type.getName() + " cannot hold")
                : Optional.empty();
    }

    /** Describes the change of a map's key, if it is a text that the type reads as a number with another text. */
    static Optional<String> ofKey(String text, Class<?> type) {
        return INTEGERS.contains(type) && PADDED_INTEGER.matcher(text).matches()
                ? Optional.of("the key \"" + Trail.abridge(text) + "\", which a " + type.getName() + " cannot hold")
                : Optional.empty();
    }

    private static boolean keeps(JsonParser in, Class<?> type) throws IOException {
        if (type == double.class || type == Double.class) {
            double read = Double.parseDouble(in.getText());
            return isSame(in.getText(), Double.toString(read), read);
        }
        if (type == float.class || type == Float.class) {
            float read = Float.parseFloat(in.getText());
            return isSame(in.getText(), Float.toString(read), read);
        }
        if ((type == byte.class || type == Byte.class) && in.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            return in.getBigIntegerValue().bitLength() < Byte.SIZE;
        }
        return !type.isEnum() || !HAS_ONLY_NAMES.get(type);
    }

    /** A writer may give more digits than the shortest text has, as long as they are those of the binary value. */
    private static boolean isSame(String stored, String shortest, double read) {
        if (stored.equals(shortest) || !Double.isFinite(read)) {
            return stored.equals(shortest);
        }
        var decimal = new BigDecimal(stored);
        return decimal.compareTo(new BigDecimal(shortest)) == 0
                || decimal.compareTo(new BigDecimal(read).round(new MathContext(decimal.precision()))) == 0;
    }
}
