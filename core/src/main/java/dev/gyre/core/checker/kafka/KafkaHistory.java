package dev.gyre.core.checker.kafka;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.elle.graph.Vertices;
import dev.gyre.core.checker.internal.References;
import dev.gyre.core.checker.kafka.ObservedKafkaLog.SentMessage;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An index of a log history: the operations that may have taken effect, split into their parts, and what they reveal
 * about each key's log.
 */
final class KafkaHistory {
    /** A single request with its reply, which is null if the outcome is unknown. */
    record Part(KafkaRequest request, @Nullable KafkaReply reply) {
        /** Returns whether the reply, if any, has the type that the request calls for. */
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

    /** Splits an operation into parts. If a reply has the wrong type, reports it and treats all parts as unanswered. */
    private List<Part> partsOf(Operation<KafkaRequest, KafkaReply> operation) {
        var found = pair(operation);
        if (found.stream().allMatch(Part::fits)) {
            return found;
        }
        findings.add(
                KafkaAnomaly.UNEXPECTED_REPLY,
                "Operation " + operation.index() + " asked for " + operation.input()
                        + " and received a reply of the wrong type");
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

    /** Returns the observations of a key's log. */
    ObservedKafkaLog log(String key) {
        return logs.computeIfAbsent(key, ObservedKafkaLog::new);
    }

    /** Returns the operations that may have taken effect. */
    Vertices<Operation<KafkaRequest, KafkaReply>> vertices() {
        return vertices;
    }

    /** Returns the parts of a vertex's operation. */
    List<Part> parts(int vertex) {
        return parts.get(vertex);
    }

    /** Returns the observed logs by key. */
    SortedMap<String, ObservedKafkaLog> logs() {
        return logs;
    }

    /** Describes a message that was sent twice, if there is one. Polls cannot then be matched to sends. */
    Optional<String> repeated() {
        return repeated;
    }

    /** Returns the number of successful polls. */
    int polls() {
        return polls;
    }

    /** Returns the name of an operation for the start of a sentence. */
    String name(int vertex) {
        return "Operation " + vertices.operation(vertex).index();
    }

    /** Returns the name of an operation for use inside a sentence. */
    String nameWithin(int vertex) {
        return References.OPERATION + vertices.operation(vertex).index();
    }
}
