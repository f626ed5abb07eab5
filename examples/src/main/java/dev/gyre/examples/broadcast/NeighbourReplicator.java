package dev.gyre.examples.broadcast;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Timer;
import dev.gyre.examples.broadcast.BroadcastNode.Msg;
import dev.gyre.examples.broadcast.BroadcastNode.Signal;
import java.time.Duration;
import java.util.List;

/**
 * The state of the replication to one neighbour: {@code next} is a position in the log. Everything before it is acknowledged or in flight.
 * If a batch is not acknowledged in time, {@code next} returns to the start of that batch.
 *
 * <p>Any number of batches may be in flight while the neighbour answers. When it does not, it gets probes of one element each, at growing
 * intervals. After the first acknowledgement it gets the rest.
 */
final class NeighbourReplicator {
    static final Duration PATIENCE_MIN = Duration.ofSeconds(1);
    /** The longest interval between probes: a returning neighbour is found within this time. */
    static final Duration PATIENCE_MAX = Duration.ofSeconds(4);
    /** The most elements in a batch, some 200 KB: a neighbour that was away for a long time gets several messages of moderate size. */
    static final int BATCH_MAX = 10_000;

    private final String neighbour;
    private final ElementLog log;
    private final NodeContext<Msg, Signal> node;
    private final Runnable whenUpAgain;
    private final Timer retry;
    private Duration patience = PATIENCE_MIN;
    private boolean isUp = true;
    private int next;

    NeighbourReplicator(String neighbour, ElementLog log, NodeContext<Msg, Signal> node, Runnable whenUpAgain) {
        this.neighbour = neighbour;
        this.log = log;
        this.node = node;
        this.whenUpAgain = whenUpAgain;
        retry = node.timers().after(patience, new Signal.Retry(this));
        retry.cancel();
    }

    /** Sends new elements, if the neighbour answers. Returns whether there were any. */
    boolean send() {
        return isUp && send(BATCH_MAX);
    }

    /** Sends one element to a neighbour that has not answered, and schedules the next attempt after a longer pause. */
    void probe() {
        patience = between(PATIENCE_MIN, patience.multipliedBy(2), PATIENCE_MAX);
        send(1);
        retry.reset(patience);
    }

    private boolean send(int limit) {
        while (next < log.size()) {
            int from = next;
            next = Math.min(log.size(), from + limit);
            var news = log.newsFor(neighbour, from, next);
            if (!news.isEmpty()) {
                share(news, from);
                return true;
            }
        }
        return false;
    }

    private void share(List<Long> news, int from) {
        long sentNanos = node.nowNanos();
        node.network().rpc(neighbour, new Msg.Share(news), patience).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                confirmed(Duration.ofNanos(node.nowNanos() - sentNanos));
            } else {
                notConfirmed(from);
            }
        });
    }

    private void confirmed(Duration roundTrip) {
        patience = between(PATIENCE_MIN, roundTrip.multipliedBy(2), PATIENCE_MAX);
        retry.cancel();
        if (!isUp) {
            isUp = true;
            whenUpAgain.run();
        }
    }

    private void notConfirmed(int from) {
        next = Math.min(next, from);
        if (isUp) {
            isUp = false;
            probe();
        }
    }

    private static Duration between(Duration min, Duration value, Duration max) {
        return value.compareTo(min) < 0 ? min : value.compareTo(max) > 0 ? max : value;
    }
}
