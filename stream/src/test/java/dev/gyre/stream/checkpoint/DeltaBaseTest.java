package dev.gyre.stream.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.CodecException;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.io.ByteArrayOutputStream;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeltaBaseTest {
    private static final int MAX_EDIT_BYTES = 100;

    private static byte[] bytes(int length, Random random) {
        var bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    @Sweep
    void deltaLeadsToItsTargetAndGrowsOnlyWithTheEdits() {
        Seeds.of(50, 2_000).forEachRandom(random -> {
            var bytes = bytes(random.nextInt(1 << random.nextInt(18)), random);
            int edits = random.nextInt(6);
            var edited = new ByteArrayOutputStream();
            int copied = 0;
            for (int at : random.ints(edits, 0, bytes.length + 1).sorted().toArray()) {
                edited.write(bytes, copied, Math.max(0, at - copied));
                edited.writeBytes(bytes(random.nextInt(MAX_EDIT_BYTES), random));
                copied = Math.clamp(at + random.nextInt(MAX_EDIT_BYTES), copied, bytes.length);
            }
            edited.write(bytes, copied, bytes.length - copied);
            var base = new DeltaBase(bytes);

            var delta = base.deltaTo(edited.toByteArray(), 1_000 * (edits + 1L)).orElseThrow();

            assertThat(base.apply(new BytesIn(delta, "delta"))).isEqualTo(edited.toByteArray());
        });
    }

    @Test
    void unrelatedBytesHaveNoShortDelta() {
        var random = new Random(1);
        assertThat(new DeltaBase(bytes(10_000, random)).deltaTo(bytes(10_000, random), 5_000))
                .isEmpty();
    }

    @Test
    void deltaOfALongerBaseIsRefused() {
        var bytes = bytes(1_000, new Random(1));
        var delta = new DeltaBase(bytes).deltaTo(bytes, 1_000).orElseThrow();

        assertThatThrownBy(() -> new DeltaBase(new byte[999]).apply(new BytesIn(delta, "delta")))
                .isInstanceOf(CodecException.class);
    }
}
