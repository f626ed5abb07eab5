package dev.gyre.core.link;

import dev.gyre.core.Internal;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A parser that splits the byte stream of one connection into frames and identifies the peer. A host with stream
 * connections uses it to produce the input of {@link Links}.
 *
 * <p>After a {@link MalformedFrame} the host must close the connection, and report {@link Input.Cut} if it had opened
 * that connection itself. This class is not thread-safe.
 *
 * @param <P> the payload type
 * @hidden
 * @deprecated Send each frame as a {@link LinkMessage}, which the host delimits.
 */
@Internal
@Deprecated(since = "0.3.0")
public final class FrameReader<P> {
    private final FrameCodec<P> codec;
    private final boolean isAccepted;
    private Optional<String> peer;
    private @Nullable Connection opened;
    private @Nullable MalformedFrame failure;
    /** The incomplete frame, from index 0 to the position. Its capacity never exceeds one frame. */
    private ByteBuffer part = ByteBuffer.allocate(FrameCodec.HEADER_BYTES);

    private FrameReader(FrameCodec<P> codec, boolean isAccepted, Optional<String> peer) {
        this.codec = codec;
        this.isAccepted = isAccepted;
        this.peer = peer;
    }

    /**
     * Creates a reader for a connection that a peer has opened. Its first frame must be {@code Hello}, which names the
     * peer.
     */
    public static <P> FrameReader<P> accepted(FrameCodec<P> codec) {
        return new FrameReader<>(codec, true, Optional.empty());
    }

    /**
     * Creates a reader for a connection that this node has opened to {@code peer}. Only frames from receiver to sender
     * are allowed on it.
     */
    public static <P> FrameReader<P> dialled(FrameCodec<P> codec, String peer) {
        return new FrameReader<>(codec, false, Optional.of(peer));
    }

    /** Returns the peer, or an empty result if an accepted connection has not delivered its {@code Hello} yet. */
    public Optional<String> peer() {
        return peer;
    }

    /**
     * Consumes all remaining {@code bytes} and passes each completed frame to {@code frames}.
     *
     * @throws MalformedFrame if a frame is invalid or out of place; the frames before it have been passed on, and every
     *     later call throws the same exception
     */
    public void read(ByteBuffer bytes, Consumer<LinkFrame<P>> frames) throws MalformedFrame {
        if (failure != null) {
            throw failure;
        }
        try {
            while (bytes.hasRemaining()) {
                fill(bytes);
                if (part.hasRemaining()) {
                    return;
                }
                if (part.capacity() == FrameCodec.HEADER_BYTES) {
                    part = ByteBuffer.allocate(codec.totalBytes(part.getInt(0))).put(part.flip());
                    continue;
                }
                var frame = codec.decode(part.flip());
                part = ByteBuffer.allocate(FrameCodec.HEADER_BYTES);
                check(frame);
                frames.accept(frame);
            }
        } catch (MalformedFrame e) {
            failure = e;
            throw e;
        }
    }

    private void fill(ByteBuffer bytes) {
        int count = Math.min(part.remaining(), bytes.remaining());
        part.put(bytes.slice(bytes.position(), count));
        bytes.position(bytes.position() + count);
    }

    /**
     * Checks that the stream has ended at a frame boundary.
     *
     * @throws MalformedFrame if the last frame is incomplete
     */
    public void end() throws MalformedFrame {
        if (part.position() > 0) {
            throw new MalformedFrame("the connection ended after " + part.position() + " bytes of a frame");
        }
    }

    private void check(LinkFrame<P> frame) throws MalformedFrame {
        if (frame.isToReceiver() != isAccepted) {
            throw new MalformedFrame(frame.getClass().getSimpleName() + " in the wrong direction");
        }
        if (!isAccepted) {
            return;
        }
        var first = opened;
        if (first == null) {
            if (!(frame instanceof LinkFrame.Hello<P> hello)) {
                throw new MalformedFrame("the first frame of a connection must be Hello, not "
                        + frame.getClass().getSimpleName());
            }
            opened = hello.connection();
            peer = Optional.of(hello.from());
        } else if (frame instanceof LinkFrame.Hello) {
            throw new MalformedFrame("a second Hello");
        } else if (frame.connection().senderIncarnation() != first.senderIncarnation()
                || frame.connection().generation() != first.generation()) {
            throw new MalformedFrame("a frame of " + frame.connection() + " on " + first);
        }
    }
}
