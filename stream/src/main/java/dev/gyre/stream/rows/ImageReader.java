package dev.gyre.stream.rows;

import static dev.gyre.stream.async.Promises.all;
import static dev.gyre.stream.rows.RowsReference.RANGE_BYTES;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.rows.DatabaseImage.StoredFile;
import dev.gyre.stream.rows.TableFormat.Extent;
import dev.gyre.stream.rows.TableFormat.IndexEntry;
import dev.gyre.stream.rows.TableFormat.Version;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * A reader of selected rows from the files of a {@link DatabaseImage}. It keeps the top level of each file's index, and
 * fetches only the blocks and large values that it needs. All methods must be called on one thread.
 *
 * <p>Deletions of whole ranges are ignored: a range is deleted only when no outline refers to it, and is never used again.
 */
public final class ImageReader implements RowCursor.Source {
    /** The size of a block of rows before its compression. */
    private static final int BLOCK_BYTES = 4 << 10;

    /** The least size of the blocks that are listed at a time. Each listing reads the indexes, and a block of each file. */
    private static final int MIN_LISTED_BYTES = 256 << 10;

    /** A key above those of all rows, since the numbers of ranges are positive. */
    private static final byte[] END = {-1};

    /** The most bytes between two pieces of a file that are fetched together. */
    private static final int MAX_GAP_BYTES = 64 << 10;

    /** The size from which a read is not extended by further pieces. */
    private static final int MAX_READ_BYTES = 2 << 20;

    private final DatabaseImage image;
    private final Store store;
    private final ErrorCode damaged;
    private final TreeMap<String, Promise<List<IndexEntry>>> indexes = new TreeMap<>();
    private final TreeMap<Long, StoredFile> blobFiles = new TreeMap<>();

    /** The store that has the files. */
    @FunctionalInterface
    public interface Store {
        Promise<byte[]> read(String object, long offset, int length);
    }

    /** A range of a file, and what is done with its bytes. */
    private record Piece(Extent extent, Decoder decoder) {}

    @FunctionalInterface
    private interface Decoder {
        void decode(byte[] bytes, int from, int length);
    }

    /** Creates a reader whose promises fail with the store's error, or with {@code damaged} if a file is corrupt. */
    public ImageReader(DatabaseImage image, Store store, ErrorCode damaged) {
        this.image = image;
        this.store = store;
        this.damaged = damaged;
        for (var file : image.files()) {
            if (file.name().endsWith(DatabaseImage.BLOB_SUFFIX)) {
                blobFiles.put(Long.parseLong(file.name().replace(DatabaseImage.BLOB_SUFFIX, "")), file);
            }
        }
    }

    /** Returns a promise of a section in which each reference is replaced by the rows that it stands for. */
    public Promise<byte[]> expand(byte[] section, Outlines.Outline outline) {
        var group = new OutlinedGroup(section, outline, image.outlines());
        return all(group.cursors(this).stream().map(RowCursor::rest).toList())
                .map(ranges -> group.fill(ranges.stream().flatMap(List::stream).toList()));
    }

    @Override
    public RowCursor open(long range, OptionalLong expected) {
        return open(KeySpans.whole(range), expected, Filter.NONE);
    }

    /** Begins a pass over some rows, which fails at its end unless the spans have the {@code expected} number. */
    public Pass open(KeySpans spans, OptionalLong expected, Filter filter) {
        return new Pass(spans, expected, filter);
    }

    /** A choice among rows by their keys, before their large values are fetched. */
    @FunctionalInterface
    public interface Filter {
        Filter NONE = Promises::ok;

        /** Returns the wanted keys, in the same order. */
        Promise<List<byte[]>> select(List<byte[]> keys);
    }

    /** The latest version of a row or, if it is {@code isFormer}, of its entry in the undo range. */
    private record Found(Version version, boolean isFormer) {
        boolean isAbsent() {
            return version.kind() == TableFormat.Kind.DELETION
                    || (isFormer && version.kind() == TableFormat.Kind.VALUE && version.value()[0] == 0);
        }

