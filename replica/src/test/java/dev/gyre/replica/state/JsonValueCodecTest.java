package dev.gyre.replica.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.gyre.core.codec.Json;
import dev.gyre.raft.storage.EntryCodec;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonValueCodecTest {
    private static final byte[] NULL = "null".getBytes(UTF_8);

    record Add(long amount) {}

    private static <T> EntryCodec<T> codecOf(Class<T> type) {
        return JsonValueCodec.of(Json.MAPPER.constructType(type));
    }

    @Test
    void optionalSurvivesWhetherItIsEmptyOrNot() {
        EntryCodec<Optional<Long>> codec =
                JsonValueCodec.of(Json.MAPPER.constructType(new TypeReference<Optional<Long>>() {}));

        assertThat(codec.decode(codec.encode(Optional.empty()))).isEmpty();
        assertThat(codec.decode(codec.encode(Optional.of(1L)))).contains(1L);
    }

    @Test
    @SuppressWarnings("NullAway") // null is the only value of Void
    void voidIsTheJsonNull() {
        assertThat(codecOf(Void.class).encode(null)).isEqualTo(NULL);
        assertThat(codecOf(Void.class).decode(NULL)).isNull();
    }

    @Test
    @SuppressWarnings("NullAway") // a machine may return null by mistake
    void otherTypesRefuseNull() {
        for (var type : List.<Class<?>>of(Long.class, List.class, Add.class)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codecOf(type).encode(null))
                    .withMessageContaining("must not be null");
            assertThatIllegalArgumentException().isThrownBy(() -> codecOf(type).decode(NULL));
        }
    }

    @Test
    void decimalOfOverAThousandDigitsSurvives() {
        var codec = codecOf(BigDecimal.class);
        var large = new BigDecimal("7".repeat(1500) + ".50");

        assertThat(codec.decode(codec.encode(large))).isEqualTo(large);
    }

    @Test
    void recordIsWrittenAsAMessage() {
        assertThat(codecOf(Add.class).encode(new Add(1))).asString(UTF_8).isEqualTo("{\"type\":\"add\",\"amount\":1}");
    }
}
