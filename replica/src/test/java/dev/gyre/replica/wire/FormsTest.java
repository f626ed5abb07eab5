package dev.gyre.replica.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.gyre.core.codec.CompactForm;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FormsTest {
    private static final Seeds SEEDS = Seeds.of(5, 50);
    private static final byte[] BYTES = {1, 2, 3};

    @Test
    @Sweep
    void damagedMessageIsRefusedOrReadWithinItsOwnSize() {
        var commands = List.<Command>of(new Command.Sent(BYTES), new Command.Withheld(14, "ü\ud800"));
        var answers = List.<Answer>of(
                new Answer.Applied(1, BYTES),
                new Answer.Refused(14, "no"),
                new Answer.Rejected(12, "never"),
                new Answer.Postponed(true),
                new Answer.Expired());
        SEEDS.forEachRandom(random -> {
            damage(new Forms.OfSubmit(), new Wire.Submit("group", 7, 3, 2, true, commands), random);
            damage(new Forms.OfQuery(), new Wire.Query("", BYTES), random);
            damage(new Forms.OfQueries(), new Wire.Queries("g", List.of(BYTES, BYTES)), random);
            damage(new Forms.OfAnswers(), new Wire.Answers(answers), random);
            damage(new Forms.OfEvents(), new Wire.Events(5, 9, List.of(new Notice(8, "topic", BYTES))), random);
        });
    }

    private static <T> void damage(CompactForm<T> form, T message, Random random) {
        var bytes = Binary.encode(message, 0, form::write);
        assertThat(Binary.decode("a message", bytes, form::read))
                .usingRecursiveComparison()
                .isEqualTo(message);
        for (int i = 0; i < 500; i++) {
            var damaged = Arrays.copyOf(bytes, random.nextBoolean() ? bytes.length : 1 + random.nextInt(bytes.length));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            var failure = catchThrowable(() -> assertThat(
                            Binary.encode(Binary.decode("a message", damaged, form::read), 0, form::write))
                    .hasSizeLessThanOrEqualTo(3 * damaged.length));
            if (failure != null) {
                assertThat(failure).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }
}
