package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A recorder of messages, faults and log lines that renders the relevant ones as a text sequence diagram, for the report
 * of a shrunk run.
 *
 * <p>A message is relevant if a client's request may have caused it, and if it was either lost or may have influenced a
 * reply to a client or the failure of a node. Messages of the same type between the same two nodes are shown once, with
 * a count. The diagram has at most 20 messages, and always includes the one on which a node failed. Its last lines say
 * what was left out. This class is not thread-safe.
 *
 * @hidden
 */
@Internal
public final class MessageStory {
    /** Keeps the diagram within one screen. */
    private static final int HOPS_MAX = 20;

    /** The number of messages that are kept from the beginning of a story that is too long. The rest are its end. */
    private static final int OPENING_HOPS = 6;

    /** Bounds memory. Later messages and notes are not recorded. */
    private static final int ENTRIES_MAX = 200_000;

    private static final int FAILURE_TEXT_MAX = 160;

    private final List<Entry> entries = new ArrayList<>();
    /** The reason for each lost message, by message number. */
    private final SequencedMap<Long, String> lost = new TreeMap<>();

    private final Map<String, Entry> lastReceived = new TreeMap<>();
    private final List<Row> notes = new ArrayList<>();
    private final LogTail log = new LogTail();
    private Optional<Failure> failure = Optional.empty();
    private boolean isFull;

    /** The sending or the delivery of a message. */
    private record Entry(long atNanos, boolean isSent, long number, Letter letter) {}

    /** The failure of a node, and the delivery that caused it unless a timer or the disk did. */
    private record Failure(long atNanos, String node, String text, Optional<Entry> delivery) {}

    /** One message of the diagram: the first of {@code count} similar ones. */
    record Hop(long atNanos, Letter letter, Optional<String> lost, int count) {}

    /** One line of the diagram, which can be drawn once the columns are known. */
    private record Row(long atNanos, Function<TextSequenceDiagram, String> drawing) {}

    /** Creates an empty recorder. */
    public MessageStory() {}

    /** Records that a message was sent. The {@code number} is the one that the network assigned to it. */
    public void sent(long atNanos, long number, Letter letter) {
        add(new Entry(atNanos, true, number, letter));
    }

    /** Records that a message was delivered. */
    public void received(long atNanos, long number, Letter letter) {
        var entry = new Entry(atNanos, false, number, letter);
        lastReceived.put(letter.dest(), entry);
        add(entry);
    }

    /** Records that a message was lost, and why. */
    public void dropped(long number, String reason) {
        if (!isFull) {
            lost.put(number, reason);
        }
    }

    /** Records an event that concerns no single node, such as a fault. */
    public void note(long atNanos, String text) {
        if (notes.size() < ENTRIES_MAX) {
            notes.add(new Row(atNanos, diagram -> Wording.row(atNanos, text)));
        }
    }

    /** Records a line of a node's log. The diagram shows the last few lines of each node. */
    public void logged(NodeOutput.Line line) {
        log.add(line);
    }

    /**
     * Records that a node has failed. If it received a message at the same time, that is shown as the cause. Only the
     * first failure is recorded.
     *
     * @param text follows the node's id in the diagram, such as {@code threw java.lang.NullPointerException}
     */
    public void failed(long atNanos, String node, String text) {
        if (failure.isEmpty()) {
            var delivery = Optional.ofNullable(lastReceived.get(node)).filter(entry -> entry.atNanos == atNanos);
            var oneLine = text.strip().replaceAll("\\s+", " ");
            failure = Optional.of(new Failure(atNanos, node, Wording.abridged(oneLine, FAILURE_TEXT_MAX), delivery));
        }
    }

    private void add(Entry entry) {
        isFull = entries.size() == ENTRIES_MAX;
        if (!isFull) {
            entries.add(entry);
        }
    }

    /**
     * Returns the lines of the diagram, which has one column for all clients and one for each node and service.
     *
     * @param nodes the ids of the nodes, in the order of their columns
     * @param fromNanos the time before which messages and log lines are ignored
     * @return a heading and one line per event, or an empty list if nothing is relevant
     */
    public List<String> lines(List<String> nodes, long fromNanos) {
        var relevant = relevantHops(fromNanos);
        var fatal = failure.flatMap(Failure::delivery)
                .map(entry -> new Hop(entry.atNanos, entry.letter, Optional.empty(), 1));
        var hops = trimmed(relevant);
        int omitted = relevant.size() - hops.size();
        fatal.ifPresent(hops::add);
        var logged =
                log.shown().stream().filter(line -> line.atNanos() >= fromNanos).toList();
        var rows = rows(hops, logged);
        if (rows.isEmpty()) {
            return List.of();
        }
        var diagram = new TextSequenceDiagram(nodes, hops);
        var lines = new ArrayList<>(List.of(diagram.heading()));
        rows.forEach(row -> lines.add(row.drawing.apply(diagram)));
        lines.addAll(omissions(omitted, log.count() - logged.size()));
        return lines;
    }

