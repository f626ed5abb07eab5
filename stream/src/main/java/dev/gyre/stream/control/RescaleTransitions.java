package dev.gyre.stream.control;

import dev.gyre.stream.control.ControlImage.VersionedSet;
import dev.gyre.stream.control.RequestState.Status;
import dev.gyre.stream.exchange.Rescale;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Applies the entries that concern rescales. */
record RescaleTransitions(JobState job) {
    List<Decision> begin(ControlEntry.BeginRescale begin) {
        var refusal = job.notNow(begin.generation(), begin.request()).or(() -> job.whyNotOn(begin.workers()));
        if (refusal.isPresent()) {
            return JobState.refused(refusal.get());
        }
        if (job.isRescaledSinceSnapshot()) {
            return JobState.refused("the snapshot that follows a rescale is not committed yet, and"
                    + " the output of departed workers depends on it");
        }
        if (begin.version() != job.lastVersion + 1) {
            return JobState.refused(
                    "the last version is " + job.lastVersion + ", and " + begin.version() + " is not the next");
        }
        var next = new TreeSet<>(begin.workers());
        if (job.workersNow().equals(List.copyOf(next))) {
            return JobState.refused("the job runs on workers " + job.workersNow() + " already");
        }
        job.lastVersion = begin.version();
        var all = new TreeSet<>(next);
        all.addAll(job.workersNow());
        var shares = job.partitions.shares(List.copyOf(next));
        job.operation = Optional.of(
                new Operation.Rescaling(job.lastVersion, List.copyOf(next), List.copyOf(all), shares, begin.request()));
        job.requests.note(begin.request(), Status.PENDING, "rescale to workers " + next);
        var from = job.assignment.orElseThrow();
        return List.of(new Decision.RescaleBegun(
                job.generation, new Rescale(from, from.rescaled(job.lastVersion, next)), shares, job.lastSnapshot + 1));
    }

    List<Decision> commit(long version, long generation) {
        var underWay = job.rescaleUnderWay(version, generation);
        if (underWay.isEmpty() || job.phase != JobPhase.RUNNING) {
            return JobState.refused(
                    "no rescale to version " + version + " is in progress in a running generation " + generation);
        }
        job.operation = Optional.empty();
        job.assign(new VersionedSet(version, underWay.get().workers()));
        job.places = job.workersNow().size();
        if (underWay.get().request().isPresent()) {
            job.desireCurrentWorkers();
        }
        job.partitions.move(underWay.get().partitions());
        job.requests.note(underWay.get().request(), Status.DONE, "runs on workers " + job.workersNow());
        var decisions = new ArrayList<Decision>();
        decisions.add(
                new Decision.RescaleCommitted(job.generation, job.assignment.orElseThrow(), job.partitions.owners()));
        var found = job.partitions.assignFree(job.workersNow());
        if (!found.isEmpty()) {
            decisions.add(new Decision.PartitionsAssigned(found));
        }
        return decisions;
    }

    List<Decision> abort(ControlEntry.AbortRescale abort) {
        if (job.rescaleUnderWay(abort.version(), abort.generation()).isEmpty()
                || job.requests.isKnown(abort.request())) {
            return JobState.refused("no rescale to version " + abort.version() + " is in progress in generation "
                    + abort.generation() + ", or the request is a duplicate");
        }
        var decisions = new ArrayList<Decision>();
        decisions.add(job.abort(abort.reason()).orElseThrow());
        job.requests.note(abort.request(), Status.DONE, "cancelled the rescale to version " + abort.version());
        if (job.phase == JobPhase.RUNNING) {
            job.phase = JobPhase.STARTING;
            decisions.add(new Decision.GenerationBroken(job.generation, abort.reason()));
        }
        return decisions;
    }
}
