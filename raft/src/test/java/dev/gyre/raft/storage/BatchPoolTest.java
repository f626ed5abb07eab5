package dev.gyre.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BatchPoolTest {
    private final BatchPool pool = new BatchPool();

    private BatchBytes filled(int bytes) {
        var batch = pool.take();
        batch.sink().putBytes(new byte[bytes]);
        return batch;
    }

    @Test
    void batchThatWasReleasedLastIsTakenFirstAndIsEmpty() {
        var first = filled(10);
        var second = filled(10);
        pool.release(first);
        pool.release(second);

        assertThat(pool.take()).isSameAs(second);
        assertThat(second.recordBytes()).isZero();
        assertThat(pool.take()).isSameAs(first);
        assertThat(pool.take()).isNotIn(first, second);
    }

    @Test
    void memoryBeyondItsBoundIsGivenBack() {
        var kept = filled(5 << 20);
        var dropped = filled(5 << 20);
        pool.release(kept);
        pool.release(dropped);

        assertThat(pool.take()).isSameAs(kept);
        assertThat(pool.take()).isNotSameAs(dropped);
    }
}
