package dev.gyre.stream.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.time.Frontier;
import dev.gyre.stream.time.StreamReport;
import org.junit.jupiter.api.Test;

/** Tests when the watermark advances, and which partitions it waits for. */
class WatermarkGeneratorTest {
    private final Recorder recorder = new Recorder();

    private AbstractWatermarkGenerator generator(long disorder, long idleAfterNanos, boolean keepsLate) {
        return new WatermarkGenerator(
                value -> (Long) value, bounds(disorder, idleAfterNanos, Long.MAX_VALUE, keepsLate), recorder);
    }

    private static void batch(Operator generator, long... times) {
        for (long time : times) {
            generator.record(Operator.NO_KEY, 0, time, Operator.NO_TIME);
        }
        generator.endBatch();
    }

    private static void batchOf(Operator generator, String partition, long nowNanos, long... times) {
        generator.partitionEvent(new PartitionEvent.BatchStart(partition, nowNanos));
        batch(generator, times);
    }

    @Test
    void watermarkTrailsTheLatestRecordByTheBoundPlusOne() {
        var generator = generator(10, Long.MAX_VALUE, false);
        batch(generator, 100, 105, 96);
        batch(generator, 104);
        batch(generator, 106);
        assertThat(recorder.order)
                .containsExactly("100@100", "105@105", "96@96", "epoch 94", "104@104", "106@106", "epoch 95");
    }

    private static void emptyPoll(Operator generator, String partition, long nowNanos, ReadStatus status) {
        generator.partitionEvent(new PartitionEvent.BatchStart(partition, nowNanos));
        generator.partitionEvent(new PartitionEvent.Status(partition, status));
        generator.endBatch();
    }

    @Test
    void partitionThatIsBehindBecomesIdleAsSoonAsItHasCaughtUp() {
        var generator = generator(0, 100, false);
        emptyPoll(generator, "filtered", 0, ReadStatus.BEHIND);
        batchOf(generator, "busy", 500, 50);
        assertThat(generator.report(500).awaited()).isEqualTo(Operator.NO_TIME);
        assertThat(generator.wakeAt()).isEqualTo(Long.MAX_VALUE);

        emptyPoll(generator, "filtered", 501, ReadStatus.CAUGHT_UP);
        assertThat(generator.report(501).awaited()).isEqualTo(49);
    }

    @Test
    void silentPartitionIsWaitedForAgainOnceItDefersRecords() {
        var generator = generator(0, 100, false);
        emptyPoll(generator, "today", 0, ReadStatus.CAUGHT_UP);
        batchOf(generator, "busy", 500, 50);
        assertThat(generator.report(500).awaited()).isEqualTo(49);

        emptyPoll(generator, "today", 501, ReadStatus.DEFERRED);
        assertThat(generator.report(502).awaited()).isEqualTo(Operator.NO_TIME);
    }

    @Test
    void idleTimeoutStartsAgainAfterAnOutage() {
        var generator = generator(0, 100, false);
        emptyPoll(generator, "a", 0, ReadStatus.CAUGHT_UP);
        emptyPoll(generator, "a", 50, ReadStatus.UNREACHABLE);
        emptyPoll(generator, "a", 500, ReadStatus.CAUGHT_UP);
        assertThat(generator.report(599).awaited()).isEqualTo(Operator.NO_TIME);
        assertThat(generator.wakeAt()).isEqualTo(600);
        assertThat(generator.report(600).awaited()).isEqualTo(StreamReport.UNBOUNDED);
    }

    private WatermarkGenerator withLimits(long disorder, FutureLimits limits, TimeUnitCheck unit) {
        return new WatermarkGenerator(
                value -> (Long) value,
                new WatermarkGenerator.Bounds(
                        disorder,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        false,
                        true,
                        true,
                        false,
                        limits,
                        unit,
                        new Stragglers()),
                recorder);
    }

    @Test
    void jumpAdvancesTheWatermarkOnlyWhenConsecutiveRecordsConfirmIt() {
        var generator = withLimits(0, new FutureLimits(100, true, () -> Long.MAX_VALUE, false), TimeUnitCheck.NANOS);
        for (int i = 1; i <= FutureLimits.CONFIRMATIONS; i++) {
            batch(generator, i, 9000);
        }
        batch(generator, 116);
        for (int i = 1; i < FutureLimits.CONFIRMATIONS; i++) {
            batch(generator, 500 + i);
        }
        assertThat(recorder.epochs).last().isEqualTo(115L);
        batch(generator, 9000);
        assertThat(recorder.epochs).last().isEqualTo(500L);
        assertThat(recorder.out).as("no record is removed").hasSize(3 * FutureLimits.CONFIRMATIONS + 1);
        assertThat(generator.recordNotices())
                .extracting(NoticeSource.Notice::count)
                .containsExactly((long) FutureLimits.CONFIRMATIONS);
    }

