package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.checker.kafka.KafkaReply;
import dev.gyre.core.checker.kafka.KafkaRequest;
import dev.gyre.core.checker.kafka.KafkaRequest.Assign;
import dev.gyre.core.checker.kafka.KafkaRequest.Poll;
import dev.gyre.core.checker.kafka.KafkaRequest.Send;
import dev.gyre.core.checker.kafka.LogEntry;
import dev.gyre.workloads.json.Json;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A client of the {@code kafka} workload. The client, not the node, tracks its position in each assigned log.
 * <ul>
 *   <li>An assign fetches the committed offsets. The client keeps its position in logs that it already had, and starts
 *       the others after the committed offset, or at 0.
 *   <li>A poll reads all assigned logs from the current positions. If it returns messages, the client commits their
 *       highest offsets and then advances.
 *   <li>A send is a single request.
 * </ul>
 *
 * <p>The client advances only after a successful operation, so it polls the same messages again after a failure.
 */
final class KafkaSession implements Session<KafkaAction, AnsweredKafkaRequest> {
    private static final ReplySchema SEND_OK = ReplySchema.of("send_ok", "offset", ReplySchema.Kind.INTEGER);
    private static final ReplySchema POLL_OK = ReplySchema.of("poll_ok", "msgs", ReplySchema.Kind.MESSAGES);
    private static final ReplySchema COMMIT_OK = ReplySchema.of("commit_offsets_ok");
    private static final ReplySchema COMMITTED =
            ReplySchema.of("list_committed_offsets_ok", "offsets", ReplySchema.Kind.OFFSETS);

    private SortedMap<String, Long> places = new TreeMap<>();

    @Override
    public Step<AnsweredKafkaRequest> begin(KafkaAction action) {
        return switch (action.request()) {
            case Send send -> send(send);
            case Assign assign -> assign(assign);
            case Poll(var from) -> poll(from);
            case KafkaRequest other -> throw new IllegalArgumentException("kafka clients do not support " + other);
        };
    }

    private static Step<AnsweredKafkaRequest> send(Send send) {
        var request = Json.body("send").put("key", send.key()).put("msg", send.message());
        return Step.call(
                request,
                SEND_OK,
                reply -> new AnsweredKafkaRequest(
                        send, new KafkaReply.Sent(reply.required("offset").longValue())));
    }

    private Step<AnsweredKafkaRequest> assign(Assign assign) {
        var request = Json.body("list_committed_offsets");
        assign.keys().forEach(request.putArray("keys")::add);
        return Step.call(request, COMMITTED, reply -> {
            var committed = committed(assign.keys(), reply.required("offsets"));
            places = places(assign.keys(), committed);
            return new AnsweredKafkaRequest(assign, new KafkaReply.Committed(committed));
        });
    }

    private Step<AnsweredKafkaRequest> poll(SortedMap<String, Long> from) {
        places = from.isEmpty() ? places : new TreeMap<>(from);
        var poll = new Poll(places);
        return new Step.Ask<>(
                offsets("poll", places), POLL_OK, reply -> commit(poll, entries(poll, reply.required("msgs"))));
    }

    private static ObjectNode offsets(String type, SortedMap<String, Long> offsets) {
        var request = Json.body(type);
        var object = request.putObject("offsets");
        offsets.forEach(object::put);
        return request;
    }

    private static SortedMap<String, Long> committed(List<String> keys, JsonNode offsets) {
        var committed = new TreeMap<String, Long>();
        keys.stream()
                .filter(key -> offsets.path(key).isNumber())
                .forEach(key -> committed.put(key, offsets.path(key).longValue()));
        return committed;
    }

    private SortedMap<String, Long> places(List<String> keys, SortedMap<String, Long> committed) {
        var next = new TreeMap<String, Long>();
        for (var key : keys) {
            var known = committed.get(key);
            next.put(key, places.getOrDefault(key, known == null ? 0L : after(known)));
        }
        return next;
    }

    private static SortedMap<String, List<LogEntry>> entries(Poll poll, JsonNode messages) throws MalformedReply {
        for (var log : messages.properties()) {
            if (!poll.offsets().containsKey(log.getKey())) {
                throw new MalformedReply("\"msgs\" has key \"" + log.getKey() + "\", which the poll did not name");
            }
        }
        var entries = KafkaHistoryParser.entries(messages);
        entries.values().removeIf(List::isEmpty);
        return entries;
    }

    private Step<AnsweredKafkaRequest> commit(Poll poll, SortedMap<String, List<LogEntry>> entries) {
        var answer = new AnsweredKafkaRequest(poll, new KafkaReply.Polled(entries));
        if (entries.isEmpty()) {
            return new Step.Done<>(answer);
        }
        var highest = highestOffsets(entries);
        return Step.call(offsets("commit_offsets", highest), COMMIT_OK, reply -> {
            highest.forEach((key, offset) -> places.merge(key, after(offset), Math::max));
            return answer;
        });
    }

    /** Returns the offsets that a client commits after it has polled these messages. */
    static SortedMap<String, Long> highestOffsets(SortedMap<String, List<LogEntry>> entries) {
        var highest = new TreeMap<String, Long>();
        entries.forEach((key, list) -> list.forEach(entry -> highest.merge(key, entry.offset(), Math::max)));
        return highest;
    }

    /** Returns the next offset, saturating at {@code Long.MAX_VALUE}. */
    private static long after(long offset) {
        return offset == Long.MAX_VALUE ? offset : offset + 1;
    }
}
