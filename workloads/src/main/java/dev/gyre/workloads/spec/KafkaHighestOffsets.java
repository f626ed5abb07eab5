package dev.gyre.workloads.spec;

import dev.gyre.core.checker.kafka.KafkaReply;
import dev.gyre.core.checker.kafka.KafkaRequest;
import java.util.List;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The highest known offset and the highest polled offset of each log. */
final class KafkaHighestOffsets {
    private final SortedMap<String, Long> ends = new TreeMap<>();
    private final SortedMap<String, Long> polled = new TreeMap<>();
    private final SequencedSet<String> unseen = new TreeSet<>();

    void note(AnsweredKafkaRequest answer) {
        if (answer.asked() instanceof KafkaRequest.Send(var key, long message)
                && answer.reply() instanceof KafkaReply.Sent(long offset)) {
            noteEnd(key, offset);
        } else if (answer.reply() instanceof KafkaReply.Polled(var entries)) {
            entries.forEach((key, list) -> list.forEach(entry -> {
                polled.merge(key, entry.offset(), Math::max);
                noteEnd(key, entry.offset());
            }));
        }
    }

    private void noteEnd(String key, long offset) {
        long end = ends.merge(key, offset, Math::max);
        if (polled.getOrDefault(key, Long.MIN_VALUE) < end) {
            unseen.add(key);
        } else {
            unseen.remove(key);
        }
    }

    /** Returns the keys with an acknowledged message beyond the highest polled offset. */
    List<String> unseen() {
        return List.copyOf(unseen);
    }

    /** Returns the highest known offset of each key. */
    SortedMap<String, Long> ends() {
        return new TreeMap<>(ends);
    }
}
