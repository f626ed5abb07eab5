package dev.gyre.stream.time;

import static dev.gyre.stream.time.StreamReport.NO_TIME;
import static dev.gyre.stream.time.StreamReport.UNBOUNDED;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.time.Round.Question;
import dev.gyre.stream.time.StageReport.Input;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The leader of a {@link TimeGroup}'s rounds; the package documentation describes the protocol. It runs a round only if that
 * can change something, so an idle group has none, and neither has one whose partitions are fixed and all active.
 *
 * <p>A stage of which no worker has reported is left out, because a host need not start one that had ended before a restart.
 * That is safe: its own frontiers stay where they are, and the receivers still wait for its watermarks.
 *
 * <p>This class is deterministic and not thread-safe.
 */
public final class RoundLeader {
    /** The interval at which a frontier follows the clock. Each watermark makes the windows visit all their key groups. */
    private static final long CLOCK_STEP_NANOS = 50_000_000;

    /** One round has the input read, the next finds its frontier, and the answers to the third show that all have emitted that. */
    private static final int ROUNDS_TO_CATCH_UP = 3;

    private static final long NEVER = Long.MAX_VALUE;

    /**
     * A round in progress.
     *
     * @param before the reports when it began
     * @param targets by stream, the frontier that it is to confirm
     */
    private record Open(Question question, Survey before, List<Long> targets, boolean wasAnyPaused) {}

    private final TimeGroup group;
    private final int workers;

    /** By stage and worker, the latest report. */
    private final SortedMap<Integer, SortedMap<Integer, StageReport>> reports = new TreeMap<>();

    private final List<Frontier> frontiers;

    /** By stream, the time up to which its frontier has followed the clock, or {@link #NEVER} while it does not. */
    private final long[] clockedNanos;

    private long number;
    private @Nullable Open open;
    private boolean isCatchUpWanted;
    private int roundsCaughtUp;
    private boolean hasNews;

    /** Creates the leader of a group whose stages run on {@code workers} workers. */
    public RoundLeader(TimeGroup group, int workers) {
        this.group = group;
        this.workers = workers;
        frontiers = new ArrayList<>(Collections.nCopies(group.streams().size(), Frontier.NONE));
        clockedNanos = new long[frontiers.size()];
        Arrays.fill(clockedNanos, NEVER);
    }

    /** Replaces a worker's report about a stage. */
    public void receive(int worker, StageReport report) {
        reports.computeIfAbsent(report.stage(), first -> new TreeMap<>()).put(worker, report);
        hasNews = true;
    }

    /** Begins to confirm that the present input has been read; see {@link #input}. Later calls do nothing. */
    public void catchUp() {
        hasNews |= !isCatchUpWanted;
        isCatchUpWanted = true;
    }

    /** Ends the round if all have answered, and begins the next if one is needed. Returns whether {@link #round} has changed. */
    public boolean step(long nowNanos) {
        if (!hasNews && nowNanos < wakeAt()) {
            return false;
        }
        hasNews = false;
        var before = round();
        var survey = survey();
        if (open != null && isAnswered()) {
            finish(open, survey);
            open = null;
        }
        for (int stream = 0; stream < frontiers.size(); stream++) {
            updateSlowest(stream, survey);
            clockedNanos[stream] = followsClock(stream, survey) ? Math.min(clockedNanos[stream], nowNanos) : NEVER;
        }
        if (open == null) {
            open = next(survey, nowNanos);
            number += open == null ? 0 : 1;
        }
        return !round().equals(before);
    }

    /** Returns what the workers have to know. */
    public Round round() {
        return new Round(number, open == null ? Question.NONE : open.question, List.copyOf(frontiers));
    }

    /** Returns when {@link #step} is due even without a report, or {@link Long#MAX_VALUE} if it is not. */
    public long wakeAt() {
        long earliest = NEVER;
        for (long clocked : clockedNanos) {
            earliest = Math.min(earliest, clocked);
        }
        return open != null || earliest == NEVER ? NEVER : earliest + CLOCK_STEP_NANOS;
    }

    /**
     * Returns how far the group has read its input. {@link Input#CAUGHT_UP} means that every partition has been read to its
     * end at some time after {@link #catchUp}, and that all workers have emitted the watermarks which follow from that.
     */
    public Input input() {
        if (roundsCaughtUp >= ROUNDS_TO_CATCH_UP) {
            return Input.CAUGHT_UP;
        }
        return haveAllReported(input -> input == Input.EXHAUSTED) ? Input.EXHAUSTED : Input.BEHIND;
    }

    private boolean haveAllReported(Predicate<Input> condition) {
        return reports.size() == group.stages().size()
                && reports.values().stream()
                        .allMatch(byWorker -> byWorker.size() == workers
                                && byWorker.values().stream()
                                        .map(StageReport::input)
                                        .allMatch(condition));
    }

    private boolean isAnyPaused() {
        return !haveAllReported(input -> input != Input.PAUSED);
    }

