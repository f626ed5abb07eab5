package dev.gyre.stream.worker;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.graph.Plan;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rescale that is under way, at one worker: has the stages move one {@linkplain MigrationPortions portion} of the key groups after the other. The first of the old workers leads: it hears from each
 * that it is through with a portion, and tells all that the next one begins. Partitions of sources move with the last.
 */
final class OngoingRescale {
    private final int me;
    private final long generation;
    private final boolean hasKeyedState;
    private final Stages stages;
    private final WorkerOutput port;
    private @Nullable RescalePlan latest;
    private @Nullable MigrationProgress migration;
    /** Where this worker leads. */
    private @Nullable MigrationPace pace;

    OngoingRescale(int me, long generation, Plan plan, Stages stages, WorkerOutput port) {
        this.me = me;
        this.generation = generation;
        this.hasKeyedState = plan.stages().stream().anyMatch(stage -> stage.kind() != IntakeKind.LOCAL);
        this.stages = stages;
        this.port = port;
    }

    /** This worker joins. Returns the assignment with which its stages begin. */
    Assignment join(RescalePlan joining) {
        latest = joining;
        migration = new MigrationProgress(joining.rescale(), hasKeyedState);
        return migration.portion().to();
    }

    /** The stages of a worker that joins are made. */
    void joined() {
        var joining = latest;
        if (joining == null) {
            return;
        }
        var under = underWay();
        var portion = under.portion();
        stages.others.forEach(stage -> stage.join(portion));
        stages.others.forEach(stage -> stage.chain().mark(portion));
        stages.sources.forEach(source -> source.join(portion));
        if (under.isLast()) {
            stages.sources.forEach(source -> source.await(joining.ownersOf(source)));
        }
    }

    /** A rescale has begun, and this worker was a part of the job before. */
    void begin(RescalePlan begun) {
        latest = begun;
        var under = new MigrationProgress(begun.rescale(), hasKeyedState);
        migration = under;
        boolean leads = leader(begun) == me && !under.isLast();
        pace = leads ? new MigrationPace(under.size()) : null;
        move(begun, under);
    }

    private static int leader(RescalePlan joining) {
        return joining.rescale().from().workers().getFirst();
    }

    private MigrationProgress underWay() {
        if (migration == null) {
            throw new InvariantViolation("worker " + me + " is told of a rescale, and none is under way");
        }
        return migration;
    }

    private void move(RescalePlan joining, MigrationProgress under) {
        var portion = under.portion();
        if (under.isLast()) {
            stages.sources.forEach(source ->
                    source.rescale(portion, joining.ownersOf(source), moved -> send(source, portion.version(), moved)));
        } else {
            stages.sources.forEach(source -> source.migrate(portion));
            if (pace != null) {
                pace.begin(participants(under));
            }
        }
    }

    private void send(SourceStage source, long version, SourceStage.Moved moved) {
        int stage = source.plan().index();
        port.send(moved.owner(), new Frame.Partition(generation, stage, version, moved.name(), moved.position()));
    }

    private static Collection<Integer> participants(MigrationProgress under) {
        var all = new TreeSet<>(under.portion().from().workers());
        all.addAll(under.portion().to().workers());
        return all;
    }

    /** The next portion begins. */
    void migrate(Frame.Migrate next) {
        goOn(next.version(), next.until());
    }

    private void goOn(long version, int until) {
        var joining = latest;
        var under = underWay();
        under.goOn(version, until);
        if (joining != null) {
            move(joining, under);
        }
    }

    /** A worker is through with a portion. */
    void migrated(int worker, long workNanos) {
        if (pace == null) {
            throw new InvariantViolation(
                    "worker " + worker + " is through with a portion, and " + me + " is no leader");
        }
        pace.migrated(worker, workNanos);
    }

    /** Tells the leader when this worker is through with a portion; where it leads, has the next one begin when all are. */
    void advance() {
        var joining = latest;
        var under = migration;
        if (joining == null || under == null || under.isLast()) {
            return;
        }
        if (!under.isTold() && stages.haveRescaled(under.portion().version())) {
            under.told();
            long workNanos = stages.takeHandOverNanos();
            if (pace != null) {
                pace.migrated(me, workNanos);
            } else {
                port.send(
                        leader(joining),
                        new Frame.Migrated(generation, joining.rescale().version(), workNanos));
            }
        }
        if (pace != null && pace.isThrough()) {
            long version = joining.rescale().version();
            int until = under.after(pace.next());
            for (int worker : participants(under)) {
                if (worker != me) {
                    port.send(worker, new Frame.Migrate(generation, version, until));
                }
            }
            goOn(version, until);
        }
    }

    /** Whether all groups and partitions are where they belong, as far as this worker can tell. */
    boolean isDone() {
        return migration == null
                || (migration.isLast()
                        && stages.haveRescaled(migration.portion().version()));
    }

    /** To whom those who leave give what they have to show. */
    int heir() {
        return latest == null ? me : latest.heir();
    }

    /** Who leaves. */
    List<Integer> leavers() {
        return latest == null ? List.of() : latest.leavers();
    }

    /** The least id that the next snapshot may have. */
    long nextSnapshot() {
        return latest == null ? 0 : latest.nextSnapshot();
    }
}
