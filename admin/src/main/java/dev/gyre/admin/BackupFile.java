package dev.gyre.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import dev.gyre.core.codec.RawSurrogates;
import dev.gyre.core.disk.DiskError;
import dev.gyre.core.disk.DurableFiles;
import dev.gyre.core.disk.FreeSpace;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes backup files, which end with the SHA-256 digest of their content.
 *
 * <p>The backup of a {@code ReplicatedNode} is the state's JSON object with one more field at its end, {@code
 * "@sha256"}, which is the digest of the object without that field. A file without the field is accepted if it is one
 * complete JSON object. The backup of a {@code Replica} is binary. It begins with {@code gyre-}, and is followed by the lines {@code @group:} with the name of its group, and {@code @sha256:} with the digest.
 */
public final class BackupFile {
    private static final Pattern JSON_TRAILER = Pattern.compile(",\"@sha256\":\"(?<sum>[^\"]*)\"}\\s*\\z");
    private static final Pattern BINARY_TRAILER =
            Pattern.compile("\n@group:(?<group>[\\w-]*)\n@sha256:(?<sum>\\p{XDigit}{64})\\s*\\z");
    private static final String BINARY_PREFIX = "gyre-";

    /** A trailer has up to 146 bytes; an editor or a transfer may have added line ends. */
    private static final int TRAILER_SEARCH_BYTES = 192;

    private static final int BUFFER_BYTES = 1 << 20;

    /** The largest array that a JVM allocates. */
    private static final long MAX_BYTES = Integer.MAX_VALUE - 8;

    /** Produces the content of a backup. */
    @FunctionalInterface
    interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    /** The verified content of an open file, without its trailer. */
    static final class Content implements Closeable {
        private final FileChannel channel;
        private final long size;

        /** Whether the trailer has replaced the last byte, which is the brace that closes a JSON object. */
        private final boolean lacksBrace;

        private final String group;

        private final String sha256;

        private Content(FileChannel channel, long size, boolean lacksBrace, String group) throws IOException {
            this.group = group;
            this.channel = channel;
            this.size = size;
            this.lacksBrace = lacksBrace;
            var digest = newDigest();
            for (long offset = 0; offset < size; offset += BUFFER_BYTES) {
                digest.update(read(offset, BUFFER_BYTES));
            }
            sha256 = HexFormat.of().formatHex(digest.digest());
        }

        long size() {
            return size;
        }

        /** Returns the name of the further group of which it is a backup, or the empty string. */
        String group() {
            return group;
        }

        String sha256() {
            return sha256;
        }

