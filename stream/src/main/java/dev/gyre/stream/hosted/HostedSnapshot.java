package dev.gyre.stream.hosted;

import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SnapshotOrigin;
import dev.gyre.stream.checkpoint.StateRestorer;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.stage.OperatorChain;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * A Gyre snapshot, read so that another engine can continue the job from it. Each of several readers gets its own key
 * groups, and all state that belongs to no key.
 */
public record HostedSnapshot(Plan plan, Types types, Share share, RestoredState restored) {
    /**
     * One reader's share of a snapshot.
     *
     * @param assignment distributes the key groups over the readers
     */
    public record Share(CommittedSnapshot snapshot, Assignment assignment, int reader) {}

    /**
     * Starts reading. Exactly one of the callbacks is called, on the store's thread.
     *
     * @param store contains the snapshot's objects
     * @param onFailed receives the reason if the snapshot is unreadable or does not fit the job
     */
    public static void read(
            Plan plan,
            Types types,
            SnapshotStore store,
            Share share,
            Consumer<HostedSnapshot> onDone,
            Consumer<RuntimeException> onFailed) {
        var started =
                new Decision.GenerationStarted(1, share.assignment, List.of(), List.of(), Optional.of(share.snapshot));
        new StateRestorer(plan, types, store, share.reader, started, SnapshotOrigin.FOREIGN)
                .run(restored -> onDone.accept(new HostedSnapshot(plan, types, share, restored)), onFailed);
    }

    /**
     * Copies this reader's key groups of a stage, in the format of {@link HostedStage}. Call this once per
     * stage.
     *
     * @return the types of the state, as {@link HostedStage#saveState} returns them
     */
    public Map<String, byte[]> copy(Plan.StagePlan stage, HostedStage.GroupStore store) {
        var operators =
                OperatorChain.Factory.forInspection(plan).create(stage.root()).keyedOperators();
        restored.open(operators, share.assignment, share.reader);
        return new KeyGroupSaver(types).save(operators, store);
    }

    /** Returns the watermark of a stage, or {@link Operator#NO_TIME} if the snapshot has none. */
    public long watermark(Plan.StagePlan stage) {
        var chain = OperatorChain.Factory.forInspection(plan).create(stage.root());
        var gate = chain.broadcastGate();
        if (gate.isPresent()) { // any watermark opens it, so one from before it was added must not count
            return restored.watermark(List.of(gate.get())).orElse(Operator.NO_TIME);
        }
        return restored.watermark(chain.timedOperatorNames())
                .orElseGet(() -> restored.watermark(stage).orElse(Operator.NO_TIME));
    }

    /** Returns the highest {@link HostedSourceStage#arrivalTime} of any worker, or {@link Operator#NO_TIME}. */
    public long arrivalTime() {
        return restored.arrivalTime();
    }

    /** Returns the positions of a source's partitions like {@link HostedSourceStage#positions}. */
    public SortedMap<String, Object> positions(String source) {
        return restored.positions(source);
    }

    /** Returns the output that a sink prepared for the snapshot, which has to be committed unless it already is. */
    public List<Object> prepared(String sink) {
        return restored.prepared(sink);
    }
}
