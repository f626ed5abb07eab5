package dev.gyre.stream.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Problem;
import dev.gyre.stream.Job;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Item;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests when the watermark stops waiting for a partition. Records are their own timestamps in seconds, and the idle
 * timeout is five seconds. Each test starts with partition "slow" at 10 and "fast" at 100, both polled in vain.
 */
class HostedSourceStageTest {
    private static final int GROUPS = 4;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final Feed slow = new Feed();
    private final Feed fast = new Feed();
    private final Job job = Job.named(
            "feeds",
            GROUPS,
            flow -> flow.onError()
                    .source("feeds", new Feeds(slow, fast))
                    .assignMillis(second -> 1_000 * second)
                    .idleAfter(Duration.ofSeconds(5))
                    .inOrder()
                    .keyBy("all", second -> "all")
                    .window(Windows.tumbling(Duration.ofSeconds(1)))
                    .count("count")
                    .values()
                    .discard());
    private final HostedSourceStage stage = new HostedSourceStage(
            job.plan(),
            job.plan().stages().getFirst(),
            job.types(),
            new HostedStage.Site(Assignment.of(0, GROUPS, List.of(0)), 0, 0, new TreeMap<>(), SinkEnvironment.UNKNOWN),
            (edge, to, item) -> sent(item),
            () -> 0);

    private final SoloHost host = new SoloHost(stage);
    private long nowNanos;
    /** The timestamp up to which the stage has declared its output complete. */
    private long reachedSecond;

    private boolean isStreamIdle;

    private record Feeds(Feed slow, Feed fast) implements Source<Long> {
        @Override
        public List<String> partitions() {
            return List.of("slow", "fast");
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return name.equals("slow") ? slow : fast;
        }
    }

    /** A partition that emits what the test queues, and rejects negative numbers. */
    private static final class Feed implements Source.Partition<Long> {
        final ArrayDeque<Long> queued = new ArrayDeque<>();
        ReadStatus status = ReadStatus.CAUGHT_UP;

        @Override
        public Polled poll(Output<Long> out, int max) {
            for (var next = queued.poll(); next != null; next = queued.poll()) {
                if (next < 0) {
                    out.reject(RawRecord.of("the feed", next.toString()), new IllegalArgumentException("negative"));
                } else {
                    out.emit(next);
                }
            }
            return Polled.later(Duration.ofSeconds(1));
        }

        @Override
        public ReadStatus statusAfterPoll() {
            return status;
        }

        @Override
        public Object position() {
            return 0L;
        }
    }

    private void sent(Item item) {
        isStreamIdle = item instanceof Item.Idle;
        if (item instanceof Item.Epoch(long time)) {
            reachedSecond = (time + 1) / SECOND;
        }
    }

    /** Lets time pass without a call, and then reads all that is due. */
    private void readAfter(int seconds) {
        nowNanos += seconds * SECOND;
        host.work(nowNanos);
    }

    @BeforeEach
    void readTheFirstRecords() {
        stage.open("slow", Optional.empty());
        stage.open("fast", Optional.empty());
        stage.assigned(false);
        slow.queued.add(10L);
        fast.queued.add(100L);
        readAfter(0);
        readAfter(1);
        assertThat(reachedSecond).isEqualTo(10);
    }

    @Test
    void partitionThatHasCaughtUpBecomesIdleAfterTheTimeout() {
        readAfter(4);
        assertThat(stage.isIdle("slow")).isFalse();

        readAfter(1);
        assertThat(stage.isIdle("slow")).isTrue();
        readAfter(1);
        assertThat(reachedSecond).isEqualTo(100);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEHIND", "UNREACHABLE"})
    void partitionThatHasNotCaughtUpHoldsTheWatermark(ReadStatus status) {
        slow.status = status;
        readAfter(1);
        readAfter(60);

        assertThat(stage.isIdle("slow")).isFalse();
        assertThat(reachedSecond).isEqualTo(10);
    }

    @Test
    void deletedPartitionIsPassedWithoutATimeoutAndHasAWarning() {
        slow.status = ReadStatus.GONE;
        readAfter(1);
        readAfter(1);

        assertThat(reachedSecond).isEqualTo(100);
        assertThat(stage.sample().findings())
                .singleElement()
                .returns(OperatorProblem.PARTITION_GONE.id(), Problem::code)
                .asString()
                .contains("\"slow\"");
    }

    @Test
    void timeWithoutPollsDoesNotMakeAPartitionWithRecordsIdle() {
        slow.queued.add(11L);
        fast.queued.add(101L);
        readAfter(60);

        assertThat(reachedSecond).isEqualTo(11);
    }

    @Test
    void pausedPartitionIsNotPassedWhileItHasRecords() {
        stage.setPaused("slow", true);
        slow.queued.add(11L);
        readAfter(60);
        readAfter(1);
        assertThat(reachedSecond).isEqualTo(11);
    }

    @Test
    void idlePartitionIsPolledAlthoughItIsPaused() {
        readAfter(60);
        readAfter(1);
        stage.setPaused("fast", true);
        fast.queued.add(200L);
        readAfter(1);
        readAfter(1);

        assertThat(reachedSecond).isEqualTo(200);
    }

    @Test
    void stageOfAGrowingSourceIsIdleWithoutPartitions() {
        stage.assigned(true);
        readAfter(1);
        assertThat(isStreamIdle).isFalse();

        stage.forget("slow");
        stage.forget("fast");
        readAfter(1);
        assertThat(isStreamIdle).isTrue();
    }

    @Test
    void skippedInputIsInTheNotices() {
        slow.queued.addAll(List.of(-1L, -2L));
        readAfter(1);

        assertThat(stage.findings())
                .anyMatch(found -> found.is(OperatorProblem.FAILED_RECORDS_SKIPPED)
                        && found.text().startsWith("2 ")
                        && found.text().contains("feeds"));
    }
}
