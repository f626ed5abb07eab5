package dev.gyre.workloads.spec;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.kafka.KafkaReply;
import dev.gyre.core.checker.kafka.KafkaRequest;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The final operations of {@code kafka}. With a new client, each worker lists the committed offsets of all logs, and
 * then polls them from the start until it has read up to the highest known offset of each. It gives up after many polls
 * in a row without new messages, or without a reply.
 */
final class KafkaFinalPolls implements Generator<KafkaAction> {
    /** The cluster had time to recover, so messages that are missing from so many polls in a row are lost. */
    static final int FRUITLESS_MAX = 50;
    /** Allows for a node that returns one message per poll, but stops one that invents offsets forever. */
    private static final int POLLS_MAX = 10_000;

    private final KafkaHighestOffsets logs;
    private final SortedMap<Integer, Reader> readers = new TreeMap<>();

    /** The progress of a worker. */
    private static final class Reader {
        private final SortedMap<String, Long> missing;
        private final SortedMap<String, Long> beginning = new TreeMap<>();
        private final SortedMap<String, Long> seen = new TreeMap<>();
        private boolean begun;
        private boolean placed;
        private int fruitless;
        private int unanswered;
        private int polls;

        Reader(SortedMap<String, Long> ends) {
            missing = ends;
            ends.keySet().forEach(key -> beginning.put(key, 0L));
        }

        Optional<KafkaAction> next() {
            if (missing.isEmpty() || Math.max(fruitless, unanswered) >= FRUITLESS_MAX || polls == POLLS_MAX) {
                return Optional.empty();
            }
            if (!begun) {
                begun = true;
                var assign = new KafkaRequest.Assign(List.copyOf(beginning.keySet()), false);
                return Optional.of(new KafkaAction(assign, true, true));
            }
            var poll = placed ? new KafkaRequest.Poll() : new KafkaRequest.Poll(beginning);
            placed = true;
            polls++;
            return Optional.of(new KafkaAction(poll, false, true));
        }

        void ended(Outcome<AnsweredKafkaRequest> outcome) {
            if (outcome instanceof Outcome.Ok<AnsweredKafkaRequest>(var answer)
                    && answer.reply() instanceof KafkaReply.Polled(var entries)) {
                boolean fruit = false;
                for (var log : entries.entrySet()) {
                    for (var entry : log.getValue()) {
                        fruit |= see(log.getKey(), entry.offset());
                    }
                }
                fruitless = fruit ? 0 : fruitless + 1;
            }
            placed &= !(outcome instanceof Outcome.Unknown);
            unanswered = outcome instanceof Outcome.Ok ? 0 : unanswered + 1;
        }

        private boolean see(String key, long offset) {
            Long before = seen.put(key, Math.max(offset, seen.getOrDefault(key, Long.MIN_VALUE)));
            if (!missing.containsKey(key) || (before != null && before >= offset)) {
                return false;
            }
            if (missing.getOrDefault(key, Long.MIN_VALUE) <= offset) {
                missing.remove(key);
            }
            return true;
        }
    }

    KafkaFinalPolls(KafkaHighestOffsets logs) {
        this.logs = logs;
    }

    @Override
    public Optional<KafkaAction> next(int worker) {
        return readers.computeIfAbsent(worker, first -> new Reader(logs.ends())).next();
    }

    /** Called with the outcome of each operation of a worker. Ignored until the final polls. */
    void ended(int worker, Outcome<AnsweredKafkaRequest> outcome) {
        var reader = readers.get(worker);
        if (reader != null) {
            reader.ended(outcome);
        }
    }
}
