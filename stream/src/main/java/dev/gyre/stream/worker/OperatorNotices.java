package dev.gyre.stream.worker;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.operator.OperatorWarningProvider;
import dev.gyre.stream.operator.WatermarkOperator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the operators of workers have to tell to whoever asks how the job stands: records that were let go, and partitions for which time waits. Each is told once in the log as well. */
public final class OperatorNotices {
    /** A partition that has had nothing for so long is worth a word, if time waits for it. */
    private static final Duration LONG = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(OperatorNotices.class);

    private final String node;
    private final int me;
    private final JobSettings.Watcher watcher;
    private final TreeSet<String> logged = new TreeSet<>();
    private List<Told> latest = List.of();

    /**
     * What an operator tells.
     *
     * @param operator its name, or that of the source for which it tells time
     */
    public record Told(String operator, OperatorWarningProvider.Notice notice) {}

    OperatorNotices(String node, int me, JobSettings.Watcher watcher) {
        this.node = node;
        this.me = me;
        this.watcher = watcher;
    }

    /** Asks the operators of the worker here, if there is one. */
    void ask(@Nullable Worker worker) {
        if (worker != null) {
            latest = worker.notices();
            watcher.noticed(me, latest);
            log();
        }
    }

    /** What they have told last, and those of other workers that the watcher knows, for people. */
    List<String> texts() {
        return texts(watcher.noticed(me, latest));
    }

    private void log() {
        logWaiting();
        for (var told : latest) {
            boolean isNew = !told.notice().text().isEmpty() && logged.add(told.operator() + " " + kind(told));
            if (isNew) {
                log.warn(
                        "{}: {}",
                        node,
                        text(
                                told.operator(),
                                told.notice().count(),
                                told.notice().text()));
            }
        }
    }

    /** Tells of a partition for which event time waits, if it is read here. */
    private void logWaiting() {
        for (var told : latest) {
            told.notice().slowest().ifPresent(mine -> {
                var all = new ArrayList<WatermarkOperator.Slowest>();
                watcher.noticed(me, latest)
                        .forEach(worker -> worker.stream()
                                .filter(other -> other.operator().equals(told.operator()))
                                .forEach(other -> other.notice().slowest().ifPresent(all::add)));
                var texts = new ArrayList<String>();
                waiting(told.operator(), all, texts);
                boolean isMine = all.stream().allMatch(other -> other.time() >= mine.time());
                if (isMine && !texts.isEmpty() && logged.add(told.operator() + " waits for " + mine.partition())) {
                    log.warn("{}: {}", node, texts.getFirst());
                }
            });
        }
    }

    /** Notices of a kind differ in what they tell of the last record alone. */
    private static String kind(Told told) {
        return told.notice().text().split("[,:]", 2)[0];
    }

    private static String text(String operator, long count, String text) {
        return count == 0 ? "\"" + operator + "\" " + text : count + " records of \"" + operator + "\" " + text;
    }

    /** What several workers tell, for people: their counts as one. */
    private static List<String> texts(Collection<List<Told>> workers) {
        var counts = new TreeMap<String, Long>();
        var lasts = new TreeMap<String, Told>();
        var times = new TreeMap<String, List<WatermarkOperator.Slowest>>();
        for (var worker : workers) {
            for (var told : worker) {
                if (!told.notice().text().isEmpty()) {
                    var key = told.operator() + " " + kind(told);
                    counts.merge(key, told.notice().count(), Long::sum);
                    lasts.put(key, told);
                }
                told.notice()
                        .slowest()
                        .ifPresent(slowest -> times.computeIfAbsent(told.operator(), absent -> new ArrayList<>())
                                .add(slowest));
            }
        }
        var texts = new ArrayList<String>();
        lasts.forEach((key, told) -> texts.add(text(
                told.operator(), counts.getOrDefault(key, 0L), told.notice().text())));
        times.forEach((source, all) -> waiting(source, all, texts));
        return texts;
    }

    private static void waiting(String source, List<WatermarkOperator.Slowest> all, List<String> texts) {
        var slowest = all.stream()
                .min((one, other) -> Long.compare(one.time(), other.time()))
                .orElseThrow();
        long farthest = all.stream()
                .mapToLong(WatermarkOperator.Slowest::farthest)
                .max()
                .orElse(slowest.time());
        if (farthest > slowest.time() && slowest.quietNanos() >= LONG.toNanos()) {
            var at = slowest.time() == Long.MIN_VALUE ? "its beginning" : EventTime.instant(slowest.time());
            texts.add("event time waits at " + at + " for partition \"" + slowest.partition() + "\" of \"" + source
                    + "\", which has had nothing for "
                    + Duration.ofNanos(slowest.quietNanos()).toSeconds()
                    + " s, while others are at " + EventTime.instant(farthest)
                    + ": idleAfter(…) does not wait for such partitions");
        }
    }
}
