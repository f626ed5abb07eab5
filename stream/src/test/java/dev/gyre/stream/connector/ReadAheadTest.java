package dev.gyre.stream.connector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
    private static final long LIMIT = 8 << 20;

    private final ReadAhead readAhead = ReadAhead.ofBytes(LIMIT);
    private final AtomicInteger wakeUps = new AtomicInteger();

    private ReadAhead.Queue<String> newQueue() {
        return readAhead.newQueue(wakeUps::incrementAndGet);
    }

    private static void fill(ReadAhead.Queue<String> queue) {
        for (long room = queue.room(); room > 0; room = queue.room()) {
            queue.add("batch", room);
        }
    }

    @Test
    void queuesShareOneLimitEqually() {
        var queues = Stream.generate(this::newQueue).limit(128).toList();
        fill(queues.getFirst());
        assertThat(readAhead.heldBytes()).isEqualTo(LIMIT / 128);
        queues.forEach(ReadAheadTest::fill);
        assertThat(readAhead.heldBytes()).isEqualTo(LIMIT);
    }

    @Test
    void batchCountsUntilTheNextIsTakenAndThenWakesTheFetcherOnce() {
        var queue = newQueue();
        fill(queue);
        assertThat(queue.take()).contains("batch");
        assertThat(readAhead.heldBytes()).isEqualTo(LIMIT);
        assertThat(wakeUps).hasValue(0);
        assertThat(queue.take()).contains("batch");
        assertThat(wakeUps).hasValue(1);
        assertThat(queue.isEmpty()).isTrue();
        assertThat(queue.take()).isEmpty();
        assertThat(wakeUps).hasValue(1);
        assertThat(readAhead.heldBytes()).isZero();
    }

    @Test
    void queueThatIsNotPolledCannotStarveALaterOne() {
        fill(newQueue());
        var later = newQueue();
        fill(later);
        assertThat(later.isEmpty()).isFalse();
        assertThat(readAhead.heldBytes()).isEqualTo(LIMIT + (64 << 10));
    }

    @Test
    void closedQueueGivesBackItsBytesAndItsShare() {
        var closed = newQueue();
        var open = newQueue();
        fill(closed);
        assertThat(closed.take()).isPresent();
        closed.close();
        closed.close();
        closed.add("a fetch that was in flight", 100);
        assertThat(closed.take()).isEmpty();
        assertThat(closed.room()).isZero();
        assertThat(readAhead.heldBytes()).isZero();
        assertThat(open.room()).isEqualTo(LIMIT / 2);
    }
}
