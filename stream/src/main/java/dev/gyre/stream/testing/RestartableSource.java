package dev.gyre.stream.testing;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.codec.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The partitions of a source under test, which can be polled, closed, and opened again at their last positions. */
final class RestartableSource<T> {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    final Source<T> source;
    final List<SourceKit.Read<T>> received = new ArrayList<>();
    final List<FailedRecord<RawRecord>> rejected = new ArrayList<>();
    Types types = Types.builtIn();
    Patience patience = new Patience(DEFAULT_TIMEOUT);

    /** The readers of those unfinished partitions that are open at the moment. */
    private final TreeMap<String, Source.Partition<T>> readers = new TreeMap<>();

    private final TreeMap<String, Object> positions = new TreeMap<>();
    private final TreeSet<String> unfinished = new TreeSet<>();
    private final TreeSet<String> finished = new TreeSet<>();
    private final List<Problem> finalWarnings = new ArrayList<>();
    private boolean isListed;
    private long inputs;

    RestartableSource(Source<T> source) {
        this.source = source;
    }

    /** Lists the partitions of any source, once it can answer. */
    List<String> list(Source<?> any) {
        patience.await(
                any::canListPartitions,
                () -> "canListPartitions() still returns false; the warnings are " + any.sourceFindings());
        var names = any.partitions();
        if (new TreeSet<>(names).size() < names.size()) {
            throw new IllegalStateException("the source lists a partition name more than once: " + names);
        }
        return names;
    }

    /** Lists the partitions, opens and returns the new ones, and forgets those that a job would forget. */
    List<String> find() {
        var names = list(source);
        if (!source.remembersPartitions()) {
            var unlisted = new TreeSet<>(positions.keySet());
            names.forEach(unlisted::remove);
            unlisted.forEach(this::forget);
        }
        var found = names.stream()
                .filter(name -> !positions.containsKey(name) && source.selectsPartition(name))
                .toList();
        for (var name : found) {
            var reader = isListed ? source.openDiscovered(name) : source.open(name, Optional.empty());
            readers.put(name, reader);
            unfinished.add(name);
            positions.put(name, reader.position());
        }
        isListed = true;
        return found;
    }

    private void forget(String name) {
        close(name);
        positions.remove(name);
        unfinished.remove(name);
        finished.remove(name);
    }

    /** Returns the names of the unfinished partitions, as a copy. */
    List<String> unfinished() {
        return List.copyOf(unfinished);
    }

    boolean isUnfinished(String name) {
        return unfinished.contains(name);
    }

    /** Returns the unfinished partition that follows {@code name} in rotation, or nothing if all are finished. */
    Optional<String> after(String name) {
        return unfinished.isEmpty()
                ? Optional.empty()
                : Optional.of(Objects.requireNonNullElseGet(unfinished.higher(name), unfinished::first));
    }

    int unfinishedCount() {
        return unfinished.size();
    }

    List<String> finished() {
        return List.copyOf(finished);
    }

    Map<String, Object> positions() {
        return new TreeMap<>(positions);
    }

    /** Returns the number of records that have been emitted or rejected. */
    long inputs() {
        return inputs;
    }

    /** Returns the reader of an unfinished partition. A closed one is opened at a copy of its last position. */
    private Source.Partition<T> reader(String name) {
        return readers.computeIfAbsent(name, closed -> {
            var where = "the position of partition " + name;
            var position = types.fromBytes(types.toBytes(position(name), where), where);
            return source.open(name, Optional.of(Objects.requireNonNull(position, where)));
        });
    }

    private Object position(String name) {
        return Objects.requireNonNull(positions.get(name), () -> "partition " + name + " has a null position");
    }

    /** Polls an unfinished partition once. */
    Polled poll(String name, int max) {
        var reader = reader(name);
        var polled = reader.poll(new Receiver(name), max);
        positions.put(name, reader.position());
        if (polled instanceof Polled.Finished) {
            finalWarnings.addAll(reader.partitionFindings());
            close(name);
            unfinished.remove(name);
            finished.add(name);
        }
        return polled;
    }

    /** Polls an unfinished partition until it has emitted something, has finished, or knows that it has nothing. */
    Polled pollUntilAnswered(String name, int max) {
        long before = inputs;
        var polled = new Polled[1];
        patience.await(
                () -> {
                    polled[0] = poll(name, max);
                    return inputs > before || !isUnfinished(name) || !isWaiting(status(name));
                },
                () -> "partition " + name + " has emitted nothing and is still " + status(name) + "; the warnings are "
                        + warnings());
        return polled[0];
    }

    /** Returns whether the watermark waits for a partition with this status however long it is silent. */
    static boolean isWaiting(ReadStatus status) {
        return status == ReadStatus.BEHIND || status == ReadStatus.UNREACHABLE;
    }

    /** Returns the status of a partition that has just been polled and is not finished. */
    ReadStatus status(String name) {
        return Objects.requireNonNull(reader(name).statusAfterPoll(), () -> "partition " + name + " has a null status");
    }

    /** Asks a partition to refresh its status. One that does not offer that is up to date with its next poll. */
    Refresh refresh(String name) {
        return reader(name).refreshStatus().orElse(Refresh.DONE);
    }

    /** Returns the lag of all open partitions together. */
    Lag lag() {
        return readers.values().stream().map(Source.Partition::inputLag).reduce(Lag.UNKNOWN, Lag::plus);
    }

    /** Returns the warnings that a job's status would show. */
    List<Problem> warnings() {
        var warnings = new ArrayList<>(source.sourceFindings());
        readers.values().forEach(reader -> warnings.addAll(reader.partitionFindings()));
        warnings.addAll(finalWarnings);
        return warnings;
    }

    void commit(String name) {
        reader(name).committed(position(name));
    }

    /** Closes a partition as a rescale does, which takes the position anew. The next poll opens it again. */
    void release(String name) {
        var reader = readers.get(name);
        if (reader != null) {
            positions.put(name, reader.position());
            close(name);
        }
    }

    /** Closes all partitions as a failure does. The next poll opens each at the position after its last good poll. */
    void closeAll() {
        List.copyOf(readers.keySet()).forEach(this::close);
    }

    void close(String name) {
        var reader = readers.remove(name);
        if (reader != null) {
            reader.close();
        }
    }

    /** Marks the finished partitions as unfinished, as a completed job does when it is started again. */
    void resume() {
        unfinished.addAll(finished);
        finished.clear();
    }

    /** Returns an instance that is about to read {@code other} from this one's positions, or from the beginning. */
    RestartableSource<T> handOver(Source<T> other, boolean withPositions) {
        var next = new RestartableSource<>(other);
        next.types = types;
        next.patience = patience;
        next.isListed = true;
        if (withPositions) {
            next.positions.putAll(positions);
            positions.keySet().stream().filter(other::selectsPartition).forEach(next.unfinished::add);
        }
        return next;
    }

    /** Collects what one partition emits. */
    private final class Receiver implements Output<T> {
        private final String partition;

        Receiver(String partition) {
            this.partition = partition;
        }

        @Override
        public void emit(T value) {
            emit(value, Long.MIN_VALUE);
        }

        @Override
        public void emit(T value, long time) {
            inputs++;
            received.add(new SourceKit.Read<>(partition, value, time));
        }

        @Override
        public void reject(RawRecord input, Throwable cause) {
            inputs++;
            rejected.add(new FailedRecord<>(input, cause));
        }
    }
}
