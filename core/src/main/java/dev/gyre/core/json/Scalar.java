package dev.gyre.core.json;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A class of the JDK without parts, and its binary encoding. The table of them is a stored format. */
record Scalar(Class<?> type, Writing<Object> writing, Reading<?> reading) {
    interface Writing<T> {
        /** Writes a value, and returns its hash. */
        long write(BlockOutput out, T value);
    }

    interface Reading<T> {
        T read(BlockInput in) throws IOException;
    }

    private static final Map<String, Scalar> BY_NAME = new LinkedHashMap<>();

    static {
        add(String.class, BlockOutput::writeText, BlockInput::readText);
        add(Long.class, BlockOutput::writeSigned, BlockInput::readSigned);
        add(Integer.class, (out, value) -> out.writeSigned(value.longValue()), in -> (int) in.readSigned());
        number(Boolean.class, value -> value ? 1 : 0, bits -> bits != 0);
        number(Byte.class, Byte::longValue, bits -> (byte) bits);
        number(Short.class, Short::longValue, bits -> (short) bits);
        number(Character.class, Character::charValue, bits -> (char) bits);
        number(Float.class, Float::floatToIntBits, bits -> Float.intBitsToFloat((int) bits));
        number(Double.class, Double::doubleToLongBits, Double::longBitsToDouble);
        number(AtomicLong.class, AtomicLong::get, AtomicLong::new);
        number(AtomicInteger.class, AtomicInteger::get, bits -> new AtomicInteger((int) bits));
        number(AtomicBoolean.class, value -> value.get() ? 1 : 0, bits -> new AtomicBoolean(bits != 0));
        number(LocalDate.class, LocalDate::toEpochDay, LocalDate::ofEpochDay);
        number(LocalTime.class, LocalTime::toNanoOfDay, LocalTime::ofNanoOfDay);
        pair(UUID.class, UUID::getMostSignificantBits, UUID::getLeastSignificantBits, UUID::new);
        pair(Instant.class, Instant::getEpochSecond, Instant::getNano, Instant::ofEpochSecond);
        pair(Duration.class, Duration::toSeconds, Duration::toNanosPart, Duration::ofSeconds);
        text(LocalDateTime.class, LocalDateTime::parse);
        text(OffsetDateTime.class, OffsetDateTime::parse);
        text(ZonedDateTime.class, ZonedDateTime::parse);
        text(StringBuilder.class, StringBuilder::new);
        bytes(byte[].class, bytes -> bytes, bytes -> bytes);
        bytes(BitSet.class, BitSet::toByteArray, BitSet::valueOf);
        bytes(BigInteger.class, BigInteger::toByteArray, BigInteger::new);
        add(
                BigDecimal.class,
                (out, value) ->
                        Digest.mix(out.writeBytes(value.unscaledValue().toByteArray()), out.writeSigned(value.scale())),
                in -> new BigDecimal(new BigInteger(in.readBytes()), (int) in.readSigned()));
        add(long[].class, Scalar::writeLongs, Scalar::readLongs);
        add(
                int[].class,
                (out, all) -> writeLongs(out, Arrays.stream(all).asLongStream().toArray()),
                in -> Arrays.stream(readLongs(in)).mapToInt(bits -> (int) bits).toArray());
        add(
                double[].class,
                (out, all) -> writeLongs(
                        out,
                        Arrays.stream(all).mapToLong(Double::doubleToLongBits).toArray()),
                in -> Arrays.stream(readLongs(in))
                        .mapToDouble(Double::longBitsToDouble)
                        .toArray());
    }

    @SuppressWarnings("unchecked") // a scalar is looked up by the class of its value
    private static <T> void add(Class<T> type, Writing<T> writing, Reading<T> reading) {
        BY_NAME.put(type.getName(), new Scalar(type, (Writing<Object>) writing, reading));
    }

    private static <T> void number(Class<T> type, ToLongFunction<T> to, LongFunction<T> from) {
        add(type, (out, value) -> out.writeSigned(to.applyAsLong(value)), in -> from.apply(in.readSigned()));
    }

    private static <T> void pair(
            Class<T> type, ToLongFunction<T> first, ToLongFunction<T> second, BiFunction<Long, Long, T> from) {
        add(
                type,
                (out, value) -> Digest.mix(
                        Digest.mix(0, out.writeSigned(first.applyAsLong(value))),
                        out.writeSigned(second.applyAsLong(value))),
                in -> from.apply(in.readSigned(), in.readSigned()));
    }

    private static <T> void text(Class<T> type, Function<String, T> from) {
        add(type, (out, value) -> out.writeText(value.toString()), in -> from.apply(in.readText()));
    }

    private static <T> void bytes(Class<T> type, Function<T, byte[]> to, Function<byte[], T> from) {
        add(type, (out, value) -> out.writeBytes(to.apply(value)), in -> from.apply(in.readBytes()));
    }

    private static long writeLongs(BlockOutput out, long[] all) {
        out.writeUnsigned(all.length);
        long hash = all.length;
        for (long one : all) {
            hash = Digest.mix(hash, out.writeSigned(one));
        }
        return hash;
    }

    private static long[] readLongs(BlockInput in) throws IOException {
        var all = new long[in.readCount()];
        for (int i = 0; i < all.length; i++) {
            all[i] = in.readSigned();
        }
        return all;
    }

    static @Nullable Scalar named(String className) {
        return BY_NAME.get(className);
    }
}
