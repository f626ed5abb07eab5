package dev.gyre.flink;

import java.io.IOException;
import java.io.Serial;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.common.functions.AggregateFunction;
import org.apache.flink.runtime.taskexecutor.GlobalAggregateManager;

/**
 * A point in the start of a stage that no subtask passes until all have reached it, and at which they agree on an attempt
 * number. Flink's own numbers do not serve: the adaptive scheduler counts the attempts of each subtask, so one that a rescale
 * has added has a lower number than the others. Subtask 0 takes part in every attempt, and its number is the agreed one.
 *
 * <p>The job manager keeps the current <em>round</em> as a global aggregate, which survives restarts. Only subtask 0 opens
 * and closes a round, so the subtasks of a new attempt cannot complete one that an earlier attempt has abandoned.
 *
 * <p>All subtasks of the stage must run at the same time. Flink ensures that, because they belong to one pipelined region.
 */
final class Rendezvous {
    private static final int PENDING = -1;
    private static final long MAX_PAUSE_MILLIS = 100;
    private static final long WARN_AFTER_MILLIS = 30_000;

    private final GlobalAggregateManager jobManager;
    private final String aggregate;
    private final TaskInfo task;

    /** The subtasks that have arrived, each with its own attempt number. */
    private static final class Round {
        final Map<Integer, Integer> attempts = new HashMap<>();
        boolean isClosed;

        /** The answer to the latest request. */
        int answer;

        void arrive(int subtask, int attempt, int parallelism) {
            if (subtask == 0 && attempt > attemptOf(0)) {
                attempts.clear();
                isClosed = false;
            }
            if (!isClosed) {
                attempts.merge(subtask, attempt, Math::max);
                isClosed = subtask == 0 && attempt == attemptOf(0) && attempts.size() >= parallelism;
            }
            answer = isClosed && attempt == attemptOf(subtask) ? attemptOf(0) : PENDING;
        }

        private int attemptOf(int subtask) {
            return attempts.getOrDefault(subtask, PENDING);
        }
    }

    /** A request is a list of the arguments of {@link Round#arrive}, because Flink reads it without the job's jar. */
    private static final class Arrivals implements AggregateFunction<List<Integer>, Round, Integer> {
        @Serial
        private static final long serialVersionUID = 1L;

        @Override
        public Round createAccumulator() {
            return new Round();
        }

        @Override
        public Round add(List<Integer> request, Round round) {
            round.arrive(request.get(0), request.get(1), request.get(2));
            return round;
        }

        @Override
        public Integer getResult(Round round) {
            return round.answer;
        }

        @Override
        public Round merge(Round one, Round other) {
            throw new UnsupportedOperationException("the job manager does not merge global aggregates");
        }
    }

    /**
     * Creates the endpoint of one subtask.
     *
     * @param name a name that is unique in the Flink job, and the same after a restart
     */
    Rendezvous(GlobalAggregateManager jobManager, String name, TaskInfo task) {
        this.jobManager = jobManager;
        this.aggregate = name;
        this.task = task;
    }

    /** Reports the arrival of this subtask, and returns the agreed attempt number if all have arrived. */
    OptionalInt poll() throws IOException {
        var request =
                List.of(task.getIndexOfThisSubtask(), task.getAttemptNumber(), task.getNumberOfParallelSubtasks());
        int answer = jobManager.updateGlobalAggregate(aggregate, request, new Arrivals());
        return answer == PENDING ? OptionalInt.empty() : OptionalInt.of(answer);
    }

    /**
     * Waits until all subtasks have arrived, and returns the agreed attempt number. There is no timeout, since a subtask may
     * have much state to fetch. If one fails, Flink cancels the others by interrupting them.
     *
     * @param warn runs repeatedly during a long wait
     */
    int await(Runnable warn) throws IOException, InterruptedException {
        for (long waitedMillis = 0; ; ) {
            var attempt = poll();
            if (attempt.isPresent()) {
                return attempt.getAsInt();
            }
            if (waitedMillis >= WARN_AFTER_MILLIS) {
                warn.run();
            }
            long pauseMillis = Math.clamp(waitedMillis / 2, 2, MAX_PAUSE_MILLIS);
            Thread.sleep(pauseMillis);
            waitedMillis += pauseMillis;
        }
    }
}
