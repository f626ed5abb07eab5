package dev.gyre.workloads.spec;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.internal.References;
import dev.gyre.core.checker.kafka.KafkaReply;
import dev.gyre.core.checker.kafka.KafkaRequest;
import dev.gyre.core.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds a node whose final polls stop short of an acknowledged message. The checker for logs is satisfied if any client
 * has polled a message, so it would accept a node that never receives the messages of the others.
 */
final class KafkaStalledPolls {
    private KafkaStalledPolls() {}

    /** Describes the first client that gave up its final polls before the end of a log, if there is one. */
    static Optional<String> find(List<Operation<KafkaAction, AnsweredKafkaRequest>> history) {
        var ends = new TreeMap<String, Long>();
        var emptyPolls = new TreeMap<Integer, Integer>();
        for (var operation : history) {
            if (!(operation.outcome() instanceof Outcome.Ok<AnsweredKafkaRequest>(var answer))) {
                continue;
            }
            if (answer.asked() instanceof KafkaRequest.Send send
                    && answer.reply() instanceof KafkaReply.Sent(long offset)) {
                ends.merge(send.key(), offset, Math::max);
            } else if (operation.input().isFinal()
                    && answer.asked() instanceof KafkaRequest.Poll(var from)
                    && answer.reply() instanceof KafkaReply.Polled(var entries)) {
                int inARow = entries.isEmpty() ? emptyPolls.getOrDefault(operation.process(), 0) + 1 : 0;
                emptyPolls.put(operation.process(), inARow);
                var stalled = inARow < KafkaFinalPolls.FRUITLESS_MAX
                        ? Optional.<String>empty()
                        : describe(operation, from, ends);
                if (stalled.isPresent()) {
                    return stalled;
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> describe(
            Operation<?, ?> poll, SortedMap<String, Long> from, SortedMap<String, Long> ends) {
        return ends.entrySet().stream()
                .filter(end -> from.containsKey(end.getKey()) && from.getOrDefault(end.getKey(), 0L) <= end.getValue())
                .findFirst()
                .map(end -> KafkaFinalPolls.FRUITLESS_MAX + " final polls in a row (" + References.PROCESS
                        + poll.process()
                        + ", up to " + References.OPERATION + poll.index() + ") returned nothing from offset "
                        + from.get(end.getKey()) + " of key " + end.getKey()
                        + ", although a message was acknowledged at offset " + end.getValue() + " (stalled-poll).");
    }
}