    private Survey survey() {
        var streams = new ArrayList<>(Collections.nCopies(frontiers.size(), StreamReport.ENDED));
        reports.forEach((stage, byWorker) -> {
            var own = group.streamsOf(stage);
            for (int i = 0; i < own.size(); i++) {
                var all = byWorker.size() == workers ? StreamReport.ENDED : StreamReport.UNKNOWN;
                for (var report : byWorker.values()) {
                    all = all.and(report.streams().get(i));
                }
                streams.set(own.get(i), all);
            }
        });
        return new Survey(group, streams);
    }

    /** Returns whether every worker has answered, and has opened the partitions that the round's listing has found. */
    private boolean isAnswered() {
        for (var byWorker : reports.values()) {
            long listed = byWorker.values().stream()
                    .mapToLong(StageReport::listed)
                    .max()
                    .orElseThrow();
            if (byWorker.size() < workers
                    || byWorker.values().stream()
                            .anyMatch(report -> report.answered() < number || report.assignments() < listed)) {
                return false;
            }
        }
        return true;
    }

    private void finish(Open round, Survey after) {
        boolean isProof = round.question.isFresh();
        for (int stream = 0; stream < frontiers.size(); stream++) {
            var known = frontiers.get(stream);
            long confirmed = Math.min(round.targets.get(stream), after.limit(stream));
            boolean wasSilent = round.before.of(stream).isSilent()
                    && after.of(stream).isSilent()
                    && round.before.of(stream).activity() == after.of(stream).activity();
            frontiers.set(
                    stream,
                    new Frontier(
                            Math.max(known.watermark(), confirmed),
                            known.slowest(),
                            isProof && wasSilent ? number : known.silentIn()));
        }
        if (isProof && roundsCaughtUp < ROUNDS_TO_CATCH_UP) {
            boolean mayResume = (round.wasAnyPaused || isAnyPaused())
                    && streams().anyMatch(stream -> after.slowest(stream) != round.before.slowest(stream));
            roundsCaughtUp = round.question == Question.ALL_CAUGHT_UP && isCatchingUp(after) && !mayResume
                    ? roundsCaughtUp + 1
                    : 0;
        }
    }

    /**
     * Publishes the slowest partition, unless the workers learn as much from each other's watermarks. Those may lag under
     * backpressure, so they do not decide whether a paused partition has been read as far as it may.
     */
    private void updateSlowest(int stream, Survey survey) {
        var known = frontiers.get(stream);
        long slowest = survey.slowest(stream);
        if (slowest < UNBOUNDED
                && (slowest > survey.of(stream).emitted() || slowest < known.slowest() || isCatchingUp(survey))) {
            frontiers.set(stream, new Frontier(known.watermark(), slowest, known.silentIn()));
        }
    }

    private boolean followsClock(int stream, Survey survey) {
        var report = survey.of(stream);
        return group.streams().get(stream).advancesWhenIdle()
                && report.isSilent()
                && report.reached() != NO_TIME
                && survey.slowest(stream) == UNBOUNDED;
    }

    private @Nullable Open next(Survey survey, long nowNanos) {
        boolean hasCaughtUp = isCatchingUp(survey);
        if (hasCaughtUp || streams().anyMatch(stream -> needsProof(stream, survey))) {
            return new Open(
                    hasCaughtUp ? Question.ALL_CAUGHT_UP : Question.CAUGHT_UP,
                    survey,
                    targets(survey, survey::target),
                    isAnyPaused());
        }
        if (nowNanos < wakeAt()) {
            return null;
        }
        var targets =
                targets(survey, stream -> survey.target(stream, other -> reachedByClock(other, survey, nowNanos)));
        Arrays.setAll(clockedNanos, stream -> clockedNanos[stream] == NEVER ? NEVER : nowNanos);
        return new Open(Question.UNCHANGED, survey, targets, false);
    }

    private List<Long> targets(Survey survey, IntToLongFunction target) {
        return streams()
                .mapToObj(stream -> survey.of(stream).hasEnded() ? NO_TIME : target.applyAsLong(stream))
                .toList();
    }

    /** Returns whether the workers have read what was there, and the rounds that confirm it have yet to end. */
    private boolean isCatchingUp(Survey survey) {
        return isCatchUpWanted
                && input() == Input.BEHIND
                && haveAllReported(input -> input != Input.BEHIND)
                && streams().noneMatch(survey::awaitsTimeout)
                && !(isAnyPaused() && mayAnyFallSilent());
    }

    private boolean mayAnyFallSilent() {
        return reports.values().stream()
                .flatMap(byWorker -> byWorker.values().stream())
                .anyMatch(StageReport::mayFallSilent);
    }

    private boolean needsProof(int stream, Survey survey) {
        var report = survey.of(stream);
        var known = frontiers.get(stream);
        boolean isSilenceNew = report.isSilent() && !report.hasSignalledIdle();
        return isSilenceNew || survey.target(stream) > Math.max(known.watermark(), report.emitted());
    }

    private long reachedByClock(int stream, Survey survey, long nowNanos) {
        long reached = survey.of(stream).reached();
        if (clockedNanos[stream] == NEVER) {
            return reached;
        }
        long from = Math.max(reached, frontiers.get(stream).watermark());
        return Math.min(EventTime.plus(from, nowNanos - clockedNanos[stream]), UNBOUNDED - 1);
    }

    private IntStream streams() {
        return IntStream.range(0, frontiers.size());
    }
}
