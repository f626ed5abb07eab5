package dev.gyre.flink;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.hosted.HostedState;
import dev.gyre.stream.snapshot.Section;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;

/** A log of how far a subtask has got with loading a large state, with a line every few seconds. */
final class LoadProgress implements HostedState.Progress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Consumer<String> log;
    private final LongSupplier clock;
    private final int firstGroup;
    private final int groups;
    private long loggedAt;

    LoadProgress(Consumer<String> log, LongSupplier clock, int firstGroup, int groups) {
        this.log = log;
        this.clock = clock;
        this.firstGroup = firstGroup;
        this.groups = groups;
        this.loggedAt = clock.getAsLong();
    }

    /** Creates a log for a subtask. {@code activity} is a verb, such as "restores". */
    static LoadProgress of(JobStage stage, TaskInfo task, String activity) {
        var range = KeyGroupRangeAssignment.computeKeyGroupRangeForOperatorIndex(
                stage.job().plan().groups(), task.getNumberOfParallelSubtasks(), task.getIndexOfThisSubtask());
        return new LoadProgress(
                text -> SafeLogger.of(FlinkJobs.class)
                        .info(
                                "job \"{}\": subtask {} {} {}",
                                stage.job().name(),
                                task.getIndexOfThisSubtask(),
                                activity,
                                text),
                System::nanoTime,
                range.getStartKeyGroup(),
                range.getNumberOfKeyGroups());
    }

    @Override
    public void loaded(Section current, long bytes) {
        long now = clock.getAsLong();
        if (now - loggedAt >= INTERVAL_NANOS) {
            loggedAt = now;
            int done = Math.clamp(current.group() - firstGroup, 0, groups);
            log.accept("the state of \"" + current.operator() + "\": " + done + " of " + groups + " key groups, "
                    + (bytes >> 20) + " MiB so far");
        }
    }
}
