package dev.gyre.stream.checkpoint;

import dev.gyre.core.Promise;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.manifest.Manifest;
import dev.gyre.stream.operator.DiscardedWindows;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.rows.DatabaseImage;
import dev.gyre.stream.rows.Outlines;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.snapshot.SnapshotPartWriter;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.stage.OperatorChain;
import dev.gyre.stream.state.GroupSnapshotOutput;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A worker's part of a snapshot while it is being written.
 *
 * <p>A stage is added when the barrier passes it: its sinks prepare their output, and its keyed operators freeze their
 * state. The frozen key groups are then serialized in small portions between batches of records, so processing does not
 * stop. A group that has not changed since an earlier part is referenced instead of written; see {@link IncrementalSnapshotIndex}.
 *
 * <p>For state on disk, the sections are only {@link Outlines}. When all are written, the part waits until the files of a
 * checkpoint are in the store.
 *
 * <p>If no keyed state has changed since the previous snapshot, and that was committed, no key group is written and no
 * checkpoint is taken. The part refers to all that the previous one has, and holds only what differs, such as
 * positions. If nothing differs, the previous part itself is reported again.
 */
public final class OngoingSnapshot implements GroupSnapshotOutput {
    private final long snapshot;
    private final String object;
    private final SnapshotSettings settings;
    private final SnapshotPartWriter writer;
    private final ValueWriter values;
    /** By event-time operator, the watermark when the barrier passed. */
    private final TreeMap<String, Object> watermarks = new TreeMap<>();
    /** The operators with key groups that remain to be written. */
    private final ArrayDeque<KeyedStateOperator<?>> unwritten = new ArrayDeque<>();

    private final List<KeyedStateOperator<?>> operators = new ArrayList<>();

    /** By operator, its hints when the barrier passed. */
    private final TreeMap<String, List<String>> hints = new TreeMap<>();

    private final PartOutput output;
    private final IncrementalSnapshotIndex index;
    private final SortedSet<String> usable;
    /** The number of stages that the barrier has not passed yet. */
    private int missingStages;
    /** The sections of the current group that precede the one that is being written. */
    private List<SectionRef> kept = List.of();

    /** The checkpoint of the worker's database, if its state is on disk. */
    private final Optional<DatabaseFiles.Upload> upload;

    /** The result of storing that checkpoint, once that has begun. */
    private @Nullable Promise<DatabaseImage> image;

    /** The offset at which the current section with a whole group has begun. */
    private int sectionStart;

    private final UnkeyedSections unkeyed;

    /** The part of the previous snapshot, as long as this one may take over its keyed state. */
    private Optional<WrittenPart> previous;

    private boolean followsClock;
    private boolean isFresh;
    private boolean isDone;

    public OngoingSnapshot(
            long snapshot, SnapshotSettings settings, int stages, IncrementalSnapshotIndex index, PartOutput output) {
        this.snapshot = snapshot;
        this.object = settings.objectNames().apply(snapshot);
        this.settings = settings;
        this.writer = new SnapshotPartWriter(object);
        this.values = new ValueWriter(settings.types(), new BytesOut(), "snapshot " + snapshot);
        this.missingStages = stages;
        this.index = index;
        this.usable = new TreeSet<>(index.usable());
        usable.removeIf(output::isDamaged);
        this.output = output;
        this.upload = output.beginUpload(snapshot);
        upload.ifPresent(files -> values.setContext(files.checkpoint()));
        this.previous = index.partBefore(snapshot);
        this.unkeyed = new UnkeyedSections(previous.map(WrittenPart::others).orElse(Map.of()));
    }

    public long snapshot() {
        return snapshot;
    }

    /** Declares that event time advances without records, so that a higher watermark alone is no change. */
    public void overlookTime() {
        followsClock = true;
    }

    /** Makes the part record the present event time even if nothing else has changed. */
    public void recordExactTime() {
        previous = Optional.empty();
    }

    /** Records the watermark of a stage under the names of its event-time operators, which outlast a changed graph. */
    public void addWatermark(OperatorChain chain, long watermark) {
        chain.timedOperatorNames().forEach(name -> watermarks.put(name, watermark));
        chain.keyedOperators().stream()
                .filter(KeyedStateOperator::usesEventTime)
                .forEach(this::addRuns);
    }

    /** Records what a later run has to know about the windows that the end of the input fires, or has fired. */
    private void addRuns(KeyedStateOperator<?> operator) {
        if (operator.preparesNextRun()) {
            watermarks.put(RestoredState.KEEPS_WINDOWS, 1L);
        }
        var discarded = operator.discardedWindows();
        if (!discarded.equals(DiscardedWindows.NONE)) {
            watermarks.put(RestoredState.DISCARDED_AFTER + operator.name(), discarded.watermark());
            watermarks.put(RestoredState.DISCARDED_THROUGH + operator.name(), discarded.latest());
        }
    }

