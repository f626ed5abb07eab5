package dev.gyre.s3;

import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.util.List;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.utils.Md5Utils;

/** The body of a write, which can be sent again in a retry. */
final class Payload {
    private final byte[] bytes;

    Payload(List<ByteBuffer> content) {
        var all = ByteBuffer.allocate(
                content.stream().mapToInt(ByteBuffer::remaining).sum());
        content.forEach(slice -> all.put(slice.duplicate()));
        this.bytes = all.array();
    }

    /** Returns the value of {@code Content-MD5}, with which the server refuses bytes that were changed on the way. */
    String md5() {
        return Md5Utils.md5AsBase64(bytes);
    }

    RequestBody body() {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(bytes), bytes.length, "application/octet-stream");
    }
}
