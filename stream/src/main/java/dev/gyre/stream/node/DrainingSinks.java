package dev.gyre.stream.node;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.OperatorFailure;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.operator.NoticeSource;
import dev.gyre.stream.stage.OperatorNotice;
import dev.gyre.stream.stage.SinkOperator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The sinks of a worker that a suspension has stopped, for as long as they are committing the output of its last snapshot. No
 * later snapshot would wait for them, and no recovery would repeat a commit that fails, so their state must show in the status.
 */
final class DrainingSinks {
    /** The interval at which the sinks are asked, since they do not signal when they have finished. */
    static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

    /** A commit that takes longer is reported. */
    private static final Duration NOTABLE_WAIT = Duration.ofSeconds(3);

    private final List<SinkOperator> open;
    private final List<OperatorNotice> lastingNotices;
    private final long sinceNanos;
    private Optional<RuntimeException> failure = Optional.empty();

    /** Takes over the sinks of a worker, and its last notices. */
    DrainingSinks(List<SinkOperator> sinks, List<OperatorNotice> lastNotices, long nowNanos) {
        this.open = new ArrayList<>(sinks);
        this.lastingNotices = new ArrayList<>(lastNotices);
        // What a sink says about its present state will soon be out of date, unlike its counts of records.
        lastingNotices.removeIf(one -> one.notice().count() == 0
                && sinks.stream().anyMatch(sink -> sink.name().equals(one.operator())));
        // No watermark waits for a partition any more.
        lastingNotices.replaceAll(one -> new OperatorNotice(
                one.operator(),
                new NoticeSource.Notice(one.notice().count(), one.notice().problem())));
        this.sinceNanos = nowNanos;
    }

    /** Closes the sinks that have finished or failed, and returns whether those are all. */
    boolean poll() {
        var ended = open.stream().filter(this::hasEnded).toList();
        open.removeAll(ended);
        ended.forEach(sink -> sink.writer().close());
        return open.isEmpty();
    }

    private boolean hasEnded(SinkOperator sink) {
        try {
            return sink.writer().hasShown();
        } catch (RuntimeException e) {
            var cause = PermanentFailure.in(e)
                    .<RuntimeException>map(permanent -> permanent)
                    .orElse(e);
            failure = failure.or(() -> Optional.of(cause));
            lastingNotices.add(failureOf(sink.name(), cause));
            return true;
        }
    }

    /** Returns the notices of a worker whose last commit has thrown at once, so that no sink is left to wait for. */
    static List<OperatorNotice> noticesAfter(RuntimeException thrown, List<OperatorNotice> lastNotices) {
        var sink = OperatorFailure.in(thrown)
                .map(OperatorFailure::operator)
                .or(() -> PermanentFailure.in(thrown).map(PermanentFailure::operator))
                .orElse("sink");
        var counts = lastNotices.stream().filter(one -> one.notice().count() > 0);
        return Stream.concat(counts, Stream.of(failureOf(sink, thrown))).toList();
    }

    private static OperatorNotice failureOf(String sink, RuntimeException cause) {
        var text = "has failed to commit its last output: " + cause.getMessage() + ". Resume the job to try again";
        return new OperatorNotice(sink, new NoticeSource.Notice(0, OperatorProblem.SINK_COMMIT_FAILED.problem(text)));
    }

    /** Returns the failure of the first sink that has had one. */
    Optional<RuntimeException> failure() {
        return failure;
    }

    List<OperatorNotice> notices(long nowNanos) {
        var all = new ArrayList<>(lastingNotices);
        if (nowNanos - sinceNanos > NOTABLE_WAIT.toNanos()) {
            for (var sink : open) {
                all.add(notice(
                        sink,
                        OperatorProblem.SINK_COMMIT_PENDING.problem(
                                "has not committed its last output yet: keep the process running, or resume the job later"
                                        + sink.writer()
                                                .statusFinding()
                                                .map(own ->
                                                        ". It " + own.problem().text())
                                                .filter(text -> sink.failedRecords() == 0)
                                                .orElse(""))));
            }
        }
        return all;
    }

    private static OperatorNotice notice(SinkOperator sink, Problem problem) {
        return new OperatorNotice(sink.name(), new NoticeSource.Notice(0, problem));
    }

    /** Closes the remaining sinks, whose output is left to the next generation. */
    void close() {
        open.forEach(sink -> sink.writer().close());
        open.clear();
    }
}
