package dev.gyre.stream.transport;

import dev.gyre.core.link.Arrival;
import dev.gyre.core.link.LinkFrame;
import dev.gyre.core.link.PayloadCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The reassembly of frames that {@link FrameSplitter} has fragmented.
 *
 * <p>The pieces of a frame are consecutive in their channel, so each channel has at most one partial frame. If anything
 * else arrives, it belongs to a later generation or incarnation, and the partial frame is dropped.
 *
 * <p>Pieces of records hold their link credit until the records are processed, except as needed to leave room for the
 * next piece. A frame may therefore exceed the window, and a slow consumer makes this node hold at most the window plus
 * one frame per channel. Other pieces return their credit on arrival. Not thread-safe.
 */
final class FrameReassembler {
    private final PayloadCodec<Frame> codec;
    private final LinkFrame.Sizes sizes;
    private final Consumer<Arrival<Frame>> release;
    private final TreeMap<LinkSendQueues.Channel, Partial> partials = new TreeMap<>();

    /**
     * A complete frame.
     *
     * @param arrivals the link items that still hold credit for it
     */
    record Whole(Frame frame, List<Arrival<Frame>> arrivals) {}

    /** A frame of which some pieces have arrived. */
    private static final class Partial {
        final long generation;
        final List<ByteBuffer> bytes = new ArrayList<>();
        final ArrayDeque<Arrival<Frame>> holding = new ArrayDeque<>();
        int size;
        int heldBytes;

        Partial(long generation) {
            this.generation = generation;
        }
    }

    /** Creates a reassembler that returns the link credit of an item by calling {@code release}. */
    FrameReassembler(PayloadCodec<Frame> codec, LinkFrame.Sizes sizes, Consumer<Arrival<Frame>> release) {
        this.codec = codec;
        this.sizes = sizes;
        this.release = release;
    }

    /**
     * Accepts a link item, and returns the frame that it completes, if any. The frame is {@link Frame.Unreadable} if it
     * cannot be decoded or a piece is missing.
     */
    Optional<Whole> take(Arrival<Frame> arrival, Frame frame) {
        long generation = LinkEpochs.generationOf(arrival.stamp().epoch());
        if (!(frame instanceof Frame.Piece piece)) {
            if (!partials.isEmpty()) {
                drop(channelOf(arrival));
            }
            return Optional.of(whole(generation, frame, hold(arrival)));
        }
        var channel = channelOf(arrival);
        if (piece.from() == 0) {
            drop(channel);
        }
        var partial = partials.computeIfAbsent(channel, unknown -> new Partial(generation));
        if (partial.size != piece.from()) {
            drop(channel);
            var reason = "a frame of " + piece.size() + " bytes has a gap: expected offset " + partial.size
                    + ", but got " + piece.from();
            return Optional.of(whole(generation, new Frame.Unreadable(generation, reason), hold(arrival)));
        }
        partial.bytes.add(piece.bytes());
        partial.size += piece.bytes().remaining();
        partial.holding.addAll(hold(arrival));
        partial.heldBytes += arrival.isData() ? arrival.bytes() : 0;
        if (partial.size < piece.size()) {
            makeRoom(partial);
            return Optional.empty();
        }
        partials.remove(channel);
        return Optional.of(whole(generation, codec.decode(join(partial)), List.copyOf(partial.holding)));
    }

    private static Whole whole(long generation, Frame frame, List<Arrival<Frame>> arrivals) {
        var known = frame instanceof Frame.Unreadable(var unknown, var reason)
                ? new Frame.Unreadable(generation, reason)
                : frame;
        return new Whole(known, arrivals);
    }

    private static LinkSendQueues.Channel channelOf(Arrival<Frame> arrival) {
        return new LinkSendQueues.Channel(arrival.peer(), arrival.channel());
    }

    private List<Arrival<Frame>> hold(Arrival<Frame> arrival) {
        if (arrival.isData()) {
            return List.of(arrival);
        }
        release.accept(arrival);
        return List.of();
    }

    /** Returns just enough credit for the next piece, which has to arrive before any of the frame can be processed. */
    private void makeRoom(Partial partial) {
        while (!partial.holding.isEmpty() && partial.heldBytes > sizes.dataWindowBytes() - sizes.maxItemBytes()) {
            var oldest = partial.holding.remove();
            partial.heldBytes -= oldest.bytes();
            release.accept(oldest);
        }
    }

    private static ByteBuffer join(Partial partial) {
        var all = ByteBuffer.allocate(partial.size);
        partial.bytes.forEach(part -> all.put(part.duplicate()));
        return all.flip();
    }

    private void drop(LinkSendQueues.Channel channel) {
        var dropped = partials.remove(channel);
        if (dropped != null) {
            dropped.holding.forEach(release);
        }
    }

    /** Drops partial frames of earlier generations, whose remaining pieces will not be sent. */
    void dropBefore(long generation) {
        partials.entrySet().stream()
                .filter(entry -> entry.getValue().generation < generation)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::drop);
    }

    /** Drops everything without returning credit, because a new incarnation has new links. */
    void clear() {
        partials.clear();
    }
}
