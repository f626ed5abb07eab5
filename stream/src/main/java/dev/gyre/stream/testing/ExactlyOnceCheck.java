package dev.gyre.stream.testing;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.writeahead.WriteAheadWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The situations through which {@link SinkKit#checkExactlyOnce} takes a sink. Each begins and ends with two workers. */
final class ExactlyOnceCheck<T> {
    private static final Logger log = LoggerFactory.getLogger(ExactlyOnceCheck.class);

    /** More than the last snapshot holds the output of, so that a sink cannot repair the loss from it by chance. */
    private static final int LOST_SNAPSHOTS = 3;

    private final SinkKit<T> kit;
    private final IntFunction<T> records;
    private final Callable<? extends Collection<T>> visible;
    /** The number of records that have been written, without those that a crash has discarded. */
    private int written;
    /** The number of records in committed snapshots. */
    private int committed;

    ExactlyOnceCheck(SinkKit<T> kit, IntFunction<T> records, Callable<? extends Collection<T>> visible) {
        this.kit = kit;
        this.records = records;
        this.visible = visible;
    }

    void run(Sink<T> sink) {
        abortedSnapshot();
        crashBeforeCommit();
        crashAfterCommit();
        replacedWritersContinue();
        rescales();
        if (kit.writers().getFirst() instanceof WriteAheadWriter) {
            copyFromSavepoint(sink);
        }
    }

    /** Plays the situation of {@link SinkKit#checkLoss}, with any number of workers. */
    void loss(Supplier<Runnable> backUp, boolean isIdle) {
        commitAndSettle(true);
        var restore = backUp.get();
        for (int i = 0; i < LOST_SNAPSHOTS; i++) {
            commitAndSettle(true);
        }
        if (isIdle) {
            kit.finish();
            commitAndSettle(false);
            commitAndSettle(false);
        }
        restore.run();
        try {
            kit.crash();
            kit.settle();
        } catch (RuntimeException e) {
            if (PermanentFailure.in(e).isEmpty()) {
                throw new AssertionError("a loss of output must fail the job for good, with a PermanentFailure", e);
            }
            return;
        }
        expect("after its destination has lost output, which it must report or write again");
    }

    private void commitAndSettle(boolean hasRecords) {
        if (hasRecords) {
            write();
        }
        commit();
        kit.tell();
        kit.settle();
    }

    private void abortedSnapshot() {
        write();
        kit.prepare();
        expect("before the first snapshot is committed");
        write();
        commit();
        kit.tell();
        expect("after a snapshot that follows an aborted one");
        kit.tell();
        expect("after the writers were notified of a snapshot twice");
    }

    private void crashBeforeCommit() {
        write();
        kit.prepare();
        kit.crash();
        written = committed;
        expect("after a crash between preparing and committing a snapshot");
        snapshot("after records were replayed");
    }

    private void crashAfterCommit() {
        write();
        kit.prepare();
        write();
        commit();
        kit.crash(1);
        expect("after a crash between committing a snapshot and notifying the writers");
        kit.crash();
        expect("after a second recovery from the same snapshot");
        kit.rescale(2);
    }

    /** A node that has been declared lost may still be running, and may learn of the commit late. */
    private void replacedWritersContinue() {
        write();
        long snapshot = commit();
        var replaced = kit.writers();
        kit.crash();
        kit.settle();
        for (var writer : replaced) {
            try {
                writer.committed(snapshot);
                SinkKit.settle(writer);
            } catch (RuntimeException e) {
                log.debug("a replaced writer has been fenced, which it may be", e);
            }
        }
        expect("after replaced writers have committed the same snapshot as their successors");
    }

    private void rescales() {
        write();
        kit.rescale(1);
        expect("after a rescale, before the next snapshot");
        snapshot("after the snapshot that follows a rescale");
        kit.rescale(2);
        write();
        kit.rescale(1);
        commit();
        kit.crash(2);
        expect("after a crash that follows a rescale");
    }

    private void copyFromSavepoint(Sink<T> sink) {
        snapshot("before a savepoint");
        try (var copy = kit.copyFromSavepoint(sink)) {
            copy.settle();
            expect("after a copy has started from a savepoint");
            snapshot("while a copy from a savepoint is running");
        }
    }

    /** Writes two records to each worker. */
    private void write() {
        int workers = kit.writers().size();
        for (int i = 0; i < 2 * workers; i++) {
            kit.write(i % workers, records.apply(written++));
        }
    }

    private long commit() {
        long snapshot = kit.prepare();
        kit.settle();
        kit.commit();
        committed = written;
        return snapshot;
    }

    private void snapshot(String situation) {
        write();
        commit();
        kit.tell();
        expect(situation);
    }

    private void expect(String situation) {
        kit.settle();
        var unexpected = read();
        var missing = new ArrayList<T>();
        for (int number = 0; number < committed; number++) {
            var record = records.apply(number);
            if (!unexpected.remove(record)) {
                missing.add(record);
            }
        }
        if (!missing.isEmpty() || !unexpected.isEmpty()) {
            throw new AssertionError("the sink is not exactly-once " + situation + ": missing " + missing
                    + ", repeated or too early " + unexpected);
        }
    }

    private List<T> read() {
        try {
            return new ArrayList<>(visible.call());
        } catch (Exception e) {
            throw new IllegalStateException("the visible records cannot be read", e);
        }
    }
}
