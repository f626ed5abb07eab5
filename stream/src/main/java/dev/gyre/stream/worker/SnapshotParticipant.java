package dev.gyre.stream.worker;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.checkpoint.IncrementalSnapshotIndex;
import dev.gyre.stream.checkpoint.InheritedCommittables;
import dev.gyre.stream.checkpoint.OngoingSnapshot;
import dev.gyre.stream.checkpoint.RestoredLocations;
import dev.gyre.stream.checkpoint.SerializabilityCheck;
import dev.gyre.stream.checkpoint.SnapshotSettings;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.operator.ArrivalClock;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.stage.OperatorChain;
import dev.gyre.stream.stage.Stages;
import dev.gyre.stream.types.UnserializableType;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A worker's role in the snapshot protocol, which is a two-phase commit. When a snapshot begins, the participant
 * records the source positions, injects barriers, and writes an {@link OngoingSnapshot} as they pass the stages. When
 * the snapshot is committed, it notifies the sources and has the sinks commit their prepared output.
 */
final class SnapshotParticipant {
    private final long generation;
    private final SnapshotSettings settings;
    private final Stages stages;
    private final InheritedCommittables inherited;
    private final ArrivalClock arrivals;
    private final boolean advancesWhenIdle;
    private final WorkerOutput output;
    /** By snapshot and source, the partitions' positions, until the snapshot is committed or aborted. */
    private final TreeMap<Long, Map<String, Map<String, Object>>> positions = new TreeMap<>();

    private final IncrementalSnapshotIndex index = new IncrementalSnapshotIndex();
    private final SerializabilityCheck serializabilityCheck;
    private @Nullable OngoingSnapshot ongoing;
    /** The last committed snapshot while sinks are still committing its output; otherwise 0. */
    private long committingSnapshot;

    /** The latest regular snapshot that has begun. */
    private long lastRegular;

    private long yieldsUntilNanos = Long.MIN_VALUE;

    SnapshotParticipant(
            long generation,
            SnapshotSettings settings,
            Stages stages,
            InheritedCommittables inherited,
            ArrivalClock arrivals,
            boolean advancesWhenIdle,
            WorkerOutput output) {
        this.generation = generation;
        this.settings = settings;
        this.stages = stages;
        this.inherited = inherited;
        this.arrivals = arrivals;
        this.advancesWhenIdle = advancesWhenIdle;
        this.output = output;
        this.serializabilityCheck =
                new SerializabilityCheck(stages.keyedOperators(), settings.types(), settings.arePeriodic());
    }

    /** Registers where the restored key groups are stored, so that they need not be written again until they change. */
    void restored(RestoredLocations locations) {
        index.restored(locations);
    }

    void begin(long snapshot, SnapshotKind kind) {
        lastRegular = kind == SnapshotKind.REGULAR ? snapshot : lastRegular;
        ongoing(snapshot).ifPresent(part -> part.addArrivalTime(arrivals.time()));
        if (kind != SnapshotKind.REGULAR) {
            ongoing(snapshot).ifPresent(OngoingSnapshot::recordExactTime);
        }
        long pausing = kind == SnapshotKind.SUSPENSION ? snapshot : Long.MAX_VALUE;
        stages.exchanges().forEach(stage -> stage.pauseAfter(pausing));
        var read = new TreeMap<String, Map<String, Object>>();
        for (var source : stages.sources()) {
            var name = source.name();
            var own = source.partitions().positions();
            read.put(name, own);
            ongoing(snapshot).ifPresent(part -> {
                part.addPositions(name, own);
                addStage(part, source.chain());
            });
            source.setPaused(kind == SnapshotKind.SUSPENSION);
            source.broadcast(new Item.Barrier(generation, snapshot));
        }
        positions.put(snapshot, read);
    }

    /**
     * Returns this worker's part of {@code snapshot}, or nothing if a later snapshot has begun. The part is created on
     * first use, because another worker's barrier may arrive before this node has applied the decision.
     */
    private Optional<OngoingSnapshot> ongoing(long snapshot) {
        var part = ongoing;
        if (part == null || part.snapshot() < snapshot) {
            unfreezeState();
            if (part != null) {
                part.abort();
            }
            part = new OngoingSnapshot(snapshot, settings, stages.size(), index, output);
            if (advancesWhenIdle) {
                part.overlookTime();
            }
            ongoing = part;
        }
        return part.snapshot() == snapshot ? Optional.of(part) : Optional.empty();
    }

    private void unfreezeState() {
        stages.exchanges().forEach(stage -> stage.chain().keyedOperators().forEach(KeyedStateOperator::endSnapshot));
    }

    /** Adds a stage to the snapshot whose barrier has just passed it. */
    void barrierAligned(long snapshot, long watermark, OperatorChain chain) {
        ongoing(snapshot).ifPresent(part -> {
            part.addWatermark(chain, watermark);
            addStage(part, chain);
        });
    }

