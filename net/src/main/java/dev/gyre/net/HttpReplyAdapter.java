package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;

/** The way back to whoever has made one request over HTTP. The first answer is the answer; it comes as a line, as to other clients. */
final class HttpReplyAdapter extends SendQueue {
    private static final String BODY = "\"body\":";
    private static final String ERROR = "{\"type\":\"error\",";
    private static final String CODE = "\"code\":";

    private final BiConsumer<Integer, String> reply;

    /** @param reply is told the status and the body, maybe more than once; on the node's thread */
    HttpReplyAdapter(BiConsumer<Integer, String> reply) {
        super(ClientReplyQueue.MAX_WAITING_BYTES);
        this.reply = reply;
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
        reply.accept(status(body), body);
    }

    private static int status(String body) {
        if (!body.startsWith(ERROR)) {
            return 200;
        }
        int from = body.indexOf(CODE) + CODE.length();
        int to = from;
        while (to < body.length() && Character.isDigit(body.charAt(to))) {
            to++;
        }
        return status(new ErrorCode(Integer.parseInt(body, from, to, 10)));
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
            case 13 -> 500;
            default -> code.value() < ErrorCode.FIRST_CUSTOM ? 500 : 422; // the service's own
        };
    }
}
