package dev.gyre.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Codec;
import org.junit.jupiter.api.Test;

class KafkaCodecsTest {
    private record Numbers() implements Codec<Integer> {
        @Override
        public void write(Integer value, BytesOut out) {
            out.writeInt(value);
        }

        @Override
        public Integer read(BytesIn in) {
            return in.readInt();
        }
    }

    @Test
    void valueComesBackAndOtherBytesNameTheTopic() {
        var reader = KafkaCodecs.deserializer(new Numbers()).get();
        var bytes = KafkaCodecs.serializer(new Numbers()).get().serialize("prices", 7);
        assertThat(bytes).hasSize(Integer.BYTES);
        assertThat(reader.deserialize("prices", bytes)).isEqualTo(7);
        assertThatThrownBy(() -> reader.deserialize("prices", new byte[5])).hasMessageContaining("topic prices");
    }
}
