package dev.gyre.core.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The messages that matter in a small run, drawn as text: requests of clients, what they set off, and of that only what can have led to a
 * reply, or was lost. Messages of a kind between the same two nodes are told once, with their number. For one thread.
 */
public final class MessageStory {
    /** A screen. */
    private static final int HOPS_MAX = 20;

    /** A run with more messages is no small one; what comes later is left out. */
    private static final int ENTRIES_MAX = 200_000;

    private static final int BODY_MAX = 48;
    private static final List<String> NOT_TOLD = List.of("type", "msg_id", "in_reply_to");

    private final List<Entry> entries = new ArrayList<>();
    /** Why messages were lost, by number. */
    private final SequencedMap<Long, String> lost = new TreeMap<>();

    /** A message that was sent, or has arrived. */
    private record Entry(long atNanos, boolean isSent, long number, Letter letter) {}

    /** Messages of a kind, of which the first is told. */
    record Hop(long atNanos, Letter letter, String body, Optional<String> lost, int count) {}

    /** A story without messages. */
    public MessageStory() {}

    /** Adds a message that was sent, with the number that its network gave it. */
    public void sent(long atNanos, long number, Letter letter) {
        add(new Entry(atNanos, true, number, letter));
    }

    /** Adds the arrival of a message. */
    public void received(long atNanos, long number, Letter letter) {
        add(new Entry(atNanos, false, number, letter));
    }

    /** Adds the loss of a message, and its reason. */
    public void dropped(long number, String reason) {
        lost.put(number, reason);
    }

    private void add(Entry entry) {
        if (entries.size() < ENTRIES_MAX) {
            entries.add(entry);
        }
    }

    /**
     * The messages from a moment on, a line each: a column for the clients, for each node and for each service, and an arrow.
     *
     * @param nodes the names of the nodes
     * @return nothing if no message matters
     */
    public List<String> lines(List<String> nodes, long fromNanos) {
        var told = entries.stream()
                .filter(entry -> entry.atNanos >= fromNanos && !isStart(entry.letter))
                .toList();
        var caused = causedByClients(told);
        var leading = leadingToClients(told);
        var hops = new LinkedHashMap<String, Hop>();
        for (var entry : told) {
            boolean matters = lost.containsKey(entry.number) || leading.contains(entry.number);
            if (entry.isSent && matters && caused.contains(entry.number)) {
                add(hops, entry);
            }
        }
        return hops.isEmpty() ? List.of() : TextSequenceDiagram.draw(nodes, fewest(hops));
    }

    /** Nodes are started by clients too. */
    private static boolean isStart(Letter letter) {
        return letter.type().equals("init") || letter.type().equals("init_ok");
    }

    /** Messages that a client has sent, or a node that has received one of these. */
    private static Set<Long> causedByClients(List<Entry> entries) {
        var told = new TreeSet<String>();
        var caused = new TreeSet<Long>();
        for (var entry : entries) {
            var letter = entry.letter;
            if (entry.isSent && (SimulatedNetwork.isClient(letter.src()) || told.contains(letter.src()))) {
                caused.add(entry.number);
            } else if (!entry.isSent && caused.contains(entry.number)) {
                told.add(letter.dest());
            }
        }
        return caused;
    }

    /** Messages that reached a client, or a node before it sent one of these. */
    private static Set<Long> leadingToClients(List<Entry> entries) {
        var asked = new TreeSet<String>();
        var leading = new TreeSet<Long>();
        for (var entry : entries.reversed()) {
            var letter = entry.letter;
            if (!entry.isSent && (SimulatedNetwork.isClient(letter.dest()) || asked.contains(letter.dest()))) {
                leading.add(entry.number);
            } else if (entry.isSent && leading.contains(entry.number)) {
                asked.add(letter.src());
            }
        }
        return leading;
    }

    private void add(SequencedMap<String, Hop> hops, Entry entry) {
        var letter = entry.letter;
        var why = Optional.ofNullable(lost.get(entry.number));
        var kind = isOfClient(letter)
                ? Long.toString(entry.number)
                : String.join(" ", letter.src(), letter.dest(), letter.type(), why.isPresent() ? "lost" : "");
        var first = hops.get(kind);
        hops.put(
                kind,
                first == null
                        ? new Hop(entry.atNanos, letter, body(letter), why, 1)
                        : new Hop(first.atNanos, first.letter, first.body, first.lost, first.count + 1));
    }

    private static boolean isOfClient(Letter letter) {
        return SimulatedNetwork.isClient(letter.src()) || SimulatedNetwork.isClient(letter.dest());
    }

    private static String body(Letter letter) {
        ObjectNode fields = letter.toBody().deepCopy();
        var text = fields.without(NOT_TOLD).isEmpty() ? "" : fields.toString();
        return text.length() <= BODY_MAX ? text : text.substring(0, BODY_MAX - 1) + "…";
    }

    /** If there are too many, those of clients and those that were lost stay. */
    private static List<Hop> fewest(SequencedMap<String, Hop> hops) {
        var all = List.copyOf(hops.values());
        var fewest = new ArrayList<>(all);
        for (int i = all.size() - 1; i >= 0 && fewest.size() > HOPS_MAX; i--) {
            if (all.get(i).lost.isEmpty() && !isOfClient(all.get(i).letter)) {
                fewest.remove(i);
            }
        }
        return List.copyOf(fewest.subList(0, Math.min(HOPS_MAX, fewest.size())));
    }
}
