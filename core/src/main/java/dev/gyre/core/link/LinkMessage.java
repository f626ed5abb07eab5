package dev.gyre.core.link;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.gyre.core.Internal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A wrapper that lets a {@link LinkFrame} be a component of a node's message. Within a process the frame is passed by
 * reference. It is encoded only when a host serializes the message, as Base64 in text formats and as raw bytes in
 * binary ones, and is decoded when the receiver calls {@link #read}.
 *
 * @hidden
 */
@JsonSerialize(using = LinkMessage.Writer.class)
@JsonDeserialize(using = LinkMessage.Reader.class)
@Internal
public final class LinkMessage {
    private final @Nullable LinkFrame<?> frame;
    private final @Nullable FrameCodec<?> codec;
    /** The encoded frame as it was received: a byte array or a Base64 string. */
    private final @Nullable Object written;

    private LinkMessage(@Nullable LinkFrame<?> frame, @Nullable FrameCodec<?> codec, @Nullable Object written) {
        this.frame = frame;
        this.codec = codec;
        this.written = written;
    }

    static LinkMessage ofText(String text) {
        return new LinkMessage(null, null, text);
    }

    /** Wraps a frame, together with the codec to use if it has to be serialized. */
    public static <P> LinkMessage of(LinkFrame<P> frame, FrameCodec<P> codec) {
        return new LinkMessage(frame, codec, null);
    }

    String toText() {
        if (written instanceof String text) {
            return text;
        }
        var bytes = toBytes();
        int from = bytes.arrayOffset() + bytes.position();
        return Base64.getEncoder().encodeToString(Arrays.copyOfRange(bytes.array(), from, from + bytes.remaining()));
    }

    // of() pairs the frame with the codec of its payloads.
    @SuppressWarnings("unchecked")
    private ByteBuffer toBytes() {
        if (frame != null && codec != null) {
            return ((FrameCodec<Object>) codec).encode((LinkFrame<Object>) frame);
        }
        return written instanceof byte[] bytes
                ? ByteBuffer.wrap(bytes)
                : ByteBuffer.wrap(Base64.getDecoder().decode((String) Objects.requireNonNull(written)));
    }

    /**
     * Returns the frame, decoding it with {@code itsCodec} if it was serialized.
     *
     * @throws MalformedFrame if the received bytes are not a valid frame
     */
    // Both ends of a link use the same payload type.
    @SuppressWarnings("unchecked")
    public <P> LinkFrame<P> read(FrameCodec<P> itsCodec) throws MalformedFrame {
        if (frame != null) {
            return (LinkFrame<P>) frame;
        }
        try {
            return itsCodec.decode(toBytes());
        } catch (IllegalArgumentException e) {
            throw new MalformedFrame("a frame is not valid Base64", e);
        }
    }

    static final class Writer extends JsonSerializer<LinkMessage> {
        @Override
        public void serialize(LinkMessage message, JsonGenerator out, SerializerProvider provider) throws IOException {
            if (out.canWriteBinaryNatively()) {
                var bytes = message.toBytes();
                out.writeBinary(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
            } else {
                out.writeString(message.toText()); // the JDK's Base64 is several times faster than Jackson's
            }
        }
    }

    static final class Reader extends JsonDeserializer<LinkMessage> {
        @Override
        public LinkMessage deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return new LinkMessage(null, null, in.getEmbeddedObject() instanceof byte[] bytes ? bytes : in.getText());
        }
    }
}
