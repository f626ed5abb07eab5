package dev.gyre.stream.testing;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * A test harness that reads all partitions of a {@link Source} and checks that they resume correctly.
 *
 * <pre>{@code
 * var kit = SourceKit.of(new JournalSource(journal));
 * assertThat(kit.run()).containsExactly("a", "b", "c");
 * assertThat(kit.positions()).containsEntry("0", 3L);
 * assertThat(kit.isFinished()).isFalse();
 * }</pre>
 *
 * <p>Before every poll, the kit closes the partition, serializes and deserializes its position, and reopens it there.
 * By default it asks for one record per poll, so the source is resumed from every position that a snapshot could
 * contain. A wrong position shows up as a missing or repeated record.
 *
 * <p>The kit ignores the wait of {@link Polled#later}. It waits only for a partition that has emitted nothing and is
 * {@link ReadStatus#BEHIND} or {@link ReadStatus#UNREACHABLE}, so it can test a source that reads in the background.
 *
 * <p>Each method whose name starts with {@code check} plays one kind of trouble that a job meets when it runs unattended,
 * and throws an {@link AssertionError} if the source breaks its contract. The test supplies the action that causes the
 * trouble. Records that are read meanwhile are added to {@link #received}. Use a new kit for each check.
 *
 * <p>Close the kit if the source holds threads or connections. This class is not thread-safe.
 *
 * @param <T> the type of the records
 */
public final class SourceKit<T> implements AutoCloseable {
    /** The number of polls after which a source is taken to be endless. */
    static final int MAX_STEPS = 10_000_000;

    private final RestartableSource<T> partitions;
    private final SourceChecks<T> checks;
    private final TreeSet<String> notified = new TreeSet<>();
    private int max = 1;
    private String last = "";

    /**
     * A record that a partition has emitted.
     *
     * @param partition the name of that partition
     * @param value the record itself
     * @param time the event time in nanoseconds, or {@link Long#MIN_VALUE} if the record has none
     * @param <T> the type of the record
     */
    public record Read<T>(String partition, T value, long time) {}

    private SourceKit(Source<T> source) {
        this.partitions = new RestartableSource<>(source);
        this.checks = new SourceChecks<>(partitions);
    }

    /** Returns a kit that has opened, at their beginning, all partitions that {@code source} currently lists. */
    public static <T> SourceKit<T> of(Source<T> source) {
        var kit = new SourceKit<>(source);
        kit.find();
        return kit;
    }

    /** Registers records, enums or sealed interfaces that occur in positions, and returns this kit. */
    public SourceKit<T> types(Class<?>... more) {
        partitions.types = partitions.types.with(more);
        return this;
    }

    /** Sets the number of records that each poll asks for, which is 1 by default, and returns this kit. */
    public SourceKit<T> batch(int records) {
        max = records;
        return this;
    }

    /** Sets how long the kit waits for the source to do something, which is 30 seconds by default, and returns this kit. */
    public SourceKit<T> timeout(Duration timeout) {
        partitions.patience = new Patience(timeout);
        return this;
    }

    /**
     * Lists the source's partitions again, and {@linkplain Source#openDiscovered opens} those that are new. Partitions
     * that are not listed any more are closed and forgotten, unless the source
     * {@linkplain Source#remembersPartitions remembers} them.
     *
     * @return the names of the new partitions
     * @throws IllegalStateException if the source lists a name twice
     */
    public List<String> find() {
        return partitions.find();
    }

    /**
     * Reopens and polls the next unfinished partition, rotating in order of name.
     *
     * @return the result of the poll, or {@link Polled#FINISHED} if all partitions are finished
     */
    public Polled step() {
        var next = partitions.after(last);
        next.ifPresent(name -> last = name);
        return next.map(this::step).orElse(Polled.FINISHED);
    }

    /**
     * Reopens and polls the named partition, and returns the result of the poll. The poll is repeated while the partition
     * emits nothing and is behind or unreachable.
     *
     * @throws IllegalArgumentException if the partition is unknown or finished, or if its position cannot be serialized
     * @throws AssertionError if the partition stays behind or unreachable until the {@linkplain #timeout timeout}
     */
    public Polled step(String name) {
        if (!partitions.isUnfinished(name)) {
            throw new IllegalArgumentException("partition " + name + " is unknown or finished; the open partitions are "
                    + partitions.unfinished());
        }
        if (!notified.remove(name)) { // a reopened reader would not know about the commit
            partitions.release(name);
        }
        return partitions.pollUntilAnswered(name, max);
    }

    /**
     * Polls until every partition is finished or has no records at the moment, and returns the records as
     * {@link #values} does.
     *
     * @throws IllegalStateException if that has not happened after ten million polls
     */
    public List<T> run() {
        int idle = 0;
        for (int steps = 0; !isFinished() && idle <= partitions.unfinishedCount(); steps++) {
            long before = partitions.inputs();
            idle = step() instanceof Polled.Later && partitions.inputs() == before ? idle + 1 : 0;
            if (steps > MAX_STEPS) {
                throw new IllegalStateException("the source still has records after " + steps + " polls of "
                        + partitions.unfinished() + "; use step() for an endless source");
            }
        }
        return values();
    }

    /**
     * Simulates a committed snapshot by calling {@link Source.Partition#committed} on each unfinished partition with
     * its current position. The next poll of each partition uses the same reader, without reopening it, so that the
     * effect of the notification can be observed.
     */
    public void commit() {
        notified.addAll(partitions.unfinished());
        partitions.unfinished().forEach(partitions::commit);
    }

    /** Returns the current position of each partition, including finished ones, by name. */
    public Map<String, Object> positions() {
        return partitions.positions();
    }

    /** Returns whether every partition has returned {@link Polled#FINISHED}. */
    public boolean isFinished() {
        return partitions.unfinishedCount() == 0;
    }

    /** Returns the names of the finished partitions, in ascending order. */
    public List<String> finished() {
        return partitions.finished();
    }

    /** Returns and clears the records read so far, with their partitions and event times. */
    public List<Read<T>> received() {
        var out = List.copyOf(partitions.received);
        partitions.received.clear();
        return out;
    }

    /** Returns and clears the records read so far, without their partitions and event times. */
    public List<T> values() {
        return received().stream().map(Read::value).toList();
    }

    /**
     * Returns and clears the input that the source has {@linkplain dev.gyre.stream.api.Output#reject rejected} so far.
     * The kit continues after such input, as a job with {@code onError} does.
     */
    public List<FailedRecord<RawRecord>> rejected() {
        var out = List.copyOf(partitions.rejected);
        partitions.rejected.clear();
        return out;
    }

    /**
     * Returns the warnings of the source, of its current readers, and of the partitions that have finished. A reader that
     * a step has replaced takes its warnings with it.
     */
    public List<String> warnings() {
        return findings().stream().map(Problem::text).toList();
    }

    /**
     * Returns the {@link #warnings} with their codes.
     *
     * @since 0.4.0
     */
    public List<Problem> findings() {
        return partitions.warnings();
    }

    /** Returns the lag of all unfinished partitions together. */
    public Lag lag() {
        return partitions.lag();
    }

    /**
     * Checks that the lag is positive while records wait and the source is not polled, and zero once they are emitted.
     *
     * @param append adds several records to a partition. It may do nothing if the source has unread records already
     */
    public void checkLag(Runnable append) {
        checks.lag(append);
    }

    /**
     * Checks that the source proves that it has caught up. The kit reads everything, has records appended, and then asks as a job
     * does before it lets the watermark pass a silent partition; see {@link Source.Partition#refreshStatus}. No partition may
     * claim to have caught up before it has emitted its share of them.
     *
     * @param records the number of records that {@code append} adds
     * @param append adds them, also to new partitions if the source has {@link Source#refreshPartitions}
     * @since 0.5.0
     */
    public void checkRefresh(int records, Runnable append) {
        if (records < 1) {
            throw new IllegalArgumentException(
                    "checkRefresh: at least one record must be appended, but the count was " + records);
        }
        checks.refresh(records, append);
    }

    /**
     * Checks that an outage is not taken for idleness. After the source has caught up and has been cut off, each
     * partition must become {@link ReadStatus#UNREACHABLE} or throw, and one that is opened meanwhile must not claim to
     * have caught up. Afterwards all must catch up again.
     *
     * @param cut makes the external system stop answering
     * @param restore makes it answer again; it is run even if the check fails
     */
    public void checkOutage(Runnable cut, Runnable restore) {
        checks.outage(cut, restore);
    }

    /**
     * Checks that a position is not applied to other data under the same name. The kit reads everything, closes the
     * partitions, has their data replaced, and resumes. The source must then throw, return a warning, or emit all of the
     * new data.
     *
     * @param replace replaces the data by other records, and by more of them, for example by creating a topic again
     */
    public void checkReplacement(Runnable replace) {
        checks.replacement(replace);
    }

    /**
     * Checks that input which is lost while the job is stopped does not go unnoticed. The kit reads everything, closes the
     * partitions, has input lost, and resumes. The source must then throw, or return a warning.
     *
     * @param lose adds records and makes some of them unreadable, for example by retention
     * @since 0.3.0
     */
    public void checkLoss(Runnable lose) {
        checks.loss(lose);
    }

    /**
     * Checks that a source which starts at the present end of its input stores that place, even before it has emitted anything.
     * The kit waits until the source has caught up, closes the partitions, has records appended, and resumes from the same positions in
     * another process. The records must be emitted.
     *
     * @param append adds records
     * @param restarted another instance of the source, with the same settings
     * @since 0.3.0
     */
    public void checkStartIsKept(Runnable append, Source<T> restarted) {
        checks.start(append, restarted);
    }

    /**
     * Checks that this source's positions are not applied to the input of a source that is configured differently. Either
     * the {@linkplain Source#snapshotIdentity identities} must differ, or {@code other} must behave as described at
     * {@link #checkReplacement}.
     *
     * @param other a source of the same kind whose input has other records, and more of them
     */
    public void checkOtherInput(Source<T> other) {
        checks.otherInput(other);
    }

    /**
     * Checks that a deleted partition does not hold back the watermark, neither at once nor after a restart. It must
     * become {@link ReadStatus#GONE} or {@link ReadStatus#DORMANT}, finish, be forgotten, or throw.
     *
     * @param delete deletes the partition in the external system
     * @throws IllegalArgumentException if the partition is unknown
     */
    public void checkDisappearance(String partition, Runnable delete) {
        checks.disappearance(partition, delete);
    }

    /**
     * Checks that a partition is not read by a later version of the program that leaves it out. Either the
     * {@linkplain Source#snapshotIdentity identities} must differ, or {@code narrower} must {@linkplain Source#selectsPartition
     * select} all partitions that it lists, and neither list nor select this one.
     *
     * @param narrower the source of that program
     * @throws IllegalArgumentException if the partition is unknown
     */
    public void checkDeselection(String partition, Source<T> narrower) {
        checks.deselection(partition, narrower);
    }

    /**
     * Checks that the source's read-ahead is bounded. The kit takes one record of each partition, lets the source fetch
     * until it stops, and then reads everything. The source must stay within the limit throughout, and hold nothing once
     * its partitions are closed. Give it a backlog that is several times the limit, in many partitions.
     *
     * @param limitBytes the most that the source may hold, including any allowance for single records
     * @param heldBytes returns how much it has fetched and not emitted, such as
     *     {@link dev.gyre.stream.connector.ReadAhead#heldBytes}
     */
    public void checkReadAhead(long limitBytes, LongSupplier heldBytes) {
        checks.readAhead(limitBytes, heldBytes);
    }

    /**
     * Checks that the death of a background thread fails the job. After the source has caught up and the thread has been
     * killed, a poll or a listing must throw.
     *
     * @param kill makes the thread throw, preferably an {@link Error}, for example from a client that the test controls
     */
    public void checkThreadFailure(Runnable kill) {
        checks.threadFailure(kill);
    }

    /** Closes all open partitions. */
    @Override
    public void close() {
        partitions.closeAll();
    }
}