    /**
     * Adds a stage, whose sinks first complete their output unless the snapshot is known to be a regular one. A barrier
     * passes before this worker knows the kind only if the stage's input from this worker has ended.
     */
    private void addStage(OngoingSnapshot part, OperatorChain chain) {
        if (part.snapshot() != lastRegular) {
            chain.sinks().forEach(sink -> sink.writer().completeOutput());
        }
        part.addStage(chain, inherited);
    }

    /** Returns whether {@link #advance} should be called before more records are processed. */
    boolean isFresh() {
        return ongoing != null && ongoing.isFresh();
    }

    /**
     * Continues writing the snapshot. Waiting records get as much time as the snapshot took, because one large key
     * group can take far longer to write than a step of records.
     *
     * @param minNanos the minimum time to keep writing. With slow user functions there are few steps, and one portion
     *     per step would be too little
     * @return whether there may be more to do immediately
     * @throws PermanentFailure if some state cannot be serialized
     */
    boolean advance(boolean areRecordsWaiting, long minNanos, LongSupplier clock) {
        reportSinksCommitted();
        if (ongoing == null) {
            serializabilityCheck.stepped();
            return false;
        }
        long begin = clock.getAsLong();
        if (areRecordsWaiting && begin < yieldsUntilNanos && !ongoing.isFresh()) {
            return true;
        }
        boolean madeProgress = advance(ongoing);
        for (boolean hasMore = madeProgress; hasMore && clock.getAsLong() - begin < minNanos; ) {
            hasMore = advance(ongoing);
        }
        if (madeProgress) {
            yieldsUntilNanos = 2 * clock.getAsLong() - begin;
        }
        return madeProgress;
    }

    private boolean advance(OngoingSnapshot part) {
        try {
            return part.advance(stages::haveSinksCommitted);
        } catch (IllegalArgumentException e) {
            throw new PermanentFailure(
                    operatorAtFault(e), "has state that cannot be stored in a snapshot: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the name of the operator whose state has the type that cannot be serialized, or else of all candidates.
     */
    private String operatorAtFault(IllegalArgumentException failure) {
        var all = stages.keyedOperators();
        return all.stream()
                .filter(operator -> failure instanceof UnserializableType unknown
                        && operator.types(settings.types()).hasUnregistered(unknown.type()))
                .findFirst()
                .map(KeyedStateOperator::name)
                .orElseGet(() -> all.stream().map(KeyedStateOperator::name).collect(Collectors.joining("\" or \"")));
    }

    void aborted(long snapshot) {
        index.aborted();
        positions.remove(snapshot);
        stages.sources().forEach(source -> source.setPaused(false));
        stages.exchanges().forEach(stage -> stage.pauseAfter(Long.MAX_VALUE));
        if (ongoing != null && ongoing.snapshot() == snapshot) {
            unfreezeState();
            ongoing.abort();
        }
    }

    void committed(long snapshot) {
        index.committed(snapshot);
        var read = positions.getOrDefault(snapshot, Map.of());
        positions.headMap(snapshot, true).clear();
        for (var source : stages.sources()) {
            source.partitions().committed(read.getOrDefault(source.name(), Map.of()));
        }
        stages.sinks().forEach(sink -> {
            sink.writer().committed(snapshot);
            inherited.committed(snapshot, sink.name()).forEach(sink.writer()::commit);
        });
        committingSnapshot = snapshot;
        reportSinksCommitted();
    }

    private void reportSinksCommitted() {
        if (committingSnapshot > 0 && stages.haveSinksCommitted()) {
            output.sinksCommitted(committingSnapshot);
            committingSnapshot = 0;
        }
    }

    /** Returns whether progress depends on sinks that are still committing, which have to be polled. */
    boolean awaitsSinks() {
        return committingSnapshot > 0 || !stages.haveSinksCommitted() || (ongoing != null && ongoing.isWritten());
    }

    /**
     * Returns what a leaving worker passes to its heir, by sink or source name: the output prepared since the last
     * snapshot, and the final positions of finished partitions.
     */
    Map<String, Object> leave(long nextSnapshot) {
        var bequest = new TreeMap<String, Object>();
        stages.sinks().forEach(sink -> sink.writer().completeOutput());
        stages.sinks()
                .forEach(sink -> sink.writer().prepare(nextSnapshot).ifPresent(own -> bequest.put(sink.name(), own)));
        for (var source : stages.sources()) {
            if (!source.partitions().finalPositions().isEmpty()) {
                bequest.put(source.name(), new TreeMap<>(source.partitions().finalPositions()));
            }
        }
        return bequest;
    }

    /** Takes over what a worker returned from {@link #leave}. */
    void inherit(long version, int from, Map<String, Object> bequest) {
        var prepared = new TreeMap<>(bequest);
        for (var source : stages.sources()) {
            if (prepared.remove(source.name()) instanceof Map<?, ?> ended) {
                source.partitions().keepAll(ended);
            }
        }
        inherited.departed(version, from, prepared);
    }
}