    /** Returns the rows in order of time. At the same time, a fault precedes a message, which precedes its effects. */
    private List<Row> rows(List<Hop> hops, List<NodeOutput.Line> logged) {
        var rows = new ArrayList<>(notes);
        hops.forEach(hop -> rows.add(new Row(hop.atNanos, diagram -> diagram.line(hop))));
        logged.forEach(line -> rows.add(marked(line.atNanos(), line.node(), '·', line.node() + ": " + line.text())));
        failure.ifPresent(it -> rows.add(marked(it.atNanos, it.node, '✗', it.node + " " + it.text)));
        rows.sort(Comparator.comparingLong(Row::atNanos));
        return rows;
    }

    private static Row marked(long atNanos, String node, char mark, String text) {
        return new Row(atNanos, diagram -> diagram.line(atNanos, node, mark, text));
    }

    private List<String> omissions(int hops, long logLines) {
        var omitted = new ArrayList<String>();
        if (hops > 0) {
            omitted.add(Wording.count(hops, "more message"));
        }
        if (isFull) {
            omitted.add("the messages after " + Wording.time(entries.getLast().atNanos));
        }
        if (logLines > 0) {
            omitted.add(Wording.count(logLines, "more log line"));
        }
        return omitted.isEmpty()
                ? List.of()
                : List.of("The story is cut. Not shown: " + String.join(", ", omitted) + ".");
    }

    /** Returns the relevant messages, except for the one on which a node failed and the error that answers it. */
    private List<Hop> relevantHops(long fromNanos) {
        long untilNanos = failure.map(Failure::atNanos).orElse(Long.MAX_VALUE);
        var shown = entries.stream()
                .filter(entry -> entry.atNanos >= fromNanos && entry.atNanos <= untilNanos && !isStart(entry.letter))
                .toList();
        var fatal = failure.flatMap(Failure::delivery);
        var caused = causedByClients(shown);
        var leading = leadingTo(failure.map(Failure::node), shown);
        var hops = new LinkedHashMap<String, Hop>();
        for (var entry : shown) {
            boolean matters = lost.containsKey(entry.number) || leading.contains(entry.number);
            boolean isFatal = fatal.isPresent() && fatal.get().number == entry.number;
            boolean isErrorReply = fatal.isPresent() && answers(entry.letter, fatal.get().letter);
            if (entry.isSent && matters && !isFatal && !isErrorReply && caused.contains(entry.number)) {
                add(hops, entry);
            }
        }
        return List.copyOf(hops.values());
    }

    private static boolean answers(Letter reply, Letter request) {
        return reply.src().equals(request.dest())
                && reply.dest().equals(request.src())
                && reply.inReplyTo().isPresent()
                && reply.inReplyTo().equals(request.msgId());
    }

    /**
     * Returns whether a message belongs to the {@code init} handshake, which a client sends but which is not part of
     * the workload.
     */
    private static boolean isStart(Letter letter) {
        return letter.type().equals("init") || letter.type().equals("init_ok");
    }

    /** Returns the messages sent by a client, or by a node that had received such a message, transitively. */
    private static Set<Long> causedByClients(List<Entry> entries) {
        var reached = new TreeSet<String>();
        var caused = new TreeSet<Long>();
        for (var entry : entries) {
            var letter = entry.letter;
            if (entry.isSent && (SimulatedNetwork.isClient(letter.src()) || reached.contains(letter.src()))) {
                caused.add(entry.number);
            } else if (!entry.isSent && caused.contains(entry.number)) {
                reached.add(letter.dest());
            }
        }
        return caused;
    }

    /**
     * Returns the messages that reached a client or the failed node, or reached a node before it sent such a message,
     * transitively.
     */
    private static Set<Long> leadingTo(Optional<String> failedNode, List<Entry> entries) {
        var influencing = new TreeSet<String>();
        failedNode.ifPresent(influencing::add);
        var leading = new TreeSet<Long>();
        for (var entry : entries.reversed()) {
            var letter = entry.letter;
            if (!entry.isSent && (SimulatedNetwork.isClient(letter.dest()) || influencing.contains(letter.dest()))) {
                leading.add(entry.number);
            } else if (entry.isSent && leading.contains(entry.number)) {
                influencing.add(letter.src());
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
                        ? new Hop(entry.atNanos, letter, why, 1)
                        : new Hop(first.atNanos, first.letter, first.lost, first.count + 1));
    }

    private static boolean isOfClient(Letter letter) {
        return SimulatedNetwork.isClient(letter.src()) || SimulatedNetwork.isClient(letter.dest());
    }

    /**
     * Trims the diagram to {@link #HOPS_MAX} lines, preferring lost messages and those of clients, and among those the
     * first and the last.
     */
    private static List<Hop> trimmed(List<Hop> all) {
        var trimmed = new ArrayList<>(all);
        for (int i = all.size() - 1; i >= 0 && trimmed.size() > HOPS_MAX; i--) {
            if (all.get(i).lost.isEmpty() && !isOfClient(all.get(i).letter)) {
                trimmed.remove(i);
            }
        }
        if (trimmed.size() > HOPS_MAX) {
            trimmed.subList(OPENING_HOPS, trimmed.size() - (HOPS_MAX - OPENING_HOPS))
                    .clear();
        }
        return trimmed;
    }
}