    /** Records the time of the worker's arrival clock, if that has been used. */
    public void addArrivalTime(long time) {
        if (time != Operator.NO_TIME) {
            watermarks.put(RestoredState.ARRIVAL_TIME, time);
            overlookTime();
        }
    }

    /** Writes the positions of a source's partitions. */
    public void addPositions(String source, Map<String, Object> positions) {
        unkeyed.addPositions(new Section(source, Section.NO_GROUP), encode(positions));
    }

    private void write(Section section, Object value) {
        unkeyed.add(section, encode(value));
    }

    private byte[] encode(Object value) {
        var bytes = new BytesOut();
        values.restart(bytes);
        values.write(value);
        return bytes.toBytes();
    }

    /** Adds a stage that the barrier has just passed. */
    public void addStage(OperatorChain chain, InheritedCommittables inherited) {
        missingStages--;
        for (var sink : chain.sinks()) {
            var prepared = new ArrayList<>(inherited.addToSnapshot(snapshot, sink.name()));
            sink.writer().prepare(snapshot).ifPresent(prepared::add);
            if (!prepared.isEmpty()) {
                write(new Section(sink.name(), Section.NO_GROUP), prepared);
            }
        }
        for (var operator : chain.keyedOperators()) {
            operator.beginSnapshot(this);
            if (operator.hadChangedAtBarrier()) {
                previous = Optional.empty();
            }
            hints.put(operator.name(), operator.hints());
            unwritten.add(operator);
            operators.add(operator);
            isFresh = true;
        }
    }

    /** Writes the manifest and the types of keys and state, against which a later version of the program is checked. */
    private void writeDescription() {
        var manifest = settings.manifest().get();
        for (var operator : operators) {
            var signature = operator.types(settings.types());
            if (!signature.isEmpty()) {
                var facts = new TreeMap<>(signature.toMap());
                hints.getOrDefault(operator.name(), List.of()).forEach(hint -> facts.put(hint, true));
                write(new Section(operator.name(), Section.NO_GROUP), facts);
                manifest = manifest.map(known ->
                        known.withTypes(operator.name(), signature.describeKeys(), signature.describeStates()));
            }
        }
        manifest.map(Manifest::toBytes).ifPresent(bytes -> unkeyed.add(StoredSnapshot.MANIFEST, bytes));
    }

    /**
     * Returns whether a stage was added since the last {@link #advance}. Writing should then come before more records:
     * a small state is complete after one portion, and its records then need not be processed a few at a time.
     */
    public boolean isFresh() {
        return isFresh;
    }

    @Override
    public ValueWriter begin(String operator, int group) {
        kept = List.of();
        values.restart(writer.begin(new Section(operator, group)));
        sectionStart = values.offset();
        return values;
    }

    @Override
    public boolean reuse(String operator, int group) {
        var older = index.find(operator, group, usable);
        writer.refer(older);
        return !older.isEmpty();
    }

    @Override
    public int sectionsToKeep(String operator, int group) {
        return index.sectionsToKeep(operator, group, usable);
    }

    @Override
    public ValueWriter beginChanges(String operator, int group, int keptSections) {
        kept = List.copyOf(index.chainOf(operator, group).subList(0, keptSections));
        writer.refer(kept);
        values.restart(writer.beginChanges(new Section(operator, group)));
        return values;
    }

    @Override
    public int end() {
        var written = writer.end();
        var outline = upload.flatMap(
                files -> files.checkpoint().outlines().endSection(writer.sectionCount() - 1, sectionStart));
        if (outline.isPresent()) {
            index.forget(written.section());
            return Math.clamp(written.length() + outline.get().rowBytes(), 0, Integer.MAX_VALUE);
        }
        index.written(kept, written);
        long bytes = written.length();
        for (var section : kept) {
            bytes += section.length();
        }
        return Math.clamp(bytes, 0, Integer.MAX_VALUE);
    }

    /** Abandons the part. */
    public void abort() {
        previous = Optional.empty();
        unkeyed.clear();
        unwritten.clear();
        upload.ifPresent(DatabaseFiles.Upload::abandon);
        isDone = true;
    }

    private void writePortion() {
        long enough = writtenBytes() + settings.portionBytes();
        for (var operator = unwritten.peek();
                operator != null && writtenBytes() < enough;
                operator = unwritten.peek()) {
            if (!operator.writeGroups(1)) {
                unwritten.poll();
            }
        }
    }

    private long writtenBytes() {
        return writer.size() + (upload.isPresent() ? upload.get().checkpoint().writtenBytes() : 0);
    }

