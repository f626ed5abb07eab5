package dev.gyre.net;

import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.LineDecoder;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.MalformedLine;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.ByteProcessor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Reads what clients send: whole messages, as Maelstrom's, and less. What a client leaves out is filled in: {@code src} and {@code dest}, and all that is
 * around the body. For one thread.
 */
final class ClientRequestParser {
    private static final ByteProcessor BLANK = b -> b == ' ' || b == '\t' || b == '\r' || b == '\n';

    /** Where an error is in the line as it was filled in, which is not what the client has written. */
    private static final Pattern COLUMN = Pattern.compile(" \\(at column \\d+\\)$");

    private final LineDecoder binding = new LineDecoder();

    /** Reads only the header, so that no payload of a stranger is deserialized before the node has authorized it. */
    private final LineDecoder headerOnly = new LineDecoder();

    private final byte[] start;
    private final byte[] startOfBody;
    private final byte[] startOfRequest;

    ClientRequestParser(String node, InboundSink intake) {
        var names = "{\"src\":\"" + QualifiedClientId.DEFAULT + "\",\"dest\":\"" + node + "\",";
        start = names.getBytes(StandardCharsets.US_ASCII);
        startOfBody = (names + "\"body\":").getBytes(StandardCharsets.US_ASCII);
        startOfRequest = (names + "\"body\":{\"msg_id\":1,").getBytes(StandardCharsets.US_ASCII);
        binding.useRoutes(intake::protocolOf);
    }

    /** Whether there is anything in a line. */
    static boolean isBlank(ByteBuf line) {
        return line.forEachByte(BLANK) < 0;
    }

    /**
     * Reads a line that is not blank.
     *
     * @throws MalformedLine when it is neither a message nor the body of one
     */
    LineMessage read(ByteBuf line, long number, boolean isTrusted) throws MalformedLine {
        int first = line.forEachByte(BLANK);
        if (line.getByte(first) != '{') {
            throw new MalformedLine("a message is a JSON object");
        }
        requireMember(line, first);
        var decoder = isTrusted ? binding : headerOnly;
        try {
            // Of two members with the same name the later one counts: what the client says itself.
            return decode(decoder, start, line, first + 1, "", number);
        } catch (MalformedLine noMessage) {
            try {
                return decode(decoder, startOfBody, line, first, "}", number);
            } catch (MalformedLine noBody) {
                throw withoutColumn(noMessage);
            }
        }
    }

    /**
     * Reads the body of a message to which there is one answer.
     *
     * @throws MalformedLine when it is none
     */
    LineMessage readBody(ByteBuf body, boolean isTrusted) throws MalformedLine {
        int first = body.forEachByte(BLANK);
        if (first < 0 || body.getByte(first) != '{') {
            throw new MalformedLine("the body of a message is a JSON object, such as {\"type\":\"read\",\"key\":1}");
        }
        requireMember(body, first);
        try {
            var message = decode(isTrusted ? binding : headerOnly, startOfRequest, body, first + 1, "}", 1);
            if (message.inReplyTo().isPresent()) {
                throw new MalformedLine("a request has no \"in_reply_to\"");
            }
            return message;
        } catch (MalformedLine e) {
            throw withoutColumn(e);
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

    /** Members are filled in before the client's own, so an empty object would be reported as a misplaced comma. */
    private static void requireMember(ByteBuf text, int brace) throws MalformedLine {
        int next = text.forEachByte(brace + 1, text.writerIndex() - brace - 1, BLANK);
        if (next >= 0 && text.getByte(next) == '}') {
            throw new MalformedLine("a message must have a \"type\", such as {\"type\":\"read\",\"key\":1}");
        }
    }

    private static MalformedLine withoutColumn(MalformedLine e) {
        return new MalformedLine(COLUMN.matcher(String.valueOf(e.getMessage())).replaceFirst(""));
    }

    private static LineMessage decode(
            LineDecoder decoder, byte[] before, ByteBuf line, int from, String after, long number)
            throws MalformedLine {
        int length = line.writerIndex() - from;
        var text = new byte[before.length + length + after.length()];
        System.arraycopy(before, 0, text, 0, before.length);
        line.getBytes(from, text, before.length, length);
        for (int i = 0; i < after.length(); i++) {
            text[before.length + length + i] = (byte) after.charAt(i);
        }
        return decoder.decode(text, 0, text.length, number);
    }
}
