package dev.gyre.stream.transport;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Timer;
import dev.gyre.core.link.Arrival;
import dev.gyre.core.link.FrameCodec;
import dev.gyre.core.link.Input;
import dev.gyre.core.link.LinkEvent;
import dev.gyre.core.link.LinkFrame;
import dev.gyre.core.link.LinkMessage;
import dev.gyre.core.link.LinkSettings;
import dev.gyre.core.link.Links;
import dev.gyre.core.link.MalformedFrame;
import dev.gyre.core.link.Output;
import dev.gyre.core.link.PayloadCodec;
import dev.gyre.core.link.Payloads;
import dev.gyre.core.link.Sent;
import dev.gyre.core.link.Stamp;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.operator.ExchangeOutlet;
import dev.gyre.stream.state.NonInlinedCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A frame transport over {@link Links}, which add retransmission, ordering and flow control to an unreliable network.
 *
 * <p>Each edge of the graph has its own link channel. One more carries record credit, and another all remaining frames.
 * Batches use the link's data credit, and everything else its control credit.
 *
 * <p>A frame that exceeds the link's item size is {@linkplain FrameSplitter split} and {@linkplain FrameReassembler
 * reassembled}, so frames may have any size, and a large one does not block other channels. A frame that cannot be sent
 * fails its generation immediately, and no later frame of that generation is sent on any channel.
 *
 * <p>The links belong to one registered incarnation of the worker. Incarnation numbers rise, and all nodes learn them
 * at the same point of the log. Each node therefore {@linkplain Links#expect expects} the incarnations with which a
 * generation starts, and its frames can reach only those.
 *
 * <p>Frames are fenced by generation only. Versions of the assignment are separated in band, by markers: a fence by
 * version would reject frames that were sent before a marker and are still in flight.
 */
final class LinkTransport implements FrameTransport {
    private static final Logger log = SafeLogger.of(LinkTransport.class);

    /** The channel for frames that belong to no edge, which keeps them in order. */
    private static final String CONTROL = "c";

    /** The channel for record credit. Grants commute, so they need not wait behind handed-over state. */
    private static final String GRANTS = "g";

    /** The window in records. Credit takes some milliseconds to return, during which a fast sender needs this much. */
    private static final int WINDOW = 4 * ExchangeOutlet.MAX_CREDIT;

    private final NodeContext<?, ?> node;
    private final Sender network;
    private final LinkSettings settings;
    private final Payloads<Frame> payloads;
    private final FrameCodec<Frame> codec;
    private final Receiver receiver;
    private final LinkSendQueues sendQueues = new LinkSendQueues();
    private final HeldLinkCredit heldCredit = new HeldLinkCredit();
    private final LinkEpochs epochs = new LinkEpochs();
    private final FrameSplitter splitter;
    private final FrameReassembler reassembler;
    private final Timer timer;
    private long timerNanos = Long.MAX_VALUE;
    private @Nullable Links<Frame> links;
    /** Connection attempts that arrived before this worker was registered. The peers would take seconds to retry. */
    private final TreeMap<String, LinkFrame.Hello<Frame>> earlyHellos = new TreeMap<>();

    private final TreeSet<String> connected = new TreeSet<>();

    /** For each peer whose link is down, the time from which it counts as silent. This outlasts an incarnation. */
    private final TreeMap<String, Long> silentAtNanos = new TreeMap<>();

    private long incarnation;
    private long generation;
    /** The latest generation in which a frame could not be sent. Its other frames are dropped. */
    private long failedGeneration = Long.MIN_VALUE;

    LinkTransport(Context context, LinkSettings settings, Payloads<Frame> payloads, PayloadCodec<Frame> payloadCodec) {
        this.node = context.node();
        this.network = context.sender();
        this.receiver = context.receiver();
        this.settings = settings;
        this.payloads = payloads;
        this.codec = new FrameCodec<>(payloadCodec, settings.sizes().maxItemBytes());
        this.splitter = new FrameSplitter(settings, payloads, payloadCodec);
        this.reassembler = new FrameReassembler(payloadCodec, settings.sizes(), this::release);
        this.timer = context.timer().get();
    }

    @Override
    public void setIncarnation(long newIncarnation) {
        if (newIncarnation == incarnation) {
            return;
        }
        incarnation = newIncarnation;
        sendQueues.clear();
        heldCredit.clear();
        reassembler.clear();
        connected.clear();
        links = new Links<>(
                new Links.Self(node.nodeId(), newIncarnation),
                settings,
                payloads,
                peer -> node.nodeIds().contains(peer),
                node.random());
        links.fence(new Stamp(LinkEpochs.first(generation), 0), node.nowNanos());
        var waiting = List.copyOf(earlyHellos.entrySet());
        earlyHellos.clear();
        waiting.forEach(hello -> step(links, new Input.Received<>(hello.getKey(), hello.getValue())));
        reconnect();
    }

    @Override
    public Reach reach(int worker) {
        var silentAt = silentAtNanos.get(nameOf(worker));
        if (silentAt == null) {
            return connected.contains(nameOf(worker)) ? Reach.UP : Reach.UNKNOWN;
        }
        return node.nowNanos() - silentAt >= 0 ? Reach.SILENT : Reach.HEARD;
    }

    @Override
    public void reconnect() {
        var current = links;
        if (current != null) {
            silentAtNanos.keySet().forEach(peer -> current.connectNow(peer, node.nowNanos()));
            armTimer(current);
        }
    }

    @Override
    public void beginGeneration(long newGeneration, IntFunction<Optional<Long>> incarnations) {
        if (newGeneration != generation) {
            epochs.clear();
        }
        generation = newGeneration;
        var current = links;
        if (current == null) {
            return;
        }
        long now = node.nowNanos();
        current.fence(new Stamp(LinkEpochs.first(generation), 0), now);
        sendQueues.dropBefore(generation);
        heldCredit.dropBefore(generation).forEach(this::release);
        reassembler.dropBefore(generation);
        for (int worker = 0; worker < node.nodeIds().size(); worker++) {
            var name = nameOf(worker);
            if (!name.equals(node.nodeId())) {
                incarnations.apply(worker).ifPresent(peerIncarnation -> current.expect(name, peerIncarnation, now));
            }
        }
        step(current, new Input.Tick<>());
    }

    @Override
    public void setParticipants(long version, Collection<Integer> workers) {
        epochs.setParticipants(version, workers);
    }

    private long epochWith(String peer, long ofGeneration) {
        var nodes = node.nodeIds();
        return epochs.between(nodes.indexOf(node.nodeId()), nodes.indexOf(peer), ofGeneration);
    }

    private String nameOf(int worker) {
        return node.nodeIds().get(worker);
    }

    @Override
    public void send(int to, Frame frame) {
        var current = links;
        if (current == null) {
            throw new InvariantViolation(node.nodeId() + " cannot send to worker " + to + " before it is registered");
        }
        var channel = new LinkSendQueues.Channel(nameOf(to), channelOf(frame));
        if (sendQueues.isEmpty(channel)) {
            sendQueues.putBack(channel, offer(current, channel, frame));
        } else {
            sendQueues.add(channel, frame);
        }
        armTimer(current);
    }

    private static String channelOf(Frame frame) {
        return switch (frame) {
            case Frame.Channel channel -> "e" + channel.edge();
            case Frame.Credit credit -> GRANTS;
            default -> CONTROL;
        };
    }

    /** Sends as much of a frame as the link accepts, and returns the rest in order. */
    private List<Frame> offer(Links<Frame> current, LinkSendQueues.Channel channel, Frame frame) {
        if (frame.generation() <= failedGeneration) {
            return List.of();
        }
        List<Frame> parts;
        try {
            parts = splitter.split(frame);
        } catch (RuntimeException unserializable) {
            return fail(frame.generation(), unserializable);
        }
        if (parts.size() == 1) {
            return offerItem(current, channel, frame);
        }
        for (int i = 0; i < parts.size(); i++) {
            var rest = offer(current, channel, parts.get(i));
            if (!rest.isEmpty()) {
                List<Frame> all = new ArrayList<>(rest);
                all.addAll(parts.subList(i + 1, parts.size()));
                return all;
            }
        }
        return List.of();
    }

    private List<Frame> offerItem(Links<Frame> current, LinkSendQueues.Channel channel, Frame frame) {
        var stamp = new Stamp(epochWith(channel.peer(), frame.generation()), 0);
        long now = node.nowNanos();
        var sent = FrameSplitter.isData(frame)
                ? current.trySend(channel.peer(), channel.name(), stamp, frame, now)
                : current.trySendControl(channel.peer(), channel.name(), stamp, frame, now);
        return switch (sent) {
            case Sent.Accepted() -> List.of();
            case Sent.NoCredit() -> List.of(frame);
            // wait; if the peer stays down, the job restarts without one of the two workers
            case Sent.PeerDown(var reason) -> List.of(frame);
            case Sent.Stale(var fence) -> List.of(); // the peer is already in a later generation
            case Sent.EpochLost(var epoch) -> {
                receiver.lost(
                        frame.generation(),
                        channel.peer() + " has lost frames of generation " + LinkEpochs.generationOf(epoch));
                yield List.of();
            }
            case Sent.Unfit(var reason) -> fail(frame.generation(), new IllegalArgumentException(reason));
            case Sent.NotFound(var peer) -> throw new InvariantViolation("unknown node " + peer);
        };
    }

    /**
     * Fails a generation because of a frame that can never be sent. Later frames must not arrive either, or they would
     * hide the gap.
     */
    private List<Frame> fail(long ofGeneration, RuntimeException failure) {
        failedGeneration = Math.max(failedGeneration, ofGeneration);
        receiver.failed(ofGeneration, failure);
        return List.of();
    }

    @Override
    public void consumed(int edge, int sender, int records) {
        var current = links;
        if (current != null) {
            var paid = heldCredit.consumed(edge, sender, records);
            if (!paid.isEmpty()) {
                paid.forEach(this::release);
                armTimer(current);
            }
        }
    }

    @Override
    public int maxWindow() {
        return WINDOW;
    }

    /** Returns the link credit of an item that no longer takes up memory. */
    private void release(Arrival<Frame> arrival) {
        if (links != null) {
            links.consumed(arrival, node.nowNanos());
        }
    }

    @Override
    public void receiveFrame(String src, int from, Frame frame) {
        log.warn(
                "{}: {} sends frames directly, but this node uses links: configure the same transport on all nodes",
                node.nodeId(),
                src);
    }

    @Override
    public void receiveLinkMessage(String src, LinkMessage message) {
        if (node.nodeIds().contains(src)) { // an unknown peer will retry
            try {
                receive(src, message.read(codec));
            } catch (MalformedFrame malformed) {
                log.warn("{}: dropped an invalid frame from {}: {}", node.nodeId(), src, malformed.getMessage());
            }
        }
    }

    private void receive(String src, LinkFrame<Frame> frame) {
        if (silentAtNanos.containsKey(src)) {
            silentAtNanos.put(src, node.nowNanos() + settings.silenceNanos());
        }
        if (links != null) {
            step(links, new Input.Received<>(src, frame));
        } else if (frame instanceof LinkFrame.Hello<Frame> hello) {
            earlyHellos.put(src, hello);
        }
    }

    @Override
    public void tick() {
        timerNanos = Long.MAX_VALUE;
        if (links != null) {
            step(links, new Input.Tick<>());
        }
    }

    private void step(Links<Frame> current, Input<Frame> input) {
        var output = NonInlinedCall.get(() -> current.step(input, node.nowNanos()));
        for (Output.Outgoing<Frame> outgoing : output.frames()) {
            var message = LinkMessage.of(outgoing.frame(), codec);
            NonInlinedCall.run(() -> network.sendLinkMessage(outgoing.to(), message));
        }
        output.events().forEach(event -> NonInlinedCall.run(() -> handle(current, event)));
        armTimer(current);
    }

    private void handle(Links<Frame> current, LinkEvent event) {
        switch (event) {
            case LinkEvent.Arrived(var peer, var channel) -> deliver(current, peer, channel);
            case LinkEvent.CreditBack(var peer, var name) -> resume(current, new LinkSendQueues.Channel(peer, name));
            case LinkEvent.Up(var peer, var connection) -> {
                connected.add(peer);
                silentAtNanos.remove(peer);
                sendQueues.to(peer).forEach(channel -> resume(current, channel));
            }
            case LinkEvent.PeerRestarted(var peer, var half, var peerIncarnation, var lostEpoch) -> {
                if (epochs.hasDeparted(node.nodeIds().indexOf(peer))) {
                    sendQueues.dropTo(peer);
                } else if (lostEpoch >= epochWith(peer, generation)) {
                    receiver.lost(
                            LinkEpochs.generationOf(lostEpoch),
                            peer + " restarted as incarnation " + peerIncarnation + ", and has lost its frames");
                }
            }
            case LinkEvent.ConnectionRefused(var peer, var reason) ->
                log.warn("{}: refused a connection from {}: {}", node.nodeId(), peer, reason);
            case LinkEvent.Disconnected lost -> {
                connected.remove(lost.peer());
                silentAtNanos.putIfAbsent(lost.peer(), node.nowNanos());
                log.debug("{}: {}", node.nodeId(), lost);
            }
            case LinkEvent.Down other -> log.info("{}: {}", node.nodeId(), other);
            case LinkEvent.ItemsRefused other -> log.debug("{}: {}", node.nodeId(), other);
        }
    }

    private void resume(Links<Frame> current, LinkSendQueues.Channel channel) {
        for (var next = sendQueues.poll(channel); next.isPresent(); next = sendQueues.poll(channel)) {
            var rest = offer(current, channel, next.get());
            sendQueues.putBack(channel, rest);
            if (!rest.isEmpty()) {
                return;
            }
        }
    }

    private void deliver(Links<Frame> current, String peer, String channel) {
        int from = node.nodeIds().indexOf(peer);
        for (var next = current.poll(peer, channel); next.isPresent(); next = current.poll(peer, channel)) {
            var arrival = next.get();
            reassembler.take(arrival, frameOf(arrival)).ifPresent(whole -> deliver(from, whole));
        }
    }

    private void deliver(int from, FrameReassembler.Whole whole) {
        var frame = whole.frame();
        if (frame instanceof Frame.Channel(var ofGeneration, var edge, Batch batch) && batch.size() > 0) {
            heldCredit.add(edge, from, batch.size(), ofGeneration, whole.arrivals());
        } else {
            whole.arrivals().forEach(this::release);
        }
        receiver.receive(from, frame);
    }

    private static Frame frameOf(Arrival<Frame> arrival) {
        return switch (arrival.body()) {
            case LinkFrame.Body.Data<Frame>(var frame) -> frame;
            case LinkFrame.Body.Control<Frame>(var frame) -> frame;
        };
    }

    /** Ensures that the timer fires no later than the links' next deadline. Firing early is harmless. */
    private void armTimer(Links<Frame> current) {
        long nanos = current.nextDeadlineNanos();
        if (nanos < timerNanos) {
            timerNanos = nanos;
            timer.reset(Duration.ofNanos(Math.max(0, nanos - node.nowNanos())));
        }
    }
}