    /** Stores the files of state on disk, and returns whether the part can be finished. A failure ends the part. */
    private boolean areFilesStored() {
        if (upload.isEmpty() || upload.get().checkpoint().outlines().isEmpty()) {
            upload.ifPresent(DatabaseFiles.Upload::abandon);
            return true;
        }
        if (image == null) {
            image = upload.get().store();
            image.whenDone(outcome -> {}); // the outcome is polled, so an error does not end the chain
        }
        if (image.isDone()) {
            Outcomes.error(image.outcome()).ifPresent(error -> {
                isDone = true;
                output.uploadFailed(snapshot, error);
            });
        }
        return image.isDone() && !isDone;
    }

    /** Returns whether all state is written, and the part only waits for sinks to commit earlier output. */
    public boolean isWritten() {
        return (unwritten.isEmpty() || previous.isPresent())
                && missingStages == 0
                && !isDone
                && (image == null || image.isDone());
    }

    /**
     * Writes the next portion, or finishes the part, and returns whether it made progress.
     *
     * @param haveSinksCommitted returns whether the sinks have committed the output of earlier snapshots. The part is
     *     held back until they have, because this snapshot does not contain that output
     */
    public boolean advance(BooleanSupplier haveSinksCommitted) {
        isFresh = false;
        if (previous.isPresent()) {
            if (missingStages > 0 || !haveSinksCommitted.getAsBoolean()) {
                return false;
            }
            var before = previous.get();
            previous = Optional.empty();
            if (index.isLastCommitted(snapshot - 1) && isIntact(before) && finishFrom(before)) {
                operators.forEach(KeyedStateOperator::endSnapshot);
                abort(); // drops the groups that records after the barrier have caused to be written
                return true;
            }
        }
        if (!unwritten.isEmpty()) {
            if (output.isStoreBehind()) {
                return false;
            }
            writePortion();
            output.uploadFullSlices(snapshot, writer);
            return true;
        }
        if (missingStages == 0 && !isDone && areFilesStored() && haveSinksCommitted.getAsBoolean()) {
            isDone = true;
            if (image != null) {
                unkeyed.add(Section.DATABASE_IMAGE, image.outcome().orThrow().toBytes());
            }
            writeDescription();
            write(RestoredState.WATERMARKS, watermarks);
            var keyGroups = writer.sections();
            var others = unkeyed.writeTo(writer, false, this::mayHaveBase);
            var bytes = writer.finish();
            index.partWritten(snapshot, object, writer.sections());
            var older = writer.olderObjects();
            index.finished(snapshot, new WrittenPart(object, writer.size(), older, keyGroups, others));
            output.partWritten(snapshot, older, bytes);
            return true;
        }
        return false;
    }

    /** Returns whether an object of the previous part is certain to outlast this snapshot. */
    private boolean mayHaveBase(String older) {
        return index.isLastCommitted(snapshot - 1) && !output.isDamaged(older);
    }

    private boolean isIntact(WrittenPart part) {
        return !output.isDamaged(part.object())
                && part.older().stream().noneMatch(output::isDamaged)
                && upload.map(DatabaseFiles.Upload::areFilesIntact).orElse(true);
    }

    /** Finishes the part with the keyed state of the previous one. Returns false if that would take too many objects. */
    private boolean finishFrom(WrittenPart before) {
        writeDescription();
        write(RestoredState.WATERMARKS, watermarks);
        unkeyed.keep(Section.DATABASE_IMAGE);
        // Time that has passed without any effect may pass again after a restore.
        if (unkeyed.areAsBefore(section -> followsClock && section.equals(RestoredState.WATERMARKS))) {
            upload.ifPresent(DatabaseFiles.Upload::keepFiles);
            index.finished(snapshot, before);
            output.partRepeated(snapshot, before.older(), new SnapshotStore.Stored(before.object(), before.size()));
            return true;
        }
        if (before.older().size() == SnapshotPart.OLDER_MAX) {
            unkeyed.remove(Section.DATABASE_IMAGE);
            index.keepMostSparing(usable, SnapshotPart.OLDER_MAX - 2); // or the next part would have to do the same
            return false;
        }
        var part = new SnapshotPartWriter(object);
        IncrementalSnapshotIndex.chains(before.keyGroups()).forEach(part::refer);
        var others = unkeyed.writeTo(part, true, this::mayHaveBase);
        var bytes = part.finish();
        var older = part.olderObjects();
        upload.ifPresent(DatabaseFiles.Upload::keepFiles);
        index.finished(snapshot, new WrittenPart(object, part.size(), older, before.keyGroups(), others));
        output.partWritten(snapshot, older, bytes);
        return true;
    }
}
