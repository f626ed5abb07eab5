package dev.gyre.net.gateway;

import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.LineDecoder;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.core.codec.PayloadTypes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.ByteProcessor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses the requests of clients. A client may send a complete Maelstrom message, omit {@code src} and {@code dest}, or
 * send only the body. Unless it is plainly a body, the parser supplies what is missing by putting a prefix before the client's bytes. Not
 * thread-safe.
 */
final class RequestParser {
    private static final ByteProcessor BLANK = b -> b == ' ' || b == '\t' || b == '\r' || b == '\n';

    /** The column in an error message. It is removed, because it counts the prefix that the client has not sent. */
    private final LineDecoder withPayload = new LineDecoder();

    /**
     * Reads only the header, so that the payload of an untrusted client is not deserialized before it is authorized.
     */
    private final LineDecoder headerOnly = new LineDecoder();

    private final String node;
    private final byte[] messagePrefix;
    private final byte[] bodyPrefix;
    private final byte[] requestPrefix;

    RequestParser(String node, Function<String, @Nullable PayloadTypes<?>> protocols) {
        this.node = node;
        var names = "{\"src\":\"" + ClientId.DEFAULT_NAME + "\",\"dest\":\"" + node + "\",";
        messagePrefix = names.getBytes(StandardCharsets.US_ASCII);
        bodyPrefix = (names + "\"body\":").getBytes(StandardCharsets.US_ASCII);
        requestPrefix = (names + "\"body\":{\"msg_id\":1,").getBytes(StandardCharsets.US_ASCII);
        withPayload.useRoutes(protocols);
    }

    /** Returns whether a line consists of white space only. */
    static boolean isBlank(ByteBuf line) {
        return line.forEachByte(BLANK) < 0;
    }

    /**
     * Parses a line that is not blank.
     *
     * @throws MalformedLine if it is neither a message nor the body of one
     */
    LineMessage read(ByteBuf line, long lineNumber, boolean isTrusted) throws MalformedLine {
        int first = line.forEachByte(BLANK);
        if (line.getByte(first) != '{') {
            throw new MalformedLine("a message must be a JSON object");
        }
        requireMember(line, first);
        var decoder = isTrusted ? withPayload : headerOnly;
        var bare = decoder.decodeBare(ByteBufUtil.getBytes(line), lineNumber, ClientId.DEFAULT_NAME, node);
        if (bare != null) {
            return bare;
        }
        try {
            // If a field occurs twice, the later one wins, so the client's own values override the prefix.
            return decode(decoder, messagePrefix, line, first + 1, "", lineNumber);
        } catch (MalformedLine notAMessage) {
            try {
                // A body may have a field of its own that is called "body".
                return decode(decoder, bodyPrefix, line, first, "}", lineNumber);
            } catch (MalformedLine notABody) {
                throw notAMessage.withoutColumn();
            }
        }
    }

    /**
     * Parses the body of a request that came over HTTP, and gives it the {@code msg_id} 1 unless it has one.
     *
     * @throws MalformedLine if it is not the body of a request
     */
    LineMessage readBody(ByteBuf body, boolean isTrusted) throws MalformedLine {
        int first = body.forEachByte(BLANK);
        if (first < 0 || body.getByte(first) != '{') {
            throw new MalformedLine(
                    "the body of a request must be a JSON object, such as {\"type\":\"read\",\"key\":1}");
        }
        requireMember(body, first);
        try {
            var message = decode(isTrusted ? withPayload : headerOnly, requestPrefix, body, first + 1, "}", 1);
            if (message.inReplyTo().isPresent()) {
                throw new MalformedLine("a request must not have an \"in_reply_to\"");
            }
            return message;
        } catch (MalformedLine e) {
            throw e.withoutColumn();
        }
    }

    /**
     * Returns the token of an {@code authenticate} request, which {@link #read} has accepted.
     *
     * @throws MalformedLine if it has none
     */
    static String token(ByteBuf line) throws MalformedLine {
        try {
            var message = Json.MAPPER.readTree(ByteBufUtil.getBytes(line));
            var token = (message.has("body") ? message.path("body") : message).path("token");
            if (token.isTextual()) {
                return token.textValue();
            }
        } catch (IOException e) {
            // reported below, without quoting the line
        }
        throw new MalformedLine("an \"authenticate\" message must have a string \"token\"");
    }

    /** Rejects an empty object, which the prefix would turn into a confusing error about a misplaced comma. */
    private static void requireMember(ByteBuf text, int brace) throws MalformedLine {
        int next = text.forEachByte(brace + 1, text.writerIndex() - brace - 1, BLANK);
        if (next >= 0 && text.getByte(next) == '}') {
            throw new MalformedLine("a message must have a \"type\", such as {\"type\":\"read\",\"key\":1}");
        }
    }

    private static LineMessage decode(
            LineDecoder decoder, byte[] prefix, ByteBuf line, int from, String suffix, long lineNumber)
            throws MalformedLine {
        int length = line.writerIndex() - from;
        var text = new byte[prefix.length + length + suffix.length()];
        System.arraycopy(prefix, 0, text, 0, prefix.length);
        line.getBytes(from, text, prefix.length, length);
        for (int i = 0; i < suffix.length(); i++) {
            text[prefix.length + length + i] = (byte) suffix.charAt(i);
        }
        return decoder.decode(text, 0, text.length, lineNumber);
    }
}
