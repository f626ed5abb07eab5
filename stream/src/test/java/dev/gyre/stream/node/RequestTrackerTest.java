package dev.gyre.stream.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Request;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestTrackerTest {
    private static final Optional<String> LEADER = Optional.of("n0");
    private static final Request FOR_SAVEPOINT = new Request.SnapshotNow(Request.SnapshotNow.SAVEPOINT_PREFIX + "1");

    private final RequestTracker tracker = new RequestTracker(new ControlState(8), (leader, request) -> {});

    private void retryAt(int minutes, Optional<String> leader) {
        tracker.retry(leader, Duration.ofMinutes(minutes).toNanos());
    }

    @Test
    void snapshotForASavepointIsAwaitedForAnHourAndAnotherForAMinute() {
        var plain = tracker.add(new Request.SnapshotNow("plain"), 0);
        var forSavepoint = tracker.add(FOR_SAVEPOINT, 0);
        retryAt(0, LEADER);

        retryAt(59, LEADER);
        assertThat(plain.outcome()).isInstanceOf(Outcome.Unknown.class);
        assertThat(forSavepoint.isDone()).isFalse();

        retryAt(60, LEADER);
        assertThat(forSavepoint.outcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void snapshotForASavepointIsGivenUpAfterAMinuteWithoutALeader() {
        var forSavepoint = tracker.add(FOR_SAVEPOINT, 0);
        retryAt(0, LEADER);
        retryAt(10, LEADER);

        retryAt(11, Optional.empty());

        assertThat(forSavepoint.outcome()).isInstanceOf(Outcome.Unknown.class);
    }
}
