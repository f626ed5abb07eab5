package dev.gyre.kafka;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.connector.RefreshRequests;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Lists the partitions of a source's topics in the background. This class is thread-safe.
 *
 * <p>The first listing is strict, so that a wrong address or topic is reported when the job starts. If a later one
 * fails, the job continues with the partitions that it knows.
 */
final class PartitionLister {
    /** The time after which a listing that event time waits for is requested again. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final SourceSettings settings;

    private final RefreshRequests refreshes = new RefreshRequests();
    private @Nullable List<String> known;
    private @Nullable CompletableFuture<List<TopicPartition>> pending;
    private volatile List<Problem> warnings = List.of();
    private volatile Optional<Ends> endsAtStart = Optional.empty();

    /** Whether partitions start at their latest offsets, and no committed snapshot has those yet. */
    private volatile boolean hasUnsavedStart;

    /** The latest offsets of all partitions, as a start and as an end. They differ while a transaction is open. */
    record Ends(Map<TopicPartition, Long> asStart, Map<TopicPartition, Long> asEnd) {}

    PartitionLister(SourceSettings settings) {
        this.settings = settings;
    }

    /**
     * Lists the partitions on the calling thread for a job that is starting, and notes their end offsets if the source
     * needs them. The result is also the job's first listing.
     */
    void start() {
        settings.check();
        List<TopicPartition> partitions;
        try (var brokers = new Brokers(settings.properties())) {
            partitions = list(brokers, true);
            if (settings.usesLatest()) {
                var finder = new OffsetFinder(brokers, settings.properties());
                endsAtStart =
                        Optional.of(new Ends(findEnds(finder, partitions), findEnds(finder.forEnds(), partitions)));
            }
            hasUnsavedStart = settings.start().uses(Place.Latest.class) && !partitions.isEmpty();
        } catch (RuntimeException e) {
            throw failure(e);
        }
        synchronized (this) {
            pending = CompletableFuture.completedFuture(partitions);
        }
    }

    private static Map<TopicPartition, Long> findEnds(OffsetFinder finder, List<TopicPartition> partitions) {
        var ends = finder.find(new Place.Latest(), partitions);
        var missing = partitions.stream().filter(one -> !ends.containsKey(one)).toList();
        if (!missing.isEmpty()) {
            throw new TimeoutException("the end offsets of " + missing + " are unknown");
        }
        return ends;
    }

    /** Returns the end offsets of all partitions when the job was started, if that happened in this process. */
    Optional<Ends> endsAtStart() {
        return endsAtStart;
    }

    boolean hasUnsavedStart() {
        return hasUnsavedStart;
    }

    /** Notes that a snapshot has the position of a partition. All of a listing are opened at once, so it has the others too. */
    void saved() {
        hasUnsavedStart = false;
    }

    /** Starts a listing unless one is under way, and returns whether it has ended. */
    boolean isDone() {
        return listing().isDone();
    }

    private synchronized CompletableFuture<List<TopicPartition>> listing() {
        if (pending == null) {
            boolean isFirst = known == null;
            long served = refreshes.latest();
            pending = CompletableFuture.supplyAsync(
                    () -> {
                        try (var brokers = new Brokers(settings.properties())) {
                            var partitions = list(brokers, isFirst);
                            listed(partitions, served);
                            return partitions;
                        }
                    },
                    task -> Thread.ofPlatform()
                            .name("gyre-kafka-lister")
                            .daemon()
                            .start(task));
        }
        return pending;
    }

    /**
     * Asks for a listing that begins after this call. It is repeated until it succeeds.
     *
     * @param delegate asks a thread that already has a client to call {@link #refreshWith}, and returns false if there is none
     */
    Refresh refresh(BooleanSupplier delegate) {
        var refresh = refreshes.add();
        var dueNanos = new AtomicLong(System.nanoTime());
        return () -> {
            if (!refresh.isDone() && System.nanoTime() - dueNanos.get() >= 0) {
                dueNanos.set(System.nanoTime() + RETRY.toNanos());
                if (!delegate.getAsBoolean()) {
                    listAgain();
                }
            }
            return refresh.isDone();
        };
    }

    private synchronized void listAgain() {
        if (pending != null && pending.isDone() && known != null) {
            var unused = partitions(); // keeps the result, or warns of the failure
        }
        var unused = listing();
    }

    /** Lists the partitions on the calling thread for the requests so far. */
    void refreshWith(Brokers brokers) {
        long served = refreshes.latest();
        listed(list(brokers, false), served);
    }

    /** The job gets this result at once, and need not wait for a listing that began earlier. */
    private synchronized void listed(List<TopicPartition> partitions, long served) {
        if (refreshes.isPending()) {
            pending = CompletableFuture.completedFuture(partitions);
            refreshes.complete(served);
        }
    }

    /**
     * Returns the names of the partitions, in the form that {@link #partition} parses. While a listing is under way, it
     * returns the previous result, and waits only if there is none.
     */
    synchronized List<String> partitions() {
        settings.check();
        var listing = listing();
        if (known != null && !listing.isDone()) {
            return known;
        }
        pending = null;
        try {
            known = listing.join().stream()
                    .map(TopicPartition::toString)
                    .sorted()
                    .toList();
            warnings = List.of();
        } catch (CompletionException e) {
            if (known == null || e.getCause() instanceof Error) {
                throw failure(e);
            }
            warnings = List.of(OperatorProblem.PARTITION_LISTING_FAILED.problem(
                    "new partitions are not found, because " + failure(e).getMessage()));
        }
        return known;
    }

    List<Problem> warnings() {
        return warnings;
    }

    private List<TopicPartition> list(Brokers brokers, boolean isStrict) {
        var topics = settings.topics().describe(brokers);
        var partitions = topics.values().stream()
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .mapToObj(partition -> new TopicPartition(topic.name(), partition)))
                .toList();
        if (isStrict) {
            for (var name : settings.topics().required()) {
                if (!topics.containsKey(name)) {
                    throw new UnknownTopicOrPartitionException(name);
                }
            }
            for (var named : settings.namedPartitions()) {
                if (topics.containsKey(named.topic()) && !partitions.contains(named)) {
                    throw new IllegalArgumentException(
                            "from(…) or until(…) has an offset for " + named + ", but there is no such partition");
                }
            }
        }
        return partitions;
    }

    private RuntimeException failure(Throwable cause) {
        return KafkaErrors.of(settings.topics() + " cannot be listed", settings.properties(), cause);
    }

    /** Parses the name of a partition. */
    static TopicPartition partition(String name) {
        int dash = name.lastIndexOf('-');
        return new TopicPartition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }
}
