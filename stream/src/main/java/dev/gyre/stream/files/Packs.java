package dev.gyre.stream.files;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The reader of the <em>packs</em> of one staging writer, which knows their format.
 *
 * <p>A pack has the new bytes of all open files that are too small for a chunk of their own, so one request keeps them out
 * of all later snapshots. It is a sequence of segments: the name of the chunk that the bytes begin or continue, their
 * number, and the bytes. The writer has them in memory too, so only a recovery or a rescale reads packs.
 */
final class Packs {
    /** The first {@code bytes} of a chunk, which are in the packs with these numbers. */
    record Range(long first, long last, long bytes) {
        List<Object> stored() {
            return List.of(first, last, bytes);
        }

        /** Parses an element of {@link StagedFile#chunks}. */
        static Optional<Range> of(Object chunk) {
            return chunk instanceof List<?> fields
                            && fields.size() == 3
                            && fields.get(0) instanceof Long first
                            && fields.get(1) instanceof Long last
                            && fields.get(2) instanceof Long bytes
                    ? Optional.of(new Range(first, last, bytes))
                    : Optional.empty();
        }
    }

    private final String writer;

    /** By the name of their chunk, the ranges that the files refer to. */
    private final Map<String, Range> ranges = new TreeMap<>();

    private Map<String, ByteArrayOutputStream> read = new TreeMap<>();

    /** Creates a reader for all unpublished files of a writer. */
    Packs(String writer, List<StagedFile> files) {
        this.writer = writer;
        for (var file : files) {
            for (int index = 0; index < file.chunks().size(); index++) {
                var chunk = StagedFile.chunkName(file.id(), index);
                Range.of(file.chunks().get(index)).ifPresent(range -> ranges.put(chunk, range));
            }
        }
    }

    static String name(String writer, long number) {
        return writer + "pack-" + number + ".chunk";
    }

    /** Appends a segment to a pack. */
    static void append(ByteArrayOutputStream pack, String chunk, byte[] bytes, int from) {
        var out = new DataOutputStream(pack);
        try {
            out.writeUTF(chunk);
            out.writeInt(bytes.length - from);
            out.write(bytes, from, bytes.length - from);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the bytes of a chunk's range, or empty if a pack is missing or incomplete. The first call reads all packs. */
    Optional<byte[]> bytesOf(FileStore store, String chunk, Range range) {
        if (read.isEmpty()) {
            var segments = new TreeMap<String, ByteArrayOutputStream>();
            ranges.keySet().forEach(name -> segments.put(name, new ByteArrayOutputStream()));
            stored(store)
                    .forEach((number, pack) -> store.read(pack, 0, Math.toIntExact(pack.size()))
                            .ifPresent(bytes -> collect(number, bytes, segments)));
            read = segments;
        }
        return Optional.ofNullable(read.get(chunk))
                .filter(bytes -> bytes.size() == range.bytes)
                .map(ByteArrayOutputStream::toByteArray);
    }

    private void collect(long number, byte[] pack, Map<String, ByteArrayOutputStream> segments) {
        var in = new DataInputStream(new ByteArrayInputStream(pack));
        try {
            while (in.available() > 0) {
                var chunk = in.readUTF();
                var bytes = in.readNBytes(Math.max(0, in.readInt()));
                var range = ranges.get(chunk);
                var target = segments.get(chunk);
                if (range != null && target != null && number <= range.last) {
                    target.writeBytes(bytes);
                }
            }
        } catch (IOException cutShort) {
            // The files that need the rest lack bytes, which their publication reports.
        }
    }

    /** Returns the packs by their numbers, up to the last that a file refers to. */
    private Map<Long, FileStore.Entry> stored(FileStore store) {
        long last = ranges.values().stream().mapToLong(Range::last).max().orElse(-1);
        var start = writer + "pack-";
        var packs = new TreeMap<Long, FileStore.Entry>();
        for (var entry : last < 0 ? List.<FileStore.Entry>of() : store.list(start, false)) {
            var number = entry.name().substring(start.length()).replace(".chunk", "");
            if (number.matches("\\d{1,18}") && entry.size() > 0) {
                packs.put(Long.parseLong(number), entry);
            }
        }
        return packs.headMap(last, true);
    }

    /** Deletes the packs, once all the files have been published. */
    void delete(FileStore store) {
        stored(store).values().forEach(pack -> store.delete(pack.name()));
    }
}
