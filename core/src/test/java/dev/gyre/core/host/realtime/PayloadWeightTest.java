package dev.gyre.core.host.realtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gyre.core.types.ValueWeight;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PayloadWeightTest {
    private static final int MEGABYTE = 1 << 20;

    record Small(long number, Integer other) {}

    record Any(@Nullable Object content) {}

    static Stream<Any> megabytes() {
        var text = "x".repeat(1024);
        var json = JsonNodeFactory.instance.arrayNode();
        for (int i = 0; i < 1024; i++) {
            json.add(text);
        }
        var linked = new ArrayDeque<>(Collections.nCopies(1024, text));
        return Stream.<Object>of(
                        text.repeat(1024),
                        new byte[MEGABYTE],
                        new long[MEGABYTE / 8],
                        ByteBuffer.allocate(MEGABYTE),
                        Collections.nCopies(1024, text),
                        Collections.nCopies(1024, new Any(new Any(Optional.of(text)))),
                        linked,
                        Map.of("a", new byte[MEGABYTE]),
                        linked.toArray(),
                        json)
                .map(Any::new);
    }

    @ParameterizedTest
    @MethodSource("megabytes")
    void largePayloadIsCountedByWhatItHolds(Any payload) {
        assertThat(ValueWeight.roughly(payload)).isBetween(MEGABYTE * 9L / 10, MEGABYTE * 5L / 4);
    }

    @Test
    void whatIsEmptyMissingOrTurnsBackOnItselfHasAWeight() {
        var cycle = new ArrayList<>();
        cycle.add(cycle);
        JsonNode none = JsonNodeFactory.instance.nullNode();
        for (var content : Arrays.asList(null, List.of(), Map.of(), Optional.empty(), none, cycle, new Object[5])) {
            assertThat(ValueWeight.roughly(new Any(content))).isBetween(16L, 500L);
        }
    }

    @Test
    void smallMessagesAreCountedSeldomAndRightOnAverage() {
        int count = 1_000_000;
        long sum = 0;
        int counted = 0;
        for (int i = 0; i < count; i++) {
            int weight = PayloadWeight.sample(new Small(i, i));
            sum += weight;
            counted += weight > 0 ? 1 : 0;
        }
        assertThat(sum / count).isBetween(140L, 180L);
        assertThat(counted).isLessThan(count / 20);
    }
}
