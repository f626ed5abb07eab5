package dev.gyre.raft.group;

import dev.gyre.raft.core.Message;
import dev.gyre.raft.shared.DelayedTasks;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.shared.GroupCensus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A filter for a leader's outgoing messages that lets the next append carry the commit index, if one is likely to
 * follow soon.
 *
 * <p>The core announces each commit to each follower immediately, in a heartbeat of round 0. Under steady load these
 * notices are a third of all messages, and each wakes a thread. So a notice is delayed if the previous one was closely
 * followed by an append, or if the node leads many busy groups. It waits for at most {@link DelayedTasks#DELAY}, and
 * is dropped if an append follows. A follower with
 * clients of its own needs the index to answer them, and gets it without delay. Raft allows any message to be late or
 * lost, so safety does not depend on this class.
 */
final class CommitNoticeCoalescer<V> {
    /** An append follows a notice closely within this time: about one round of replication on a local network. */
    private static final long CLOSE_NANOS = 2_000_000;

    /** A follower counts as having clients for this long after it forwarded a proposal or a read. */
    private static final long CLIENTS_NANOS = 1_000_000_000;

    private final EventLoop loop;
    private final GroupCensus census;
    private final DelayedTasks delayedTasks;
    private final Consumer<Message<V>> sender;
    private final List<Follower> followers = new ArrayList<>();

    CommitNoticeCoalescer(EventLoop loop, GroupCensus census, DelayedTasks delayedTasks, Consumer<Message<V>> sender) {
        this.loop = loop;
        this.census = census;
        this.delayedTasks = delayedTasks;
        this.sender = sender;
    }

    /** Sends a message of the core immediately, unless it is a commit notice that can wait. */
    void send(Message<V> message) {
        if (message instanceof Message.Heartbeat<V> notice && notice.round() == 0) {
            follower(notice.to()).notice(notice);
            return;
        }
        if (message instanceof Message.AppendEntries<V> append) {
            follower(append.to()).appended();
        }
        sender.accept(message);
    }

    /** Records that a follower has forwarded a proposal or a read. */
    void hasClients(String name) {
        var follower = follower(name);
        follower.clientsUntilNanos = nowNanos() + CLIENTS_NANOS;
        follower.flush();
    }

    /** Drops the delayed notices, because the group is stopping. */
    void stop() {
        followers.forEach(Follower::drop);
    }

    private Follower follower(String name) {
        for (var follower : followers) {
            if (follower.name.equals(name)) {
                return follower;
            }
        }
        followers.add(new Follower(name));
        return followers.getLast();
    }

    private long nowNanos() {
        return loop.nowNanos();
    }

    private final class Follower {
        private final String name;
        private long clientsUntilNanos = nowNanos();
        private long noticeNanos = nowNanos() - CLOSE_NANOS;
        private boolean isAppendLikely;
        private @Nullable Message<V> delayed;
        private DelayedTasks.@Nullable Task flushTask;

        Follower(String name) {
            this.name = name;
        }

        void notice(Message<V> notice) {
            noticeNanos = nowNanos();
            delayed = notice;
            boolean canWait = isAppendLikely || census.hasManyBusyGroups();
            if (!canWait || noticeNanos - clientsUntilNanos < 0) {
                flush();
            } else if (flushTask == null) {
                flushTask = delayedTasks.add(this::flush);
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
                sender.accept(notice);
            }
        }

        private void drop() {
            delayed = null;
            if (flushTask != null) {
                flushTask.cancel();
                flushTask = null;
            }
        }
    }
}
