package dev.gyre.core.link;

import dev.gyre.core.Internal;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The state machine for all links of one node, to and from its peers.
 *
 * <p>A <i>link</i> carries items in one direction, in named <i>channels</i>. Within a <i>session</i>, which lasts as
 * long as neither end restarts, each accepted item is delivered exactly once and in order. A session can span several
 * connections, because unacknowledged items are retransmitted. If a peer restarts, the loss is reported by
 * {@link LinkEvent.PeerRestarted}. Each channel has byte <i>credit</i>, separately for data and for control items,
 * which bounds the memory that the receiver needs.
 *
 * <p>To send, call {@link #trySend}, which reports immediately whether the item was accepted. The next {@link #step}
 * returns the frames to transmit. To receive, call {@link #poll}, and then {@link #consumed} once the item's memory is
 * free.
 *
 * <p>This class is deterministic and not thread-safe. Every {@code nowNanos} argument must come from the same monotonic
 * clock.
 *
 * @param <P> the payload type; a payload must not be modified after it is sent
 * @hidden
 */
@Internal
public final class Links<P> {
    /** The version of the frame protocol. Both ends of a link must have the same one. */
    public static final int PROTOCOL = 1;

    private final LinkContext<P> context;
    private final TreeMap<String, OutLink<P>> out = new TreeMap<>();
    private final TreeMap<String, InLink<P>> in = new TreeMap<>();
    private long now;

    /**
     * The identity of the local node.
     *
     * @param name the node's name, of 1 to {@link LinkSettings#MAX_NAME_BYTES} bytes in UTF-8
     * @param incarnation a number, at least 1, that is greater at every restart of the node
     * @hidden
     */
    @Internal
    public record Self(String name, long incarnation) {
        /**
         * Creates an identity.
         *
         * @throws IllegalArgumentException if a component is out of range
         */
        public Self {
            checkName("node", name);
            if (incarnation < 1) {
                throw new IllegalArgumentException(
                        "incarnation of " + name + " is " + incarnation + ", but must be at least 1");
            }
        }
    }

    /**
     * Creates the state of a node that has no links yet.
     *
     * @param isKnown tests whether a peer exists; it is asked at every attempt to connect
     * @param random the source of jitter for reconnection delays, which should differ between nodes
     */
    public Links(
            Self self, LinkSettings settings, Payloads<P> payloads, Predicate<String> isKnown, RandomGenerator random) {
        context = new LinkContext<>(self, settings, payloads, isKnown, random);
    }

    /**
     * Processes one input and all due timeouts, and returns everything that the caller has to do, including the results
     * of other calls since the last step.
     */
    public Output<P> step(Input<P> input, long nowNanos) {
        now = nowNanos;
        switch (input) {
            case Input.Received<P>(var from, var frame) -> received(from, frame);
            case Input.Tick<P>() -> {}
        }
        // Tick every link on every input, so that a busy peer cannot delay the timeouts of the others.
        out.values().forEach(link -> link.tick(now));
        in.values().forEach(link -> link.tick(now));
        return context.take();
    }

    private void received(String from, LinkFrame<P> frame) {
        switch (frame) {
            case LinkFrame.Hello<P> hello ->
                in.computeIfAbsent(from, peer -> new InLink<>(context, peer)).hello(hello, now);
            case LinkFrame.Item<P> item -> from(from, item).ifPresent(link -> link.item(item, now));
            case LinkFrame.Ping<P> ping -> from(from, ping).ifPresent(link -> link.ping(ping, now));
            case LinkFrame.Welcome<P> welcome -> find(from).ifPresent(link -> link.welcome(welcome, now));
            case LinkFrame.Ack<P> ack -> find(from).ifPresent(link -> link.ack(ack, now));
            case LinkFrame.Refused<P> refused -> find(from).ifPresent(link -> link.refused(refused, now));
        }
    }

    private Optional<OutLink<P>> find(String peer) {
        return Optional.ofNullable(out.get(peer));
    }

    /** Returns the receiving half for a peer. If the peer has not sent {@code Hello}, refuses the frame. */
    private Optional<InLink<P>> from(String peer, LinkFrame<P> frame) {
        var link = in.get(peer);
        if (link == null) {
            context.send(
                    peer,
                    new LinkFrame.Refused<>(
                            frame.connection(), "the first frame of a connection must be Hello, not " + kind(frame)));
        }
        return Optional.ofNullable(link);
    }

    private static String kind(LinkFrame<?> frame) {
        return frame.getClass().getSimpleName();
    }

    /**
     * Returns the time by which {@link #step} must be called with {@link Input.Tick}, or {@link Long#MAX_VALUE} if
     * nothing is pending. Query it again after every other call, since sending and consuming can move it forward.
     */
    public long nextDeadlineNanos() {
        long deadline = context.hasOutput() ? now : Long.MAX_VALUE;
        for (var link : out.values()) {
            deadline = Math.min(deadline, link.deadlineNanos());
        }
        for (var link : in.values()) {
            deadline = Math.min(deadline, link.deadlineNanos());
        }
        return deadline;
    }

    /**
     * Sends a data payload if the channel has enough data credit, and opens the link if necessary. A payload that
     * exceeds the maximum item size is {@link Sent.Unfit}. All data in a channel must have the same
     * {@linkplain Payloads#schema schema}.
     *
     * @throws IllegalArgumentException if {@code channel} is empty or longer than {@link LinkSettings#MAX_NAME_BYTES}
     *     bytes in UTF-8
     */
    public Sent trySend(String peer, String channel, Stamp stamp, P payload, long nowNanos) {
        return outTo(peer, channel, stamp, nowNanos, window -> window.addData(channel, stamp, payload));
    }

    /**
     * Sends a control payload. It uses the channel's control credit, so it can be sent when the data credit is
     * exhausted, but it does not overtake earlier data.
     */
    public Sent trySendControl(String peer, String channel, Stamp stamp, P payload, long nowNanos) {
        return outTo(peer, channel, stamp, nowNanos, window -> window.addControl(channel, stamp, payload));
    }

    private Sent outTo(
            String peer, String channel, Stamp stamp, long nowNanos, Function<CreditSendWindow<P>, Sent> add) {
        checkName("channel", channel);
        now = nowNanos;
        var known = out.get(peer);
        if (known == null) {
            if (peer.equals(context.self) || !context.isKnown.test(peer)) {
                return new Sent.NotFound(peer);
            }
            checkName("node", peer);
            known = new OutLink<>(context, peer);
            out.put(peer, known);
        }
        return known.send(channel, stamp, now, add);
    }

    private static void checkName(String what, String name) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > LinkSettings.MAX_NAME_BYTES) {
            throw new IllegalArgumentException("the name of a " + what + " has " + bytes + " bytes, but must have 1 to "
                    + LinkSettings.MAX_NAME_BYTES + ": " + name);
        }
    }

    /**
     * Rejects all incoming items whose stamp is {@linkplain Stamp#isBehind behind} {@code fence}, including those
     * already queued. Their senders get {@link LinkEvent.ItemsRefused}. A fence that is not later than the current one
     * is ignored.
     */
    public void fence(Stamp fence, long nowNanos) {
        now = nowNanos;
        if (context.fence.isBehind(fence)) {
            context.fence = fence;
            in.values().forEach(link -> link.fenceRaised(now));
        }
    }

    /**
     * Reports a peer's incarnation that the caller has learned by other means. Items for an earlier incarnation are
     * discarded, as if the link had detected the restart itself. Later items go only to this incarnation or a newer
     * one, so they cannot reach an old process that is still running. An incarnation that is already known is ignored.
     */
    public void expect(String peer, long incarnation, long nowNanos) {
        checkName("node", peer);
        now = nowNanos;
        out.computeIfAbsent(peer, unknown -> new OutLink<>(context, unknown)).expect(incarnation, now);
    }

    /** Tries to open the link to a peer without waiting for a send or for the backoff, unless the link is up. */
    public void connectNow(String peer, long nowNanos) {
        checkName("node", peer);
        now = nowNanos;
        out.computeIfAbsent(peer, unknown -> new OutLink<>(context, unknown)).connectNow(now);
    }

    /**
     * Removes and returns the next item that a peer has sent on a channel, if there is one. The sender gets its credit
     * back only when {@link #consumed} is called.
     */
    public Optional<Arrival<P>> poll(String peer, String channel) {
        var link = in.get(peer);
        return link == null ? Optional.empty() : link.poll(channel);
    }

    /**
     * Returns the credit of a polled item to its sender. Call this method once per item.
     *
     * @throws IllegalStateException if more credit is returned than was received
     */
    public void consumed(Arrival<P> arrival, long nowNanos) {
        now = nowNanos;
        var link = in.get(arrival.peer());
        if (link == null) {
            throw new IllegalStateException("cannot return credit: nothing has been received from " + arrival.peer());
        }
        link.consumed(arrival, now);
    }

    /** Returns the memory that the links to and from a peer occupy. */
    public PeerState state(String peer) {
        var to = out.get(peer);
        var from = in.get(peer);
        return new PeerState(to == null ? 0 : to.retainedBytes(), from == null ? 0 : from.heldBytes());
    }
}
