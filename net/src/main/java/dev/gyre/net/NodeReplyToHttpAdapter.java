package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The way back to whoever has made one request over HTTP. The first answer is the answer; it comes as a line, as to other clients. */
final class NodeReplyToHttpAdapter extends ClientQueue {
    private static final String BODY = "\"body\":";
    private static final Pattern ERROR = Pattern.compile("\\{\"type\":\"error\",.*?\"code\":(\\d+)", Pattern.DOTALL);

    private final Consumer<HttpReply> reply;

    /** @param reply is told the answer, maybe more than once; on the node's thread */
    NodeReplyToHttpAdapter(Consumer<HttpReply> reply) {
        this.reply = reply;
    }

    @Override
    long maxMessageBytes() {
        return MAX_WAITING_BYTES - 1;
    }

    @Override
    void send(ByteBuf full, int count) {
        int size = full.readableBytes();
        var lines = new String(ByteBufUtil.getBytes(full), StandardCharsets.UTF_8);
        full.release();
        gone(size);
        // {"src":"n0","dest":"c","body":{…}} and the end of the line: names of nodes and clients need no escapes.
        var line = lines.substring(0, lines.indexOf('\n'));
        var body = line.substring(line.indexOf(BODY) + BODY.length(), line.length() - 1);
        var error = ERROR.matcher(body);
        int status = error.lookingAt() ? status(new ErrorCode(Integer.parseInt(error.group(1)))) : 200;
        reply.accept(HttpReply.json(status, body));
    }

    /** What an error is in HTTP. */
    static int status(ErrorCode code) {
        return switch (code.value()) {
            case 0 -> 504; // nobody knows whether it has happened
            case 1, 11, 14 -> 503; // it has not, and may be asked again
            case 10, 12 -> 400;
            case 20 -> 404;
            case 21, 30 -> 409;
            case 22 -> 412;
            case 401, 403 -> code.value();
            case 13 -> 500;
            default -> code.value() < ErrorCode.FIRST_CUSTOM ? 500 : 422; // the service's own
        };
    }
}
