package dev.gyre.raft.node;

import dev.gyre.core.Timer;
import dev.gyre.raft.group.Group;
import dev.gyre.raft.shared.EventLoop;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The background scrub of a node's logs. It verifies one file at a time, going round the groups, so that damage is
 * found while the other nodes still have the data.
 */
final class LogScrubber {
    /** A node that has just started has more urgent things to read. */
    private static final Duration INITIAL_DELAY = Duration.ofMinutes(1);

    /** The shortest pause between two files, however small they are. */
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);

    private final TreeMap<String, Group<?>> groups = new TreeMap<>();
    private final Timer timer;
    private String lastGroup = "";

    LogScrubber(EventLoop loop) {
        timer = loop.stoppedTimer(this::scrubNext);
    }

    /** Includes a group in the scrub, unless its options turn that off. */
    void add(Group<?> group) {
        if (group.options().inspectedBytesPerSecond() > 0) {
            groups.put(group.name(), group);
            if (!timer.isActive()) {
                timer.reset(INITIAL_DELAY);
            }
        }
    }

    void remove(String name) {
        groups.remove(name);
        if (groups.isEmpty()) {
            timer.cancel();
        }
    }

    private void scrubNext() {
        if (groups.isEmpty()) {
            return; // the last group was removed while one of its files was being read
        }
        var next = groups.higherEntry(lastGroup) == null ? groups.firstEntry() : groups.higherEntry(lastGroup);
        lastGroup = next.getKey();
        var group = next.getValue();
        if (group.isRunning()) {
            group.scrub().whenDone(bytes -> {
                double seconds = (double) bytes.orThrow() / group.options().inspectedBytesPerSecond();
                var pause = Duration.ofNanos((long) (seconds * TimeUnit.SECONDS.toNanos(1)));
                timer.reset(pause.compareTo(PAUSE_MIN) > 0 ? pause : PAUSE_MIN);
            });
        } else {
            timer.reset(PAUSE_MIN);
        }
    }
}
