package dev.gyre.stream.worker;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.checkpoint.Progress;
import dev.gyre.stream.stage.Stages;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.FrameOutput;
import java.util.Collection;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A worker's role in a rescale: it has the stages move the key groups, one {@linkplain MigrationSchedule
 * portion} at a time.
 *
 * <p>The first worker of the old assignment leads. Every worker reports to it after each portion, and it announces the
 * next. Source partitions move with the last portion, whose completion is reported to the coordinator instead.
 */
final class RescaleParticipant {
    /** The work that a byte on disk is assumed to take after the stage has released its group. */
    private static final int NANOS_PER_BYTE = 1;

    private final int workerId;
    private final long generation;
    private final RescaleInstruction instruction;
    private final MigrationSchedule schedule;
    private final Stages stages;
    private final StateTransfers transfers;
    private final long bytesAtStart;
    private final FrameOutput output;
    /** Present only at the leading worker. */
    private final @Nullable PortionSizer sizer;
    /** Whether this worker has reported the current portion as finished. */
    private boolean isReported;

    private long reportedBytes;

    RescaleParticipant(
            int workerId,
            long generation,
            RescaleInstruction instruction,
            MigrationSchedule schedule,
            Stages stages,
            StateTransfers transfers,
            FrameOutput output) {
        this.workerId = workerId;
        this.generation = generation;
        this.instruction = instruction;
        this.schedule = schedule;
        this.stages = stages;
        this.transfers = transfers;
        this.bytesAtStart = transfers.movedBytes();
        this.reportedBytes = bytesAtStart;
        this.output = output;
        this.sizer = leader() == workerId && !schedule.isLast() ? new PortionSizer(schedule.size()) : null;
    }

    RescaleInstruction instruction() {
        return instruction;
    }

    private int leader() {
        return instruction.rescale().from().workers().getFirst();
    }

    /** Starts the first portion at a joining worker. */
    void joined() {
        var portion = schedule.portion();
        stages.exchanges().forEach(stage -> stage.join(portion));
        stages.exchanges().forEach(stage -> stage.chain().sendMarker(portion));
        stages.sources().forEach(source -> source.join(portion));
        if (schedule.isLast()) {
            stages.sources().forEach(source -> source.await(instruction.ownersOf(source.name())));
        }
    }

    /** Starts the current portion at a worker that is already running. */
    void move() {
        var portion = schedule.portion();
        if (schedule.isLast()) {
            stages.sources().forEach(source -> source.rescale(portion, instruction.ownersOf(source.name())));
        } else {
            stages.sources().forEach(source -> source.migrate(portion));
            if (sizer != null) {
                sizer.begin(participants());
            }
        }
    }

    private Collection<Integer> participants() {
        var all = new TreeSet<>(schedule.portion().from().workers());
        all.addAll(schedule.portion().to().workers());
        return all;
    }

    /** Starts the portion that the leading worker has announced. */
    void migrate(Frame.Migrate next) {
        schedule.beginNext(next.version(), next.until());
        isReported = false;
        move();
    }

    /** Records, at the leading worker, that another worker has finished the current portion. */
    void migrated(int worker, long workNanos) {
        if (sizer == null) {
            throw new InvariantViolation("worker " + worker + " reported a portion to worker " + workerId
                    + ", which does not lead the rescale");
        }
        sizer.migrated(worker, workNanos);
    }

    /** Reports a finished portion. The leading worker also announces the next one when all workers have reported. */
    void advance(long nowNanos) {
        if (schedule.isLast()) {
            return;
        }
        long version = instruction.rescale().version();
        if (!isReported && isPortionDone()) {
            isReported = true;
            long workNanos = stages.takeHandOverNanos() + NANOS_PER_BYTE * (transfers.movedBytes() - reportedBytes);
            reportedBytes = transfers.movedBytes();
            if (sizer != null) {
                sizer.migrated(workerId, workNanos);
            } else {
                output.send(leader(), new Frame.Migrated(generation, version, workNanos));
            }
        }
        if (sizer != null && sizer.isPortionDone()) {
            var next = new Frame.Migrate(generation, version, schedule.movedAfter(sizer.nextSize(nowNanos)));
            for (int worker : participants()) {
                if (worker != workerId) {
                    output.send(worker, next);
                }
            }
            migrate(next);
        }
    }

    /** Returns whether this worker has sent and received all key groups and partitions that move. */
    boolean isDone() {
        return schedule.isLast() && isPortionDone();
    }

    private boolean isPortionDone() {
        return stages.haveRescaled(schedule.portion().version()) && transfers.hasSentAll();
    }

    Progress progress() {
        return new Progress(
                "a rescale", transfers.movedBytes() - bytesAtStart, schedule.moved(), schedule.size(), "key groups");
    }
}
