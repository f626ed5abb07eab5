package dev.gyre.net.http;

import dev.gyre.core.ErrorCode;
import dev.gyre.net.gateway.ClientProtocol;
import dev.gyre.net.gateway.ClientQueue;
import dev.gyre.net.gateway.ReplyBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The queue of a client that has made one request over HTTP. The first message that the service sends to this client
 * becomes the response: its body is cut out of the JSON line, and its error code, if any, determines the status.
 */
final class HttpReplyQueue extends ClientQueue {
    private static final String BODY = "\"body\":";
    private static final Pattern ERROR = Pattern.compile("\\{\"type\":\"error\",.*?\"code\":(\\d+)", Pattern.DOTALL);

    private final Consumer<HttpReply> consumer;

    /**
     * Creates a queue that passes the response to {@code consumer} on the node's thread. If the service sends further
     * messages, the consumer may be called again.
     */
    HttpReplyQueue(ReplyBudget budget, Consumer<HttpReply> consumer) {
        super(budget);
        this.consumer = consumer;
    }

    @Override
    protected long maxMessageBytes() {
        return ClientProtocol.MAX_QUEUED_BYTES - 1;
    }

    @Override
    protected void send(ByteBuf batch, int messages) {
        int size = batch.readableBytes();
        var lines = new String(ByteBufUtil.getBytes(batch), StandardCharsets.UTF_8);
        batch.release();
        releaseBytes(size);
        // The line is {"src":"n0","dest":"c","body":{...}}, and neither name contains anything that needs an escape.
        var line = lines.substring(0, lines.indexOf('\n'));
        var body = line.substring(line.indexOf(BODY) + BODY.length(), line.length() - 1);
        var error = ERROR.matcher(body);
        int status = error.lookingAt() ? status(new ErrorCode(Integer.parseInt(error.group(1)))) : 200;
        consumer.accept(HttpReply.json(status, body));
    }

    /** Returns the HTTP status for an error code. */
    static int status(ErrorCode code) {
        return switch (code.value()) {
            case 0 -> 504; // the outcome is unknown
            case 1, 11, 14 -> 503; // not executed; the client may retry
            case 10, 12 -> 400;
            case 20 -> 404;
            case 21, 30 -> 409;
            case 22 -> 412;
            case 401, 403 -> code.value();
            case 13 -> 500;
            default -> code.value() < ErrorCode.FIRST_CUSTOM ? 500 : 422; // 422 for the service's own codes
        };
    }
}
