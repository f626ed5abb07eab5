package dev.gyre.raft;

import dev.gyre.core.Timer;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Has the files of all groups of a node read through, one after the other and round and round, so that damage is found while the other nodes still have what it took. */
final class LogScrubScheduler {
    /** A node that has just started has other things to read. */
    private static final Duration FIRST_AFTER = Duration.ofMinutes(1);

    /** Between two files, however small they are. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final TreeMap<String, Group<?>> groups = new TreeMap<>();
    private final Timer timer;
    private String last = "";

    LogScrubScheduler(GroupMultiplexer part) {
        timer = part.stoppedTimer(this::next);
    }

    void add(Group<?> group) {
        if (group.options.inspectedBytesPerSecond() > 0) {
            groups.put(group.name(), group);
            if (!timer.isActive()) {
                timer.reset(FIRST_AFTER);
            }
        }
    }

    private void next() {
        var next = groups.higherEntry(last) == null ? groups.firstEntry() : groups.higherEntry(last);
        last = next.getKey();
        var group = next.getValue();
        if (group.isRunning()) {
            group.disk.inspect().whenDone(read -> {
                double seconds = (double) read.orThrow() / group.options.inspectedBytesPerSecond();
                var needed = Duration.ofNanos((long) (seconds * TimeUnit.SECONDS.toNanos(1)));
                timer.reset(needed.compareTo(PAUSE) > 0 ? needed : PAUSE);
            });
        } else {
            timer.reset(PAUSE);
        }
    }
}
