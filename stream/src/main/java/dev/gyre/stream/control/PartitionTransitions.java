package dev.gyre.stream.control;

import java.util.ArrayList;
import java.util.List;

/** Applies the entries that concern source partitions. */
record PartitionTransitions(JobState job) {
    List<Decision> found(ControlEntry.PartitionsFound found) {
        var source = found.source();
        var added = job.partitions.fresh(source, found.partitions());
        boolean closes = found.closed() && !job.partitions.isClosed(source);
        boolean isNothingNew = added.isEmpty() && !closes && job.partitions.hasFirstListing(source);
        if (job.phase == JobPhase.COMPLETE || isNothingNew) {
            return JobState.refused("nothing new in source " + source + ", or the job is complete");
        }
        if (!added.isEmpty() && found.closed() && job.partitions.isClosed(source)) {
            return JobState.refused("source " + source + " was closed, and has new partitions " + added);
        }
        boolean wasFinished = job.partitions.isFinished(source);
        job.partitions.find(source, found.partitions(), found.closed());
        var decisions = new ArrayList<Decision>();
        // Otherwise they stay unassigned until a generation starts or the rescale is committed.
        boolean hasWorkers = job.phase == JobPhase.RUNNING
                && job.operation(Operation.Rescaling.class).isEmpty();
        decisions.add(
                new Decision.PartitionsAssigned(hasWorkers ? job.partitions.assignFree(job.workersNow()) : List.of()));
        if (closes) {
            decisions.add(new Decision.SourceClosed(source));
        }
        return withEnd(source, wasFinished, decisions);
    }

    List<Decision> gone(String source, List<String> partitions) {
        var gone = job.partitions.known(source).stream()
                .filter(partitions::contains)
                .map(partition -> new PartitionId(source, partition))
                .toList();
        if (gone.isEmpty()) {
            return JobState.refused("source " + source + " has none of these partitions");
        }
        boolean wasFinished = job.partitions.isFinished(source);
        gone.forEach(job.partitions::forget);
        return withEnd(source, wasFinished, List.of(new Decision.PartitionsRemoved(gone)));
    }

    List<Decision> drop(long generation, String source) {
        if (job.phase != JobPhase.RUNNING || generation != job.generation) {
            return JobState.refused("generation " + generation + " is not running");
        }
        job.partitions.drop(source);
        return JobState.noAction("source " + source + " is dropped");
    }

    List<Decision> finished(ControlEntry.PartitionsFinished finished) {
        var source = finished.source();
        var ended = job.partitions.polled(source, finished.partitions());
        if (job.phase != JobPhase.RUNNING || finished.generation() != job.generation || ended.isEmpty()) {
            return JobState.refused("source " + source + " has none of these partitions to finish, or generation "
                    + finished.generation() + " is not running");
        }
        ended.forEach(job.partitions::finish);
        return withEnd(source, false, List.of(new Decision.PartitionsRemoved(ended)));
    }

    /** Appends {@link Decision.SourceFinished} to the decisions if the source has just ended. */
    private List<Decision> withEnd(String source, boolean wasFinished, List<Decision> decisions) {
        var all = new ArrayList<>(decisions);
        if (!wasFinished && job.partitions.isFinished(source)) {
            all.add(new Decision.SourceFinished(source));
        }
        return all;
    }
}
