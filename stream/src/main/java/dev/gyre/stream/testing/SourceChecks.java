package dev.gyre.stream.testing;

import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The scenarios behind the {@code check} methods of {@link SourceKit}, which documents them. Unlike the kit's steps, they
 * keep a reader open between polls, because a reader needs time to notice trouble.
 */
record SourceChecks<T>(RestartableSource<T> partitions) {
    /** The records to ask for when only the end of the input matters. */
    private static final int BATCH = 1000;

    /** A source has stopped fetching if what it holds does not grow for this long. */
    private static final Patience SETTLING = new Patience(Duration.ofMillis(250));

    private static final Set<ReadStatus> ALWAYS_IDLE = EnumSet.of(ReadStatus.GONE, ReadStatus.DORMANT);

    void lag(Runnable append) {
        append.run();
        long before = partitions.inputs();
        patience()
                .await(
                        () -> {
                            for (var name : partitions.unfinished()) {
                                if (partitions.inputs() == before) {
                                    partitions.poll(name, 1);
                                }
                            }
                            return partitions.inputs() > before;
                        },
                        () -> "the source has emitted none of the records that were appended");
        patience()
                .await(
                        () -> partitions.lag().isPositive(),
                        () -> "the lag is " + partitions.lag() + ", although only one new record has been emitted");
        patience()
                .await(
                        () -> {
                            drain(partitions);
                            var lag = partitions.lag();
                            return partitions.unfinishedCount() == 0 || (lag.isKnown() && !lag.isPositive());
                        },
                        () -> "the lag is " + partitions.lag() + ", although all records have been emitted");
    }

    void refresh(int records, Runnable append) {
        drain(partitions);
        long before = partitions.inputs();
        append.run();
        partitions.source.refreshPartitions().ifPresent(listing -> {
            patience().await(listing::isDone, () -> "the result of refreshPartitions() is still not done");
            partitions.find();
        });
        partitions.unfinished().forEach(this::confirm);
        long read = partitions.inputs() - before;
        require(
                read >= records,
                "the source claims to have caught up after " + read + " of the " + records
                        + " records that were appended, so the others could become late. Check that all were appended, and that"
                        + " refreshStatus() and, for a new partition, refreshPartitions() return a refresh that is done only with a new answer");
    }

    /** Polls a partition until it has caught up after a refresh. */
    private void confirm(String name) {
        var refresh = partitions.refresh(name);
        patience()
                .await(
                        () -> {
                            boolean isFresh = refresh.isDone();
                            var polled = partitions.poll(name, BATCH);
                            return polled instanceof Polled.Finished
                                    || (isFresh
                                            && polled instanceof Polled.Later
                                            && !RestartableSource.isWaiting(partitions.status(name)));
                        },
                        () -> "partition " + name
                                + (refresh.isDone() ? " has not caught up" : " has not completed its refreshStatus()"));
    }

    void outage(Runnable cut, Runnable restore) {
        drain(partitions);
        require(partitions.unfinishedCount() > 0, "all partitions are finished, so an outage cannot show");
        cut.run();
        try {
            partitions.unfinished().forEach(this::awaitUnreachable);
            partitions.closeAll();
            for (var name : partitions.unfinished()) {
                if (pollDuringOutage(name)) {
                    var status = partitions.status(name);
                    require(
                            RestartableSource.isWaiting(status),
                            "partition " + name + " was opened during the outage and is " + status
                                    + ": it must be BEHIND until the external system has answered");
                }
            }
        } finally {
            restore.run();
        }
        if (fails(() -> drain(partitions))) { // a request from the outage may fail only now, and a job would recover
            partitions.closeAll();
            drain(partitions);
        }
    }

    private void awaitUnreachable(String name) {
        patience()
                .await(
                        () -> !pollDuringOutage(name) || partitions.status(name) == ReadStatus.UNREACHABLE,
                        () -> "partition " + name + " is " + partitions.status(name)
                                + " during the outage: it must be UNREACHABLE or throw, or its backlog becomes late");
    }

