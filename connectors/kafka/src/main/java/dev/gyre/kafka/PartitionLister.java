package dev.gyre.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which partitions there are. A job asks on a worker's thread, again and again: the first time it waits for the answer, so that a wrong address or name is told at once; from then on it is given the last answer,
 * and the next one is under way. For any thread.
 */
final class PartitionLister {
    private static final Logger log = LoggerFactory.getLogger(PartitionLister.class);

    private final ClientProperties brokers;
    /** The names of topics, or a {@link Pattern}. */
    private final Topics topics;

    private @Nullable List<String> known;
    private @Nullable CompletableFuture<List<String>> underWay;
    private boolean hasWaited;

    /** What is read. */
    sealed interface Topics {
        /** Those of these names, which must be there. */
        record Named(List<String> names) implements Topics {
            @Override
            public String toString() {
                return "topics " + names;
            }
        }

        /** Those that there are by now whose whole names match. */
        record Matching(Pattern pattern) implements Topics {
            @Override
            public String toString() {
                return "topics like \"" + pattern + "\"";
            }
        }
    }

    PartitionLister(ClientProperties brokers, Topics topics) {
        this.brokers = brokers;
        this.topics = topics;
    }

    /** The names of partitions, as {@link #partition} reads them. */
    synchronized List<String> partitions() {
        if (underWay == null) {
            underWay = list();
        }
        var asked = underWay;
        try {
            if (known == null && !hasWaited) {
                hasWaited = true; // a node of a cluster has others to answer, and stands still once at most
                asked.get(2L * ClientProperties.ANSWER_MILLIS, TimeUnit.MILLISECONDS);
            }
            if (asked.isDone()) {
                underWay = null;
                known = asked.join();
            }
        } catch (TimeoutException e) {
            log.debug("no answer yet", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | CompletionException e) {
            underWay = null;
            failed(ClientExceptionTranslator.of(topics + " cannot be listed", brokers, e));
        }
        if (known == null) {
            throw ClientExceptionTranslator.of(
                    topics + " cannot be listed",
                    brokers,
                    new org.apache.kafka.common.errors.TimeoutException("the question is under way"));
        }
        return known;
    }

    /** A job that runs needs no new partition to go on. */
    private void failed(RuntimeException why) {
        if (known == null) {
            throw why;
        }
        log.warn("partitions that are new are not found for now", why);
    }

    private CompletableFuture<List<String>> list() {
        Admin admin;
        try {
            admin = Admin.create(brokers.admin());
        } catch (KafkaException e) {
            return CompletableFuture.failedFuture(e);
        }
        return names(admin)
                .thenCompose(names -> admin.describeTopics(names)
                        .allTopicNames()
                        .toCompletionStage()
                        .toCompletableFuture())
                .thenApply(PartitionLister::partitions)
                .whenComplete((partitions, failure) -> admin.close(Duration.ZERO));
    }

    private CompletableFuture<Collection<String>> names(Admin admin) {
        return switch (topics) {
            case Topics.Named(var names) -> CompletableFuture.completedFuture(names);
            case Topics.Matching(var pattern) ->
                admin.listTopics()
                        .names()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .thenApply(all ->
                                all.stream().filter(pattern.asMatchPredicate()).toList());
        };
    }

    private static List<String> partitions(Map<String, TopicDescription> topics) {
        return topics.values().stream()
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .mapToObj(partition -> new TopicPartition(topic.name(), partition).toString()))
                .sorted()
                .toList();
    }

    /** The partition of a name. */
    static TopicPartition partition(String name) {
        int dash = name.lastIndexOf('-');
        return new TopicPartition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }
}
