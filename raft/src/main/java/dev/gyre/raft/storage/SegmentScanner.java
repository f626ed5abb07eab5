package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Scans the segments of a log in order, and reports their content to a visitor. It classifies invalid data as either
 * damage or a torn write, and leaves the consequences to the visitor. After damage it continues with the next valid
 * batch. It changes no file.
 */
final class SegmentScanner {
    private static final String PREFIX = "log-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "([0-9]{19})");

    private final Storage storage;
    private final Visitor visitor;
    private long sequence;

    /**
     * Receives the findings in order. {@code first} identifies a segment by its first batch, and offsets are in that
     * file.
     */
    interface Visitor {
        /** Reports that the next segment begins with batch {@code first} instead of the one after {@code sequence}. */
        void gap(long sequence, long first);

        /** Reports a segment, before its batches. One without a valid header is either torn or damaged. */
        void segment(long first, int sizeBytes, Optional<SegmentHeader> header);

        /**
         * Reports a batch with valid checksums.
         *
         * @throws IllegalArgumentException if its records are invalid. A {@code BufferUnderflowException} means the
         *     same
         */
        void batch(long first, int offset, Frame frame);

        /** Reports a batch of which only the header is valid. A call of {@link #damage} or {@link #torn} follows. */
        default void brokenBatch(long first, int offset, long batch, int payloadBytes) {}

        /** Reports data that was written completely and has been corrupted. */
        void damage(long first, int offset, String what);

        /**
         * Announces that the next batch is the damaged one with a flipped bit corrected. It is reliable enough to show
         * which entries are missing, but not to be used.
         */
        default void corrected() {}

        /** Reports data that is intact but that this release cannot interpret. */
        void unreadable(long first, int offset, String what);

        /** Reports that the last segment was not written completely, and may be cut off at {@code offset}. */
        void torn(long first, int offset, int sizeBytes);
    }

    SegmentScanner(Storage storage, Visitor visitor) {
        this.storage = storage;
        this.visitor = visitor;
    }

    /** Returns the name of the segment that begins with batch {@code first}. */
    static String nameOf(long first) {
        return PREFIX + String.format(Locale.ROOT, "%019d", first);
    }

    static boolean isSegment(String name) {
        return NAME.matcher(name).matches();
    }

    /** Scans all segments. Call it only once. */
    void run() {
        var firsts = storage.list().stream()
                .map(NAME::matcher)
                .filter(name -> name.matches())
                .map(name -> Long.parseLong(name.group(1)))
                .toList();
        for (int i = 0; i < firsts.size(); i++) {
            read(firsts.get(i), i == firsts.size() - 1);
        }
    }

    /** Returns the sequence number of the last batch since the last gap, or 0 if there is none. */
    long sequence() {
        return sequence;
    }

    private void read(long first, boolean isLast) {
        if (first != sequence + 1) {
            visitor.gap(sequence, first);
            sequence = 0;
        }
        var bytes = FileReads.readAll(storage, nameOf(first));
        var header = SegmentHeader.of(bytes);
        visitor.segment(first, bytes.limit(), header);
        if (header.isPresent() && header.get().version() != SegmentHeader.VERSION) {
            visitor.unreadable(
                    first,
                    0,
                    "the format has version " + header.get().version() + ", but this release reads only version "
                            + SegmentHeader.VERSION + ": use the release that wrote it");
            return;
        }
        new Batches(first, bytes, isLast, header.map(SegmentHeader::end).orElse(0)).read(header.isPresent());
    }

    /** The scan of one segment. */
    private final class Batches {
        private final long first;
        private final ByteBuffer bytes;
        private final boolean isLast;
        private long expected;
        private int at;

        Batches(long first, ByteBuffer bytes, boolean isLast, int start) {
            this.first = first;
            this.bytes = bytes;
            this.isLast = isLast;
            expected = first;
            at = start;
        }

        void read(boolean hasHeader) {
            if (!hasHeader && !onInvalidBatch(-1)) {
                return;
            }
            while (at < bytes.limit() || sequence < first) {
                var frame = Frame.at(bytes, at);
                if (frame.isPresent() && isOldContent(frame.get())) {
                    visitor.torn(first, sequence < first ? 0 : at, bytes.limit());
                    return;
                } else if (frame.isPresent()) {
                    onValidBatch(frame.get());
                } else if (sequence >= first && isUnused()) {
                    return; // preallocated space
                } else if (!onInvalidBatch(at)) {
                    return;
                }
            }
        }

        /**
         * Returns whether the rest of the segment is unused. It is if only zeros follow, or the zero header that ends a
         * reused segment and then only old content. If batches were in fact lost here, the next segment shows a gap.
         */
        private boolean isUnused() {
            int zeros = 0;
            while (at + zeros <= bytes.limit() - Long.BYTES && bytes.getLong(at + zeros) == 0) {
                zeros += Long.BYTES;
            }
            while (at + zeros < bytes.limit() && bytes.get(at + zeros) == 0) {
                zeros++;
            }
            return at + zeros == bytes.limit()
                    || (zeros >= Frame.HEADER_BYTES
                            && Frame.nextAfter(bytes, at, expected).isEmpty());
        }

        /**
         * Returns whether a frame is old content of a reused segment that a crash kept from being overwritten. The
         * batch that should be here was then never acknowledged.
         */
        private boolean isOldContent(Frame frame) {
            return isLast
                    && frame.sequence() < expected
                    && Frame.nextAfter(bytes, at, expected).isEmpty();
        }

        private void onValidBatch(Frame frame) {
            if (frame.sequence() != expected) {
                visitor.damage(
                        first, at, "batch " + frame.sequence() + " was found where " + expected + " is expected");
            }
            try {
                visitor.batch(first, at, frame);
            } catch (IllegalArgumentException | BufferUnderflowException invalid) {
                visitor.unreadable(first, at, "the batch has a valid checksum but invalid records: " + invalid);
            }
            sequence = frame.sequence();
            expected = sequence + 1;
            at = frame.end();
        }

        /**
         * Handles an invalid last batch, which is damaged if one flipped bit explains it and otherwise torn. Returns
         * whether the scan continues.
         */
        private boolean corrected() {
            var corrected = Frame.corrected(bytes, at, expected);
            if (corrected.isEmpty()) {
                visitor.torn(first, sequence < first ? 0 : at, bytes.limit());
                at = bytes.limit();
                return false;
            }
            visitor.damage(first, at, "one bit of batch " + expected + " has changed");
            visitor.corrected();
            onValidBatch(corrected.get());
            return true;
        }

        /**
         * Handles an offset without a valid batch. It is damage if anything later proves that the batch had been
         * synced.
         *
         * @param searched the offset after which to search for the next batch
         * @return whether the scan continues
         */
        private boolean onInvalidBatch(int searched) {
            if (Frame.hasHeaderAt(bytes, at)) {
                visitor.brokenBatch(first, at, Frame.sequenceAt(bytes, at), Frame.lengthAt(bytes, at));
            }
            if (!isLast) {
                visitor.damage(first, at, "batch " + expected + " is damaged, and a later segment follows");
            } else if (Frame.nextAfter(bytes, at - 1, searched < 0 ? expected : expected + 1)
                    .isPresent()) {
                visitor.damage(first, at, "batch " + expected + " is damaged, and later ones follow");
            } else {
                return corrected();
            }
            var next = Frame.nextAfter(bytes, searched, expected);
            at = next.orElse(bytes.limit());
            expected = next.isPresent() ? Frame.sequenceAt(bytes, at) : expected;
            return next.isPresent();
        }
    }
}
