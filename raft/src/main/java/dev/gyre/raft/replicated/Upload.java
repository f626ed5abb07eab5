package dev.gyre.raft.replicated;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A state that is being uploaded through the log. It is replicated state itself, so a snapshot that is taken during an
 * upload begins with it: a magic line, the id (8 bytes), the size and the number of received bytes (4 each), the digest
 * (64), and the received bytes. The service's state follows. All other snapshots hold the service's state alone.
 */
final class Upload {
    private static final byte[] MAGIC = "gyre-upload-1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int DIGEST_CHARS = 64;
    private static final int HEADER_BYTES = MAGIC.length + Long.BYTES + 2 * Integer.BYTES + DIGEST_CHARS;

    private final long id;
    private final String sha256;
    private final byte[] bytes;
    private int received;

    Upload(long id, int size, String sha256) {
        this.id = id;
        this.sha256 = sha256;
        this.bytes = new byte[size];
    }

    long id() {
        return id;
    }

    int size() {
        return bytes.length;
    }

    int received() {
        return received;
    }

    boolean isComplete() {
        return received == bytes.length;
    }

    boolean isOf(int size, String digest) {
        return size == bytes.length && digest.equals(sha256);
    }

    /** Appends a part if it is the next one and fits, and otherwise ignores it. */
    void append(int offset, byte[] part) {
        if (offset == received && part.length <= bytes.length - received) {
            System.arraycopy(part, 0, bytes, received, part.length);
            received += part.length;
        }
    }

    /**
     * Returns the uploaded state. A complete upload no longer changes, so any thread may call this.
     *
     * @throws IllegalArgumentException if the bytes do not have the announced digest
     */
    byte[] content() {
        try {
            var digest = MessageDigest.getInstance("SHA-256").digest(bytes);
            if (!HexFormat.of().formatHex(digest).equals(sha256)) {
                throw new IllegalArgumentException("the uploaded bytes do not have the announced SHA-256 digest");
            }
            return bytes;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns a snapshot that consists of this upload and the service's state. */
    byte[] prependTo(byte[] state) {
        return ByteBuffer.allocate(Math.addExact(HEADER_BYTES + received, state.length))
                .put(MAGIC)
                .putLong(id)
                .putInt(bytes.length)
                .putInt(received)
                .put(sha256.getBytes(StandardCharsets.US_ASCII))
                .put(bytes, 0, received)
                .put(state)
                .array();
    }

    /** Returns the upload at the start of a snapshot, if there is one. */
    static Optional<Upload> in(byte[] snapshot) {
        if (snapshot.length < HEADER_BYTES || !Arrays.equals(snapshot, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            return Optional.empty();
        }
        var in = ByteBuffer.wrap(snapshot).position(MAGIC.length);
        long id = in.getLong();
        int size = in.getInt();
        int received = in.getInt();
        var digest = new byte[DIGEST_CHARS];
        in.get(digest);
        var upload = new Upload(id, size, new String(digest, StandardCharsets.US_ASCII));
        in.get(upload.bytes, 0, received);
        upload.received = received;
        return Optional.of(upload);
    }

    /** Returns the service's state in the snapshot from which this upload was just read. */
    byte[] stateIn(byte[] snapshot) {
        return Arrays.copyOfRange(snapshot, HEADER_BYTES + received, snapshot.length);
    }
}
