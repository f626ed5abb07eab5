package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.checker.kafka.KafkaReply;
import dev.gyre.core.checker.kafka.KafkaRequest;
import dev.gyre.core.checker.kafka.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads operations of {@code kafka} back from a history. */
final class KafkaHistoryParser {
    private KafkaHistoryParser() {}

    static KafkaRequest request(StoredHistoryEvent invocation) throws MalformedReply {
        return switch (invocation.function()) {
            case "send" -> {
                var send = operation(invocation, 3);
                yield new KafkaRequest.Send(send.get(1).asText(), invocation.number(send.get(2)));
            }
            case "poll" -> new KafkaRequest.Poll(offsets(invocation, KafkaWorkload.OFFSETS));
            case "assign" -> {
                var keys = new ArrayList<String>();
                invocation.array(-1).forEach(key -> keys.add(key.asText()));
                boolean anew = invocation
                        .details()
                        .path(KafkaWorkload.SEEK_TO_BEGINNING)
                        .asBoolean();
                yield new KafkaRequest.Assign(keys, anew);
            }
            default -> throw invocation.unknownFunction("kafka");
        };
    }

    static AnsweredKafkaRequest answer(KafkaRequest request, StoredHistoryEvent answer) throws MalformedReply {
        return switch (request) {
            case KafkaRequest.Send send -> {
                var pair = operation(answer, 3).get(2);
                if (!pair.isArray() || pair.size() != 2) {
                    throw answer.wrong("[[\"send\", key, [offset, message]]]");
                }
                yield new AnsweredKafkaRequest(send, new KafkaReply.Sent(answer.number(pair.get(0))));
            }
            case KafkaRequest.Poll poll -> {
                var logs = operation(answer, 2).get(1);
                if (!ReplySchema.Kind.MESSAGES.accepts(logs)) {
                    throw answer.wrong("[[\"poll\", {key: [[offset, message], …]}]]");
                }
                yield new AnsweredKafkaRequest(
                        new KafkaRequest.Poll(offsets(answer, KafkaWorkload.OFFSETS)),
                        new KafkaReply.Polled(entries(logs)));
            }
            case KafkaRequest.Assign assign
            when answer.details().has(KafkaWorkload.COMMITTED) ->
                new AnsweredKafkaRequest(assign, new KafkaReply.Committed(offsets(answer, KafkaWorkload.COMMITTED)));
            default -> new AnsweredKafkaRequest(request, new KafkaReply.Done());
        };
    }

    /** Returns the single micro-operation in an event's value, which must have {@code parts} elements. */
    private static JsonNode operation(StoredHistoryEvent recorded, int parts) throws MalformedReply {
        var operation = recorded.array(1).get(0);
        if (!operation.isArray() || operation.size() != parts) {
            throw recorded.wrong("one operation of " + parts + " parts in an array");
        }
        return operation;
    }

    private static SortedMap<String, Long> offsets(StoredHistoryEvent recorded, String field) throws MalformedReply {
        var offsets = new TreeMap<String, Long>();
        for (var entry : recorded.details().path(field).properties()) {
            offsets.put(entry.getKey(), recorded.number(entry.getValue()));
        }
        return offsets;
    }

    /** Parses the messages of a poll, which have the same form in a reply and in a history. */
    static SortedMap<String, List<LogEntry>> entries(JsonNode logs) {
        var entries = new TreeMap<String, List<LogEntry>>();
        for (var log : logs.properties()) {
            var list = new ArrayList<LogEntry>();
            log.getValue()
                    .forEach(pair -> list.add(
                            new LogEntry(pair.get(0).longValue(), pair.get(1).longValue())));
            entries.put(log.getKey(), list);
        }
        return entries;
    }
}
