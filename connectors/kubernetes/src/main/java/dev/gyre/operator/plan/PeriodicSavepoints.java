package dev.gyre.operator.plan;

import dev.gyre.operator.api.JobSpec;
import dev.gyre.operator.api.SavepointHistory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a job's periodic savepoints, and deletes the old ones. They are no steps towards the spec, so the job stays ready
 * meanwhile. Nothing is deleted except right after a new savepoint has been completed.
 */
public final class PeriodicSavepoints {
    /** The longest pause after a failure. */
    private static final Duration RETRY = Duration.ofMinutes(10);

    /** The savepoints of a job. */
    public interface Store {
        /** Writes a savepoint, and returns the reason if that has failed. */
        Optional<String> savepoint(String location) throws IOException;

        /** Deletes a savepoint, and returns the reason if the location holds something else. */
        Optional<String> deleteSavepoint(String location) throws IOException;
    }

    private PeriodicSavepoints() {}

    /** Returns the schedule if a savepoint is due. A job whose pods are being replaced has to finish that first. */
    public static Optional<JobSpec.SavepointSchedule> due(Observation seen) {
        var history = seen.status().savepointHistory();
        long elapsed = Duration.between(Instant.parse(history.lastAttempt()), seen.now())
                .toSeconds();
        boolean isSteady = seen.pods().all().stream().allMatch(PodState::upToDate)
                && seen.job()
                        .filter(job -> job.phase() == JobState.Phase.RUNNING
                                && !job.rescaling()
                                && job.stall().isEmpty())
                        .isPresent();
        return Optional.ofNullable(seen.spec().periodicSavepoints())
                .filter(schedule -> isSteady
                        && (elapsed >= schedule.intervalSeconds()
                                || (history.failure() != null && elapsed >= RETRY.toSeconds())));
    }

    /**
     * Takes a savepoint that is {@linkplain #due due}.
     *
     * @param record stores each new state of the history before the next request is made
     */
    public static void take(Observation seen, String location, Store store, Consumer<SavepointHistory> record) {
        var schedule = due(seen).orElseThrow();
        var history = seen.status().savepointHistory().attempting(location, seen.now());
        record.accept(history);
        try {
            var failure = store.savepoint(location);
            if (failure.isPresent()) {
                record.accept(history.failed(failure.get()));
                return;
            }
            history = history.completed(location, schedule);
            record.accept(history);
            deleteObsolete(history, seen.spec().startFrom(), store, record);
        } catch (IOException e) {
            record.accept(history.failed(String.valueOf(e.getMessage())));
        }
    }

    /**
     * Deletes what it can. A failure ends the attempts below its prefix only. It is reported only for the current prefix, because
     * an earlier one may have been a mistake, which no change of the spec can correct any more.
     */
    private static void deleteObsolete(
            SavepointHistory completed, @Nullable String startFrom, Store store, Consumer<SavepointHistory> record) {
        var history = completed;
        var current = prefix(completed.kept().getFirst().location());
        var failing = new TreeSet<String>();
        for (var old : completed.obsolete()) {
            if (failing.contains(prefix(old))) {
                continue;
            }
            try {
                // The pods check their savepoint whenever they start.
                var refusal = old.equals(startFrom) ? Optional.<String>empty() : store.deleteSavepoint(old);
                history = refusal.isPresent() ? history.without(old).failed(refusal.get()) : history.without(old);
            } catch (IOException e) {
                failing.add(prefix(old));
                history = prefix(old).equals(current) ? history.failed(String.valueOf(e.getMessage())) : history;
            }
            record.accept(history);
        }
    }

    private static String prefix(String location) {
        return location.substring(0, location.lastIndexOf('/') + 1);
    }
}
