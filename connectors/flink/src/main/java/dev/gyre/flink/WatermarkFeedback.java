package dev.gyre.flink;

import dev.gyre.core.log.SafeLogger;
import java.io.IOException;
import java.io.Serial;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.common.functions.AggregateFunction;
import org.apache.flink.runtime.taskexecutor.GlobalAggregateManager;
import org.slf4j.Logger;

/**
 * Carries the watermarks of exchanges back to a source with {@code advanceWhenIdle}, which must not advance while another
 * of their inputs is active. Flink has no channel in that direction, so the job manager keeps them as a global aggregate.
 *
 * <p>As on a Gyre worker, a source's subtask follows the subtasks that have its own index. These restart together with it,
 * and so have the same attempt number. Watermarks of other attempts are ignored, since they would make replayed records
 * late.
 *
 * <p>Confined to the task's thread. Requests run in the background, one at a time.
 */
final class WatermarkFeedback {
    /** The interval between requests. The source tolerates the delay of about five. */
    static final long INTERVAL_MILLIS = 100;

    private static final Logger log = SafeLogger.of(WatermarkFeedback.class);

    private final GlobalAggregateManager jobManager;
    private final String aggregate;
    private final int attempt;
    private final Executor background;

    private volatile boolean isRequesting;
    private volatile Map<Integer, Long> watermarks = Map.of();

    /**
     * Keeps the watermarks of the latest attempt by stage, and answers with them. Requests and answers consist of an
     * attempt number and watermarks. They use only JDK classes, because Flink reads them without the job's jar.
     */
    private static final class Latest
            implements AggregateFunction<
                    Map<Integer, Map<Integer, Long>>,
                    SortedMap<Integer, Map<Integer, Long>>,
                    Map<Integer, Map<Integer, Long>>> {
        @Serial
        private static final long serialVersionUID = 1L;

        @Override
        public SortedMap<Integer, Map<Integer, Long>> createAccumulator() {
            return new TreeMap<>();
        }

        @Override
        public SortedMap<Integer, Map<Integer, Long>> add(
                Map<Integer, Map<Integer, Long>> request, SortedMap<Integer, Map<Integer, Long>> byAttempt) {
            request.forEach((attempt, reported) ->
                    byAttempt.computeIfAbsent(attempt, first -> new TreeMap<>()).putAll(reported));
            byAttempt.headMap(byAttempt.lastKey()).clear();
            return byAttempt;
        }

        @Override
        public Map<Integer, Map<Integer, Long>> getResult(SortedMap<Integer, Map<Integer, Long>> byAttempt) {
            return Map.of(byAttempt.lastKey(), Map.copyOf(byAttempt.lastEntry().getValue()));
        }

        @Override
        public SortedMap<Integer, Map<Integer, Long>> merge(
                SortedMap<Integer, Map<Integer, Long>> one, SortedMap<Integer, Map<Integer, Long>> other) {
            return add(other, one);
        }
    }

    /**
     * Creates the endpoint of one subtask.
     *
     * @param source the name of the source, which is unique in the Flink job
     * @param background runs the requests, which block
     */
    WatermarkFeedback(GlobalAggregateManager jobManager, String source, TaskInfo task, Executor background) {
        this.jobManager = jobManager;
        this.aggregate = source + "/watermarks of subtask " + task.getIndexOfThisSubtask();
        this.attempt = task.getAttemptNumber();
        this.background = background;
    }

    /** Reports watermarks by stage, if any, and refreshes {@link #watermarks}, unless a request is outstanding. */
    void exchange(Map<Integer, Long> own) {
        if (!isRequesting) {
            isRequesting = true;
            background.execute(() -> request(own));
        }
    }

    private void request(Map<Integer, Long> own) {
        try {
            Map<Integer, Map<Integer, Long>> answer =
                    jobManager.updateGlobalAggregate(aggregate, Map.of(attempt, own), new Latest());
            watermarks = answer.getOrDefault(attempt, Map.of());
        } catch (IOException e) {
            // Flink itself fails the task if the job manager stays unreachable.
            log.warn("could not exchange {} with the job manager, and will try again", aggregate, e);
        } finally {
            isRequesting = false;
        }
    }

    /** Returns the watermarks by stage, as of the job manager's last answer. */
    Map<Integer, Long> watermarks() {
        return watermarks;
    }
}
