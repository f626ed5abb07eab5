package dev.gyre.kafka;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.connector.BackgroundThread;
import dev.gyre.stream.connector.ReadAhead;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/**
 * The two threads, and their clients, that serve all partitions of a source on one worker. They end when the last
 * partition is closed.
 */
final class Fetcher {
    private final Map<TopicPartition, PartitionFeed> feeds = new ConcurrentHashMap<>();
    private final ConsumerThread consumer;
    private final PartitionMonitor monitor;
    private final BackgroundThread monitorThread;
    private final BackgroundThread consumerThread;

    Fetcher(SourceSettings settings, FirstEnds firstEnds, PartitionLister lister) {
        this.consumer = new ConsumerThread(settings, feeds.values(), this::wakeMonitor);
        this.monitor = new PartitionMonitor(settings, firstEnds, lister, feeds.values(), consumer::changed);
        this.monitorThread = BackgroundThread.start("gyre-kafka-monitor", monitor);
        this.consumerThread = BackgroundThread.start("gyre-kafka-consumer", consumer);
    }

    private void wakeMonitor() {
        monitor.checkSoon();
        monitorThread.wake();
    }

    /** Asks the partition's leader where it ends. */
    Refresh refreshEnd(PartitionFeed feed) {
        var refresh = feed.refreshes().add();
        monitorThread.wake();
        return refresh;
    }

    /** Asks the monitor to serve the lister's requests, and returns false if it has ended. */
    boolean serveLister() {
        monitor.listSoon();
        monitorThread.wake();
        return !isClosed() && !hasFailed();
    }

    /** Returns whether {@link #open} may be called for a partition. */
    boolean accepts(TopicPartition partition) {
        return !isClosed() && !hasFailed() && !feeds.containsKey(partition);
    }

    /** Starts to fetch a partition into a new queue of {@code readAhead}. */
    PartitionFeed open(TopicPartition partition, ReadRequest request, ReadAhead readAhead) {
        var feed = new PartitionFeed(partition, request, readAhead.newQueue(consumer::hasRoom));
        feeds.put(partition, feed);
        wakeMonitor();
        return feed;
    }

    /** Notes that the worker polls a partition, and throws the failure of either thread. */
    void polled(PartitionFeed feed) {
        monitorThread.check();
        consumerThread.check();
        consumer.polled(feed);
    }

    boolean hasFailed() {
        return monitorThread.hasFailed() || consumerThread.hasFailed();
    }

    void commit(PartitionFeed feed, Position.At position) {
        consumer.commit(feed, position);
    }

    Optional<Problem> commitWarning() {
        return consumer.commitWarning();
    }

    /** Stops fetching a partition, and ends the threads if it was the last one. */
    void close(PartitionFeed feed) {
        feed.queue().close();
        feeds.remove(feed.partition(), feed);
        if (feeds.isEmpty()) {
            monitorThread.close();
            consumerThread.close();
        }
        consumer.changed();
    }

    boolean isClosed() {
        return consumerThread.isClosed();
    }
}
