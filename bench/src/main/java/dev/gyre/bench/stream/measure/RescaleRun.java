package dev.gyre.bench.stream.measure;

import dev.gyre.bench.OtherProcesses;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.control.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A job at full load that goes from one worker to two and back, again and again; and as long stretches in between. */
final class RescaleRun {
    /** By then every group has had output again, or something is wrong. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** How often it is looked whether every group has. */
    private static final long LOOK_MILLIS = 5;

    private final Duration stretch;
    private final FullSpeedSource load;
    private final Audit audit;
    private final List<String> problems = new ArrayList<>();

    /**
     * What was seen of one rescale, and of as long a stretch right before it. Gaps are the longest times without output, in nanoseconds: of any record, of any group that stayed
     * with its worker, of any that moved.
     */
    record Row(
            int from,
            int to,
            long quietAny,
            long quietGroup,
            long any,
            long stayed,
            long moved,
            long commitNanos,
            double recordsASecond,
            double others) {
        boolean isNoisy() {
            return others > OtherProcesses.NOISY;
        }

        /** The longest gap of whatever kind. */
        long worst() {
            return Math.max(any, Math.max(stayed, moved));
        }
    }

    /** @param stretch how long the job runs for each rescale, and as long without one before it */
    RescaleRun(int keys, Duration stretch) {
        this.stretch = stretch;
        this.load = new FullSpeedSource(keys);
        this.audit = new Audit(keys);
    }

    /** Runs a job until it was rescaled so many times; rows are told as they come. */
    List<Row> run(int rescales, Duration warmUp, Consumer<Row> told) throws InterruptedException {
        var rows = new ArrayList<Row>();
        try (var job = LocalJob.start(
                KeyedSumJob.job(load, audit), LocalJob.Settings.workers(1).upTo(2))) {
            TimeUnit.NANOSECONDS.sleep(warmUp.toNanos());
            for (int i = 0; i < rescales && problems.isEmpty(); i++) {
                rows.add(measure(job, 1 + i % 2, 2 - i % 2));
                told.accept(rows.getLast());
            }
            problems.addAll(audit.end(load, job));
        }
        return rows;
    }

    /** What is wrong with the run; empty if each record came out once. */
    List<String> problems() {
        return problems;
    }

    /** How many records came out. */
    long records() {
        return audit.records();
    }

    private Row measure(LocalJob job, int from, int to) throws InterruptedException {
        var gaps = audit.gaps();
        var others = new OtherProcesses();
        awaitAllGroups(System.nanoTime());
        var quiet = gaps.begin();
        TimeUnit.NANOSECONDS.sleep(stretch.toNanos());
        int[] before = workers();
        long recordsBefore = audit.records();
        long begin = System.nanoTime();
        var busy = gaps.begin();
        var answer = job.rescale(to).join();
        long commit = System.nanoTime();
        if (!(answer instanceof Answer.Done)) {
            problems.add("no rescale from " + from + " to " + to + " workers: " + answer);
        }
        TimeUnit.NANOSECONDS.sleep(Math.max(0, stretch.toNanos() - (commit - begin)));
        awaitAllGroups(commit);
        double rate = (audit.records() - recordsBefore) * 1e9 / (System.nanoTime() - begin);
        gaps.begin(); // what comes now belongs to neither
        int[] after = workers();
        long quietGroup = 0;
        long stayed = 0;
        long moved = 0;
        int movedGroups = 0;
        for (int group = 0; group < OutputPauses.GROUPS; group++) {
            quietGroup = Math.max(quietGroup, quiet.longest(group));
            if (before[group] == after[group]) {
                stayed = Math.max(stayed, busy.longest(group));
            } else {
                moved = Math.max(moved, busy.longest(group));
                movedGroups++;
            }
        }
        if (movedGroups != OutputPauses.GROUPS / 2) {
            problems.add("from " + from + " to " + to + " workers " + movedGroups + " of " + OutputPauses.GROUPS
                    + " groups have moved, not half of them");
        }
        return new Row(
                from,
                to,
                quiet.longest(),
                quietGroup,
                busy.longest(),
                stayed,
                moved,
                commit - begin,
                rate,
                others.processors());
    }

    private int[] workers() {
        int[] workers = new int[OutputPauses.GROUPS];
        for (int group = 0; group < workers.length; group++) {
            workers[group] = audit.gaps().worker(group);
        }
        return workers;
    }

    /** So a gap that began before has ended. */
    private void awaitAllGroups(long since) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!audit.gaps().hasAllSince(since)) {
            if (System.nanoTime() > deadline) {
                problems.add("not every key group had output within " + PATIENCE);
                return;
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }
}
