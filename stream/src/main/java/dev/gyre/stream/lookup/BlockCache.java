package dev.gyre.stream.lookup;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.rows.DatabaseImage;
import dev.gyre.stream.rows.ImageReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The blocks of the files of databases that queries have read most recently. Neighbouring key groups share blocks, and a
 * file never changes, so a block serves all snapshots that have its file.
 */
final class BlockCache {
    /** A request for this many bytes takes hardly longer than one for a single row. */
    private static final int BLOCK_BYTES = 32 << 10;

    private record Address(String object, long number) {}

    private final long maxBlocks;

    /** In the order of last use, including those that are being read. */
    private final LinkedHashMap<Address, Promise<byte[]>> blocks = new LinkedHashMap<>();

    BlockCache(long maxBytes) {
        this.maxBlocks = maxBytes / BLOCK_BYTES;
    }

    /** Returns a reader of the files of an image through this cache. */
    ImageReader.Store over(DatabaseImage image, ImageReader.Store store) {
        var sizes = new TreeMap<String, Long>();
        image.files().forEach(file -> sizes.put(file.object(), file.size()));
        return (object, offset, length) -> {
            long size = sizes.getOrDefault(object, 0L);
            boolean isCached =
                    length > 0 && offset >= 0 && offset + length <= size && length / BLOCK_BYTES < maxBlocks / 4;
            return isCached ? read(store, object, size, offset, length) : store.read(object, offset, length);
        };
    }

    private Promise<byte[]> read(ImageReader.Store store, String object, long size, long offset, int length) {
        long first = offset / BLOCK_BYTES;
        long last = (offset + length - 1) / BLOCK_BYTES;
        var needed = new ArrayList<Promise<byte[]>>();
        for (long number = first; number <= last; number++) {
            var address = new Address(object, number);
            var known = blocks.get(address);
            if (known == null || (known.isDone() && !(known.outcome() instanceof Outcome.Ok))) {
                fetch(store, object, number * BLOCK_BYTES, Math.min(size, (last + 1) * BLOCK_BYTES));
            }
            needed.add(Objects.requireNonNull(blocks.get(address)));
            blocks.putLast(address, needed.getLast());
        }
        while (blocks.size() > maxBlocks) {
            blocks.pollFirstEntry();
        }
        return Promises.all(needed).map(all -> {
            var bytes = ByteBuffer.allocate(length);
            int from = (int) (offset % BLOCK_BYTES);
            for (var block : all) {
                bytes.put(block, from, Math.min(block.length - from, bytes.remaining()));
                from = 0;
            }
            return bytes.array();
        });
    }

    private void fetch(ImageReader.Store store, String object, long start, long end) {
        var read = store.read(object, start, (int) (end - start));
        for (long at = start; at < end; at += BLOCK_BYTES) {
            int from = (int) (at - start);
            blocks.put(
                    new Address(object, at / BLOCK_BYTES),
                    read.map(bytes -> Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + BLOCK_BYTES))));
        }
    }

    void clear() {
        blocks.clear();
    }
}
