package dev.gyre.stream.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class BatchTest {
    @Test
    void batchWithoutTimesRefusesOne() {
        var batch = Batch.withLongKeys(false);
        assertThatIllegalArgumentException().isThrownBy(() -> batch.addLongKey(7, 1, "a", 5));
        assertThat(batch.size()).isZero();
    }

    @Test
    void timeThatIsAddedToTheObjectsOfOneBatchIsInNoOther() {
        Batch.withLongKeys(false).asObjects().add("key", 1, "a", 5);
        assertThat(Batch.withLongKeys(false).times).containsOnly(Long.MIN_VALUE);
    }
}
