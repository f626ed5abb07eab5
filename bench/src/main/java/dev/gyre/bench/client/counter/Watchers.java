package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.WrongResult;
import dev.gyre.replica.ReplicaClient;
import dev.gyre.replica.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/** A client with 10,000 watches of one topic each, which together receive a hundredth of all events. */
final class Watchers implements AutoCloseable {
    private static final int WATCHES = 10_000;
    private static final int EVENTS_PER_WATCHED_EVENT = 100;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final ReplicaClient<?, Long> client;
    private final List<Watch> watches = new ArrayList<>();

    /** For each watch, the events that were published less those that it has received. */
    private final AtomicLongArray missing = new AtomicLongArray(WATCHES);

    /** Starts the watches, and takes over the client. */
    Watchers(ReplicaClient<?, Long> client) {
        this.client = client;
        long after = client.index().join();
        for (int i = 0; i < WATCHES; i++) {
            int watch = i;
            watches.add(client.watch(topic(watch), after, event -> missing.decrementAndGet(watch)));
        }
    }

    private static String topic(int watch) {
        return "topics/" + watch + "/";
    }

    /** Returns the topic on which a write is to publish, and expects its event if that topic is watched. */
    String topicOf(long number) {
        int watch = (int) (number / EVENTS_PER_WATCHED_EVENT % WATCHES);
        if (number % EVENTS_PER_WATCHED_EVENT != 0) {
            return topic(WATCHES + watch);
        }
        missing.incrementAndGet(watch);
        return topic(watch);
    }

    /** Throws {@link WrongResult} unless each watch is running, and receives as many events as were published for it. */
    void verify() throws InterruptedException {
        long start = System.nanoTime();
        for (int i = 0; i < WATCHES; i++) {
            var ended = watches.get(i).ended();
            while (missing.get(i) > 0 && !ended.isDone() && System.nanoTime() - start < Client.TIMEOUT.toNanos()) {
                Thread.sleep(POLL_INTERVAL);
            }
            if (missing.get(i) != 0 || ended.isDone()) {
                throw new WrongResult("the watch of " + topic(i) + " lacks " + missing.get(i) + " events: " + ended);
            }
        }
    }

    @Override
    public void close() {
        watches.forEach(Watch::close);
        client.close();
    }
}
