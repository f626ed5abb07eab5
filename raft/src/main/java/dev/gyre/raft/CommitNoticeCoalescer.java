package dev.gyre.raft;

import dev.gyre.core.Timer;
import dev.gyre.raft.core.Message;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the next append carry a leader's commit index, where one is likely to follow soon.
 *
 * <p>The core reports each commit to each follower at once, in a heartbeat of round 0. Under steady load those notices
 * are a third of all messages, and each wakes a thread. So a notice is delayed if the last one was closely followed by an
 * append, or if the node leads many busy groups. It is dropped if an append follows. A follower with clients of its own needs the index to answer them, and gets
 * it at once. Raft allows any message to be late or lost, so safety does not depend on this class.
 */
final class CommitNoticeCoalescer<V> {
    /** How much later a follower may apply the last entries of a burst. Longer than a tick of the kernel, whose timer then need not be set anew. */
    static final Duration DELAY_MAX = Duration.ofMillis(5);

    /** An append follows a notice closely within this time: about one round of replication on a local network. */
    private static final long CLOSE_NANOS = 2_000_000;

    /** A follower counts as having clients for this long after it forwarded a proposal or a read. */
    private static final long CLIENTS_NANOS = 1_000_000_000;

    private final GroupMultiplexer part;
    private final Consumer<Message<V>> outlet;
    private final Map<String, Follower> followers = new LinkedHashMap<>();

    CommitNoticeCoalescer(GroupMultiplexer part, Consumer<Message<V>> outlet) {
        this.part = part;
        this.outlet = outlet;
    }

    /** Sends a message of the core: at once, unless it is a notice that can wait. */
    void send(Message<V> message) {
        if (message instanceof Message.Heartbeat<V> notice && notice.round() == 0) {
            follower(notice.to()).notice(notice);
            return;
        }
        if (message instanceof Message.AppendEntries<V> append) {
            follower(append.to()).appended();
        }
        outlet.accept(message);
    }

    /** Records that a follower has forwarded a proposal or a read. */
    void hasClients(String name) {
        var follower = follower(name);
        follower.clientsUntilNanos = nowNanos() + CLIENTS_NANOS;
        follower.flush();
    }

    private Follower follower(String name) {
        var follower = followers.get(name);
        if (follower == null) {
            follower = new Follower();
            followers.put(name, follower);
        }
        return follower;
    }

    private long nowNanos() {
        return part.node().nowNanos();
    }

    private final class Follower {
        private final Timer timer = part.stoppedTimer(this::flush);
        private long clientsUntilNanos = nowNanos();
        private long noticeNanos = nowNanos() - CLOSE_NANOS;
        private boolean isAppendLikely;
        private @Nullable Message<V> delayed;

        void notice(Message<V> notice) {
            noticeNanos = nowNanos();
            delayed = notice;
            boolean canWait = isAppendLikely || part.hasManyBusyGroups();
            if (!canWait || noticeNanos - clientsUntilNanos < 0) {
                flush();
            } else if (!timer.isActive()) {
                timer.reset(DELAY_MAX);
            }
        }

        void appended() {
            isAppendLikely = nowNanos() - noticeNanos < CLOSE_NANOS;
            drop();
        }

        void flush() {
            var notice = delayed;
            drop();
            if (notice != null) {
                outlet.accept(notice);
            }
        }

        private void drop() {
            delayed = null;
            timer.cancel();
        }
    }
}
