package dev.gyre.bench.stateful.engine;

import dev.gyre.bench.Input;
import dev.gyre.bench.stateful.engine.Meter.Mark;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The input and the function of the job with large state. The input first names each key once, in a scattered order.
 * When all of these have been processed, it names keys at random, with a uniform distribution.
 *
 * <p>For each record, the job reads the key's value, emits its {@link #checksum}, and stores the {@link #next} value.
 * The results therefore show whether every read returned the latest write.
 *
 * @param keys the number of keys
 * @param updates the number of records that follow the load
 */
public record LargeState(int keys, long updates) implements Input<Long> {
    /** The size of a value. */
    public static final int VALUE_BYTES = 1_000;

    @Override
    public long length() {
        return keys + updates;
    }

    @Override
    public void read(long position, Consumer<? super Long> out) {
        out.accept(Input.mix(index(position)));
    }

    private int index(long position) {
        return position < keys ? (int) position : Math.floorMod(Input.mix(position), keys);
    }

    @Override
    public boolean isAvailable(long position) {
        if (position < keys || Meter.hasReached(Mark.LOADED)) {
            return true;
        }
        boolean isLoaded = Meter.digest().rows() >= keys;
        if (isLoaded) {
            Meter.reach(Mark.LOADED);
        }
        return isLoaded;
    }

    /** Returns the value that follows {@code value}: a version number, and pseudo-random bytes that do not compress. */
    public static byte[] next(long key, byte @Nullable [] value) {
        return value(key, value == null ? 1 : ByteBuffer.wrap(value).getLong() + 1);
    }

    private static byte[] value(long key, long version) {
        var value = ByteBuffer.allocate(VALUE_BYTES).putLong(version);
        for (long bits = Input.mix(key + version); value.hasRemaining(); bits++) {
            value.putLong(Input.mix(bits));
        }
        return value.array();
    }

    /** Returns the checksum of a value, or 0 for a key that has none yet. */
    public static long checksum(byte @Nullable [] value) {
        if (value == null) {
            return 0;
        }
        var crc = new CRC32C();
        crc.update(value);
        return crc.getValue();
    }

    /** Computes the digest of the correct results without an engine. */
    public Digest expected() {
        Meter.reset();
        var tally = Meter.newTally();
        var versions = new int[keys];
        for (long position = 0; position < length(); position++) {
            int index = index(position);
            int version = versions[index]++;
            tally.add(checksum(version == 0 ? null : value(Input.mix(index), version)));
        }
        return Meter.digest();
    }
}
