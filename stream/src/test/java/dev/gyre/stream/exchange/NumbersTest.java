package dev.gyre.stream.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NumbersTest {
    @Test
    void hashesThatWereNotGivenAreComputed() {
        var numbers = new Numbers(3);
        numbers.addHashed(7, KeyHash.of(7), 1, 1);
        numbers.add(8, 1, 1);
        numbers.addHashed(9, KeyHash.of(9), 1, 1);
        assertThat(numbers.hashes()).containsExactly(KeyHash.of(7), KeyHash.of(8), KeyHash.of(9));
        assertThat(numbers.part(1, 2).hashes()).containsExactly(KeyHash.of(8));
    }

    @Test
    void columnsThatAreFilledAgainKeepNoOldHash() {
        var numbers = new Numbers(1);
        numbers.addHashed(7, KeyHash.of(7), 1, 1);
        assertThat(numbers.takeOut().hashes()).containsExactly(KeyHash.of(7));
        numbers.add(8, 1, 1);
        assertThat(numbers.hashes()).containsExactly(KeyHash.of(8));
    }
}
