package dev.gyre.flink;

import dev.gyre.stream.operator.Operator;
import java.io.IOException;
import java.io.Serial;
import java.util.List;
import org.apache.flink.api.common.functions.AggregateFunction;
import org.apache.flink.runtime.taskexecutor.GlobalAggregateManager;

/**
 * The watermarks with which the stages of a job have been restored, as a global aggregate of the job manager. A source with
 * {@code lateTo} needs those of the stages behind it, because a partition that is new after a restart has no watermark of its
 * own. Each stage waits for its receivers, and then publishes the highest watermark at or behind it. All methods block.
 */
final class RestoredWatermarks {
    private static final long POLL_MILLIS = 10;

    private final GlobalAggregateManager jobManager;
    private final String job;
    private final long attempt;

    /** Keeps the latest list of an attempt and a watermark. An empty request only reads it. */
    private static final class Latest implements AggregateFunction<List<Long>, List<Long>, List<Long>> {
        @Serial
        private static final long serialVersionUID = 1L;

        @Override
        public List<Long> createAccumulator() {
            return List.of(-1L, Operator.NO_TIME);
        }

        @Override
        public List<Long> add(List<Long> request, List<Long> known) {
            return request.isEmpty() || request.getFirst() < known.getFirst() ? known : request;
        }

        @Override
        public List<Long> getResult(List<Long> known) {
            return known;
        }

        @Override
        public List<Long> merge(List<Long> one, List<Long> other) {
            return add(other, one);
        }
    }

    /** Creates the view of a subtask in the {@linkplain Rendezvous agreed attempt}, which all connected stages share. */
    RestoredWatermarks(GlobalAggregateManager jobManager, String job, int attempt) {
        this.jobManager = jobManager;
        this.job = job;
        this.attempt = attempt;
    }

    void publish(int stage, long watermark) throws IOException {
        var unused = exchange(stage, List.of(attempt, watermark));
    }

    /** Waits for the watermark of a stage. There is no timeout, since the stage may have much state to restore. */
    long await(int stage) throws IOException, InterruptedException {
        var known = exchange(stage, List.of());
        while (known.getFirst() < attempt) {
            Thread.sleep(POLL_MILLIS);
            known = exchange(stage, List.of());
        }
        return known.getLast();
    }

    private List<Long> exchange(int stage, List<Long> request) throws IOException {
        return jobManager.updateGlobalAggregate(job + "/restored watermark " + stage, request, new Latest());
    }
}