    /** Polls a partition, and returns false if it has thrown. */
    private boolean pollDuringOutage(String name) {
        if (fails(() -> partitions.poll(name, BATCH))) {
            partitions.close(name);
            return false;
        }
        require(
                partitions.isUnfinished(name) && partitions.status(name) != ReadStatus.GONE,
                "partition " + name + " takes the outage for its end or its deletion");
        return true;
    }

    void replacement(Runnable replace) {
        drainBeforeRestart();
        replace.run();
        requireNothingSkipped(partitions, "the data has been replaced");
    }

    void loss(Runnable lose) {
        drainBeforeRestart();
        var warnings = partitions.warnings();
        lose.run();
        boolean hasFailed = fails(() -> {
            partitions.find();
            drain(partitions);
        });
        require(
                hasFailed || !warnings.containsAll(partitions.warnings()),
                "input has been lost, and the source has continued without an exception or a warning");
    }

    void start(Runnable append, Source<T> restarted) {
        drain(partitions);
        partitions.closeAll();
        append.run();
        var resumed = partitions.handOver(restarted, true);
        try {
            patience()
                    .await(
                            () -> {
                                drain(resumed);
                                return resumed.inputs() > 0;
                            },
                            () ->
                                    "the records that were appended after the first start have been skipped: the positions "
                                            + partitions.positions() + " must say where the source began");
        } finally {
            resumed.closeAll();
            partitions.received.addAll(resumed.received);
        }
    }

    void otherInput(Source<T> other) {
        drainBeforeRestart();
        if (!isRefused(other)) {
            var resumed = partitions.handOver(other, true);
            try {
                requireNothingSkipped(resumed, "the other source has the same snapshotIdentity()");
            } finally {
                resumed.closeAll();
            }
        }
    }

    private void drainBeforeRestart() {
        drain(partitions);
        require(partitions.inputs() > 0, "the source has had no records, so its positions cannot be wrong");
        partitions.closeAll();
        partitions.resume();
    }

    /** Returns whether a job would refuse to resume {@code other} from a snapshot of the source under test. */
    private boolean isRefused(Source<?> other) {
        var stored = partitions.source.snapshotIdentity();
        var current = other.snapshotIdentity();
        return stored.keySet().stream()
                .anyMatch(key -> current.containsKey(key) && !Objects.equals(current.get(key), stored.get(key)));
    }

    /** Resumes at positions that point into other data, which must fail, warn, or yield all of that data. */
    private static <T> void requireNothingSkipped(RestartableSource<T> resumed, String situation) {
        var warnings = resumed.warnings();
        long before = resumed.inputs();
        boolean hasFailed = fails(() -> {
            resumed.find();
            drain(resumed);
        });
        if (hasFailed) {
            resumed.closeAll();
        }
        if (hasFailed || !warnings.containsAll(resumed.warnings())) {
            return;
        }
        resumed.closeAll();
        var fresh = resumed.handOver(resumed.source, false);
        try {
            fresh.find();
            drain(fresh);
        } finally {
            fresh.closeAll();
        }
        long read = resumed.inputs() - before;
        require(
                read >= fresh.inputs(),
                situation + ", and the old positions were applied to it without an exception or a warning: only " + read
                        + " of its " + fresh.inputs() + " records were emitted");
    }

    void disappearance(String name, Runnable delete) {
        requireKnown(name);
        drain(partitions);
        delete.run();
        awaitGone(name, "has been deleted");
        partitions.close(name);
        awaitGone(name, "was reopened after it had been deleted");
    }

