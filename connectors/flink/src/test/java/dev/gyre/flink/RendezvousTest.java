package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.OptionalInt;
import org.apache.flink.api.common.TaskInfoImpl;
import org.junit.jupiter.api.Test;

class RendezvousTest {
    private final LocalAggregates jobManager = new LocalAggregates();

    private OptionalInt poll(int subtask, int attempt) throws IOException {
        return new Rendezvous(jobManager, "start", new TaskInfoImpl("stage", 2, subtask, 2, attempt)).poll();
    }

    @Test
    void restartedSubtaskDoesNotPassWithTheResultOfTheEarlierAttempt() throws IOException {
        assertThat(poll(0, 3)).isEmpty();
        assertThat(poll(1, 0)).isEmpty();
        assertThat(poll(0, 3)).hasValue(3);
        assertThat(poll(1, 0)).hasValue(3);

        assertThat(poll(1, 1)).isEmpty();
        assertThat(poll(0, 4)).isEmpty();
        assertThat(poll(1, 1)).isEmpty();
        assertThat(poll(0, 4)).hasValue(4);
        assertThat(poll(1, 1)).hasValue(4);
    }

    @Test
    void restartedSubtaskDoesNotCompleteAnAbandonedRound() throws IOException {
        assertThat(poll(0, 0)).isEmpty();
        assertThat(poll(1, 1)).isEmpty();
        assertThat(poll(1, 1)).isEmpty();
    }

    @Test
    void arrivalInAnEarlierAttemptDoesNotCount() throws IOException {
        assertThat(poll(1, 0)).isEmpty();
        assertThat(poll(0, 1)).isEmpty();
        assertThat(poll(0, 1)).isEmpty();
    }
}
