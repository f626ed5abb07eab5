package dev.gyre.stream.checkpoint;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.PartitionId;
import dev.gyre.stream.errors.ResultFinding;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.graph.Broadcasts;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.operator.DiscardedWindows;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.rows.GroupPortions;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.state.StateTypeSignature;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What one worker has read from a snapshot: the state of its own key groups, and everything that belongs to no key,
 * such as source positions, watermarks and prepared sink output.
 *
 * <p>Key groups stay serialized until they are loaded into their operators, which can be done in portions. A snapshot
 * from a previous run may have been written by another version of the program, so its types are checked against the
 * operators'. Some mismatches show only with the first records; see {@link #isUnverified}.
 */
public final class RestoredState {
    /** The section that holds the watermarks of the stages. No operator has the empty name. */
    static final Section WATERMARKS = new Section("", Section.NO_GROUP);

    /** The entry of that section which holds the time of the worker's arrival clock. */
    static final String ARRIVAL_TIME = "";

    /** The entry of that section which says that the end of the input keeps the windows that it fires. */
    static final String KEEPS_WINDOWS = "(keeps windows)";

    /** The prefixes of the entries that hold the two times of an operator's {@link DiscardedWindows}. */
    static final String DISCARDED_AFTER = "(discarded after) ";

    static final String DISCARDED_THROUGH = "(discarded through) ";

    private static final TreeMap<String, Object> NOTHING = new TreeMap<>();

    private final Types types;
    private List<ResultFinding> findings = List.of();
    private final RestoredKeyGroups keyGroups;

    private final TreeMap<String, TreeMap<String, Object>> positions = new TreeMap<>();
    private final TreeMap<String, Long> watermarks = new TreeMap<>();
    private final TreeSet<PartitionId> finished = new TreeSet<>();
    private final TreeMap<String, List<Object>> prepared = new TreeMap<>();

    private final RestoredLocations locations = new RestoredLocations();
    private boolean awaitsTypes;
    private List<String> endedInSnapshot = List.of();
    private List<String> stillEnded = List.of();

    /** Creates an empty state, as for a job that starts without a snapshot. */
    public RestoredState(Types types) {
        this.types = types;
        this.keyGroups = new RestoredKeyGroups(types, locations, this::positions);
    }

    /** Returns the key of a stage in the watermarks section before format 9. */
    static String stageKey(Plan.StagePlan stage) {
        return stage.index() + " " + stage.root().name();
    }

    /**
     * Adds a section of any worker's part. Call this in the order of
     * {@link dev.gyre.stream.snapshot.SnapshotPart#sections}.
     *
     * @param bytes must not be changed afterwards
     * @param isMine whether this worker has to commit any prepared sink output in the section
     * @throws dev.gyre.stream.codec.CodecException if the section cannot be decoded
     */
    public void add(Section section, byte[] bytes, boolean isMine) {
        if (section.group() != Section.NO_GROUP) {
            keyGroups.add(section, bytes);
            return;
        }
        var value = new ValueReader(types, new BytesIn(bytes, "state of \"" + section.operator() + "\"")).read();
        if (value == null) {
            return;
        }
        if (section.equals(WATERMARKS)) {
            ((Map<?, ?>) value).forEach((stage, watermark) -> addWatermark((String) stage, (Long) watermark));
        } else if (value instanceof List<?> committables) {
            if (isMine) {
                prepared.computeIfAbsent(section.operator(), absent -> new ArrayList<>())
                        .addAll(committables);
            }
        } else {
            var own = positions.computeIfAbsent(section.operator(), absent -> new TreeMap<>());
            ((Map<?, ?>) value).forEach((partition, position) -> own.put((String) partition, position));
        }
    }

    /**
     * Adds a key group from a storage whose reads block. It is read when its turn comes.
     *
     * @param portions returns the rows, if the section is only an outline and the operator cannot continue with them where they are
     */
    public void addLater(Section keyGroup, Supplier<byte[]> section, Optional<Supplier<GroupPortions>> portions) {
        keyGroups.addLater(
                keyGroup,
                StoredGroups.READ_AHEAD_BYTES, // so that no other is read meanwhile
                onRead -> onRead.accept(List.of(section.get())),
                portions.map(rows -> outline -> StoredGroups.fetchers(
                        rows.get(),
                        (read, onRead) -> onRead.accept(List.of(read.outcome().orThrow())))));
    }

