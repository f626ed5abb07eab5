package dev.gyre.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartFilterTest {
    @Test
    void partsTogetherHaveEachTestOnce() {
        var tests = IntStream.range(0, 100)
                .mapToObj(number -> "dev.gyre.SomeTest#case" + number)
                .toList();

        var parts = Stream.of("1/3", "2/3", "3/3")
                .map(PartFilter::new)
                .map(filter -> tests.stream().filter(filter::includes).toList())
                .toList();

        assertThat(parts).noneMatch(part -> part.isEmpty());
        assertThat(parts.stream().flatMap(part -> part.stream())).containsExactlyInAnyOrderElementsOf(tests);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2", "0/3", "4/3", "1/0"})
    void invalidPartIsRefused(String part) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PartFilter(part))
                .withMessageStartingWith("-Dgyre.part is \"" + part + "\"; set it to");
    }
}