    @Test
    void recordsThatAreLateInStrictModeOrAheadOfTheClockAreDroppedAndCounted() {
        var generator = withLimits(2, new FutureLimits(100, true, () -> 50, false), TimeUnitCheck.NANOS);
        batchOf(generator, "a", 0, 10, 7, 8, 51, 52, 50);
        assertThat(recorder.order).containsExactly("10@10", "8@8", "50@50", "epoch 47");
        assertThat(generator.recordNotices())
                .extracting(notice -> notice.count() + " " + notice.problem().code())
                .containsExactly("1 late-records-dropped", "2 future-records-dropped");
    }

    @Test
    void roundTimestampLeavesTheUnitToTheNextOne() {
        var generator = withLimits(0, FutureLimits.DEFAULT, TimeUnitCheck.NANOS);
        batchOf(generator, "a", 0, 1_700_000_000L);
        assertThat(generator.notices())
                .noneMatch(notice -> notice.problem().is(OperatorProblem.TIMESTAMP_UNIT_SUSPECT));
        batchOf(generator, "a", 0, 1_700_000_001L);
        assertThat(generator.notices()).anyMatch(notice -> notice.problem().is(OperatorProblem.TIMESTAMP_UNIT_SUSPECT));
    }

    @Test
    void unitIsNotCheckedAgainAfterARestore() {
        var first = withLimits(0, FutureLimits.DEFAULT, TimeUnitCheck.NANOS);
        batchOf(first, "a", 0, 1);
        var second = withLimits(0, FutureLimits.DEFAULT, TimeUnitCheck.NANOS);
        second.restore("a", first.time("a").orElseThrow());
        batchOf(second, "a", 0, 1_700_000_001L);
        assertThat(second.notices()).noneMatch(notice -> notice.problem().is(OperatorProblem.TIMESTAMP_UNIT_SUSPECT));
    }

    @Test
    void unitNoticeNamesTheMistakeOfAJobThatUsesMillis() {
        var generator = withLimits(0, FutureLimits.DEFAULT, TimeUnitCheck.MILLIS);
        batch(generator, 1_700_000_000L * 1_000_000);
        assertThat(generator.notices().getFirst().text())
                .contains("seconds were taken for milliseconds")
                .doesNotContain("assignTimestamps");
    }

    @Test
    void watermarkWaitsForPartitionsThatAreNotAssignedYet() {
        var generator = generator(0, Long.MAX_VALUE, false);
        generator.partitionEvent(new PartitionEvent.Listed(PartitionSet.UNKNOWN));
        batchOf(generator, "a", 1, 1000);
        generator.partitionEvent(new PartitionEvent.Added("b"));
        generator.partitionEvent(new PartitionEvent.Listed(PartitionSet.FIXED));
        batchOf(generator, "b", 2, 10);
        assertThat(recorder.epochs).containsExactly(9L);
    }

    @Test
    void watermarksAreClampedToTheRangeOfLong() {
        var unlimited = new FutureLimits(Long.MAX_VALUE, true, () -> Long.MAX_VALUE, false);
        var generator = withLimits(10, unlimited, TimeUnitCheck.NANOS);
        batch(generator, Long.MIN_VALUE + 5);
        assertThat(recorder.epochs).isEmpty();
        batch(generator, Long.MIN_VALUE + 12);
        assertThat(recorder.epochs).containsExactly(Long.MIN_VALUE + 1);
        batch(generator, Long.MAX_VALUE);
        generator.watermark(Long.MAX_VALUE);
        assertThat(recorder.epochs).containsExactly(Long.MIN_VALUE + 1, Long.MAX_VALUE - 11, Long.MAX_VALUE);
    }

    @Test
    void lateRecordIsForwardedUnchangedOrMarked() {
        var generator = generator(0, Long.MAX_VALUE, false);
        batch(generator, 10);
        recorder.epochs.clear(); // the next record is meant to be late
        batch(generator, 9);
        assertThat(recorder.take()).last().isEqualTo(new Recorder.Out(Operator.NO_KEY, 9L, 9));
        var marking = new WatermarkGenerator(
                value -> (Long) value, bounds(0, Long.MAX_VALUE, Long.MAX_VALUE, true), new Recorder(recorder.out));
        batch(marking, 10);
        batch(marking, 9, 10);
        assertThat(recorder.take())
                .containsExactly(
                        new Recorder.Out(Operator.NO_KEY, 10L, 10),
                        new Recorder.Out(Operator.NO_KEY, new LateRecord(9L), 9),
                        new Recorder.Out(Operator.NO_KEY, 10L, 10));
    }

