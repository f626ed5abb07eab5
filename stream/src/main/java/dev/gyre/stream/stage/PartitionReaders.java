package dev.gyre.stream.stage;

import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.operator.AbstractSourceOutput;
import dev.gyre.stream.operator.PartitionEvent;
import dev.gyre.stream.operator.PartitionSet;
import dev.gyre.stream.operator.RecordFailure;
import dev.gyre.stream.state.NonInlinedCall;
import dev.gyre.stream.time.StageReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * The partitions of one source that a worker reads. They are polled round-robin, one batch each. The final positions of
 * finished partitions are kept as well, and so are the positions of partitions that the source does not
 * {@linkplain Source#selectsPartition select}, which take part in snapshots and rescales without being opened. All
 * positions that enter or leave this class have the partition's {@linkplain PartitionTimes event time attached}.
 *
 * <p>A partition that the job has {@linkplain #forget forgotten} has no position, but is polled until it has nothing
 * more. Its reader may still have records, as one does that has a deleted file open.
 */
public final class PartitionReaders {
    /** The position of a partition that has never been opened, and is to be read from its beginning. */
    public static final Object UNREAD = List.of("gyre:unread-1");

    /** The most warnings of finished partitions that are kept. A job may finish thousands of files a day. */
    private static final int MAX_FINAL_WARNINGS = 100;

    private static final Logger log = SafeLogger.of(PartitionReaders.class);

    private final String name;
    private final Source<Object> source;
    private final AbstractSourceOutput output;
    private final Consumer<String> onFinished;
    private final Consumer<PartitionEvent> events;
    private final Predicate<String> isPaused;
    private final PartitionTimes times;
    private final List<Reader> open = new ArrayList<>();
    /**
     * The final positions of finished partitions, from which a resumed job continues. Each is kept by exactly one
     * worker.
     */
    private final TreeMap<String, Object> finished = new TreeMap<>();

    /** The positions of the unfinished partitions that the source does not select. */
    private final TreeMap<String, Object> deselected = new TreeMap<>();

    /** The latest warnings that partitions had when they finished or were closed. */
    private final ArrayDeque<Problem> finalWarnings = new ArrayDeque<>();

    private PartitionSet partitionSet = PartitionSet.FIXED;
    private int cursor;
    private boolean hadMore;
    private boolean feedsState = true;

    /** False if no open partition is forgotten, so that opening one need not visit the others. */
    private boolean mayHaveForgotten;

    /** The records that a partition has emitted since it was opened, and its lag at the last {@link #sample}. */
    record Progress(String partition, long records, Lag lag) {}

    /** A partition that is being read. */
    private static final class Reader {
        final String name;
        final Source.Partition<Object> partition;
        long wakeAt = Long.MIN_VALUE;
        final Confirmation confirmation = new Confirmation();
        ReadStatus status = ReadStatus.CAUGHT_UP;
        boolean isForgotten;
        long emitted;
        /** The lag at the last {@link #sample}. */
        Lag lag = Lag.UNKNOWN;

        Reader(String name, Source.Partition<Object> partition) {
            this.name = name;
            this.partition = partition;
        }
    }

    /** Creates readers that do not poll a partition while {@code isPaused} holds for its name. */
    @SuppressWarnings("unchecked") // the graph was built with matching types
    public PartitionReaders(
            String name,
            Source<?> source,
            AbstractSourceOutput output,
            Consumer<String> onFinished,
            OperatorChain chain,
            PartitionTimes times,
            Predicate<String> isPaused) {
        this.name = name;
        this.source = (Source<Object>) source;
        this.output = output;
        this.onFinished = onFinished;
        this.events = chain.heads().getFirst()::partitionEvent;
        this.isPaused = isPaused;
        this.times = times;
    }

    public void open(String name, Optional<Object> position) {
        if (mayHaveForgotten) {
            closeIf(reader -> reader.isForgotten && reader.name.equals(name));
            mayHaveForgotten = open.stream().anyMatch(reader -> reader.isForgotten);
        }
        if (!source.selectsPartition(name)) {
            log.info("source \"{}\" does not select partition \"{}\", which is therefore not read", this.name, name);
            deselected.put(name, position.orElse(UNREAD));
            return;
        }
        events.accept(new PartitionEvent.Added(name));
        var partition = position.equals(Optional.of(UNREAD))
                ? source.openDiscovered(name)
                : source.open(name, position.map(stored -> times.add(name, stored)));
        open.add(new Reader(name, partition));
    }

    /** Updates what is known about the partitions that this worker does not have. */
    public void setPartitionSet(PartitionSet known) {
        partitionSet = known;
        events.accept(new PartitionEvent.Listed(known));
    }

    public PartitionSet partitionSet() {
        return partitionSet;
    }

    boolean isDeselected(String name) {
        return deselected.containsKey(name);
    }

    /** Returns whether this worker has a partition that the source does not select. */
    public boolean hasDeselected() {
        return !deselected.isEmpty();
    }

    /** Reports the partitions that the source does not select as finished, so that the source can end. */
    public void finishDeselected() {
        for (var next = deselected.pollFirstEntry(); next != null; next = deselected.pollFirstEntry()) {
            finished.put(next.getKey(), next.getValue());
            onFinished.accept(next.getKey());
        }
    }

    /** Keeps the final position of a finished partition. */
    public void keep(String name, Object position) {
        finished.put(name, position);
        times.keep(position);
    }

    /** Keeps the {@linkplain #finalPositions final positions} that a leaving worker has passed on. */
    public void keepAll(Map<?, ?> positions) {
        positions.forEach((name, position) -> keep((String) name, position));
    }

    /**
     * Reports a partition as finished without reading it. Some snapshots of format 1 lack the final position of a
     * finished partition, and reading it from the start would duplicate its records.
     */
    public void skip(String name) {
        log.warn(
                "partition \"{}\" is finished, but the snapshot lacks its final position: it is not read"
                        + " again, so records added to it since are skipped. Rename it to read it from the start",
                name);
        onFinished.accept(name);
    }

    /** Returns the final positions that this worker keeps, by partition name. */
    public Map<String, Object> finalPositions() {
        return finished;
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    /**
     * Polls the next partition that may have records, and returns whether there was one.
     *
     * @param max the most records to read
     */
    public boolean poll(long nowNanos, int max) {
        for (int i = 0; i < open.size(); i++) {
            cursor = cursor + 1 < open.size() ? cursor + 1 : 0;
            var next = open.get(cursor);
            if (isDue(next, nowNanos)) {
                poll(next, nowNanos, max);
                return true;
            }
        }
        return false;
    }

    private boolean isDue(Reader reader, long nowNanos) {
        return (reader.wakeAt <= nowNanos || reader.partition.isReady()) && !isPaused.test(reader.name);
    }

    /** Returns whether the last poll reported that more records are available. */
    public boolean hadMore() {
        return hadMore;
    }

    /** Asks the selected partitions to confirm that they have caught up, and returns how many have yet to do so. */
    int confirm(Confirmation.Demand demand, Predicate<String> isSelected, long nowNanos) {
        int missing = 0;
        for (var reader : open) {
            if (!reader.confirmation.meets(demand) && isSelected.test(reader.name)) {
                if (ConnectorCalls.get(
                        name, () -> reader.confirmation.advance(demand, reader.partition, isDue(reader, nowNanos)))) {
                    reader.wakeAt = Long.MIN_VALUE;
                }
                missing += reader.confirmation.meets(demand) ? 0 : 1;
            }
        }
        return missing;
    }

    /** Returns whether {@link #confirm} waits for a partition's external system, and so has to be called again soon. */
    boolean awaitsRefresh(Confirmation.Demand demand) {
        return open.stream().anyMatch(reader -> reader.confirmation.awaitsRefresh(demand));
    }

    /** Returns how far the partitions have been read since they were opened.  */
    StageReport.Input input() {
        if (open.isEmpty() && partitionSet == PartitionSet.FIXED) {
            return StageReport.Input.EXHAUSTED;
        }
        var input = partitionSet == PartitionSet.UNKNOWN ? StageReport.Input.BEHIND : StageReport.Input.CAUGHT_UP;
        for (int i = 0; input != StageReport.Input.BEHIND && i < open.size(); i++) {
            if (isPaused.test(open.get(i).name)) {
                input = StageReport.Input.PAUSED;
            } else if (!open.get(i).confirmation.hasCaughtUp()) {
                input = StageReport.Input.BEHIND;
            }
        }
        return input;
    }

    /** Returns whether one of the selected partitions is being polled, and has had no record since it first caught up. */
    boolean hasSettled(Predicate<String> isSelected) {
        for (var reader : open) {
            if (reader.confirmation.hasSettled()
                    && reader.status != ReadStatus.DEFERRED
                    && isSelected.test(reader.name)
                    && !isPaused.test(reader.name)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether no partition is worth polling now. */
    boolean isNoneDue(long nowNanos) {
        for (int i = 0; i < open.size(); i++) {
            if (isDue(open.get(i), nowNanos)) {
                return false;
            }
        }
        return true;
    }

    private void poll(Reader next, long nowNanos, int max) {
        events.accept(new PartitionEvent.BatchStart(next.name, nowNanos));
        hadMore = false;

        long emittedBefore = output.emitted();
        output.forgetOrigins();
        Polled polled;
        try {
            polled = NonInlinedCall.get(() -> next.partition.poll(output, max));
        } catch (RecordFailure failure) {
            throw failure.from(output.origin().orElse("in partition \"" + next.name + "\""));
        }
        next.emitted += output.emitted() - emittedBefore;
        switch (polled) {
            case Polled.More more -> hadMore = true;
            case Polled.Later(var waitNanos) -> next.wakeAt = nowNanos + Math.max(1, waitNanos);
            case Polled.Finished over
            when next.isForgotten -> {
                close(next);
                return;
            }
            case Polled.Finished over -> {
                open.remove(next);
                finished.put(next.name, position(next));
                keepWarnings(next.partition.partitionFindings());
                next.partition.close();
                events.accept(new PartitionEvent.Removed(next.name));
                onFinished.accept(next.name);
                return;
            }
        }
        var status = next.partition.statusAfterPoll();
        if (status != next.status) {
            next.status = Objects.requireNonNull(status, "statusAfterPoll() returned null");
            events.accept(new PartitionEvent.Status(next.name, status));
        }
        next.confirmation.polled(polled, status, output.emitted() > emittedBefore);
        if (next.isForgotten && !hadMore && status != ReadStatus.BEHIND && output.emitted() == emittedBefore) {
            close(next);
        }
    }

    /** Sets whether the job keeps state of the source's records. If not, no row can stay behind when a deletion is missed. */
    public void setFeedsState(boolean feedsState) {
        this.feedsState = feedsState;
    }

    /** Keeps the findings of a partition that is being closed. Those that affect results are dropped last. */
    private void keepWarnings(List<Problem> findings) {
        finalWarnings.addAll(findings);
        while (finalWarnings.size() > MAX_FINAL_WARNINGS) {
            finalWarnings.remove(finalWarnings.stream()
                    .filter(finding -> !affectsResults(finding))
                    .findFirst()
                    .orElseGet(finalWarnings::getFirst));
        }
    }

    private static boolean affectsResults(Problem finding) {
        return finding.resultImpact().needsAcknowledgement();
    }

    /**
     * Asks the partitions for their warnings.
     *
     * @param asksSource whether to include the warnings of the source itself
     */
    public List<Problem> findings(boolean asksSource) {
        return ConnectorCalls.get(name, () -> {
            var findings = new ArrayList<>(asksSource ? source.sourceFindings() : List.of());
            open.forEach(reader -> findings.addAll(reader.partition.partitionFindings()));
            findings.addAll(finalWarnings);
            findings.removeIf(finding -> !feedsState
                    && (finding.is(OperatorProblem.TOMBSTONES_EXPIRED)
                            || finding.is(OperatorProblem.TOMBSTONE_SKIPPED)));
            return findings;
        });
    }

    /**
     * Asks the partitions for their lag and their warnings.
     *
     * @param asksSource whether to include the warnings of the source itself
     */
    public SourceSample sample(boolean asksSource) {
        return ConnectorCalls.get(name, () -> {
            var unreachable = namesWith(ReadStatus.UNREACHABLE);
            var warnings = new ArrayList<Problem>();
            describe(unreachable, OperatorProblem.PARTITION_UNREACHABLE, "cannot be read at the moment", warnings);
            describe(
                    namesWith(ReadStatus.GONE),
                    OperatorProblem.PARTITION_GONE,
                    "cannot be found any more; event time does not wait",
                    warnings);
            describe(
                    open.stream()
                            .filter(reader -> reader.confirmation.isOverdue())
                            .map(reader -> reader.name)
                            .toList(),
                    OperatorProblem.WATERMARK_WAITING,
                    "has not answered for ten seconds whether it has caught up, and event time waits for that",
                    warnings);
            var lag = Lag.UNKNOWN;
            for (var reader : open) {
                reader.lag = reader.partition.inputLag();
                lag = lag.plus(reader.lag);
            }
            warnings.addAll(findings(asksSource));
            return new SourceSample(open.size(), unreachable.size(), lag, List.copyOf(warnings));
        });
    }

    /** Returns how far each open partition has been read. This calls no user code. */
    List<Progress> progress() {
        return open.stream()
                .map(reader -> new Progress(reader.name, reader.emitted, reader.lag))
                .toList();
    }

    private List<String> namesWith(ReadStatus status) {
        var names = new ArrayList<String>();
        for (var reader : open) {
            if (reader.status == status) {
                names.add(reader.name);
            }
        }
        return names;
    }

    private static void describe(List<String> names, OperatorProblem code, String condition, List<Problem> warnings) {
        if (!names.isEmpty()) {
            var others = names.size() == 1 ? "" : " and " + (names.size() - 1) + " more";
            warnings.add(code.problem("partition \"" + names.getFirst() + "\"" + others + " " + condition));
        }
    }

    /**
     * Returns when the next partition is due to be polled, or {@link Long#MAX_VALUE} if none is. Paused partitions do
     * not count, because they continue when the watermark of others advances.
     */
    public long wakeAt() {
        long earliest = Long.MAX_VALUE;
        for (var reader : open) {
            if (!isPaused.test(reader.name)) {
                earliest = Math.min(earliest, reader.wakeAt);
            }
        }
        return earliest;
    }

    /** Returns the positions of all partitions, including finished and deselected ones. */
    public Map<String, Object> positions() {
        var positions = new TreeMap<>(finished);
        positions.putAll(deselected);
        for (var reader : open) {
            if (!reader.isForgotten) {
                positions.put(reader.name, position(reader));
            }
        }
        return positions;
    }

    private Object position(Reader reader) {
        var position = ConnectorCalls.get(
                name,
                () -> Objects.requireNonNull(
                        reader.partition.position(),
                        () -> "partition \"" + reader.name
                                + "\" returned a null position, so after a restart it would be read from"
                                + " the start"));
        return times.attach(reader.name, position);
    }

    /** Notifies the open partitions that a snapshot with these positions has been committed. */
    public void committed(Map<String, Object> positions) {
        for (var reader : open) {
            var position = positions.get(reader.name);
            if (position != null) {
                ConnectorCalls.run(name, () -> reader.partition.committed(PartitionTimes.position(position)));
            }
        }
    }

    /** Returns whether this worker reads a partition or keeps its position. */
    boolean has(String name) {
        return finished.containsKey(name)
                || deselected.containsKey(name)
                || open.stream().anyMatch(reader -> reader.name.equals(name) && !reader.isForgotten);
    }

    /**
     * Gives up a partition, open or not, and returns its position. Returns nothing if this worker does not have
     * it.
     */
    Optional<Object> release(String name) {
        for (var reader : open) {
            if (reader.name.equals(name)) {
                var position = position(reader);
                close(reader);
                return Optional.of(position);
            }
        }
        if (deselected.containsKey(name)) {
            return Optional.ofNullable(deselected.remove(name));
        }
        return Optional.ofNullable(finished.remove(name));
    }

    /** Drops the position of a partition, if this worker has it. Its reader is closed when it has nothing more. */
    public void forget(String name) {
        finished.remove(name);
        deselected.remove(name);
        mayHaveForgotten = true;
        for (var reader : open) {
            reader.isForgotten |= reader.name.equals(name);
        }
    }

    /** Closes the readers of forgotten partitions, even if they have more records. */
    public void closeForgotten() {
        closeIf(reader -> reader.isForgotten);
    }

    private void closeIf(Predicate<Reader> condition) {
        open.stream().filter(condition).toList().forEach(this::close);
    }

    private void close(Reader reader) {
        keepWarnings(ConnectorCalls.get(name, reader.partition::partitionFindings).stream()
                .filter(PartitionReaders::affectsResults)
                .toList());
        open.remove(reader);
        ConnectorCalls.run(name, reader.partition::close);
        events.accept(new PartitionEvent.Removed(reader.name));
    }

    /** Closes all partitions. Failures are logged, so that one does not keep the others open. */
    public void close() {
        for (var reader : open) {
            try {
                reader.partition.close();
            } catch (Exception e) {
                log.warn("partition \"{}\" of \"{}\" could not be closed", reader.name, name, e);
            }
        }
        open.clear();
    }

    /** Returns whether the source has a starting position that no committed snapshot contains. */
    boolean hasUnsavedStart() {
        return source.hasUnsavedStart();
    }
}
