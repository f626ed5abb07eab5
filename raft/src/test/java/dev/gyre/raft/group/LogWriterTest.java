package dev.gyre.raft.group;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.FakeNode;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.Roster;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogWriterTest {
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(1);

    private final FakeNode node = new FakeNode("n0");
    private final LogStorage<String> storage = mock();
    private final LogWriter.Listener listener = mock();
    private final LogWriter<String> writer =
            new LogWriter<>("n0 a", node.withGroups(1).loop(), STALL_TIMEOUT, listener);

    @BeforeEach
    void start() {
        writer.start(storage);
    }

    private Promise<Long> startSync() {
        var sync = new Promise<Long>();
        when(storage.sync()).thenReturn(sync);
        writer.writeRoster(Roster.NONE);
        writer.sync();
        return sync;
    }

    private void syncFor(Duration duration) {
        var sync = startSync();
        node.run(duration);
        sync.complete(new Outcome.Ok<>(1L));
    }

    @Test
    void stallIsMeasuredFromTheStartOfTheRunningSyncAndReportedRepeatedly() {
        syncFor(Duration.ofMillis(700));
        syncFor(Duration.ofMillis(700));
        startSync();

        node.run(STALL_TIMEOUT.minusNanos(1));
        verify(listener, never()).stalled();
        node.run(Duration.ofNanos(1));
        verify(listener).stalled();
        node.run(STALL_TIMEOUT);
        verify(listener, times(2)).stalled();
    }

    @Test
    void idleLogIsNotStalledAndItsNextSyncIsWatchedAgain() {
        syncFor(Duration.ofMillis(1));
        node.run(STALL_TIMEOUT.multipliedBy(3));
        verify(listener, never()).stalled();

        syncFor(STALL_TIMEOUT);

        verify(listener).stalled();
    }
}
