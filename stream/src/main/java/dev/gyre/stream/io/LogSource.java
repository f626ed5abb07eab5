package dev.gyre.stream.io;

import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * A source whose records are the entries of a Raft log on the job's own nodes, so that a cluster needs no external
 * system for its input. Every node applies every entry to its own {@code LogSource}, and each worker reads its
 * partitions from the copy on its node.
 *
 * <p>The enclosing service connects the source to its Raft group. It creates the source with a {@link Trimmer} that
 * proposes an entry:
 *
 * <pre>{@code
 * source = new LogSource<>(
 *         Entry.PARTITIONS,
 *         change -> change.key().hashCode(),
 *         (partition, position) -> log.propose(new Trimmed(partition, position)));
 * }</pre>
 *
 * <p>It must then, on every node and in log order:
 * <ul>
 *   <li>call {@link #append} for each committed data entry, and then {@link dev.gyre.stream.ClusterJob#wake};
 *   <li>call {@link #trim} for each committed entry that the trimmer has proposed;
 *   <li>include {@link #parts} in the group's Raft snapshots, and pass them to {@link #restore}.
 * </ul>
 *
 * <p>The position of an entry is the number of entries that precede it in its partition, and is the same on all nodes.
 * Entries stay in memory on every node until a committed snapshot of the job covers them and they are trimmed. The
 * source never ends, and a job that reads it cannot start from a savepoint.
 *
 * <p>All methods must be called on the node's thread.
 *
 * @param <E> the type of the entries
 */
public final class LogSource<E> implements Source<E> {
    /** An idle partition is polled again through {@code isReady}, so the wait only needs to be long. */
    private static final Polled WHEN_WOKEN = Polled.later(Duration.ofDays(1));

    private final List<Part<E>> parts = new ArrayList<>();
    private final ToIntFunction<? super E> partition;
    private final Trimmer trimmer;

    /** A listener that learns which entries the job no longer needs. */
    @FunctionalInterface
    public interface Trimmer {
        /**
         * Reports that a committed snapshot of the job covers all entries of {@code partition} before {@code position}.
         * This method is called only on the node that reads the partition. It should propose a log entry that makes
         * every node call {@link LogSource#trim}. A lost proposal does no harm, because the next snapshot causes
         * another call.
         */
        void behind(int partition, long position);
    }

    /**
     * The entries of one partition that have not been trimmed.
     *
     * @param from the position of the first entry
     * @param entries the entries, in log order
     * @param <E> the type of the entries
     */
    public record Part<E>(long from, List<E> entries) {
        /**
         * Validates the position.
         *
         * @throws IllegalArgumentException if {@code from} is negative
         */
        public Part {
            if (from < 0) {
                throw new IllegalArgumentException(
                        "the position of the first entry must not be negative, but was " + from);
            }
        }
    }

    /**
     * Creates a source without entries.
     *
     * @param partitions the number of partitions, at least 1; it cannot be changed later
     * @param partition returns a hash of an entry's key, which must be the same on all nodes. The entry goes to the
     *     partition with that number, modulo {@code partitions}.
     * @param trimmer is notified when entries can be dropped
     * @throws IllegalArgumentException if {@code partitions} is less than 1
     */
    public LogSource(int partitions, ToIntFunction<? super E> partition, Trimmer trimmer) {
        if (partitions < 1) {
            throw new IllegalArgumentException("a LogSource needs at least 1 partition, but was given " + partitions);
        }
        for (int i = 0; i < partitions; i++) {
            parts.add(new Part<>(0, new ArrayList<>()));
        }
        this.partition = partition;
        this.trimmer = trimmer;
    }

    /** Appends a committed entry to the partition of its key. */
    public void append(E entry) {
        parts.get(Math.floorMod(partition.applyAsInt(entry), parts.size()))
                .entries()
                .add(entry);
    }

    /** Appends a committed entry to every partition: for example, a tick that advances event time in all of them. */
    public void appendToAll(E entry) {
        parts.forEach(part -> part.entries().add(entry));
    }

    /**
     * Drops the entries of a partition that precede {@code position}. A position that has been trimmed already has no
     * effect, and one beyond the end drops all entries.
     */
    public void trim(int partition, long position) {
        var part = parts.get(partition);
        int count = Math.clamp(position - part.from, 0, part.entries.size());
        part.entries.subList(0, count).clear();
        parts.set(partition, new Part<>(part.from + count, part.entries));
    }

    /**
     * Returns the entries of all partitions, for a snapshot of the Raft group. The lists of entries are not copied: do
     * not modify them, and serialize them before the next entry is applied.
     */
    public List<Part<E>> parts() {
        return List.copyOf(parts);
    }

    /**
     * Replaces all entries with those of a snapshot.
     *
     * @param saved the result of {@link #parts}, possibly from another node
     * @throws IllegalArgumentException if {@code saved} has a different number of partitions
     */
    public void restore(List<Part<E>> saved) {
        if (saved.size() != parts.size()) {
            throw new IllegalArgumentException(
                    "the LogSource has " + parts.size() + " partitions, but the snapshot has " + saved.size()
                            + "; the number of partitions cannot be changed");
        }
        for (int i = 0; i < saved.size(); i++) {
            parts.set(i, new Part<>(saved.get(i).from, new ArrayList<>(saved.get(i).entries)));
        }
    }

    /** Returns the partition numbers as names: {@code "0"}, {@code "1"}, and so on. */
    @Override
    public List<String> partitions() {
        var names = new ArrayList<String>();
        for (int i = 0; i < parts.size(); i++) {
            names.add(Integer.toString(i));
        }
        return names;
    }

    /** Returns the kind of this source and its number of partitions, on which the positions depend. */
    @Override
    public Map<String, String> snapshotIdentity() {
        return Map.of("connector", "raft log", "partitions", Integer.toString(parts.size()));
    }

    @Override
    public Partition<E> open(String name, Optional<Object> position) {
        long from = switch (position.orElse(0L)) {
            case Long at when at >= 0 -> at;
            case Object other ->
                throw new IllegalArgumentException(
                        "the stored position " + other + " is not valid for partition " + name
                                + " of a LogSource: it was written by another kind of"
                                + " source; rename this source, or start the job"
                                + " without its old state");
        };
        return new Reader(Integer.parseInt(name), from);
    }

    /** The reader of one partition. */
    private final class Reader implements Partition<E> {
        private final int part;
        private long next;
        /** The status at the end of the last poll. */
        private ReadStatus status = ReadStatus.CAUGHT_UP;

        Reader(int part, long next) {
            this.part = part;
            this.next = next;
        }

        @Override
        public Polled poll(Output<E> out, int max) {
            var retained = parts.get(part);
            if (next < retained.from) {
                throw new IllegalStateException("partition " + part + " must resume at entry " + next
                        + ", but the entries before " + retained.from
                        + " have been trimmed; call trim only with positions that the Trimmer has reported");
            }
            long end = end();
            for (int left = max; left > 0 && next < end; left--) {
                out.emit(retained.entries.get((int) (next - retained.from)));
                next++;
            }
            // The position is beyond the end while this node has not applied the log as far as the last reader's had.
            status = next == end ? ReadStatus.CAUGHT_UP : ReadStatus.BEHIND;
            return next < end ? Polled.MORE : WHEN_WOKEN;
        }

        private long end() {
            var retained = parts.get(part);
            return retained.from + retained.entries.size();
        }

        @Override
        public ReadStatus statusAfterPoll() {
            return status;
        }

        @Override
        public Optional<Refresh> refreshStatus() {
            return Optional.of(Refresh.DONE);
        }

        @Override
        public Lag inputLag() {
            return Lag.ofRecords(end() - next);
        }

        /** Returns false also while this node has not yet applied the log up to the position. */
        @Override
        public boolean isReady() {
            return next < end() || (next == end() && status == ReadStatus.BEHIND);
        }

        @Override
        public Object position() {
            return next;
        }

        @Override
        public void committed(Object position) {
            long covered = (Long) position;
            if (covered > parts.get(part).from) {
                trimmer.behind(part, covered);
            }
        }
    }
}
