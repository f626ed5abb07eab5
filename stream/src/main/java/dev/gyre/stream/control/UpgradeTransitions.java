package dev.gyre.stream.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies the entries that switch a running job to another program. */
record UpgradeTransitions(JobState job) {
    List<Decision> check(ControlEntry.ProgramChecked checked) {
        if (checked.against().equals(job.programs.snapshotFingerprint())) {
            job.programs.putVerdict(new ProgramVerdict(checked.program(), checked.refusal()));
        }
        return JobState.noAction("program " + checked.program() + " has been checked");
    }

    List<Decision> begin(ControlEntry.BeginUpgrade upgrade) {
        int worker = upgrade.worker();
        if (!job.workers.isAlive(worker) || job.programs.isCurrent(worker) || !job.programs.isAccepted(worker)) {
            return JobState.refused("worker " + worker + " has no accepted program to switch to");
        }
        var snapshot = new ControlEntry.BeginSnapshot(
                upgrade.snapshot(), upgrade.generation(), upgrade.version(), Optional.empty());
        var decisions = new SnapshotTransitions(job).begin(snapshot, true);
        if (decisions.getFirst() instanceof Decision.SnapshotBegun) {
            job.programs.prepareSwitch(worker);
        }
        return decisions;
    }

    List<Decision> revert(long generation, String reason) {
        if (job.phase != JobPhase.RUNNING || job.generation != generation || !job.programs.isOnTrial()) {
            return JobState.refused("generation " + generation + " is not running a new program");
        }
        var decisions = new ArrayList<Decision>();
        job.abort(reason).ifPresent(decisions::add);
        job.programs.refuseCurrent(reason);
        job.phase = JobPhase.STARTING;
        decisions.add(new Decision.GenerationBroken(
                generation, "the new program has failed, and the job returns to the previous one: " + reason));
        return decisions;
    }
}
