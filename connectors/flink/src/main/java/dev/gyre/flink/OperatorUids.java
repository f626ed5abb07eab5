package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.worker.ForeignEngineStage;

/** The names under which Flink finds the state of a job's parts in a checkpoint. They stay as long as the names that the user has given do. */
final class OperatorUids {
    private OperatorUids() {}

    /** The operators of a stage. Where none of them has state, its number tells it from others. */
    static String of(Job job, Plan.StagePlan stage) {
        var keyed = ForeignEngineStage.keyed(job.plan(), stage);
        return job.name() + "/"
                + (keyed.isEmpty() ? stage.index() + " " + stage.root().name() : keyed.getFirst());
    }

    /** The source with which a stage begins. */
    static String ofSource(Job job, Plan.StagePlan stage) {
        return job.name() + "/source " + stage.root().name();
    }
}