        StoredRow withValue(byte[] value) {
            var key = version.key();
            return isFormer
                    ? new StoredRow(
                            Arrays.copyOfRange(key, RANGE_BYTES, key.length),
                            Arrays.copyOfRange(value, 1, value.length))
                    : new StoredRow(key, value);
        }

        long bytes() {
            return (long) version.key().length
                    + (version.kind() == TableFormat.Kind.BLOB
                            ? TableFormat.blobAddress(version).record().length()
                            : version.value().length);
        }
    }

    /** A pass that lists the next keys in all files, and then fetches their values a portion at a time. */
    public final class Pass implements RowCursor {
        private final KeySpans spans;
        private final OptionalLong expected;
        private final Filter filter;
        private final ArrayDeque<Found> listed = new ArrayDeque<>();

        /** The lowest key that has not been listed. */
        private byte[] position = {};

        private long count;

        Pass(KeySpans spans, OptionalLong expected, Filter filter) {
            this.spans = spans;
            this.expected = expected;
            this.filter = filter;
        }

        @Override
        public boolean hasMore() {
            return !listed.isEmpty() || spans.overlaps(position, END);
        }

        /** Returns the size of the rows that {@link #next} would fetch. If that is 0, the pass has advanced without finding any. */
        public Promise<Long> sizeOfNext(long maxBytes) {
            return (listed.isEmpty() ? list(Math.max(maxBytes, MIN_LISTED_BYTES)) : Promises.ok(true)).map(any -> {
                long bytes = 0;
                for (var rows = listed.iterator(); bytes < maxBytes && rows.hasNext(); ) {
                    bytes += rows.next().bytes();
                }
                return bytes;
            });
        }

        @Override
        public Promise<List<StoredRow>> next(long maxBytes) {
            return sizeOfNext(maxBytes).andThen(size -> {
                var taken = new ArrayList<Found>();
                for (long bytes = 0; bytes < size; bytes += taken.getLast().bytes()) {
                    taken.add(listed.remove());
                }
                return valuesOf(taken);
            });
        }

        private Promise<Boolean> list(long maxBytes) {
            var listing = new Listing(spans, position, maxBytes);
            return listing.read().andThen(rows -> {
                position = KeySpans.successor(listing.last);
                count += rows.size();
                if (!hasMore() && expected.orElse(count) != count) {
                    return failed(
                            "the files of a key group have " + count + " keys instead of " + expected.getAsLong());
                }
                return filter.select(List.copyOf(rows.keySet()))
                        .map(keys -> listed.addAll(keys.stream().map(rows::get).toList()));
            });
        }
    }

    /** The rows of a file, or those in its undo range, under the keys of the rows that they stand for. */
    private record Run(StoredFile file, long undoRange) {
        /** Returns the key that a stored one stands for. Those outside an undo range become the lowest or the highest. */
        byte[] keyOf(byte[] stored) {
            if (undoRange == 0) {
                return stored;
            }
            long range = ByteBuffer.wrap(stored).getLong();
            return range < undoRange
                    ? new byte[0]
                    : range > undoRange ? END : Arrays.copyOfRange(stored, RANGE_BYTES, stored.length);
        }
    }

    /** A block of an index or of rows, with inclusive bounds of its keys. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Block(Run run, byte[] first, byte[] last, Extent extent) {}

    /**
     * A descent through the indexes of all files at once. At each level it keeps the blocks with the lowest keys that fit its budget,
     * and lowers its last key to the one up to which these are complete.
     */
    private final class Listing {
        /** A block of an index describes at least this many times its size in rows, unless keys are very long. */
        private static final int ROWS_PER_INDEX = 16;

        private final KeySpans spans;
        private final byte[] first;
        private final long maxBytes;
        private byte[] last = END;