    /**
     * Connects the loading with a backend on disk.
     *
     * @param beforeGroup is called before the state of a key group is created
     * @param rewriter does some of the work that follows the reading of an outline, and returns 0 if there is none
     */
    public void loadWith(Consumer<Section> beforeGroup, LongSupplier rewriter) {
        keyGroups.beforeGroup(beforeGroup);
        keyGroups.rewriteWith(rewriter);
    }

    RestoredKeyGroups keyGroups() {
        return keyGroups;
    }

    /** Returns the bytes that {@link #openSome} has read so far. */
    public long loadedBytes() {
        return keyGroups.loadedBytes();
    }

    /** Returns whether {@link #openSome} cannot continue until the store has delivered a key group. */
    public boolean awaitsStore() {
        return keyGroups.awaitsStore();
    }

    /**
     * Keeps the highest watermark of a stage. A worker that joined at the end of the input has none, which format 1
     * stores as the final watermark; both are ignored.
     */
    private void addWatermark(String stage, long watermark) {
        if (watermark != Operator.NO_TIME && watermark != Long.MAX_VALUE) {
            // A part that has been repeated may have an earlier one. No key must go back in time.
            watermarks.merge(stage, watermark, Math::max);
        }
    }

    /** Returns the highest time that the arrival clock of any worker had reached, or {@link Operator#NO_TIME}. */
    public long arrivalTime() {
        return watermarks.getOrDefault(ARRIVAL_TIME, Operator.NO_TIME);
    }

    /** Returns whether the snapshot has the windows that the end of the input has fired, if any. */
    public boolean keepsWindowsAtEnd() {
        return watermarks.containsKey(KEEPS_WINDOWS);
    }

    /** Returns the windows that an operator had discarded before the run that took the snapshot. */
    public DiscardedWindows discardedWindows(String operator) {
        var watermark = watermarks.get(DISCARDED_AFTER + operator);
        var latest = watermarks.get(DISCARDED_THROUGH + operator);
        return watermark == null || latest == null ? DiscardedWindows.NONE : new DiscardedWindows(watermark, latest);
    }

    /** Returns the stored types of an operator's keys and state. All sections without a key must have been added. */
    public StateTypeSignature signature(String operator) {
        return StateTypeSignature.of(positions.getOrDefault(operator, NOTHING));
    }

    /**
     * Returns whether a worker has to read a key group: its own, or any if the operator's state may have to be re-keyed.
     * All sections without a key must have been added. A host that does not call this gets no re-keying, and state that
     * needs it is refused.
     */
    public boolean needs(Section keyGroup, Assignment assignment, int worker) {
        return keyGroups.needs(keyGroup, assignment, worker);
    }

    /** Makes this worker read all broadcast maps, whichever worker stored them. Call this before {@link #needs}. */
    public void readBroadcastsOf(Plan plan) {
        Broadcasts.stateNames(plan).forEach(keyGroups::readEverywhere);
    }

    /** Re-keys all state, because the snapshot has another number of key groups. Call this before {@link #needs}. */
    public void rekeyAll() {
        keyGroups.rekeyAll();
    }

    /** Returns how many of an operator's entries, at all workers, have moved to another key group while it was loaded. */
    public long movedKeys(String operator) {
        return keyGroups.movedKeys(operator);
    }

    void setFindings(List<ResultFinding> stored) {
        findings = stored;
    }

    /** Returns the findings of wrong results that the snapshot has. */
    public List<ResultFinding> findings() {
        return findings;
    }

    /** Marks the snapshot as written before this process ran the job, possibly by another version of the program. */
    public void markFromEarlierRun() {
        keyGroups.markFromEarlierRun();
    }

    /** Queues the key groups of {@code worker} to be loaded into the operators by {@link #openSome}. */
    public void openLater(List<KeyedStateOperator<?>> operators, Assignment assignment, int worker) {
        keyGroups.openLater(operators, assignment, worker);
    }

    /**
     * Reads the stored types of {@code operators}, for a worker that joins in a rescale. The state that it is handed may
     * stem from another version of the program, and may not have met a record yet. Exactly one of the callbacks is
     * called, and {@code onRead} has to call {@link #expectHandedOver}.
     */
    public void readTypes(
            SnapshotStore store,
            CommittedSnapshot snapshot,
            List<KeyedStateOperator<?>> operators,
            Runnable onRead,
            Consumer<RuntimeException> onFailed) {
        awaitsTypes = true;
        var sections = operators.stream()
                .map(operator -> new Section(operator.name(), Section.NO_GROUP))
                .toList();
        Outcomes.whenDone(
                StoredSnapshot.read(store, snapshot, sections),
                read -> {
                    read.forEach(section -> add(section.getKey(), section.getValue(), false));
                    onRead.run();
                },
                error -> onFailed.accept(new UnreadableSnapshot(snapshot.snapshot(), error)));
    }

