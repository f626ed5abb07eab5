package dev.gyre.stream.snapshot;

import dev.gyre.core.Promise;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * The reads of a bucket, merged into few requests. A restore reads thousands of small sections, and a request takes
 * tens of milliseconds however small it is. So each object has one request in flight, and the reads that arrive
 * meanwhile share the next one if they lie close together.
 */
final class MergedReads {
    /** Transferring this many unwanted bytes takes less time than another request. */
    private static final int MAX_GAP_BYTES = 256 << 10;

    /** Bounds the memory of a merged request. A single read may be larger. */
    private static final int MAX_REQUEST_BYTES = 8 << 20;

    private final Fetcher fetcher;

    /** By object with a request in flight, the reads that wait. Their callers bound their number. */
    private final TreeMap<String, List<Read>> waiting = new TreeMap<>();

    /** The sender of one request, whose result is shorter than {@code length} if the object ends before. */
    @FunctionalInterface
    interface Fetcher {
        Promise<byte[]> fetch(String name, long offset, int length);
    }

    private record Read(long offset, int length, Promise<byte[]> promise) {
        long end() {
            return offset + length;
        }
    }

    MergedReads(Fetcher fetcher) {
        this.fetcher = fetcher;
    }

    /** Reads a range, with the same result as {@link Fetcher#fetch}. */
    Promise<byte[]> read(String name, long offset, int length) {
        var read = new Read(offset, length, new Promise<>());
        boolean isIdle = !waiting.containsKey(name);
        var reads = waiting.computeIfAbsent(name, first -> new ArrayList<>());
        reads.add(read);
        if (isIdle) {
            fetchNext(name, reads);
        }
        return read.promise;
    }

    private void fetchNext(String name, List<Read> reads) {
        if (reads.isEmpty()) {
            waiting.remove(name);
            return;
        }
        reads.sort(Comparator.comparingLong(Read::offset));
        long from = reads.getFirst().offset;
        long to = reads.getFirst().end();
        int count = 1;
        for (; count < reads.size(); count++) {
            var next = reads.get(count);
            if (next.offset - to > MAX_GAP_BYTES || next.end() - from > MAX_REQUEST_BYTES) {
                break;
            }
            to = Math.max(to, next.end());
        }
        var merged = List.copyOf(reads.subList(0, count));
        reads.subList(0, count).clear();
        fetcher.fetch(name, from, (int) (to - from)).whenDone(outcome -> {
            try {
                merged.forEach(read -> read.promise.complete(outcome.map(bytes -> slice(bytes, from, read))));
            } finally {
                fetchNext(name, reads); // only now, to include the reads that the callbacks have added
            }
        });
    }

    private static byte[] slice(byte[] bytes, long from, Read read) {
        int start = (int) Math.min(bytes.length, read.offset - from);
        int end = (int) Math.min(bytes.length, read.end() - from);
        return end - start == bytes.length ? bytes : Arrays.copyOfRange(bytes, start, end);
    }
}
