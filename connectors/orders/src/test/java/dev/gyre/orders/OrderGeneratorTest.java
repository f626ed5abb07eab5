package dev.gyre.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OrderGeneratorTest {
    @Test
    void twoHundredOrdersIncludeOneMalformedAndTwoLateOnes() {
        var now = Instant.parse("2026-01-01T12:00:00Z");
        var generator = new OrderGenerator(1);
        var lines = Stream.generate(() -> generator.next(now)).limit(200).toList();

        assertThatIllegalArgumentException().isThrownBy(() -> Order.parse(lines.getFirst()));
        assertThat(lines.stream().skip(1).map(Order::parse))
                .filteredOn(order -> order.at().isBefore(now.minusSeconds(60)))
                .extracting(Order::id)
                .containsExactly(100L, 200L);
    }
}