    /** Makes the operators check their types against those that {@link #readTypes} has read. */
    public void expectHandedOver(List<KeyedStateOperator<?>> operators) {
        keyGroups.expectHandedOver(operators);
        awaitsTypes = false;
    }

    /** Returns whether the stored types are still being read. No snapshot may be written until then. */
    public boolean awaitsTypes() {
        return awaitsTypes;
    }

    /**
     * Loads queued key groups until {@code maxBytes} bytes have been read. A large state takes seconds to load, and a
     * node that blocks for that long would be declared lost.
     *
     * @return whether all key groups are loaded
     * @throws PermanentFailure if some state cannot be decoded
     */
    public boolean openSome(long maxBytes) {
        return keyGroups.openSome(maxBytes);
    }

    /**
     * Returns whether the state may still turn out to be incompatible with the program: either it is not fully loaded,
     * or an operator with state from a previous run has not had a record yet.
     */
    public boolean isUnverified() {
        return keyGroups.isUnverified();
    }

    /**
     * Returns a clearer exception if {@code failure} comes from casting state of another program version; otherwise
     * itself.
     */
    public RuntimeException explain(RuntimeException failure) {
        return keyGroups.explain(failure);
    }

    /**
     * Records where the key groups of a part are stored, so that later snapshots can refer to them. This must not be called
     * for the snapshot of another program or store.
     */
    public void found(List<SectionRef> sections) {
        locations.add(sections);
    }

    /** Returns the locations of the key groups that have been loaded. */
    public RestoredLocations locations() {
        return locations;
    }

    /**
     * Returns the restored watermark of a stage. A stage that merges only local streams starts without one, like a
     * source: its watermark came from the worker's own partitions, which may have been reassigned.
     */
    public OptionalLong watermark(Plan.StagePlan stage) {
        var watermark = stage.kind() == IntakeKind.LOCAL ? null : watermarks.get(stageKey(stage));
        return watermark == null ? OptionalLong.empty() : OptionalLong.of(watermark);
    }

    /** Returns the lowest watermark that is stored under the name of one of {@code operators}. */
    public OptionalLong watermark(Collection<String> operators) {
        return operators.stream()
                .map(watermarks::get)
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .min();
    }

    /** Records the partitions that were finished when the snapshot began. */
    void finished(Collection<PartitionId> partitions) {
        finished.addAll(partitions);
    }

    /** Records the sources that had ended when the snapshot began, and those that this generation does not read. */
    void endedSources(List<String> inSnapshot, List<String> now) {
        endedInSnapshot = inSnapshot;
        stillEnded = now;
    }

    /** Returns whether the input from {@code sources} had ended in the snapshot, and is now read further. */
    public boolean isReopened(Collection<String> sources) {
        var former = sources.stream().filter(this::hasSource).toList();
        return !former.isEmpty() && endedInSnapshot.containsAll(former) && !stillEnded.containsAll(sources);
    }

    /** Returns whether a partition was finished, and the snapshot lacks its final position. */
    public boolean hasLostPosition(String source, String partition) {
        return finished.contains(new PartitionId(source, partition))
                && position(source, partition).isEmpty();
    }

    /** Returns whether the job that took the snapshot had a source, even one without partitions. */
    public boolean hasSource(String source) {
        return positions.containsKey(source);
    }

    /** Drops what is known about a partition, so that a later one with the same name is read from its beginning. */
    public void forget(PartitionId partition) {
        finished.remove(partition);
        var own = positions.get(partition.source());
        if (own != null) {
            own.remove(partition.partition());
        }
    }

    /** Returns the positions of a source's partitions, by partition name. */
    public SortedMap<String, Object> positions(String source) {
        return Collections.unmodifiableSortedMap(positions.getOrDefault(source, NOTHING));
    }

    public Optional<Object> position(String source, String partition) {
        return Optional.ofNullable(positions.getOrDefault(source, NOTHING).get(partition));
    }

    public List<Object> prepared(String sink) {
        return prepared.getOrDefault(sink, List.of());
    }
}
