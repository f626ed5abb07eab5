package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.audit.Resource;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.harness.Dice;
import dev.gyre.core.loop.RemoteCalls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * A network on a {@link Timeline} that delays, drops, duplicates, reorders and holds back messages. This is a low-level class for
 * custom test harnesses. Scenarios need only its {@link Observer}.
 *
 * <p>Messages to and from clients, whose ids are {@code c} and a number, have no latency by default, because a client's own delay would
 * hide anomalies in the order of operations. Random loss, duplication and reordering affect only messages between
 * {@linkplain #isNode nodes}, so clients and auxiliary services stay reachable.
 *
 * <p>Cuts are checked at the time of delivery. A message in flight is lost if its link is cut before it arrives, and a
 * message sent over a cut link arrives if the link heals in time. A call to another cluster usually waits for a connection
 * instead, and fails definitely if it gets none. This class is not thread-safe.
 */
public final class SimulatedNetwork {
    private static final SortedMap<String, Set<String>> UNCUT = Collections.emptySortedMap();

    /** The size on a narrow link of an envelope, and of a payload that has no JSON form. */
    private static final int ENVELOPE_BYTES = 64;

    /** The time for which a real host tries to connect to a remote node, before the call fails. */
    private static final long CONNECT_NANOS = 2_000_000_000L;

    private static final long RECONNECT_NANOS = CONNECT_NANOS / 10;

    /** Of the calls to an unreachable node, one in this many is sent over a connection that is not yet known to be broken. */
    private static final int CALLS_PER_UNNOTICED = 4;

    private final Timeline timeline;
    private final Dice random;
    private final Observer observer;
    private final Map<String, Endpoint> endpoints = new LinkedHashMap<>();
    /** The nodes whose ids do not match {@link #isNode}. */
    private final Set<String> otherNodes = new TreeSet<>();

    /** The nodes that stand for outside services. */
    private final Set<String> stubs = new TreeSet<>();

    private final SortedMap<String, SortedMap<String, Set<String>>> cutsByReceiver = new TreeMap<>();
    private final SortedMap<String, Latency> latencies = new TreeMap<>();
    private final SortedMap<String, Double> slowness = new TreeMap<>();
    private final SortedMap<String, List<Runnable>> clogged = new TreeMap<>();
    private final SortedMap<String, NarrowPipe> narrowed = new TreeMap<>();
    private final List<Interception> interceptions = new ArrayList<>();
    private final Map<Fate, StrayMessages> strays = new EnumMap<>(Fate.class);
    private final Map<Fate, Set<String>> spared = new EnumMap<>(Fate.class);
    private Predicate<Letter> isRemote = letter -> false;
    private Predicate<Letter> isDeclared = letter -> true;
    private Latency latency;
    private double loss;
    private double duplication;
    private double reordering;
    private long maxReorderingNanos;
    private long sent;

    /**
     * The effect of an interception on a message.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    public enum Fate {
        /** It never arrives. */
        LOST,
        /** It arrives when the interception ends. */
        HELD,
        /** It arrives, and does so again when the interception ends. */
        REPEATED
    }

    private record Interception(Fate fate, Predicate<Letter> selects, List<Runnable> deliveries) {}

    /** A participant that receives messages. */
    public interface Endpoint {
        /** Handles a delivered message. */
        void receive(Letter letter);

        /**
         * Takes note that data is still arriving from {@code src} over a narrow link.
         *
         * @since 0.3.0
         */
        default void arriving(String src) {}

        /**
         * Handles a delivered message together with its network-wide number. By default, calls
         * {@link #receive(Letter)}.
         */
        default void receive(long number, Letter letter) {
            receive(letter);
        }

        /** Returns a short reason why the message must be dropped, or an empty result if it can be delivered. */
        default Optional<String> refusal(Letter letter) {
            return Optional.empty();
        }
    }

    /**
     * A listener that is called synchronously for every message. Messages are numbered from 0 in the order of sending,
     * and a duplicate has the same number as its original.
     */
    public interface Observer {
        /** Called when a message is sent. */
        default void sent(long number, Letter letter) {}

        /** Called just before a message is passed to its receiver. */
        default void received(long number, Letter letter) {}

        /** Called just after the receiver has handled a message, or has queued it because it is paused. */
        default void taken(long number, Letter letter) {}

        /**
         * Called when a message is lost.
         *
         * @param reason {@code loss}, the cause of a {@linkplain SimulatedNetwork#cut(String, String, String) cut}, or
         *     the receiver's {@linkplain Endpoint#refusal refusal}
         */
        default void dropped(long number, Letter letter, String reason) {}
    }

    /**
     * Creates a network without participants or faults.
     *
     * @param random determines latencies, losses and duplicates
     * @hidden
     */
    @Internal
    public SimulatedNetwork(Timeline timeline, Latency latency, RandomGenerator random, Observer observer) {
        this.timeline = timeline;
        this.latency = latency;
        this.random = Dice.of(random);
        this.observer = observer;
    }

    /**
     * Returns whether {@code id} denotes a client, as {@code c1} does. A simulation names all its clients itself.
     *
     * @hidden
     */
    @Internal
    public static boolean isClient(String id) {
        return IncomingMessage.isReservedId(id);
    }

    /**
     * Returns whether {@code id} has the form of a node id: it starts with {@code n} and a digit.
     *
     * @hidden
     */
    @Internal
    public static boolean isNode(String id) {
        return id.length() > 1 && id.charAt(0) == 'n' && Character.isDigit(id.charAt(1));
    }

    /**
     * Declares that {@code id} is a node regardless of its form, so that its messages are subject to loss and
     * duplication.
     *
     * @hidden
     */
    @Internal
    public void nameNode(String id) {
        if (!isNode(id)) {
            otherNodes.add(id);
        }
    }

    /**
     * Declares that a node stands for an outside service.
     *
     * @hidden
     * @since 0.6.0
     */
    @Internal
    public void nameStub(String id) {
        stubs.add(id);
    }

    /**
     * Selects the messages between roles. A real host sends those as a client would: only as calls, and at most once, and only if they are declared.
     *
     * @hidden
     * @since 0.6.0
     */
    @Internal
    public void treatAsRemote(Predicate<Letter> selects, Predicate<Letter> declared) {
        timeline.audit().withRoles();
        isRemote = selects;
        isDeclared = declared;
    }

    /** Exempts the messages to and from a node from random loss, duplication or reordering. */
    void spare(String id, Fate fate) {
        spared.computeIfAbsent(fate, absent -> new TreeSet<>()).add(id);
    }

    @SuppressWarnings("EnumOrdinal") // only tells the dice of the fates apart
    private boolean befalls(Fate fate, double probability, Letter letter) {
        return probability > 0
                && mayBefall(fate, letter)
                && about(letter, 1 + fate.ordinal()).nextDouble() < probability;
    }

    private boolean mayBefall(Fate fate, Letter letter) {
        var exempt = spared.getOrDefault(fate, Collections.emptySet());
        return isNamedNode(letter.src())
                && isNamedNode(letter.dest())
                && !exempt.contains(letter.src())
                && !exempt.contains(letter.dest())
                && !(fate == Fate.REPEATED && isRemote.test(letter));
    }

    /** Returns the dice for one of the decisions about a message: its latency, which has the number 0, a fate, its connection, or its straying. */
    private Dice about(Letter letter, int decision) {
        int link = 8191 * letter.src().hashCode() + letter.dest().hashCode();
        return random.about(31 * (31 * link + letter.type().hashCode()) + decision);
    }

    private boolean isNamedNode(String id) {
        return isNode(id) || otherNodes.contains(id);
    }

    /**
     * Adds a participant, or replaces the endpoint of an existing one.
     *
     * @hidden
     */
    @Internal
    public void attach(String id, Endpoint endpoint) {
        endpoints.put(id, endpoint);
    }

    /**
     * Removes a participant. Its id stays known, and messages to it are dropped.
     *
     * @hidden
     */
    @Internal
    public void detach(String id) {
        endpoints.put(id, new Detached(Optional.of(id + " is gone")));
    }

    /**
     * Returns whether {@code id} is or was a participant.
     *
     * @hidden
     */
    @Internal
    public boolean knows(String id) {
        return endpoints.containsKey(id);
    }

    /**
     * Schedules the delivery of a message. The receiver gets its own copy of the payload, unless that is immutable. The
     * delivery throws {@link IllegalStateException} if the payload has been modified in the meantime.
     *
     * @throws IllegalArgumentException if the destination is unknown
     * @hidden
     */
    @Internal
    public void send(Letter letter) {
        if (!knows(letter.dest())) {
            throw new IllegalArgumentException("unknown destination " + letter.dest() + "; the participants are "
                    + new TreeSet<>(endpoints.keySet()));
        }
        if (letter.inReplyTo().isEmpty() && isRemote.test(letter)) {
            RemoteCalls.requireCall(letter.src(), letter.dest(), letter.isRequest(), isDeclared.test(letter));
        }
        long number = sent++;
        countUse(letter);
        observer.sent(number, letter);
        if (befalls(Fate.LOST, loss, letter)) {
            observer.dropped(number, letter, "loss");
            return;
        }
        schedule(number, letter);
        if (befalls(Fate.REPEATED, duplication, letter)) {
            schedule(number, letter);
        }
    }

    private void countUse(Letter letter) {
        if (isClient(letter.src()) || isClient(letter.dest())) {
            timeline.audit().used(Resource.CLIENTS);
            return;
        }
        boolean isBetweenNodes = isNamedNode(letter.src()) && isNamedNode(letter.dest());
        if (isBetweenNodes) {
            timeline.audit().used(Resource.MESSAGES);
            if (!isRemote.test(letter)) {
                timeline.audit().used(Resource.PEER_MESSAGES);
            }
        }
        if (!isBetweenNodes || stubs.contains(letter.dest())) {
            timeline.audit().used(Resource.SERVICES);
        }
    }

    @SuppressWarnings("EnumOrdinal") // only tells the draws about one letter apart
    private void schedule(long number, Letter letter) {
        var copy = letter.copy();
        boolean isOvertaken = befalls(Fate.HELD, reordering, letter);
        timeline.after(
                delayNanos(letter)
                        + (isOvertaken ? about(letter, 1 + Fate.HELD.ordinal()).nextLong(maxReorderingNanos + 1) : 0),
                () -> {
                    requireUnchanged(letter, copy);
                    if (letter.isRequest()
                            && isRemote.test(letter)
                            && obstacle(letter).isPresent()
                            && about(letter, -1).nextInt(CALLS_PER_UNNOTICED) > 0) {
                        connect(number, letter, copy, CONNECT_NANOS);
                    } else {
                        transmit(number, letter, copy);
                    }
                });
    }

    /** Returns why the sender of a call cannot open a connection, which takes both directions of the link. */
    private Optional<String> obstacle(Letter call) {
        return causeOfCut(call.src(), call.dest())
                .or(() -> causeOfCut(call.dest(), call.src()))
                .or(() -> Objects.requireNonNull(endpoints.get(call.dest())).refusal(call));
    }

    /** Transmits a call as soon as there is a connection, or else fails it as its sender's host would. */
    private void connect(long number, Letter call, Letter copy, long leftNanos) {
        var obstacle = obstacle(call);
        if (obstacle.isEmpty()) {
            transmit(number, call, copy);
        } else if (leftNanos > 0) {
            timeline.after(RECONNECT_NANOS, () -> connect(number, call, copy, leftNanos - RECONNECT_NANOS));
        } else {
            observer.dropped(number, call, obstacle.get());
            var error = RemoteCalls.unreachable(call.dest(), obstacle.get());
            var failure = new Letter(
                    /* src= */ call.dest(),
                    /* dest= */ call.src(),
                    ErrorBody.TYPE,
                    /* msgId= */ OptionalLong.empty(),
                    /* inReplyTo= */ call.msgId(),
                    error);
            long failureNumber = sent++;
            observer.sent(failureNumber, failure);
            handOver(failureNumber, failure, failure, Optional.empty());
        }
    }

    private void transmit(long number, Letter letter, Letter copy) {
        if (!interceptions.isEmpty() && !passesInterceptions(number, letter, copy)) {
            return;
        }
        if (!strays.isEmpty() && goesAstray(number, letter, copy)) {
            return;
        }
        var pipe = narrowed.isEmpty() ? null : narrowed.get(link(letter.src(), letter.dest()));
        if (pipe == null) {
            deliver(number, letter, copy);
        } else {
            pipe.transmit(ENVELOPE_BYTES + copy.json().orElse("").length(), () -> deliver(number, letter, copy));
        }
    }

    /** Returns whether a message arrives only later. A duplicate of it may do so in any case. */
    private boolean goesAstray(long number, Letter letter, Letter copy) {
        if (strays(Fate.HELD, letter, () -> deliver(number, letter, copy))) {
            return true;
        }
        var late = strays.containsKey(Fate.REPEATED) ? copy.copy() : copy;
        var unused = strays(Fate.REPEATED, letter, () -> deliver(number, letter, late));
        return false;
    }

    private boolean strays(Fate fate, Letter letter, Runnable delivery) {
        var messages = strays.get(fate);
        return messages != null && mayBefall(fate, letter) && messages.delays(letter, delivery);
    }

    private boolean passesInterceptions(long number, Letter letter, Letter copy) {
        for (var interception : interceptions) {
            if (interception.selects.test(letter) && !(interception.fate == Fate.REPEATED && isRemote.test(letter))) {
                if (interception.fate == Fate.LOST) {
                    observer.dropped(number, letter, "loss");
                } else {
                    var late = copy.copy();
                    interception.deliveries.add(() -> deliver(number, letter, late));
                }
                return interception.fate == Fate.REPEATED;
            }
        }
        return true;
    }

    /**
     * Fails if a payload was modified in flight. Other hosts pass payloads by reference or serialize them later, so a
     * live collection would leak the sender's later state to the receiver there.
     */
    private static void requireUnchanged(Letter letter, Letter copy) {
        var component = PayloadCopy.changed(letter.payload(), copy.payload());
        if (component.isPresent()) {
            throw new IllegalStateException("\"" + component.get() + "\" of the payload "
                    + letter.payload().getClass().getName() + " was changed after it was sent (" + letter
                    + "): send a copy instead, for example with List.copyOf");
        }
    }

    private long delayNanos(Letter letter) {
        var own = latencies.isEmpty() ? null : latencies.get(link(letter.src(), letter.dest()));
        if (own == null && (isClient(letter.src()) || isClient(letter.dest()))) {
            return 0;
        }
        var factor = slowness.isEmpty() ? null : slowness.get(link(letter.src(), letter.dest()));
        return (own == null ? latency : own).sampleNanos(about(letter, 0), factor == null ? 1 : factor);
    }

    private void deliver(long number, Letter letter, Letter copy) {
        var held = clogged.isEmpty() ? null : clogged.get(link(letter.src(), letter.dest()));
        if (held != null) {
            held.add(() -> deliver(number, letter, copy));
        } else {
            handOver(number, letter, copy, causeOfCut(letter.src(), letter.dest()));
        }
    }

    private void handOver(long number, Letter letter, Letter copy, Optional<String> cut) {
        var endpoint = Objects.requireNonNull(endpoints.get(letter.dest()));
        var refusal = cut.isPresent() ? cut : endpoint.refusal(letter);
        if (refusal.isPresent()) {
            observer.dropped(number, letter, refusal.get());
        } else {
            observer.received(number, letter);
            endpoint.receive(number, copy);
            observer.taken(number, letter);
        }
    }

    private Optional<String> causeOfCut(String src, String dest) {
        if (cutsByReceiver.isEmpty()) {
            return Optional.empty();
        }
        var causes = cutsByReceiver.getOrDefault(dest, UNCUT).get(src);
        return causes == null ? Optional.empty() : Optional.of(causes.iterator().next());
    }

    /**
     * Drops the messages from {@code src} to {@code dest}. The opposite direction is not affected.
     *
     * @param cause a label for {@link #mend}, such as {@code partition}; a link works again once all its causes are
     *     mended
     * @hidden
     */
    @Internal
    public void cut(String cause, String src, String dest) {
        cutsByReceiver
                .computeIfAbsent(dest, absent -> new TreeMap<>())
                .computeIfAbsent(src, absent -> new TreeSet<>())
                .add(cause);
    }

    /**
     * Removes all cuts that were made with {@code cause}.
     *
     * @hidden
     */
    @Internal
    public void mend(String cause) {
        cutsByReceiver.values().forEach(sources -> {
            sources.values().forEach(causes -> causes.remove(cause));
            sources.values().removeIf(Set::isEmpty);
        });
        cutsByReceiver.values().removeIf(Map::isEmpty);
    }

    /**
     * Cuts the links between a node and its peers that an outage cuts, until the node is reconnected.
     *
     * @hidden
     */
    @Internal
    public void cutOff(Outage outage, String node, List<String> peers) {
        for (var peer : peers) {
            if (!peer.equals(node) && outage.cutsOutgoing()) {
                cut(node + " is " + outage.label(), node, peer);
            }
            if (!peer.equals(node) && outage.cutsIncoming()) {
                cut(node + " is " + outage.label(), peer, node);
            }
        }
    }

    /**
     * Removes the cuts that {@link #cutOff} has made.
     *
     * @hidden
     */
    @Internal
    public void reconnect(Outage outage, String node) {
        mend(node + " is " + outage.label());
    }

    /**
     * Returns whether the link from {@code src} to {@code dest} is neither cut nor clogged.
     *
     * @hidden
     */
    @Internal
    public boolean connects(String src, String dest) {
        return !cutsByReceiver.getOrDefault(dest, UNCUT).containsKey(src)
                && (clogged.isEmpty() || !clogged.containsKey(link(src, dest)));
    }

    /**
     * Multiplies the latency from {@code src} to {@code dest} by {@code factor}. A factor of 1 restores the normal
     * latency.
     *
     * @hidden
     */
    @Internal
    public void slow(String src, String dest, double factor) {
        if (factor == 1) {
            slowness.remove(link(src, dest));
        } else {
            slowness.put(link(src, dest), factor);
        }
    }

    /**
     * Returns the latency factor of the link from {@code src} to {@code dest}, which is 1 unless it was slowed.
     *
     * @hidden
     */
    @Internal
    public double slowness(String src, String dest) {
        return slowness.getOrDefault(link(src, dest), 1.0);
    }

    /**
     * Holds back the messages from {@code src} to {@code dest} until the link is unclogged.
     *
     * @hidden
     */
    @Internal
    public void clog(String src, String dest) {
        clogged.computeIfAbsent(link(src, dest), absent -> new ArrayList<>());
    }

    /**
     * Unclogs a link and immediately delivers the messages that were held back.
     *
     * @hidden
     */
    @Internal
    public void unclog(String src, String dest) {
        var held = clogged.remove(link(src, dest));
        if (held != null) {
            held.forEach(Runnable::run);
        }
    }

    /**
     * Intercepts the selected messages as they arrive, including those that are already in flight.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    public void intercept(Fate fate, Predicate<Letter> selects) {
        interceptions.add(new Interception(fate, selects, new ArrayList<>()));
    }

    /**
     * Delays single messages between nodes, or duplicates of them, for long. They arrive when their receiver begins a new exchange.
     *
     * @param share the probability that a message strays, if no other of its type does on its link
     * @hidden
     * @since 0.6.0
     */
    @Internal
    public void stray(Fate fate, double share, long delayMaxNanos) {
        int decision = fate == Fate.HELD ? -2 : -3;
        strays.put(
                fate,
                new StrayMessages(timeline, share, delayMaxNanos, letter -> about(letter, decision), this::connects));
    }

    /**
     * Ends the interceptions and the straying with this fate, and immediately delivers the messages that they have kept.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    public void release(Fate fate) {
        var ended = interceptions.stream().filter(it -> it.fate == fate).toList();
        interceptions.removeIf(it -> it.fate == fate);
        ended.forEach(interception -> interception.deliveries.forEach(Runnable::run));
        Optional.ofNullable(strays.remove(fate)).ifPresent(StrayMessages::releaseAll);
    }

    /**
     * Sets the probability, from 0 to 1, that a message between nodes is lost.
     *
     * @hidden
     */
    @Internal
    public void lose(double probability) {
        loss = probability;
    }

    /**
     * Sets the probability, from 0 to 1, that a message between nodes is delivered twice.
     *
     * @hidden
     */
    @Internal
    public void duplicate(double probability) {
        duplication = probability;
    }

    /**
     * Sets the probability, from 0 to 1, that a message between nodes is delayed by up to {@code maxDelayNanos} more.
     *
     * @hidden
     */
    @Internal
    public void reorder(double probability, long maxDelayNanos) {
        if (maxDelayNanos < 0) {
            throw new IllegalArgumentException("a delay must not be negative, but was " + maxDelayNanos + " ns");
        }
        reordering = probability;
        maxReorderingNanos = maxDelayNanos;
    }

    /**
     * Limits the bandwidth from {@code src} to {@code dest} until the link is widened.
     *
     * @hidden
     */
    @Internal
    public void narrow(String src, String dest, long bytesPerSecond) {
        widen(src, dest);
        narrowed.put(link(src, dest), new NarrowPipe(timeline, bytesPerSecond, () -> arriving(src, dest)));
    }

    private void arriving(String src, String dest) {
        var endpoint = endpoints.get(dest);
        boolean isCut = cutsByReceiver.getOrDefault(dest, UNCUT).containsKey(src);
        if (endpoint != null && !isCut && !clogged.containsKey(link(src, dest))) {
            endpoint.arriving(src);
        }
    }

    /**
     * Ends the limit of a link's bandwidth, and immediately delivers the messages that were waiting.
     *
     * @hidden
     */
    @Internal
    public void widen(String src, String dest) {
        var pipe = narrowed.remove(link(src, dest));
        if (pipe != null) {
            pipe.flush();
        }
    }

    /**
     * Sets the latency of messages that are sent from now on.
     *
     * @hidden
     */
    @Internal
    public void useLatency(Latency newLatency) {
        latency = newLatency;
    }

    /** Gives both directions of a link a latency of their own, which is not a fault and is therefore never healed. */
    void useLatency(String one, String other, Latency ofLink) {
        latencies.put(link(one, other), ofLink);
        latencies.put(link(other, one), ofLink);
    }

    /**
     * Repairs all cut, slow, narrow and clogged links. The probabilities of other faults are not changed.
     *
     * @hidden
     */
    @Internal
    public void heal() {
        cutsByReceiver.clear();
        slowness.clear();
        var held = List.copyOf(clogged.values());
        clogged.clear();
        held.forEach(messages -> messages.forEach(Runnable::run));
        var pipes = List.copyOf(narrowed.values());
        narrowed.clear();
        pipes.forEach(NarrowPipe::flush);
    }

    /** The endpoint of a detached participant. */
    private record Detached(Optional<String> reason) implements Endpoint {
        @Override
        public Optional<String> refusal(Letter letter) {
            return reason;
        }

        @Override
        public void receive(Letter letter) {
            throw new IllegalStateException(letter + " was delivered to a detached participant");
        }
    }

    private static String link(String src, String dest) {
        return src + ">" + dest;
    }
}
