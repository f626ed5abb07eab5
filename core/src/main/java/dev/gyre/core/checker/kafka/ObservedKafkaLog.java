package dev.gyre.core.checker.kafka;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What is known of the log of one key, from polls and acknowledged sends. All of it is in maps of what was seen, so
 * memory goes with the number of messages and never with their offsets.
 */
final class ObservedKafkaLog {
    /**
     * A send.
     *
     * @param operation its operation's index in the history
     * @param vertex the vertex of that operation, or -1 if it failed
     * @param message what was sent
     * @param offset where it was put; {@link #NOWHERE} if nobody acknowledged it
     */
    record SentMessage(int operation, int vertex, long message, long offset) {
        boolean failed() {
            return vertex < 0;
        }

        boolean acknowledged() {
            return offset != NOWHERE;
        }
    }

    /** Stands for no offset. */
    static final long NOWHERE = Long.MIN_VALUE;

    /** How many unseen messages of a key are named. */
    private static final int NAMED_MAX = 8;

    private final String key;
    private final Map<Long, Long> messageAt = new LinkedHashMap<>();
    private final Map<Long, Long> offsetOf = new LinkedHashMap<>();
    /** Offsets with several messages. */
    private final SortedMap<Long, SortedSet<Long>> conflicts = new TreeMap<>();
    /** Messages at several offsets. */
    private final SortedMap<Long, SortedSet<Long>> duplicates = new TreeMap<>();

    private final Map<Long, SentMessage> sends = new LinkedHashMap<>();
    /** The messages that were polled, each with the first operation that did. */
    private final Map<Long, Integer> firstPoller = new LinkedHashMap<>();

    private long[] offsets = new long[0];
    private long highestPolled = NOWHERE;
    private int highestPoller = -1;

    ObservedKafkaLog(String key) {
        this.key = key;
    }

    /** Notes a send; false if the message was sent to this key before. */
    boolean addSend(SentMessage send) {
        if (sends.putIfAbsent(send.message(), send) != null) {
            return false;
        }
        if (send.acknowledged()) {
            addEntry(send.offset(), send.message());
        }
        return true;
    }

    /** Notes a message that an operation polled. */
    void addPolled(LogEntry entry, int operation) {
        addEntry(entry.offset(), entry.message());
        firstPoller.putIfAbsent(entry.message(), operation);
        if (entry.offset() > highestPolled) {
            highestPolled = entry.offset();
            highestPoller = operation;
        }
    }

    private void addEntry(long offset, long message) {
        Long other = messageAt.putIfAbsent(offset, message);
        if (other != null && other != message) {
            conflicts.computeIfAbsent(offset, o -> new TreeSet<>()).addAll(List.of(other, message));
        }
        Long elsewhere = offsetOf.putIfAbsent(message, offset);
        if (elsewhere != null && elsewhere != offset) {
            duplicates.computeIfAbsent(message, m -> new TreeSet<>()).addAll(List.of(elsewhere, offset));
        }
    }

    /** Must be called when all is noted, and before anything is asked. */
    void seal() {
        offsets =
                messageAt.keySet().stream().mapToLong(offset -> offset).sorted().toArray();
    }

    /** Looks at this log by itself: for messages that were lost, or are there twice, or should not be there. */
    void findAnomalies(KafkaAnomalyCollector findings) {
        conflicts.forEach((offset, messages) -> findings.add(
                KafkaAnomaly.INCONSISTENT_OFFSETS,
                "Offset " + offset + " of key " + key + " has several messages: " + messages));
        duplicates.forEach((message, places) -> findings.add(
                KafkaAnomaly.DUPLICATE, "Message " + message + " of key " + key + " is at several offsets: " + places));
        firstPoller.forEach((message, poller) -> checkPolled(message, poller, findings));
        findLost(findings);
    }

    private void checkPolled(long message, int poller, KafkaAnomalyCollector findings) {
        var send = sends.get(message);
        String polled = "Operation " + poller + " polled message " + message + " of key " + key + ", which ";
        if (send == null) {
            findings.add(KafkaAnomaly.UNSENT_MESSAGE, polled + "nobody sent");
        } else if (send.failed()) {
            findings.add(KafkaAnomaly.G1A, polled + "operation " + send.operation() + " sent, but that failed");
        }
    }

    private void findLost(KafkaAnomalyCollector findings) {
        var unseen = new ArrayList<Long>();
        for (var send : sends.values()) {
            if (!send.acknowledged() || firstPoller.containsKey(send.message())) {
                continue;
            }
            unseen.add(send.message());
            if (send.offset() < highestPolled) {
                findings.add(
                        KafkaAnomaly.LOST_WRITE,
                        "Message " + send.message() + " of key " + key + ", acknowledged to operation "
                                + send.operation() + " at offset " + send.offset()
                                + ", was never polled, though operation " + highestPoller
                                + " polled up to offset "
                                + highestPolled);
            }
        }
        if (!unseen.isEmpty()) {
            int more = unseen.size() - NAMED_MAX;
            findings.add(
                    KafkaAnomaly.UNSEEN,
                    "Key " + key + " has acknowledged messages that no poll ever showed: "
                            + unseen.subList(0, Math.min(NAMED_MAX, unseen.size()))
                            + (more > 0 ? " and " + more + " more" : ""));
        }
    }

    /** The send of a message, unless there is none or it failed. */
    Optional<SentMessage> sendOf(long message) {
        return Optional.ofNullable(sends.get(message)).filter(send -> !send.failed());
    }

    /** How many sends were acknowledged. */
    int acknowledged() {
        return (int) sends.values().stream().filter(SentMessage::acknowledged).count();
    }

    /** How many messages are known. */
    int size() {
        return offsets.length;
    }

    /** The known messages in the order of their offsets; of several at one offset, the one met first. */
    List<LogEntry> entries() {
        return Arrays.stream(offsets).mapToObj(this::entryAt).toList();
    }

    /** How many known messages lie from one offset on and before another. */
    int countBetween(long from, long to) {
        return Math.max(0, countBefore(to) - countBefore(from));
    }

    /** The first known message from an offset on; there must be one. */
    LogEntry firstFrom(long from) {
        return entryAt(offsets[countBefore(from)]);
    }

    private LogEntry entryAt(long offset) {
        return new LogEntry(offset, messageAt.getOrDefault(offset, NOWHERE));
    }

    private int countBefore(long offset) {
        int place = Arrays.binarySearch(offsets, offset);
        return place >= 0 ? place : -place - 1;
    }
}