    @Test
    void slowestPartitionCounts() {
        var generator = generator(0, Long.MAX_VALUE, false);
        generator.partitionEvent(new PartitionEvent.Added("a"));
        generator.partitionEvent(new PartitionEvent.Added("b"));
        batchOf(generator, "a", 1, 1000);
        assertThat(recorder.epochs).isEmpty();
        batchOf(generator, "b", 2, 10);
        batchOf(generator, "a", 3, 2000);
        batchOf(generator, "b", 4, 20);
        assertThat(recorder.epochs).containsExactly(9L, 19L);
        generator.partitionEvent(new PartitionEvent.Removed("b"));
        assertThat(recorder.epochs).containsExactly(9L, 19L, 1999L);
    }

    @Test
    void silentPartitionIsPassedOnlyByTheFrontier() {
        var generator = generator(0, 100, false);
        generator.partitionEvent(new PartitionEvent.Added("a"));
        batchOf(generator, "b", 0, 10);
        batchOf(generator, "b", 50);
        batchOf(generator, "a", 149, 1000);
        assertThat(generator.wakeAt()).isEqualTo(150);

        assertThat(generator.report(150).awaited()).isEqualTo(999);
        batchOf(generator, "a", 151, 1001);
        assertThat(recorder.epochs).containsExactly(9L);

        generator.follow(new Frontier(999, Operator.NO_TIME, 0));
        batchOf(generator, "b", 160, 1500);
        batchOf(generator, "a", 170, 3000);
        assertThat(recorder.epochs).containsExactly(9L, 999L, 1000L, 1499L);
    }

    @Test
    void watermarkOfAGrowingSourceIsOnlyItsFrontier() {
        var generator = generator(0, Long.MAX_VALUE, false);
        generator.partitionEvent(new PartitionEvent.Listed(PartitionSet.GROWING));
        batchOf(generator, "a", 0, 10);
        assertThat(recorder.epochs).isEmpty();

        generator.follow(new Frontier(9, Operator.NO_TIME, 0));

        assertThat(recorder.epochs).containsExactly(9L);
    }

    @Test
    void idleSignalIsRepeatedAfterEachFrontier() {
        var generator = generator(0, 100, false);
        batchOf(generator, "a", 0, 10);
        generator.signalIdle();
        generator.follow(new Frontier(15, Operator.NO_TIME, 0));
        batchOf(generator, "a", 130, 20);

        assertThat(recorder.order).containsExactly("10@10", "epoch 9", "idle", "epoch 15", "idle", "20@20", "epoch 19");
    }

    private AbstractWatermarkGenerator holding(long disorder, long idleAfterNanos, long maxDrift) {
        return new WatermarkGenerator(
                value -> (Long) value, bounds(disorder, idleAfterNanos, maxDrift, false), recorder);
    }

    @Test
    void partitionBeyondMaxDriftIsPaused() {
        var generator = holding(5, Long.MAX_VALUE, 100);
        generator.partitionEvent(new PartitionEvent.Added("a"));
        recorder.reached = 0;
        assertThat(generator.isPaused("a")).as("nothing came of it yet").isFalse();
        batchOf(generator, "a", 1, 1106);
        recorder.reached = 1000;
        assertThat(generator.isPaused("a")).as("its epoch is at the bound").isFalse();
        recorder.reached = 999;
        assertThat(generator.isPaused("a")).as("and beyond it").isTrue();
        assertThat(generator.isPaused("b")).as("one that is not here").isFalse();
        recorder.reached = Long.MAX_VALUE;
        assertThat(generator.isPaused("a")).as("nobody waits").isFalse();
    }

    @Test
    void noPartitionIsPausedWithoutMaxDrift() {
        var generator = generator(5, Long.MAX_VALUE, false);
        recorder.reached = 0;
        batchOf(generator, "a", 1, Long.MAX_VALUE);
        assertThat(generator.isPaused("a")).isFalse();
    }

    @Test
    void driftIsMeasuredFromTheFirstBatchUntilOthersReport() {
        var generator = holding(0, Long.MAX_VALUE, 100);
        recorder.reached = Operator.NO_TIME;
        batchOf(generator, "a", 1, 500, 550);
        batchOf(generator, "a", 2, 650);
        assertThat(generator.isPaused("a")).isFalse();
        batchOf(generator, "a", 3, 651);
        assertThat(generator.isPaused("a")).isTrue();
    }

