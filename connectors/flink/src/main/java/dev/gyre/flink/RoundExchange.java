package dev.gyre.flink;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.stage.RoundMember;
import dev.gyre.stream.time.Round;
import dev.gyre.stream.time.RoundLeader;
import dev.gyre.stream.time.StageReport;
import dev.gyre.stream.time.TimeGroup;
import java.io.IOException;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.flink.api.common.functions.AggregateFunction;
import org.apache.flink.runtime.taskexecutor.GlobalAggregateManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The connection of one subtask's {@link RoundMember} to the leader of its rounds. Flink has no channel between the subtasks
 * of different sources, so the leader is a global aggregate in the job manager, which answers each report with its latest round.
 *
 * <p>All stages of a group restart together, and have the same attempt number. Each attempt gets a new leader, since the
 * frontiers of an earlier one would make replayed records late.
 *
 * <p>Confined to the task's thread. Requests run in the background, one at a time.
 */
final class RoundExchange {
    /** The interval at which {@link #tick} is to be called. */
    static final long TICK_MILLIS = 10;

    /** The interval at which the leader is asked for a round while nothing has changed here. */
    private static final long POLL_NANOS = 50_000_000;

    private static final Logger log = SafeLogger.of(RoundExchange.class);

    private final GlobalAggregateManager jobManager;
    private final String aggregate;
    private final Leading leading;
    private final int attempt;
    private final int subtask;
    private final RoundMember member;
    private final Executor background;
    private final AtomicReference<@Nullable Round> arrived = new AtomicReference<>();
    private volatile boolean isRequesting;
    private @Nullable StageReport reported;
    private boolean isRoundOpen;
    private long pollAtNanos = Long.MIN_VALUE;

    /** The leader of the latest attempt, in the job manager. */
    private static final class Latest {
        int attempt = -1;

        @Nullable RoundLeader leader;

        /** The attempt of the request that is being answered. */
        int asking;

        /** The stages and subtasks that have ended. A report of theirs that was still on its way is outdated. */
        final Set<List<Integer>> ended = new HashSet<>();
    }

    /**
     * The function that passes a report to the leader. A request is the attempt, the subtask and the report. The answer is a round,
     * or empty for an earlier attempt. Both are arrays, because Flink reads them without the job's jar.
     */
    private record Leading(TimeGroup group, int parallelism) implements AggregateFunction<long[], Latest, long[]> {
        @Override
        public Latest createAccumulator() {
            return new Latest();
        }

        @Override
        public Latest add(long[] request, Latest latest) {
            var in = LongBuffer.wrap(request);
            latest.asking = Math.toIntExact(in.get());
            int from = Math.toIntExact(in.get());
            var report = StageReport.read(in);
            if (latest.asking > latest.attempt) {
                latest.attempt = latest.asking;
                latest.leader = new RoundLeader(group, parallelism);
                latest.ended.clear();
            }
            var sender = List.of(report.stage(), from);
            if (latest.asking == latest.attempt && !latest.ended.contains(sender)) {
                var leader = Objects.requireNonNull(latest.leader);
                leader.receive(from, report);
                var unused = leader.step(System.nanoTime());
                if (report.equals(StageReport.ended(group, report.stage()))) {
                    latest.ended.add(sender);
                }
            }
            return latest;
        }

        @Override
        public long[] getResult(Latest latest) {
            return latest.asking == latest.attempt
                    ? Objects.requireNonNull(latest.leader).round().toArray()
                    : new long[0];
        }

        @Override
        public Latest merge(Latest one, Latest other) {
            return one.attempt >= other.attempt ? one : other;
        }
    }

    /**
     * The place of a subtask.
     *
     * @param job the name of the Gyre job, which is unique in the Flink job
     * @param attempt the attempt number that all subtasks have in common
     */
    record Place(String job, int attempt, int subtask, int parallelism) {}

    /**
     * Creates the endpoint of one subtask.
     *
     * @param background runs the requests, which block
     */
    RoundExchange(
            GlobalAggregateManager jobManager, Place place, TimeGroup group, RoundMember member, Executor background) {
        this.jobManager = jobManager;
        this.aggregate = place.job + "/rounds of stages " + group.stages();
        this.leading = new Leading(group, place.parallelism);
        this.attempt = place.attempt;
        this.subtask = place.subtask;
        this.member = member;
        this.background = background;
    }

    /** Applies the leader's last answer, and sends the member's report if that is due. Returns whether there was an answer. */
    boolean tick(long nowNanos) {
        var round = arrived.getAndSet(null);
        if (round != null) {
            member.answer(round);
            isRoundOpen = round.question() != Round.Question.NONE;
        }
        var report = member.report(nowNanos);
        if (!isRequesting && (isRoundOpen || nowNanos >= pollAtNanos || !report.equals(reported))) {
            isRequesting = true;
            reported = report;
            pollAtNanos = nowNanos + POLL_NANOS;
            background.execute(() -> request(report));
        }
        return round != null;
    }

    private void request(StageReport report) {
        try {
            long[] answer = send(report);
            if (answer.length > 0) {
                arrived.set(Round.read(LongBuffer.wrap(answer)));
            }
        } catch (IOException e) {
            // Flink itself fails the task if the job manager stays unreachable.
            log.warn("could not exchange {} with the job manager, and will try again", aggregate, e);
        } finally {
            isRequesting = false;
        }
    }

    /** Reports to the leader that this subtask of {@code stage} answers no further round. This method blocks. */
    void end(int stage) throws IOException {
        var unused = send(StageReport.ended(leading.group, stage));
    }

    private long[] send(StageReport report) throws IOException {
        long[] request = LongStream.concat(LongStream.of(attempt, subtask), Arrays.stream(report.toArray()))
                .toArray();
        return jobManager.updateGlobalAggregate(aggregate, request, leading);
    }
}
