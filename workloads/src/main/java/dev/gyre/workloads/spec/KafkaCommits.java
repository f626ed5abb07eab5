package dev.gyre.workloads.spec;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.kafka.KafkaReply;
import dev.gyre.core.checker.kafka.KafkaRequest;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Extracts the commits and the lists of committed offsets from a {@code kafka} history, in which a commit is the second
 * half of a poll, and a list is part of an assign.
 *
 * <p>The history does not say what a poll with an unknown outcome committed. It is therefore replaced by two commits with
 * an unknown outcome, of the lowest and the highest offset that it may have polled from each of its logs.
 */
final class KafkaCommits {
    /** The highest offset that each log may have. */
    private final SortedMap<String, Long> ends = new TreeMap<>();

    private final Map<Integer, List<String>> assignments = new HashMap<>();
    private final List<Operation<KafkaRequest, KafkaReply>> operations = new ArrayList<>();

    private KafkaCommits() {}

    /** Returns the commits and lists, each with the index and the times of the operation that contains it. */
    static List<Operation<KafkaRequest, KafkaReply>> of(List<Operation<KafkaAction, AnsweredKafkaRequest>> history) {
        var commits = new KafkaCommits();
        history.forEach(commits::noteSend);
        history.forEach(commits::extract);
        return commits.operations;
    }

    private void noteSend(Operation<KafkaAction, AnsweredKafkaRequest> operation) {
        if (operation.input().request() instanceof KafkaRequest.Send send) {
            if (operation.isUnknown()) {
                ends.put(send.key(), Long.MAX_VALUE);
            } else if (operation.isOk()
                    && operation.outcome().orThrow().reply() instanceof KafkaReply.Sent(long offset)) {
                ends.merge(send.key(), offset, Math::max);
            }
        }
    }

    private void extract(Operation<KafkaAction, AnsweredKafkaRequest> operation) {
        var request = operation.input().request();
        if (operation.outcome() instanceof Outcome.Ok<AnsweredKafkaRequest>(var answer)) {
            if (request instanceof KafkaRequest.Assign assign) {
                assignments.put(operation.process(), assign.keys());
                add(operation, new KafkaRequest.ListCommitted(assign.keys()), answer.reply());
            } else if (answer.reply() instanceof KafkaReply.Polled(var entries)) {
                addCommit(operation, KafkaSession.highestOffsets(entries));
            }
        } else if (operation.isUnknown() && request instanceof KafkaRequest.Poll) {
            var offsets = new TreeMap<>(ends);
            if (!operation.input().isFinal()) {
                offsets.keySet().retainAll(assignments.getOrDefault(operation.process(), List.of()));
            }
            addCommit(operation, offsets);
            offsets.replaceAll((key, end) -> 0L);
            addCommit(operation, offsets);
        }
    }

    private void addCommit(Operation<?, ?> poll, SortedMap<String, Long> offsets) {
        add(poll, new KafkaRequest.Commit(offsets), new KafkaReply.Done());
    }

    private void add(Operation<?, ?> operation, KafkaRequest request, KafkaReply reply) {
        operations.add(CheckerOperationMapper.with(
                operation, request, operation.outcome().map(answer -> reply)));
    }
}