    @Test
    void partitionThatIsHeldIsNotQuietMeanwhile() {
        var generator = holding(0, 100, 50);
        batchOf(generator, "b", 0, 10);
        batchOf(generator, "a", 1, 1000);
        batchOf(generator, "a", 2);
        recorder.reached = 9;
        assertThat(generator.isPaused("a")).isTrue();
        assertThat(generator.wakeAt()).isEqualTo(Long.MAX_VALUE);
        assertThat(generator.report(500).awaited()).isEqualTo(9);
        batchOf(generator, "b", 501, 2000);
        assertThat(recorder.epochs).as("a is waited for").containsExactly(9L, 999L);
    }

    @Test
    void idlePartitionIsNeverPaused() {
        var generator = holding(0, 100, 50);
        batchOf(generator, "b", 0, 10);
        batchOf(generator, "a", 1, 1000);
        batchOf(generator, "a", 2);
        assertThat(generator.report(102).awaited()).isEqualTo(9);
        recorder.reached = 9;
        assertThat(generator.isPaused("a")).isFalse();
    }

    @Test
    void lateBranchSignalsIdlenessAgainAfterARescale() {
        var tooLate = new LateSplit.TooLate(0, recorder);
        tooLate.record("key", 1, new LateRecord("late"), 5);
        tooLate.record("key", 1, "on time", 50);
        tooLate.endBatch();
        tooLate.watermark(40);
        tooLate.partitionEvent(new PartitionEvent.Restart());
        tooLate.endBatch();
        tooLate.watermark(Long.MAX_VALUE);
        assertThat(recorder.order).containsExactly("late@5", "idle", "idle", "epoch " + Long.MAX_VALUE);
    }

    @Test
    void afterARestartTimeMayBeEarlier() {
        var restarted = new Recorder();
        var generator = new WatermarkGenerator(
                value -> (Long) value, bounds(0, Long.MAX_VALUE, Long.MAX_VALUE, false), restarted);
        generator.partitionEvent(new PartitionEvent.Added("a"));
        batchOf(generator, "a", 1, 1000);
        generator.partitionEvent(new PartitionEvent.Restart());
        generator.partitionEvent(new PartitionEvent.Added("b"));
        restarted.epochs.clear();
        batchOf(generator, "a", 2, 1001);
        assertThat(restarted.epochs).isEmpty();
        batchOf(generator, "b", 3, 500);
        assertThat(restarted.epochs).containsExactly(499L);
    }

    private static void hold(Operator generator, String partition, boolean isHeld) {
        generator.partitionEvent(new PartitionEvent.BatchStart(partition, 0));
        generator.partitionEvent(new PartitionEvent.Hold(isHeld));
        generator.endBatch();
    }

    @Test
    void heldPartitionHasNoLateRecordsAndAdvancesToItsHighestTimestampOnRelease() {
        var generator = withLimits(0, FutureLimits.DEFAULT, TimeUnitCheck.NANOS);
        batchOf(generator, "a", 0, 10);
        hold(generator, "a", true);
        batchOf(generator, "a", 0, 20, 90);
        hold(generator, "a", true);
        batchOf(generator, "a", 0, 11, 30);
        assertThat(recorder.epochs).containsExactly(9L);
        hold(generator, "a", false);
        assertThat(recorder.epochs).containsExactly(9L, 89L);
        assertThat(recorder.out).hasSize(5);
    }

    @Test
    void holdIsRestoredWithThePartition() {
        var first = generator(0, Long.MAX_VALUE, false);
        hold(first, "a", true);
        batchOf(first, "a", 0, 90);
        var second = generator(0, Long.MAX_VALUE, false);
        second.restore("a", PartitionTime.of(first.time("a").orElseThrow().toList()));
        batchOf(second, "a", 0, 20);
        assertThat(recorder.epochs).isEmpty();
        hold(second, "a", false);
        assertThat(recorder.epochs).containsExactly(89L);
    }

    /** Returns settings that are not strict, with the default limits, for timestamps in nanoseconds. */
    private static WatermarkGenerator.Bounds bounds(
            long disorder, long idleAfterNanos, long maxDrift, boolean keepsLate) {
        return new WatermarkGenerator.Bounds(
                disorder,
                idleAfterNanos,
                maxDrift,
                keepsLate,
                false,
                false,
                false,
                FutureLimits.DEFAULT,
                TimeUnitCheck.NANOS,
                new Stragglers());
    }
}
