package dev.gyre.stream.lookup;

import dev.gyre.core.Promise;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.lookup.RowDecoder.Page;
import dev.gyre.stream.query.KeyRange;
import dev.gyre.stream.rows.ImageReader;
import dev.gyre.stream.rows.KeySpans;
import dev.gyre.stream.rows.OutlinedGroup;
import dev.gyre.stream.rows.RowsReference;
import dev.gyre.stream.rows.StoredRow;
import dev.gyre.stream.state.SortKeys;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A query for one key of a group on disk. It reads the key's row, and descends the index of a large map to the pages in its range.
 * Each batch of rows is decoded as a group of its own, and adds its share to the answer.
 */
final class KeyLookup {
    private final StateReader reader;
    private final StateReader.Address address;
    private final long watermark;
    private final OperatorIndex.StoredGroup stored;
    private final OutlinedGroup outline;
    private final GroupAccess access;
    private final RowDecoder decoder;

    /** For each large map, the pages that have yet to be read, in order. */
    private final ArrayDeque<ArrayDeque<Page>> maps = new ArrayDeque<>();

    private final RangeResult entries;
    private final List<Object> elements = new ArrayList<>();
    private Optional<Object> value = Optional.empty();
    private boolean isOrdered;
    private int pagesPerBatch = 1;
    private long keptBytes;

    KeyLookup(
            StateReader reader,
            StateReader.Address address,
            long watermark,
            OperatorIndex.StoredGroup stored,
            OutlinedGroup outline,
            GroupAccess access) {
        this.reader = reader;
        this.address = address;
        this.watermark = watermark;
        this.stored = stored;
        this.outline = outline;
        this.access = access;
        this.decoder = new RowDecoder(outline, reader.types());
        this.entries = address.entry()
                .map(entry -> entry instanceof KeyRange range ? new RangeResult(range, reader.types()) : only(entry))
                .orElseGet(() -> new RangeResult(KeyRange.all(), Integer.MAX_VALUE, reader.types()));
    }

    private RangeResult only(Object key) {
        return new RangeResult(KeyRange.all().from(key).to(key), reader.types());
    }

    /** Returns a promise of the state, in the form of {@link StateReader#read}. */
    Promise<Optional<Object>> run() {
        var begun = access.run(() -> decoder.spansOf(List.of(address.key()))).andThen(this::readRow);

        return begun.andThen(any -> Promises.repeat(() -> !maps.isEmpty(), this::readPages))
                .andThen(done -> access.run(this::answer));
    }

    private Optional<Object> answer() {
        return !elements.isEmpty() ? Optional.of(Collections.unmodifiableList(elements)) : value.or(entries::entries);
    }

    private Promise<Boolean> readRow(Optional<KeySpans> exact) {
        var cursor = stored.part()
                .rows()
                .open(
                        exact.orElseGet(() -> KeySpans.whole(decoder.reference().range())),
                        OptionalLong.empty(),
                        exact.isPresent()
                                ? ImageReader.Filter.NONE
                                : keys -> access.run(() -> decoder.select(keys, only(address.key()))));
        return access.forEach(stored, cursor, this::begin);
    }

    private void begin(List<StoredRow> row) {
        if (address.state().kind() != StateSpec.Kind.VALUE) {
            isOrdered = decoder.hasSameOrder();
            decoder.rootsIn(row.getFirst()).forEach((state, root) -> {
                if (address.isOfWindows() || state.equals(address.state().name())) {
                    maps.add(new ArrayDeque<>(fromLowerKey(root)));
                }
            });
        }
        collect(row);
        dropUnwanted();
    }

    /**
     * Drops the pages of one level that lie below the range. A page of an index may have lost its first entries, whose keys then
     * belong to the last entry of the page before, so each level keeps one page more than the next.
     */
    private List<Page> fromLowerKey(List<Page> pages) {
        long notAbove = entries.lowerKey()
                .filter(any -> isOrdered)
                .map(lower -> pages.stream()
                        .filter(page -> SortKeys.compare(page.bound(), lower, reader.types()) <= 0)
                        .count())
                .orElse(0L);
        return pages.subList((int) Math.max(0, notAbove - 1 - pages.getFirst().height()), pages.size());
    }

    /** Drops the pages above the range, which shrinks once the answer is full. */
    private void dropUnwanted() {
        entries.upperKey()
                .filter(any -> isOrdered)
                .ifPresent(upper -> maps.forEach(
                        pages -> pages.removeIf(page -> SortKeys.compare(page.bound(), upper, reader.types()) > 0)));
        maps.removeIf(ArrayDeque::isEmpty);
    }

    private Promise<Boolean> readPages() {
        var unread = maps.element();
        int height = unread.element().height();
        var numbers = new ArrayList<Long>();
        var spans = new KeySpans(decoder.reference().pageRange());
        while (!unread.isEmpty()
                && unread.element().height() == height
                && numbers.size() < (height == 0 ? pagesPerBatch : height + 1)) {
            numbers.add(unread.remove().number());
            spans.add(ByteBuffer.allocate(Long.BYTES).putLong(numbers.getLast()).array());
        }
        var cursor = stored.part().rows().open(spans, OptionalLong.of(numbers.size()), ImageReader.Filter.NONE);
        var rows = new ArrayList<StoredRow>();
        return access.forEach(stored, cursor, portion -> {
            rows.addAll(portion);
            if (rows.size() < numbers.size()) {
                return; // pages arrive by their numbers, and not in the order of their keys
            }
            if (height == 0) {
                collect(rows);
                pagesPerBatch *=
                        2 * StoredRow.bytesOf(rows) < GroupAccess.PORTION_BYTES && rows.size() == pagesPerBatch ? 2 : 1;
            } else {
                var children = rows.stream()
                        .sorted(Comparator.comparingInt(row ->
                                numbers.indexOf(ByteBuffer.wrap(row.key()).getLong(RowsReference.RANGE_BYTES))))
                        .flatMap(row -> decoder.pagesIn(row, height - 1).stream())
                        .toList();
                fromLowerKey(children).reversed().forEach(unread::addFirst);
            }
            dropUnwanted();
        });
    }

    private void collect(List<StoredRow> rows) {
        var share = reader.read(reader.decode(List.of(outline.fill(rows))), address, watermark);
        if (share.isEmpty()) {
            return;
        }
        int before = entries.size() + elements.size();
        switch (address.kind()) {
            case MAP -> ((Map<?, ?>) share.get()).forEach(entries::offer);
            case LIST -> elements.addAll((List<?>) share.get());
            default -> value = share;
        }
        keptBytes += entries.size() + elements.size() > before ? StoredRow.bytesOf(rows) : 0;
        if (GroupCache.heapBytes(keptBytes) > access.maxHeapBytes()) {
            throw Errors.tooLarge(
                    "the first " + (entries.size() + elements.size()) + " entries of the answer",
                    GroupCache.heapBytes(keptBytes),
                    access.maxHeapBytes(),
                    "query a range of entries with a lower limit");
        }
    }
}
