package dev.gyre.bench.client.counter;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.bench.client.WrongResult;
import dev.gyre.bench.raft.AppliedDigest;
import java.util.List;
import org.junit.jupiter.api.Test;

class DigestsTest {
    private static final AppliedDigest TEN = new AppliedDigest(10, 77);
    private static final List<AppliedDigest> AGREED = List.of(TEN, TEN, TEN);

    @Test
    void theCountMustLieBetweenTheAcknowledgedAndTheSentWrites() {
        Digests.verify(AGREED, 10, 10);
        Digests.verify(AGREED, 9, 11);

        assertThatThrownBy(() -> Digests.verify(AGREED, 11, 11)).isInstanceOf(WrongResult.class);
        assertThatThrownBy(() -> Digests.verify(AGREED, 9, 9)).isInstanceOf(WrongResult.class);
    }

    @Test
    void replicasMustHaveTheSameChecksum() {
        assertThatThrownBy(() -> Digests.verify(List.of(TEN, TEN, new AppliedDigest(10, 78)), 10, 10))
                .isInstanceOf(WrongResult.class);
    }
}
