package dev.gyre.net;

import dev.gyre.core.codec.LineDecoder;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.MalformedLine;
import io.netty.buffer.ByteBuf;
import io.netty.util.ByteProcessor;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Reads what clients send: whole messages, as Maelstrom's, and less. What a client leaves out is filled in: {@code src} and {@code dest}, and all that is
 * around the body. For one thread.
 */
final class ClientRequestParser {
    private static final ByteProcessor BLANK = b -> b == ' ' || b == '\t' || b == '\r';

    /** Where an error is in the line as it was filled in, which is not what the client has written. */
    private static final Pattern COLUMN = Pattern.compile(" \\(at column \\d+\\)$");

    private final LineDecoder decoder = new LineDecoder();
    private final byte[] start;
    private final byte[] startOfBody;
    private final byte[] startOfRequest;

    ClientRequestParser(String node, InboundSink intake) {
        var names = "{\"src\":\"" + QualifiedClientId.DEFAULT + "\",\"dest\":\"" + node + "\",";
        start = names.getBytes(StandardCharsets.US_ASCII);
        startOfBody = (names + "\"body\":").getBytes(StandardCharsets.US_ASCII);
        startOfRequest = (names + "\"body\":{\"msg_id\":1,").getBytes(StandardCharsets.US_ASCII);
        decoder.useRoutes(intake::protocolOf);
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
    LineMessage read(ByteBuf line, long number) throws MalformedLine {
        int first = line.forEachByte(BLANK);
        if (line.getByte(first) != '{') {
            throw new MalformedLine("a message is a JSON object");
        }
        try {
            // Of two members with the same name the later one counts: what the client says itself.
            return decode(start, line, first + 1, "", number);
        } catch (MalformedLine noMessage) {
            try {
                return decode(startOfBody, line, first, "}", number);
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
    LineMessage readBody(ByteBuf body, long number) throws MalformedLine {
        int first = body.forEachByte(b -> BLANK.process(b) || b == '\n');
        if (first < 0 || body.getByte(first) != '{') {
            throw new MalformedLine("the body of a message is a JSON object, such as {\"type\":\"read\",\"key\":1}");
        }
        try {
            return decode(startOfRequest, body, first + 1, "}", number);
        } catch (MalformedLine e) {
            throw withoutColumn(e);
        }
    }

    private static MalformedLine withoutColumn(MalformedLine e) {
        return new MalformedLine(COLUMN.matcher(String.valueOf(e.getMessage())).replaceFirst(""));
    }

    private LineMessage decode(byte[] before, ByteBuf line, int from, String after, long number) throws MalformedLine {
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
