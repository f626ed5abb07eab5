package dev.gyre.core.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.testsupport.CollidingKeys;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SharedJsonFactoryTest {
    @Test
    @Sweep
    void ordinaryDocumentsAreReadAfterOnesWithCollidingKeys() {
        Seeds.of(10, 100).forEach(seed -> {
            var random = new Random(seed);
            var mapper = Json.MAPPER.copy();
            JsonNode colliding = mapper.valueToTree(CollidingKeys.map(1_000, random));
            var bytes = mapper.writeValueAsBytes(colliding);
            for (int round = 0; round < 2; round++) {
                assertThatThrownBy(() -> mapper.readTree(bytes)).hasMessageContaining("Spill-over slots");
                assertThat(TrustedJson.readTree(bytes)).isEqualTo(colliding);
            }

            for (int document = 0; document < 100; document++) {
                var ordinary = mapper.createObjectNode();
                random.ints(20).forEach(key -> ordinary.put("key " + key, 1));
                var json = mapper.writeValueAsBytes(ordinary);
                assertThat(TrustedJson.readTree(json)).isEqualTo(ordinary);
                assertThat(mapper.readTree(json)).isEqualTo(ordinary);
            }
        });
    }
}
