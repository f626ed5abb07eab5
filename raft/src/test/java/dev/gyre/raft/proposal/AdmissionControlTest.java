package dev.gyre.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.FakeNode;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.shared.LogMemoryBudget;
import dev.gyre.raft.storage.EntryCodec;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** With the default timeout of 2 s, a backlog may take 500 ms. */
class AdmissionControlTest {
    private final FakeBacklog backlog = new FakeBacklog();
    private final LogMemoryBudget memory = new LogMemoryBudget(1_000);
    private final AdmissionControl admission = new AdmissionControl(
            RaftOptions.of(EntryCodec.bytes()), new FakeNode("n0").withGroups(1).loop(), memory, backlog);

    private boolean refuses(int lagMillis, int expectedMillis) {
        backlog.entries = 1;
        backlog.lag = Duration.ofMillis(lagMillis);
        backlog.expected = Duration.ofMillis(expectedMillis);
        return admission.refusal().isPresent();
    }

    @Test
    void onlyABacklogThatIsBothOldAndLongCausesRefusals() {
        assertThat(refuses(99, 10_000)).isFalse();
        assertThat(refuses(10_000, 499)).isFalse();
        assertThat(refuses(100, 500)).isTrue();
        assertThat(admission.load().refused()).isOne();
        assertThat(admission.memoryRefusal())
                .as("forwarded proposals are still accepted")
                .isEmpty();
    }

    @Test
    void fullMemoryRefusesAllProposalsUntilALogShrinks() {
        var share = memory.share(retainedBytes -> {});

        share.update(500);
        assertThat(admission.refusal())
                .hasValueSatisfying(reason -> assertThat(reason).asString().contains("[log-memory-full]", "500"));
        assertThat(admission.memoryRefusal()).isPresent();

        share.update(499);
        assertThat(admission.refusal()).isEmpty();
    }
}