        Listing(KeySpans spans, byte[] first, long maxBytes) {
            this.spans = spans;
            this.first = first;
            this.maxBytes = maxBytes;
        }

        /** Returns the rows that existed at the barrier, by key. */
        Promise<NavigableMap<byte[], Found>> read() {
            var partitions = new ArrayList<Block>();
            var tops = new ArrayList<Promise<Boolean>>();
            for (var file : image.files()) {
                if (file.name().endsWith(DatabaseImage.TABLE_SUFFIX)) {
                    LongStream.of(0, image.undoRange())
                            .distinct()
                            .forEach(undo -> tops.add(index(file)
                                    .map(top -> partitions.addAll(wanted(new Run(file, undo), first, top)))));
                }
            }
            var blocks = new ArrayList<Block>();
            var indexed = all(tops)
                    .andThen(read -> fetchLowest(
                            partitions,
                            maxBytes / ROWS_PER_INDEX,
                            block -> (bytes, from, length) -> blocks.addAll(
                                    wanted(block.run, block.first, TableFormat.indexEntries(bytes, from, length)))));
            return indexed.andThen(read -> rowsIn(blocks));
        }

        private List<Block> wanted(Run run, byte[] lowest, List<IndexEntry> entries) {
            var blocks = new ArrayList<Block>();
            var from = lowest;
            for (var entry : entries) {
                var to = run.keyOf(entry.lastKey());
                if (spans.overlaps(from, to)) {
                    blocks.add(new Block(run, from, to, entry.block()));
                }
                from = Arrays.compareUnsigned(from, to) <= 0 ? KeySpans.successor(to) : from;
            }
            return blocks;
        }

        private Promise<List<Boolean>> fetchLowest(List<Block> blocks, long budget, Function<Block, Decoder> decoders) {
            blocks.sort(Comparator.comparing(Block::last, Arrays::compareUnsigned));
            var pieces = new TreeMap<StoredFile, List<Piece>>(Comparator.comparing(StoredFile::name));
            long bytes = 0;
            for (var block : blocks) {
                if (spans.overlaps(block.first, last)) {
                    pieces.computeIfAbsent(block.run.file, file -> new ArrayList<>())
                            .add(new Piece(block.extent, decoders.apply(block)));
                    bytes += Math.max(BLOCK_BYTES, block.extent.length());
                    last = bytes >= budget && Arrays.compareUnsigned(block.last, last) < 0 ? block.last : last;
                }
            }
            return all(pieces.entrySet().stream()
                    .map(file -> fetch(file.getKey(), file.getValue()))
                    .toList());
        }

        private Promise<NavigableMap<byte[], Found>> rowsIn(List<Block> blocks) {
            NavigableMap<byte[], Found> rows = new TreeMap<>(Arrays::compareUnsigned);
            var precedence = BinaryOperator.maxBy(
                    Comparator.comparing(Found::isFormer).thenComparingLong(row -> row.version.sequence()));
            Function<Block, Decoder> decoders =
                    block -> (bytes, from, length) -> TableFormat.forEachVersion(bytes, from, length, version -> {
                        var key = block.run.keyOf(version.key());
                        if (spans.overlaps(key, key)) {
                            rows.merge(key, new Found(version, block.run.undoRange != 0), precedence);
                        }
                    });
            return fetchLowest(blocks, maxBytes, decoders).map(read -> {
                rows.values().removeIf(Found::isAbsent);
                return rows.subMap(first, true, last, true);
            });
        }
    }

    private Promise<List<StoredRow>> valuesOf(List<Found> rows) {
        return resolve(rows.stream().map(Found::version).toList())
                .map(values -> rows.stream()
                        .map(row -> row.withValue(Objects.requireNonNull(values.get(row.version.key()))))
                        .toList());
    }

