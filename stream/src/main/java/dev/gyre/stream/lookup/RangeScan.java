package dev.gyre.stream.lookup;

import static dev.gyre.stream.async.Promises.all;

import dev.gyre.core.Promise;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.async.TaskLimit;
import dev.gyre.stream.checkpoint.Progress;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.lookup.OperatorIndex.StoredGroup;
import dev.gyre.stream.query.KeyRange;
import dev.gyre.stream.rows.GroupPortions;
import dev.gyre.stream.rows.KeySpans;
import dev.gyre.stream.rows.OutlinedGroup;
import dev.gyre.stream.rows.StoredRow;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.state.KeyTypes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * A query for a range of keys, which are spread over all key groups. It reads a few groups at a time.
 *
 * <p>A group on the heap is read whole. On disk, rows are in the order of their serialized keys. Strings are found by seeking, and
 * whole numbers by trying one after the other as long as they are dense. Otherwise all keys are read, but no large value outside the range.
 */
final class RangeScan {
    /** The most key groups that are read at once. Each step waits for its turn on the node's thread. */
    private static final int GROUPS_PER_STEP = 64;

    /** The most numbers that are tried at once, and the rest of a range that is tried even if few of them are keys. */
    private static final int MAX_TRIED = 4096;

    /** Numbers are dense if one in this many is a key. */
    private static final int MAX_TRIED_PER_KEY = 8;

    private final StateReader reader;
    private final StateReader.Address address;
    private final OperatorIndex index;
    private final GroupAccess access;
    private final TaskLimit loads;
    private final RangeResult result;
    private final List<String> keyTypes;
    private final ArrayDeque<Visit> unread = new ArrayDeque<>();
    private final AtomicLong keptBytes = new AtomicLong();
    private final AtomicLong readBytes = new AtomicLong();
    private int visits;

    /** A group, and the only keys that it may have in the range if those are known. */
    private record Visit(StoredGroup group, Optional<List<Object>> keys) {
        long heapBytes() {
            return GroupCache.heapBytes(
                    group.isOnDisk() ? Math.min(group.bytes(), GroupAccess.PORTION_BYTES) : group.bytes());
        }
    }

    RangeScan(
            StateReader reader, StateReader.Address address, OperatorIndex index, GroupAccess access, TaskLimit loads) {
        this.reader = reader;
        this.address = address;
        this.index = index;
        this.access = access;
        this.loads = loads;
        this.result = new RangeResult((KeyRange) address.key(), reader.types());
        this.keyTypes = List.copyOf(KeyTypes.of(index.signature()).names());
    }

    Promise<Optional<Object>> run() {
        boolean hasNumbers = keyTypes.equals(List.of("Long")) || keyTypes.equals(List.of("Integer"));
        var scan = hasNumbers
                        && result.lowerKey().orElse(null) instanceof Number lower
                        && index.groups().values().stream().allMatch(StoredGroup::isOnDisk)
                ? tryNumbers(lower.longValue(), 0)
                : visitAll();
        return scan.andThen(done -> access.run(result::entries));
    }

    Progress progress() {
        return new Progress(
                "a query of " + Errors.quoted(reader.name()),
                readBytes.get(),
                (long) visits - unread.size(),
                visits,
                "key groups");
    }

    /** Looks up the numbers from {@code first} on, after {@code tried} lower ones. */
    private Promise<Boolean> tryNumbers(long first, long tried) {
        if (first > highestNumber()) {
            return Promises.ok(true);
        }
        long rest = highestNumber() - first; // unsigned
        boolean isShort = Long.compareUnsigned(rest, MAX_TRIED) < 0;
        if (!isShort && tried > (long) MAX_TRIED_PER_KEY * result.size()) {
            return visitAll();
        }
        long last = first + Math.min(isShort ? rest : MAX_TRIED, Math.max(result.limit(), tried));
        var byGroup = new TreeMap<Integer, List<Object>>();
        LongStream.rangeClosed(first, last)
                .mapToObj(number -> keyTypes.contains("Long") ? (Object) number : (Object) (int) number)
                .forEach(key -> byGroup.computeIfAbsent(KeyHash.of(key) >>> index.shift(), group -> new ArrayList<>())
                        .add(key));
        var some = index.groups().entrySet().stream()
                .filter(group -> byGroup.containsKey(group.getKey()))
                .map(group -> new Visit(group.getValue(), Optional.ofNullable(byGroup.get(group.getKey()))))
                .toList();
        return visit(some)
                .andThen(done ->
                        last == Long.MAX_VALUE ? Promises.ok(true) : tryNumbers(last + 1, tried + last - first + 1));
    }

