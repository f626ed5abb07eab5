package dev.gyre.core.checker.kafka;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.elle.graph.Vertices;
import dev.gyre.core.checker.kafka.ObservedKafkaLog.SentMessage;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A history of logs, taken apart: its operations that happened or may have, in order, and what they show of each log. */
final class KafkaHistory {
    /** A part of an operation with its answer; none if the outcome is unknown. */
    record Part(KafkaRequest request, @Nullable KafkaReply reply) {
        /** Whether the answer, if there is one, is of the right kind. */
        boolean fits() {
            return reply == null
                    || switch (request) {
                        case KafkaRequest.Send send -> reply instanceof KafkaReply.Sent;
                        case KafkaRequest.Poll poll -> reply instanceof KafkaReply.Polled;
                        case KafkaRequest.ListCommitted list -> reply instanceof KafkaReply.Committed;
                        case KafkaRequest.Assign assign -> reply instanceof KafkaReply.Done;
                        case KafkaRequest.Subscribe subscribe -> reply instanceof KafkaReply.Done;
                        case KafkaRequest.Commit commit -> reply instanceof KafkaReply.Done;
                        case KafkaRequest.Transaction transaction -> false;
                    };
        }
    }

    private final Vertices<Operation<KafkaRequest, KafkaReply>> vertices;
    private final List<List<Part>> parts = new ArrayList<>();
    private final SortedMap<String, ObservedKafkaLog> logs = new TreeMap<>();
    private final KafkaAnomalyCollector findings;
    private Optional<String> repeated = Optional.empty();
    private int polls;

    KafkaHistory(List<Operation<KafkaRequest, KafkaReply>> history, KafkaAnomalyCollector findings) {
        this.findings = findings;
        vertices = new Vertices<>(history);
        for (int v = 0; v < vertices.size(); v++) {
            parts.add(partsOf(vertices.operation(v)));
            for (var part : parts.get(v)) {
                note(v, part);
            }
        }
        for (var operation : history) {
            if (operation.outcome() instanceof Outcome.Failed<KafkaReply>) {
                noteFailed(operation.index(), operation.input());
            }
        }
        logs.values().forEach(ObservedKafkaLog::seal);
    }

    /** Parts whose answer is of the wrong kind are reported, and taken as unanswered. */
    private List<Part> partsOf(Operation<KafkaRequest, KafkaReply> operation) {
        var found = pair(operation);
        if (found.stream().allMatch(Part::fits)) {
            return found;
        }
        findings.add(
                KafkaAnomaly.UNEXPECTED_REPLY,
                "Operation " + operation.index() + " asked for " + operation.input()
                        + " and was answered by something else");
        return found.stream().map(part -> new Part(part.request(), null)).toList();
    }

    private static List<Part> pair(Operation<KafkaRequest, KafkaReply> operation) {
        KafkaReply reply = operation.outcome() instanceof Outcome.Ok<KafkaReply>(var value) ? value : null;
        if (!(operation.input() instanceof KafkaRequest.Transaction(var requests))) {
            return List.of(new Part(operation.input(), reply));
        }
        List<KafkaReply> replies = reply instanceof KafkaReply.TransactionDone(var all) ? all : List.of();
        boolean matches = reply != null && replies.size() == requests.size();
        var parts = new ArrayList<Part>();
        for (int i = 0; i < requests.size(); i++) {
            parts.add(new Part(requests.get(i), matches ? replies.get(i) : null));
        }
        if (reply != null && !matches) {
            parts.add(new Part(operation.input(), reply));
        }
        return parts;
    }

    private void note(int vertex, Part part) {
        int operation = vertices.operation(vertex).index();
        if (part.request() instanceof KafkaRequest.Send(var key, var message)) {
            long offset = part.reply() instanceof KafkaReply.Sent(var at) ? at : ObservedKafkaLog.NOWHERE;
            add(key, new SentMessage(operation, vertex, message, offset));
        }
        if (part.reply() instanceof KafkaReply.Polled(var entries)) {
            polls++;
            entries.forEach((key, list) -> list.forEach(entry -> log(key).addPolled(entry, operation)));
        }
    }

    private void noteFailed(int operation, KafkaRequest request) {
        switch (request) {
            case KafkaRequest.Send(var key, var message) ->
                add(key, new SentMessage(operation, -1, message, ObservedKafkaLog.NOWHERE));
            case KafkaRequest.Transaction(var requests) -> requests.forEach(one -> noteFailed(operation, one));
            default -> {}
        }
    }

    private void add(String key, SentMessage send) {
        if (!log(key).addSend(send)) {
            repeated = Optional.of("message " + send.message() + " is sent to key " + key + " more than once");
        }
    }

    /** What is known of the log of a key that was sent to or polled. */
    ObservedKafkaLog log(String key) {
        return logs.computeIfAbsent(key, ObservedKafkaLog::new);
    }

    /** The operations that happened or may have. */
    Vertices<Operation<KafkaRequest, KafkaReply>> vertices() {
        return vertices;
    }

    /** The parts of the operation of a vertex. */
    List<Part> parts(int vertex) {
        return parts.get(vertex);
    }

    /** What is known of each key's log. */
    SortedMap<String, ObservedKafkaLog> logs() {
        return logs;
    }

    /** Says which message was sent twice, which leaves unknown which send a poll shows. */
    Optional<String> repeated() {
        return repeated;
    }

    /** How many polls were served. */
    int polls() {
        return polls;
    }

    /** What to call an operation at the beginning of a sentence. */
    String name(int vertex) {
        return "Operation " + vertices.operation(vertex).index();
    }

    /** What to call an operation within a sentence. */
    String nameWithin(int vertex) {
        return "operation " + vertices.operation(vertex).index();
    }
}