        byte[] read(long offset, int maxBytes) throws IOException {
            var bytes = bytesOf(channel, offset, (int) Math.min(maxBytes, size - offset));
            if (lacksBrace && offset + bytes.length == size) {
                bytes[bytes.length - 1] = '}';
            }
            return bytes;
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    private BackupFile() {}

    /**
     * Writes a backup that only its owner can read. An existing file is replaced atomically, and the new one is
     * durable when this method returns.
     *
     * @param state the content as a node sends it
     * @throws IOException if the file cannot be written. An existing file is then unchanged, or completely replaced
     */
    public static void write(Path file, byte[] state) throws IOException {
        write(file, "", out -> out.write(state));
    }

    static void write(Path file, String group, Source source) throws IOException {
        var folder = folderOf(file);
        deleteAbandoned(folder, file);
        var unfinished = Files.createTempFile(folder, file.getFileName() + ".", ".part");
        try {
            try (var channel = FileChannel.open(unfinished, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                var digest = newDigest();
                lock(channel);
                var out = Channels.newOutputStream(channel);
                source.writeTo(new DigestOutputStream(out, digest));
                var sha256 = HexFormat.of().formatHex(digest.digest());
                if (isBinary(channel)) {
                    out.write(("\n@group:" + group + "\n@sha256:" + sha256 + "\n").getBytes(UTF_8));
                } else {
                    channel.position(channel.size() - 1);
                    out.write((",\"@sha256\":\"" + sha256 + "\"}\n").getBytes(UTF_8));
                }
                channel.force(true);
            }
            DurableFiles.replace(unfinished, file);
        } catch (IOException e) {
            throw DiskError.of(e) == DiskError.FULL ? new IOException(noRoom(file, e.getMessage()), e) : e;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /** Deletes what killed backups to the same file have left. */
    private static void deleteAbandoned(Path folder, Path file) throws IOException {
        var name = Pattern.compile(Pattern.quote(file.getFileName() + ".") + "[0-9]+\\.part");
        try (var parts = Files.newDirectoryStream(
                folder, other -> name.matcher(other.getFileName().toString()).matches())) {
            for (var part : parts) {
                if (isAbandoned(part)) {
                    Files.deleteIfExists(part);
                }
            }
        }
    }

    /** A backup locks its file while it runs. A file that cannot be examined may be in use. */
    private static boolean isAbandoned(Path part) {
        try (var channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
            return channel.tryLock() != null;
        } catch (IOException | OverlappingFileLockException inUse) {
            return false;
        }
    }

    private static void lock(FileChannel channel) {
        try {
            var unused = channel.tryLock(); // closing the channel releases it
        } catch (IOException | OverlappingFileLockException unsupported) {
            // Without locks, no other backup can lock the file either, and so none deletes it.
        }
    }

    /** Throws unless the disk of a file has room for a backup of the given size. */
    static void requireRoom(Path file, long bytes) throws IOException {
        long freeBytes = FreeSpace.freeBytes(folderOf(file));
        if (freeBytes < bytes) {
            throw new IOException(noRoom(file, "it has " + bytes + " bytes, and only " + freeBytes + " are free"));
        }
    }

    private static String noRoom(Path file, @Nullable String detail) {
        return "the backup does not fit on the disk of " + file + ": " + detail
                + ". Free some space, or name a file on another disk";
    }

    /** Returns the folder in which a backup is to be written, after checking that this can work. */
    static Path folderOf(Path file) throws IOException {
        var folder = file.toAbsolutePath().getParent();
        if (folder == null || Files.isDirectory(file)) {
            throw new IOException(file + " is a folder: name a file");
        }
        if (!Files.isDirectory(folder)) {
            throw new NoSuchFileException(folder.toString());
        }
        return folder;
    }

    /**
     * Returns the content of a backup file, without its digest.
     *
     * @throws IOException if the file cannot be read, is truncated or damaged, is not a backup, or exceeds 2 GiB
     */
    public static byte[] read(Path file) throws IOException {
        if (Files.size(file) > MAX_BYTES) {
            throw new IOException(file + " is larger than 2 GiB, so it does not fit into an array");
        }
        try (var content = open(file)) {
            return content.read(0, (int) content.size());
        }
    }

    /** Opens a backup file and verifies it. */
    static Content open(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(
                    file
                            + " is not a backup: it is a folder. Name a file in it, or restore a backup of all groups with --all-groups");
        }
        var channel = FileChannel.open(file);
        try {
            return verified(file, channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static Content verified(Path file, FileChannel channel) throws IOException {
        boolean isBinary = isBinary(channel);
        long from = Math.max(0, channel.size() - TRAILER_SEARCH_BYTES);
        var end = new String(bytesOf(channel, from, (int) (channel.size() - from)), ISO_8859_1);
        var trailer = (isBinary ? BINARY_TRAILER : JSON_TRAILER).matcher(end);
        if (!trailer.find()) {
            if (isBinary) {
                throw new IOException(file + " is truncated: it does not end with its checksum");
            }
            requireOneObject(file);
            return new Content(channel, channel.size(), false, "");
        }
        var content = new Content(
                channel,
                from + trailer.start() + (isBinary ? 0 : 1),
                !isBinary,
                isBinary ? trailer.group("group") : "");
        if (!content.sha256().equals(trailer.group("sum"))) {
            throw new IOException(file + " is damaged: its content does not match its checksum."
                    + (isBinary
                            ? " It is a binary file, which an editor or a transfer as text may have changed"
                            : " If you have edited it on purpose, remove the field \"@sha256\" at its end"));
        }
        return content;
    }

    private static boolean isBinary(FileChannel channel) throws IOException {
        int length = (int) Math.min(BINARY_PREFIX.length(), channel.size());
        return new String(bytesOf(channel, 0, length), ISO_8859_1).equals(BINARY_PREFIX);
    }

    private static byte[] bytesOf(FileChannel channel, long offset, int length) throws IOException {
        var buffer = ByteBuffer.allocate(length);
        while (buffer.hasRemaining()) {
            if (channel.read(buffer, offset + buffer.position()) < 0) {
                throw new EOFException("the backup file has become shorter while it was read");
            }
        }
        return buffer.array();
    }

    private static void requireOneObject(Path file) throws IOException {
        // A state may hold keys and numbers of any length.
        var unlimited = StreamReadConstraints.builder()
                .maxNameLength(Integer.MAX_VALUE)
                .maxStringLength(Integer.MAX_VALUE)
                .maxNumberLength(Integer.MAX_VALUE)
                .maxNestingDepth(Integer.MAX_VALUE)
                .build();
        var json = JsonFactory.builder()
                .streamReadConstraints(unlimited)
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .build();
        // Unlike the parser of bytes, the parser of characters accepts an unpaired surrogate in a key.
        try (var parser =
                json.createParser(new RawSurrogates(new InputStreamReader(Files.newInputStream(file), UTF_8)))) {
            if (parser.nextToken() != JsonToken.START_OBJECT
                    || parser.skipChildren().nextToken() != null) {
                throw new IOException(
                        file + " is not a backup: it has neither the header of a Replica's nor one JSON object");
            }
        } catch (JsonProcessingException e) {
            throw new IOException(file + " is truncated, or is not a backup: it is not complete JSON", e);
        }
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
