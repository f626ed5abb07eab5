package dev.gyre.stream.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;

/**
 * An object as a file: its content, then the checksum of each block of it, then a footer of 20 bytes: magic and version, size of the content,
 * checksum of all that follows the content.
 */
final class SnapshotFileFormat {
    /** "GyS", and the version. */
    private static final int MAGIC = 0x47795301;

    private static final int FOOTER = 20;

    private SnapshotFileFormat() {}

    /** What is not as it was written. */
    static final class DamagedException extends Exception {
        private static final long serialVersionUID = 1L;

        final long offset;

        DamagedException(long offset, String problem) {
            super(problem);
            this.offset = offset;
        }
    }

    /** What follows a content. */
    static ByteBuffer trailer(BlockChecksums sums) {
        var trailer = ByteBuffer.allocate(Math.addExact(sums.sums().length * Integer.BYTES, FOOTER));
        for (int sum : sums.sums()) {
            trailer.putInt(sum);
        }
        trailer.putInt(MAGIC).putLong(sums.size());
        trailer.putLong(crc(trailer.slice(0, trailer.position())));
        return trailer.flip();
    }

    private static long crc(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }

    /** The checksums of a file, and with them the size of its content. */
    static BlockChecksums sums(FileChannel channel) throws IOException, DamagedException {
        long size = channel.size();
        if (size < FOOTER) {
            throw new DamagedException(size, "cut off: a footer of " + FOOTER + " bytes is missing");
        }
        var footer = readAll(channel, size - FOOTER, FOOTER);
        int magic = footer.getInt();
        long content = footer.getLong();
        long crc = footer.getLong();
        if (magic != MAGIC) {
            throw new DamagedException(size - FOOTER, "no footer of this version: cut off, or no snapshot object");
        }
        if (content < 0 || content > size - FOOTER || content + BlockChecksums.blocks(content) * 4L + FOOTER != size) {
            throw new DamagedException(size - FOOTER, "a file of " + size + " bytes has no content of " + content);
        }
        var all = readAll(channel, content, (int) (size - content - Long.BYTES));
        if (crc(all.duplicate()) != crc) {
            throw new DamagedException(content, "the checksums of the blocks have another checksum");
        }
        var sums = new int[BlockChecksums.blocks(content)];
        for (int i = 0; i < sums.length; i++) {
            sums[i] = all.getInt();
        }
        return new BlockChecksums(content, sums);
    }

    /** Bytes of the content, which must be there: read with the blocks that they lie in, and checked. */
    static byte[] read(FileChannel channel, BlockChecksums sums, long offset, int length)
            throws IOException, DamagedException {
        long from = BlockChecksums.alignDown(offset);
        long to = Math.max(from, sums.alignUp(offset + length));
        var blocks = readAll(channel, from, Math.toIntExact(to - from));
        var damage = sums.damage(blocks, from);
        if (damage.isPresent()) {
            throw new DamagedException(damage.getAsLong(), "a block has another checksum");
        }
        var bytes = new byte[length];
        blocks.get((int) (offset - from), bytes);
        return bytes;
    }

    private static ByteBuffer readAll(FileChannel channel, long from, int length) throws IOException, DamagedException {
        var bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            long at = from + bytes.position();
            if (channel.read(bytes, at) < 0) {
                throw new DamagedException(at, "cut off: " + bytes.remaining() + " bytes are missing");
            }
        }
        return bytes.flip();
    }
}