    private long highestNumber() {
        return result.upperKey()
                .map(upper -> ((Number) upper).longValue())
                .orElse(keyTypes.contains("Long") ? Long.MAX_VALUE : Integer.MAX_VALUE);
    }

    private Promise<Boolean> visitAll() {
        return visit(index.groups().values().stream()
                .map(group -> new Visit(group, Optional.empty()))
                .toList());
    }

    /** Visits groups. The parts take turns, since a store reads different objects at the same time. */
    private Promise<Boolean> visit(List<Visit> groups) {
        var turns = new LinkedHashMap<SnapshotPart, Integer>();
        var byTurn = new TreeMap<Integer, List<Visit>>();
        groups.forEach(visit -> byTurn.computeIfAbsent(
                        turns.merge(visit.group.part(), 1, Integer::sum), turn -> new ArrayList<>())
                .add(visit));
        byTurn.values().forEach(unread::addAll);
        visits += groups.size();
        return Promises.repeat(() -> !unread.isEmpty(), () -> loads.run(this::step));
    }

    private Promise<List<Boolean>> step() {
        var reads = new ArrayList<Promise<Boolean>>();
        var whole = new ArrayList<Promise<List<byte[]>>>();
        long bytes = 0;
        do {
            var visit = unread.remove();
            var group = visit.group;
            bytes += visit.heapBytes();
            if (group.isOnDisk()) {
                reads.add(access.outlineOf(group)
                        .andThen(outline ->
                                address.isOfWindows() ? readPortions(group, outline) : readRows(visit, outline)));
            } else {
                readBytes.addAndGet(group.bytes());
                whole.add(access.sectionsOf(group));
            }
        } while (!unread.isEmpty()
                && reads.size() + whole.size() < GROUPS_PER_STEP
                && bytes + unread.element().heapBytes() <= access.maxHeapBytes());
        reads.add(all(whole)
                .andThen(groups -> access.run(() -> {
                    groups.forEach(this::offer);
                    return true;
                })));
        return all(reads);
    }

    private Promise<Boolean> readPortions(StoredGroup group, OutlinedGroup outline) {
        var portions = new GroupPortions(outline, group.part().rows());
        return Promises.repeat(
                portions::hasMore,
                () -> access.watch(group, portions.next(GroupAccess.PORTION_BYTES))
                        .andThen(section -> {
                            readBytes.addAndGet(section.length);
                            return access.run(() -> offer(List.of(section)));
                        }));
    }

    private Promise<Boolean> readRows(Visit visit, OutlinedGroup outline) {
        var decoder = new RowDecoder(outline, reader.types());
        var spans = keyTypes.equals(List.of("String"))
                ? Optional.of(decoder.spansOfStrings(result))
                : visit.keys.flatMap(decoder::spansOf);
        var cursor = visit.group
                .part()
                .rows()
                .open(
                        spans.orElseGet(() -> KeySpans.whole(decoder.reference().range())),
                        spans.isPresent()
                                ? OptionalLong.empty()
                                : OptionalLong.of(decoder.reference().keys()),
                        keys -> {
                            readBytes.addAndGet(
                                    keys.stream().mapToLong(key -> key.length).sum());
                            return access.run(() -> decoder.select(keys, result));
                        });
        return access.forEach(visit.group, cursor, rows -> keep(rows, outline));
    }

    /** Offers rows, and refuses an answer that outgrows the heap. */
    private void keep(List<StoredRow> rows, OutlinedGroup outline) {
        readBytes.addAndGet(StoredRow.bytesOf(rows));
        int added = offer(List.of(outline.fill(rows)));
        long bytes = GroupCache.heapBytes(keptBytes.addAndGet(StoredRow.bytesOf(rows) * added / rows.size()));
        if (bytes > access.maxHeapBytes()) {
            throw Errors.tooLarge(
                    result.size() + " entries of the answer",
                    bytes,
                    access.maxHeapBytes(),
                    "query a range with a lower limit");
        }
    }

    /** Offers the entries of a group, or of a portion of one, and returns by how many the answer has grown. */
    private synchronized int offer(List<byte[]> sections) {
        int before = result.size();
        reader.scan(reader.decode(sections), address.state(), index.watermark(), result);
        return result.size() - before;
    }
}
