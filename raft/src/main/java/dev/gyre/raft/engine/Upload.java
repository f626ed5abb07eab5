package dev.gyre.raft.engine;

import dev.gyre.core.disk.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A backup that is being uploaded through the log. It is replicated state itself, so a snapshot that is taken during an
 * upload begins with it: a magic line, the id (8 bytes), the size and the number of received bytes (4 each, or 8 each
 * after the second magic line), the digest (64), and the received bytes. The state follows. All other snapshots hold the
 * state alone.
 */
final class Upload {
    static final String FILE_PREFIX = "upload-";

    private static final byte[] MAGIC = "gyre-upload-1\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LARGE_MAGIC = "gyre-upload-2\n".getBytes(StandardCharsets.US_ASCII);
    private static final int DIGEST_CHARS = 64;
    private static final int COPY_BYTES = 1 << 16;

    private final long id;
    private final long size;
    private final String sha256;
    private final Spool spool;
    private volatile long received;

    /** The result of {@link #verify}, which saves reading the backup again when it is restored, unless the heap is needed. */
    private volatile SoftReference<State.Replacement> verified = new SoftReference<>(null);

    private Upload(long id, long size, String sha256, Spool spool) {
        this.id = id;
        this.size = size;
        this.sha256 = sha256;
        this.spool = spool;
    }

    static Upload begin(long id, long size, String sha256, Optional<Path> folder, Optional<Path> scratch)
            throws IOException {
        return new Upload(id, size, sha256, spool(folder, scratch, FILE_PREFIX + id));
    }

    /**
     * @param folder the folder of a state on disk
     * @param scratch the folder for temporary files
     */
    private static Spool spool(Optional<Path> folder, Optional<Path> scratch, String name) throws IOException {
        return folder.isPresent() ? Spool.create(folder, name) : Spool.temporary(scratch);
    }

    /** Frees a temporary file, because this upload has ended. A named file is deleted after the next commit. */
    void discard() throws IOException {
        if (spool instanceof UnnamedSpool) {
            spool.delete();
        }
    }

    long id() {
        return id;
    }

    long size() {
        return size;
    }

    long received() {
        return received;
    }

    boolean isOf(long otherSize, String digest) {
        return otherSize == size && digest.equals(sha256);
    }

    /** Appends a part if it is the next one and fits, and otherwise ignores it. */
    void append(long offset, byte[] part) throws IOException {
        if (offset == received && part.length <= size - offset) {
            try (var out = spool.append()) {
                out.write(part);
            }
            received = offset + part.length;
        }
    }

    /**
     * Checks the digest of a complete upload, and has the state read it. Any thread may call this.
     *
     * @throws IllegalArgumentException if the bytes are damaged, or are not a backup of that state
     */
    State.Replacement verify(State state) throws Exception {
        var result = verified.get();
        if (result == null) {
            var digest = MessageDigest.getInstance("SHA-256");
            try (var in = spool.read(0)) {
                in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            }
            if (!HexFormat.of().formatHex(digest.digest()).equals(sha256)) {
                throw new IllegalArgumentException("the uploaded bytes do not have the announced SHA-256 digest");
            }
            result = state.readBackup(() -> spool.read(0));
            verified = new SoftReference<>(result);
        }
        return result;
    }

    /** Returns the result of {@link #verify} for its installation, after which it must not be used again. */
    State.Replacement take(State state) throws Exception {
        var result = verify(state);
        verified = new SoftReference<>(null);
        return result;
    }

    // ---- storage

    private void writeHeader(long length, OutputStream stream) throws IOException {
        var out = new DataOutputStream(stream);
        boolean isLarge = size > Integer.MAX_VALUE;
        out.write(isLarge ? LARGE_MAGIC : MAGIC);
        out.writeLong(id);
        for (long number : new long[] {size, length}) {
            if (isLarge) {
                out.writeLong(number);
            } else {
                out.writeInt((int) number);
            }
        }
        out.write(sha256.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the upload as it is now, for the beginning of a snapshot. */
    State.Image image() throws IOException {
        long length = received;
        var content = spool.read(0);
        return new State.Image() {
            @Override
            public void write(OutputStream out) throws IOException {
                writeHeader(length, out);
                copy(content, length, out);
            }

            @Override
            public void close() throws IOException {
                content.close();
            }
        };
    }

    /** Makes the upload durable, and returns what a state on disk has to store of it. A file is only referred to. */
    byte[] attachment() throws IOException {
        var out = new ByteArrayOutputStream();
        if (spool instanceof Spool.InFile file) {
            file.keep(received);
            writeHeader(received, out);
        } else {
            try (var image = image()) {
                image.write(out);
            }
        }
        return out.toByteArray();
    }

    /** Returns the upload of an {@link #attachment}. */
    static Optional<Upload> attached(byte[] attachment, Optional<Path> folder) throws IOException {
        return read(new ByteArrayInputStream(attachment), folder, Optional.empty(), folder.isPresent());
    }

    /** Reads the upload at the start of a snapshot, if there is one. The stream must support marks. */
    static Optional<Upload> in(InputStream snapshot, Optional<Path> folder, Optional<Path> scratch) throws IOException {
        return read(snapshot, folder, scratch, false);
    }

    private static Optional<Upload> read(
            InputStream stream, Optional<Path> folder, Optional<Path> scratch, boolean isInFile) throws IOException {
        stream.mark(MAGIC.length);
        var magic = stream.readNBytes(MAGIC.length);
        boolean isLarge = Arrays.equals(magic, LARGE_MAGIC);
        if (!isLarge && !Arrays.equals(magic, MAGIC)) {
            stream.reset();
            return Optional.empty();
        }
        var in = new DataInputStream(stream);
        long id = in.readLong();
        long size = isLarge ? in.readLong() : in.readInt();
        long received = isLarge ? in.readLong() : in.readInt();
        var digest = new String(in.readNBytes(DIGEST_CHARS), StandardCharsets.US_ASCII);
        Spool spool;
        if (isInFile) {
            var file = new Spool.InFile(folder.orElseThrow().resolve(FILE_PREFIX + id));
            file.keep(received);
            spool = file;
        } else {
            // The last commit may refer to a file of this upload, so its name is taken over only when this one is
            // whole.
            spool = spool(folder, scratch, FILE_PREFIX + "incoming");
            try (var out = spool.append()) {
                copy(in, received, out);
            }
            if (spool instanceof Spool.InFile incoming) {
                incoming.keep(received);
                var file = incoming.file().resolveSibling(FILE_PREFIX + id);
                DurableFiles.replace(incoming.file(), file);
                spool = new Spool.InFile(file);
            }
        }
        var upload = new Upload(id, size, digest, spool);
        upload.received = received;
        return Optional.of(upload);
    }

    private static void copy(InputStream in, long length, OutputStream out) throws IOException {
        var buffer = new byte[COPY_BYTES];
        for (long left = length; left > 0; left -= buffer.length) {
            int count = (int) Math.min(left, buffer.length);
            new DataInputStream(in).readFully(buffer, 0, count);
            out.write(buffer, 0, count);
        }
    }
}