    /** Returns the top level of a table's index. A failed read of it is repeated by the next call. */
    private Promise<List<IndexEntry>> index(StoredFile file) {
        var known = indexes.get(file.name());
        if (known == null || (known.isDone() && !(known.outcome() instanceof Outcome.Ok))) {
            var top = new ArrayList<Extent>();
            var footer = new Extent(Math.max(0, file.size() - TableFormat.FOOTER_BYTES), TableFormat.FOOTER_BYTES);
            var piece = new Piece(footer, (bytes, from, length) -> top.add(TableFormat.indexOf(bytes)));
            known = fetch(file, List.of(piece)).andThen(read -> readIndex(file, top));
            indexes.put(file.name(), known);
        }
        return known;
    }

    private Promise<List<IndexEntry>> readIndex(StoredFile file, List<Extent> blocks) {
        var entries = new TreeMap<Long, List<IndexEntry>>();
        var pieces = blocks.stream()
                .map(block -> new Piece(
                        block,
                        (bytes, from, length) ->
                                entries.put(block.offset(), TableFormat.indexEntries(bytes, from, length))))
                .toList();
        return fetch(file, pieces)
                .map(read -> entries.values().stream().flatMap(List::stream).toList());
    }

    /** Returns the values by their stored keys, after fetching the large ones. */
    private Promise<SortedMap<byte[], byte[]>> resolve(Collection<Version> versions) {
        SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        var pieces = new TreeMap<Long, List<Piece>>();
        for (var version : versions) {
            if (version.kind() == TableFormat.Kind.VALUE) {
                rows.put(version.key(), version.value());
            } else if (version.kind() == TableFormat.Kind.BLOB) {
                var address = TableFormat.blobAddress(version);
                if (!blobFiles.containsKey(address.file())) {
                    return failed("a row refers to the file " + address.file() + ", which the snapshot does not list");
                }
                Decoder value = (bytes, from, length) ->
                        rows.put(version.key(), TableFormat.blobValue(version.key(), bytes, from, length));
                pieces.computeIfAbsent(address.file(), first -> new ArrayList<>())
                        .add(new Piece(address.record(), value));
            }
        }
        var reads = new ArrayList<Promise<Boolean>>();
        pieces.forEach((file, own) -> reads.add(fetch(Objects.requireNonNull(blobFiles.get(file)), own)));
        return all(reads).map(read -> rows);
    }

    /** Reads and decodes pieces of a file, with one request for those that are close to each other. */
    private Promise<Boolean> fetch(StoredFile file, List<Piece> pieces) {
        var sorted = pieces.stream()
                .sorted(Comparator.comparingLong(piece -> piece.extent.offset()))
                .toList();
        var reads = new ArrayList<Promise<Boolean>>();
        for (int from = 0, to = 1; from < sorted.size(); to++) {
            long start = sorted.get(from).extent.offset();
            long end = sorted.get(to - 1).extent.end();
            if (to == sorted.size()
                    || sorted.get(to).extent.offset() - end > MAX_GAP_BYTES
                    || end - start > MAX_READ_BYTES) {
                var near = sorted.subList(from, to);
                reads.add(store.read(file.object(), start, (int) (end - start))
                        .andThen(bytes -> decode(file, near, bytes)));
                from = to;
            }
        }
        return all(reads).map(done -> true);
    }

    private Promise<Boolean> decode(StoredFile file, List<Piece> pieces, byte[] bytes) {
        long start = pieces.getFirst().extent.offset();
        for (var piece : pieces) {
            try {
                piece.decoder.decode(bytes, (int) (piece.extent.offset() - start), piece.extent.length());
            } catch (RuntimeException e) {
                return failed(file.object() + " is damaged at offset " + piece.extent.offset() + ": "
                        + (e instanceof IllegalArgumentException ? e.getMessage() : e));
            }
        }
        return Promises.ok(true);
    }

    private <T> Promise<T> failed(String problem) {
        return Promise.of(new Outcome.Failed<>(new RpcError(damaged, problem)));
    }
}