    private void awaitGone(String name, String situation) {
        BooleanSupplier isReleased = () -> {
            boolean hasFailed = fails(() -> {
                partitions.find();
                if (partitions.isUnfinished(name)) {
                    partitions.poll(name, BATCH);
                }
            });
            return hasFailed || !partitions.isUnfinished(name) || ALWAYS_IDLE.contains(partitions.status(name));
        };
        patience()
                .await(
                        isReleased,
                        () -> "partition " + name + " " + situation + " and is " + partitions.status(name)
                                + ", so it holds back the watermark: it must be GONE or DORMANT, finish, be forgotten or throw");
    }

    void deselection(String name, Source<T> narrower) {
        requireKnown(name);
        if (isRefused(narrower)) {
            return;
        }
        var listed = partitions.list(narrower);
        require(!listed.contains(name), "the narrower source still lists partition " + name);
        require(
                !narrower.selectsPartition(name),
                "the narrower source does not list partition " + name
                        + ", but selects it, so a job that resumes from a snapshot would open it");
        for (var other : listed) {
            require(
                    narrower.selectsPartition(other),
                    "the narrower source lists partition " + other + ", but does not select it");
        }
    }

    void readAhead(long limitBytes, LongSupplier heldBytes) {
        partitions.unfinished().forEach(name -> partitions.pollUntilAnswered(name, 1));
        long[] peak = {0};
        Runnable measure = () -> {
            long held = heldBytes.getAsLong();
            require(
                    held <= limitBytes,
                    "the source holds " + held + " bytes that it has not emitted, but the limit is " + limitBytes);
            peak[0] = Math.max(peak[0], held);
        };
        BooleanSupplier hasGrown = () -> {
            long before = peak[0];
            measure.run();
            return peak[0] > before;
        };
        boolean isFetching = true;
        while (isFetching) {
            isFetching = SETTLING.holds(hasGrown);
        }
        require(peak[0] > 0, "the source holds no bytes: give it a backlog that is several times the limit");
        drain(partitions, measure);
        partitions.closeAll();
        patience()
                .await(
                        () -> heldBytes.getAsLong() == 0,
                        () -> "the source holds " + heldBytes.getAsLong()
                                + " bytes, although all partitions are closed");
    }

    void threadFailure(Runnable kill) {
        drain(partitions);
        kill.run();
        Runnable useSource = () -> {
            partitions.find();
            partitions.unfinished().forEach(name -> partitions.poll(name, BATCH));
        };
        patience()
                .await(
                        () -> failsInAnyWay(useSource),
                        () -> "neither poll nor partitions() has thrown, so a job would run on without reading");
        partitions.closeAll();
    }

    private static void drain(RestartableSource<?> source) {
        drain(source, () -> {});
    }

    /** Polls each partition until it is finished or has nothing more, without reopening it. */
    private static void drain(RestartableSource<?> source, Runnable afterPoll) {
        for (var name : source.unfinished()) {
            boolean hasMore = true;
            for (int polls = 0; hasMore; polls++) {
                require(polls < SourceKit.MAX_STEPS, "partition " + name + " never catches up");
                long before = source.inputs();
                var polled = source.pollUntilAnswered(name, BATCH);
                afterPoll.run();
                hasMore = source.isUnfinished(name) && (polled instanceof Polled.More || source.inputs() > before);
            }
        }
    }

    /** Returns whether an action throws an exception, with which a source makes a job recover or fail. */
    private static boolean fails(Runnable action) {
        try {
            action.run();
            return false;
        } catch (RuntimeException expected) {
            return true;
        }
    }

    /** Like {@link #fails}, but also accepts an error, which the source may have passed on from its thread. */
    private static boolean failsInAnyWay(Runnable action) {
        try {
            return fails(action);
        } catch (AssertionError ofTheKit) {
            throw ofTheKit;
        } catch (Error expected) {
            return true;
        }
    }

    private void requireKnown(String name) {
        var known = partitions.positions().keySet();
        if (!known.contains(name)) {
            throw new IllegalArgumentException("partition " + name + " is unknown; the partitions are " + known);
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new AssertionError(problem);
        }
    }

    private Patience patience() {
        return partitions.patience;
    }
}
