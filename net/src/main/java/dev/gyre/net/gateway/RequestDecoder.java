package dev.gyre.net.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits a client's input into lines, which it passes on as buffers. The last line needs no line break. A line that is
 * too long is skipped without being kept, and passed on as {@link TooLong}. Once they are
 * {@linkplain #acceptFrames accepted}, {@link ClientFrame}s may come between the lines.
 */
final class RequestDecoder extends ByteToMessageDecoder {
    /** How long the end of a skipped line is waited for; its {@code msg_id} may be there. */
    private static final long SKIP_SECONDS = 5;

    /**
     * A line that was skipped.
     *
     * @param isComplete whether it has ended, so that the next line can be read
     */
    record TooLong(OptionalLong msgId, boolean isComplete) {}

    /** A frame that cannot be read. Nothing after it can be trusted to begin at a frame or a line. */
    record BadFrame(long id, String reason) {}

    private record Skipping(MsgIdScanner scanner, Future<?> deadline) {}

    private final IntUnaryOperator maxLineBytes;
    private final LongConsumer onBuffered;
    private boolean acceptsFrames;
    private int searchedBytes;
    private @Nullable Skipping skipping;

    /**
     * Creates a decoder that asks {@code maxLineBytes} for the limit of a line, given the length that it has so far. After each read, it passes the size of the
     * incomplete request to {@code onBuffered}.
     */
    RequestDecoder(IntUnaryOperator maxLineBytes, LongConsumer onBuffered) {
        this.maxLineBytes = maxLineBytes;
        this.onBuffered = onBuffered;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
        super.channelRead(context, bytes);
        onBuffered.accept(actualReadableBytes());
    }

    void acceptFrames() {
        acceptsFrames = true;
    }

    /** Decodes at most one request, which is handled before the next call, and may change the limit. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (isAtFrame(in)) {
            decodeFrame(in, out);
        } else {
            decodeLine(context, in, out);
        }
    }

    private boolean isAtFrame(ByteBuf in) {
        return skipping == null && ClientFrame.isNext(in);
    }

    private void decodeFrame(ByteBuf in, List<Object> out) {
        if (in.readableBytes() < ClientFrame.HEADER_BYTES) {
            return;
        }
        long id = ClientFrame.nextId(in);
        if (!acceptsFrames) {
            refuse(
                    in,
                    out,
                    id,
                    "the input begins with a zero byte, as a frame does, but frames are accepted only after a gyre_ping");
            return;
        }
        int length = ClientFrame.nextBodyBytes(in);
        if (length > maxLineBytes.applyAsInt(length)) {
            out.add(new TooLong(OptionalLong.of(id), false));
            in.skipBytes(in.readableBytes());
            return;
        }
        try {
            var frame = ClientFrame.read(in);
            if (frame != null) {
                out.add(frame);
            }
        } catch (CorruptedFrameException e) {
            refuse(in, out, id, String.valueOf(e.getMessage()));
        }
    }

    private static void refuse(ByteBuf in, List<Object> out, long id, String reason) {
        out.add(new BadFrame(id, reason));
        in.skipBytes(in.readableBytes());
    }

    private void decodeLine(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int end = in.indexOf(in.readerIndex() + searchedBytes, in.writerIndex(), (byte) '\n');
        int length = end < 0 ? in.readableBytes() : end - in.readerIndex();
        if (skipping == null && length > maxLineBytes.applyAsInt(length)) {
            var scanner = new MsgIdScanner();
            Runnable giveUp = () -> context.fireChannelRead(new TooLong(scanner.msgId(), false));
            skipping = new Skipping(scanner, context.executor().schedule(giveUp, SKIP_SECONDS, TimeUnit.SECONDS));
        }
        searchedBytes = 0;
        if (skipping != null) {
            in.readSlice(length).forEachByte(skipping.scanner());
        } else if (end < 0) {
            searchedBytes = length;
        } else {
            out.add(in.readRetainedSlice(length));
        }
        if (end >= 0) {
            in.skipBytes(1);
            endSkipping(out);
        }
    }

    @Override
    protected void decodeLast(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        endSkipping(out);
        if (in.isReadable() && !isAtFrame(in)) {
            searchedBytes = 0;
            out.add(in.readRetainedSlice(in.readableBytes()));
        }
    }

    private void endSkipping(List<Object> out) {
        if (skipping != null) {
            skipping.deadline().cancel(false);
            out.add(new TooLong(skipping.scanner().msgId(), true));
            skipping = null;
        }
    }

    /** In TLS 1.3, {@code close_notify} closes one direction only (RFC 8446, section 6.1), like a TCP half-close. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        boolean isCloseNotify = event instanceof SslCloseCompletionEvent close && close.isSuccess();
        super.userEventTriggered(context, isCloseNotify ? ChannelInputShutdownEvent.INSTANCE : event);
    }
}
