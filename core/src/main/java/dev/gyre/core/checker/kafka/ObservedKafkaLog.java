package dev.gyre.core.checker.kafka;

import dev.gyre.core.checker.internal.References;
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
 * The log of one key, as far as polls and acknowledged sends reveal it. Observations are kept in maps, so memory
 * depends on the number of messages and not on the size of their offsets.
 */
final class ObservedKafkaLog {
    /**
     * An attempt to send a message.
     *
     * @param operation the index of the operation in the history
     * @param vertex the vertex of the operation, or -1 if it failed
     * @param message the message sent
     * @param offset the acknowledged offset, or {@link #NOWHERE}
     */
    record SentMessage(int operation, int vertex, long message, long offset) {
        boolean failed() {
            return vertex < 0;
        }

        boolean acknowledged() {
            return offset != NOWHERE;
        }
    }

    /** The offset of a send that was not acknowledged. */
    static final long NOWHERE = Long.MIN_VALUE;

    /** The maximum number of unseen messages named per key. */
    private static final int NAMED_MAX = 8;

    private final String key;
    private final Map<Long, Long> messageAt = new LinkedHashMap<>();
    private final Map<Long, Long> offsetOf = new LinkedHashMap<>();
    /** Offsets with several messages. */
    private final SortedMap<Long, SortedSet<Long>> conflicts = new TreeMap<>();
    /** Messages at several offsets. */
    private final SortedMap<Long, SortedSet<Long>> duplicates = new TreeMap<>();

    private final Map<Long, SentMessage> sends = new LinkedHashMap<>();
    /** The first operation that polled each message. */
    private final Map<Long, Integer> firstPoller = new LinkedHashMap<>();

    private long[] offsets = new long[0];
    private long highestPolled = NOWHERE;
    private int highestPoller = -1;

    ObservedKafkaLog(String key) {
        this.key = key;
    }

    /** Records a send. Returns false if the message was already sent to this key. */
    boolean addSend(SentMessage send) {
        if (sends.putIfAbsent(send.message(), send) != null) {
            return false;
        }
        if (send.acknowledged()) {
            addEntry(send.offset(), send.message());
        }
        return true;
    }

    /** Records a message that an operation polled. */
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

    /** Sorts the offsets. Must be called after the last observation and before any query. */
    void seal() {
        offsets =
                messageAt.keySet().stream().mapToLong(offset -> offset).sorted().toArray();
    }

    /** Reports the anomalies that this log shows by itself: lost, duplicated, conflicting and unexpected messages. */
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
            findings.add(KafkaAnomaly.UNSENT_MESSAGE, polled + "was never sent");
        } else if (send.failed()) {
            findings.add(
                    KafkaAnomaly.G1A,
                    polled + References.OPERATION + send.operation() + " sent, although that send failed");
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
                        "Message " + send.message() + " of key " + key + ", acknowledged to " + References.OPERATION
                                + send.operation() + " at offset " + send.offset()
                                + ", was never polled, though " + References.OPERATION + highestPoller
                                + " polled up to offset "
                                + highestPolled);
            }
        }
        if (!unseen.isEmpty()) {
            int more = unseen.size() - NAMED_MAX;
            findings.add(
                    KafkaAnomaly.UNSEEN,
                    "Key " + key + " has acknowledged messages that were never polled: "
                            + unseen.subList(0, Math.min(NAMED_MAX, unseen.size()))
                            + (more > 0 ? " and " + more + " more" : ""));
        }
    }

    /** Returns the send of a message, or empty if there is none or it failed. */
    Optional<SentMessage> sendOf(long message) {
        return Optional.ofNullable(sends.get(message)).filter(send -> !send.failed());
    }

    /** Returns the number of acknowledged sends. */
    int acknowledged() {
        return (int) sends.values().stream().filter(SentMessage::acknowledged).count();
    }

    /** Returns the number of known offsets. */
    int size() {
        return offsets.length;
    }

    /** Returns the known messages in offset order. Of several messages at one offset, the first observed is used. */
    List<LogEntry> entries() {
        return Arrays.stream(offsets).mapToObj(this::entryAt).toList();
    }

    /** Returns the number of known messages from offset {@code from}, inclusive, to {@code to}, exclusive. */
    int countBetween(long from, long to) {
        return Math.max(0, countBefore(to) - countBefore(from));
    }

    /** Returns the first known message at or after an offset. There must be one. */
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
