package dev.gyre.stream.files;

import dev.gyre.core.StorageException;
import dev.gyre.core.text.Text;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.io.FileFormat;
import java.io.CharConversionException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Splits an open file into lines, and tracks the position that has been read.
 *
 * <p>The scanner keeps a sliding window of the file in memory and searches it for terminators before decoding, so that
 * positions are byte offsets. The window always includes the last kilobyte that was consumed. Its checksum, and that of
 * the file's first kilobyte, form the fingerprint by which a later run finds the file. A running checksum of all consumed
 * bytes shows whether it has been edited.
 *
 * <p>A line that has been found is either {@linkplain #consume consumed} or kept as part of a record that
 * {@linkplain #extend continues}. The position never lies within a record.
 *
 * <p>A lone carriage return ends a line only in a file whose first line ends that way. In all other files it is text,
 * as in the output of progress bars; there a line feed ends each line, and a preceding carriage return is part of the
 * terminator.
 */
public final class FileLineScanner implements AutoCloseable {
    /** The longest line, which is held in memory as a whole. */
    public static final int MAX_LINE_BYTES = 16 << 20;

    /** Terminator style: no line has ended yet. */
    static final long UNKNOWN = 0;

    /** Terminator style: a line feed, optionally preceded by a carriage return. */
    static final long LINE_FEEDS = 1;

    /** Terminator style: a carriage return, a line feed, or both. */
    static final long RETURNS = 2;

    /** The fingerprint covers this many bytes at the start of the file, and as many before the position. */
    static final int FINGERPRINT_BYTES = 1 << 10;

    private static final int BLOCK = 64 << 10;

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101010101010101L;

    private static final char MARK = '\uFEFF';

    private static final char REPLACEMENT = '\uFFFD';

    private final Path file;
    private final Optional<Charset> configuredCharset;
    private final PlainOrGzipFileReader source;
    private final boolean skipsHole;
    /** The offset at which the file is taken to end. */
    private final long limit;

    private @Nullable LineEncoding encoding;

    /**
     * The file's content from offset {@code base}. Bytes before {@code next} are consumed; those up to {@code end} are
     * valid.
     */
    private byte[] bytes = new byte[0];

    private long base;
    private int next;
    /** The start of the current line. The lines between {@code next} and this index belong to the same record. */
    private int lineStart;
    /** There is no terminator between {@code lineStart} and this index. */
    private int searched;

    private int end;
    /** The end of the line that was found. The following line starts at {@code nextLineStart}. */
    private int lineEnd;

    private int nextLineStart;
    private long breaks;
    /** The file offset up to which an unterminated line has been emitted. */
    private long emittedUpTo;
    /** The first kilobyte, saved when it leaves the window. */
    private byte[] head = new byte[0];

    /** The position at which this scanner started. */
    private FileCursor start = FileCursor.START;
    /** The number of lines before {@code start}, or {@link FileCursor#UNCOUNTED}. */
    private long linesBefore;

    private long linesConsumed;
    private int linesKept;
    private boolean isChanged;
    /** Whether the last read has found nothing more. */
    private boolean isAtEnd;

    /** The checksum of the consumed bytes, or null if it is unknown. It is updated only when it is needed, or the window moves. */
    private @Nullable RunningChecksum sum = new RunningChecksum();

    /**
     * Creates a scanner at the beginning of an open file, which it closes when it is closed.
     *
     * @param skipsHole whether to skip zero bytes at the beginning. They appear when a log is truncated while a writer
     *     that does not append has it open
     */
    FileLineScanner(Path file, PlainOrGzipFileReader source, Optional<Charset> configuredCharset, boolean skipsHole) {
        this(file, source, configuredCharset, skipsHole, Long.MAX_VALUE);
    }

    private FileLineScanner(
            Path file,
            PlainOrGzipFileReader source,
            Optional<Charset> configuredCharset,
            boolean skipsHole,
            long limit) {
        this.file = file;
        this.source = source;
        this.configuredCharset = configuredCharset;
        this.skipsHole = skipsHole;
        this.limit = limit;
    }

    public Path file() {
        return file;
    }

    /** Returns a scanner of the text before the position at which this one started. It must not be closed. */
    FileLineScanner skippedText() {
        return new FileLineScanner(file, source.view(), configuredCharset, skipsHole, start.offset());
    }

    /** Seeks to a stored position. Returns false if the fingerprint shows that this is not the file that was read. */
    boolean seek(FileCursor to) {
        int fingerprinted = (int) Math.min(to.offset(), FINGERPRINT_BYTES);
        if (to.offset() > FINGERPRINT_BYTES) {
            head = readHead(FINGERPRINT_BYTES);
            if (head.length < FINGERPRINT_BYTES || (to.hasPrint() && !hasSameHead(head, to))) {
                return false;
            }
        }
        base = Math.min(to.begin(), to.offset() - fingerprinted);
        int known = Math.toIntExact(to.offset() - base);
        long left = source.isCompressed() ? BLOCK : SinkFileSystem.on(file, "read", source::size) - to.offset();
        bytes = new byte[known + Math.clamp(left + 1, Text.MARK_BYTES, BLOCK)];
        end = read(bytes, 0, known, base);
        next = Math.toIntExact(to.begin() - base);
        rewind();
        emittedUpTo = to.offset();
        breaks = to.breaks();
        start = to;
        linesBefore = to.lines();
        sum = to.checksum() == RunningChecksum.UNKNOWN ? null : new RunningChecksum(to.checksum(), to.offset());
        if (end < known || (to.hasPrint() && to.print() != fingerprint(to.offset()))) {
            return false;
        }
        if (head.length > 0) {
            detect(head, head.length, true);
        }
        return true;
    }

    /** Reads the first {@code count} bytes, or all of a shorter file. */
    byte[] readHead(int count) {
        var first = new byte[count];
        return Arrays.copyOf(first, read(first, 0, count, 0));
    }

    /** Returns the first kilobyte as it was when it was read, or as much of it as has been read. */
    byte[] head() {
        return base == 0 ? Arrays.copyOf(bytes, Math.min(end, FINGERPRINT_BYTES)) : head;
    }

    private static boolean hasSameHead(byte[] first, FileCursor cursor) {
        return checksum(first, 0, first.length) == cursor.print() >>> 32;
    }

    /**
     * Returns whether this file begins like the one that {@code cursor} points into, but ends before the cursor.
     *
     * @param knownHead the {@link #head} of that file, or no bytes if only the fingerprint is known
     */
    boolean isShorterCopy(FileCursor cursor, byte[] knownHead) {
        var first = readHead(FINGERPRINT_BYTES);
        boolean beginsAlike = first.length == FINGERPRINT_BYTES
                ? hasSameHead(first, cursor)
                : first.length > 0 && Arrays.mismatch(first, knownHead) == first.length;
        return beginsAlike && read(new byte[1], 0, 1, cursor.offset() - 1) == 0;
    }

    /**
     * Reads the whole file, and returns the place that follows the last kilobyte before {@code earlier}. It is empty if that kilobyte
     * does not end a line exactly once, or was all that had been read.
     */
    Optional<FileCursor> findTail(FileCursor earlier) {
        if (!earlier.hasPrint() || earlier.offset() <= FINGERPRINT_BYTES) {
            return Optional.empty();
        }
        boolean wasTerminated = earlier.begin() == earlier.offset();
        FileCursor found = null;
        while (findLine() || (!wasTerminated && findRest())) {
            int from = (wasTerminated ? nextLineStart : lineEnd) - FINGERPRINT_BYTES;
            boolean isTail = from >= 0 && (int) checksum(bytes, from, FINGERPRINT_BYTES) == (int) earlier.print();
            consume();
            if (isTail) {
                if (found != null) {
                    return Optional.empty();
                }
                found = cursor();
            }
        }
        if (isChanged) {
            throw new FoundFile.Moving();
        }
        return Optional.ofNullable(found);
    }

    private int read(byte[] into, int from, int count, long offset) {
        int read = 0;
        while (read < count) {
            var room = ByteBuffer.wrap(into, from + read, count - read);
            long at = offset + read;
            int more = SinkFileSystem.on(file, "read", () -> source.read(room, at));
            if (more <= 0) {
                return read;
            }
            read += more;
        }
        return read;
    }

    private static long checksum(byte[] of, int from, int count) {
        var checksum = new CRC32();
        checksum.update(of, from, count);
        return checksum.getValue();
    }

    private long fingerprint(long offset) {
        int fingerprinted = (int) Math.min(offset, FINGERPRINT_BYTES);
        long first = base == 0 ? checksum(bytes, 0, fingerprinted) : checksum(head, 0, head.length);
        return first << 32 | checksum(bytes, (int) (offset - base) - fingerprinted, fingerprinted);
    }

    /** Returns the current position. */
    FileCursor cursor() {
        long begin = base + next;
        long offset = Math.max(begin, emittedUpTo);
        long lines = linesBefore == FileCursor.UNCOUNTED ? linesBefore : linesBefore + linesConsumed;
        return new FileCursor(offset, begin, fingerprint(offset), breaks, lines, sumUpTo(offset));
    }

    private long sumUpTo(long offset) {
        if (sum == null) {
            return RunningChecksum.UNKNOWN;
        }
        sum.add(base, bytes, (int) (offset - base));
        return sum.value();
    }

    /** Returns an independent reader of the open file, which must not be closed. */
    PlainOrGzipFileReader view() {
        return source.view();
    }

    /**
     * Returns whether a check, during which nothing was consumed, has found the consumed bytes. If the stored position had no checksum, that of the
     * check is adopted. If the file has been truncated meanwhile, it counts as {@linkplain #isChanged changed}.
     */
    boolean passes(ContentCheck check) {
        isChanged = isChanged || !isWindowIntact();
        if (sum == null && !isChanged) {
            sum = check.sum();
        }
        return !isChanged && cursor().checksum() == check.sum().value();
    }

    /** Returns the number of the current record's first line. If the stored position lacked it, lines are counted. */
    long lineNumber() {
        if (linesBefore == FileCursor.UNCOUNTED) {
            var before = new FileLineScanner(file, source.view(), configuredCharset, skipsHole, start.begin());
            before.breaks = breaks;
            while (before.findLine()) {
                before.consume();
            }
            linesBefore = before.linesConsumed;
        }
        return linesBefore + linesConsumed + 1;
    }

    /** Searches for the next terminated line, reading as far as necessary, and returns whether there is one. */
    boolean findLine() {
        while (true) {
            var text = encoding == null ? detect(false) : encoding;
            if (skipsHole && linesConsumed == 0 && text != null) {
                skipHole();
            }
            if (text != null && search(text)) {
                return true;
            }
            if (!fill()) {
                return false;
            }
        }
    }

    private void skipHole() {
        boolean isHole = next > 0
                ? linesBefore == 0 && bytes[next - 1] == 0
                : end >= Text.MARK_BYTES && ByteBuffer.wrap(bytes).getInt() == 0;
        while (isHole && next < end && bytes[next] == 0) {
            next++;
            rewind();
        }
    }

    private @Nullable LineEncoding detect(boolean isAll) {
        return detect(bytes, end, isAll); // the window still starts at offset 0
    }

    private @Nullable LineEncoding detect(byte[] first, int count, boolean isAll) {
        // No byte of a mark is positive, so a short line does not wait for the next.
        if (count < Text.MARK_BYTES && !isAll && IntStream.range(0, count).allMatch(i -> first[i] <= 0)) {
            return null;
        }
        var found = Text.encodingOf(first, count, configuredCharset.orElse(StandardCharsets.UTF_8));
        var refusal = BinaryFormats.refusal(file.toString(), first, count)
                .or(() -> configuredCharset.isEmpty() ? BinaryFormats.refusalAsUtf8(first, count) : Optional.empty());
        if (found.mark() == 0 && refusal.isPresent()) {
            throw corrupt(refusal.get());
        }
        encoding = LineEncoding.of(found);
        return encoding;
    }

    private boolean search(LineEncoding text) {
        if (breaks == LINE_FEEDS && text.width() == 1) {
            int feed = indexOf(text.lineFeed());
            if (feed < end) {
                return found(text, feed);
            }
            searched = end;
            return false;
        }
        return searchAny(text);
    }

    /** Returns the index of a byte in the part of the window that has not been searched, or else its end. Tests eight bytes at once. */
    private int indexOf(byte wanted) {
        long pattern = Byte.toUnsignedLong(wanted) * EACH_BYTE;
        int at = searched;
        for (; at <= end - Long.BYTES; at += Long.BYTES) {
            long difference = (long) WORDS.get(bytes, at) ^ pattern;
            long zeros = (difference - EACH_BYTE) & ~difference & (EACH_BYTE << 7); // only the lowest mark is reliable
            if (zeros != 0) {
                return at + Long.numberOfTrailingZeros(zeros) / Byte.SIZE;
            }
        }
        while (at < end && bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    private boolean searchAny(LineEncoding text) {
        int width = text.width();
        boolean isSecondHalf =
                breaks == RETURNS && searched == lineStart && lineStart >= width && lineStart + width <= end;
        if (isSecondHalf && text.isCarriageReturn(bytes, lineStart - width) && text.isLineFeed(bytes, lineStart)) {
            lineStart += width;
            searched = lineStart;
            next = isFirstLine() ? lineStart : next;
        }
        for (; searched + width <= end; searched += width) {
            if (text.isLineFeed(bytes, searched)) {
                breaks = breaks == UNKNOWN ? LINE_FEEDS : breaks;
                return found(text, searched);
            }
            if (breaks != LINE_FEEDS && text.isCarriageReturn(bytes, searched)) {
                boolean isLast = searched + 2 * width > end;
                boolean isPair = !isLast && text.isLineFeed(bytes, searched + width);
                if (breaks == UNKNOWN && isLast) {
                    return false; // a line feed may still follow
                }
                breaks = breaks == UNKNOWN && isPair ? LINE_FEEDS : RETURNS;
                lineEnd = searched;
                nextLineStart = searched + (isPair ? 2 * width : width);
                return true;
            }
        }
        return false;
    }

    private boolean found(LineEncoding text, int feed) {
        int before = feed - text.width();
        lineEnd = before >= lineStart && text.isCarriageReturn(bytes, before) ? before : feed;
        nextLineStart = feed + text.width();
        return true;
    }

    /** Reads more of the file into the window, and returns whether there was more. */
    boolean fill() {
        if (end - lineStart > MAX_LINE_BYTES) {
            throw corrupt("has a line of more than " + MAX_LINE_BYTES + " bytes at offset " + (base + lineStart)
                    + "; check that it is a text file");
        }
        // The window of a file that was short when it was opened grows with the amount that is waiting.
        boolean isTooSmall = end == bytes.length && bytes.length < BLOCK;
        int dropped = next - FINGERPRINT_BYTES;
        if (dropped > 0) {
            head = head();
            sumUpTo(base + next);
            System.arraycopy(bytes, dropped, bytes, 0, end - dropped);
            base += dropped;
            next -= dropped;
            lineStart -= dropped;
            searched -= dropped;
            end -= dropped;
        }
        if (isTooSmall || end == bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, FINGERPRINT_BYTES));
        }
        var room = ByteBuffer.wrap(bytes, end, (int) Math.min(bytes.length - end, limit - end()));
        int read = SinkFileSystem.on(file, "read", () -> source.read(room, end()));
        isChanged = isChanged || !isWindowIntact();
        isAtEnd = read <= 0;
        if (isAtEnd || isChanged) {
            return false;
        }
        end += read;
        return true;
    }

    /**
     * Returns whether the file still has the last bytes of the window. A log that has been truncated can grow beyond
     * the offset between two reads, so its length proves nothing.
     */
    private boolean isWindowIntact() {
        if (source.isCompressed()) {
            return true;
        }
        int count = Math.min(end, FINGERPRINT_BYTES);
        var again = new byte[count];
        return read(again, 0, count, end() - count) == count && Arrays.equals(again, 0, count, bytes, end - count, end);
    }

    /** Returns whether reading has stopped because the file has been truncated or overwritten while it was open. */
    boolean isChanged() {
        return isChanged;
    }

    /** Returns the exception for a line that grew after it was emitted. It cannot be retracted or emitted again. */
    StorageException lineContinued() {
        return corrupt("continues at offset " + emittedUpTo + " in the middle of a line that starts at offset "
                + (base + next) + " and was already emitted as complete; insert a line break at offset " + emittedUpTo
                + " to read the rest as a separate line. For files that are still being written, use wholeLines()");
    }

    private StorageException corrupt(String what) {
        return new StorageException(StorageException.Kind.CORRUPT, file + " " + what);
    }

    /** Returns whether the line that was found had been emitted before its terminator was written. */
    Freshness freshness() {
        if (base + next >= emittedUpTo) {
            return Freshness.NEW;
        }
        return base + lineEnd <= emittedUpTo ? Freshness.TAKEN : Freshness.CONTINUED;
    }

    /** How much of a line has been emitted before. */
    enum Freshness {
        /** None of it. */
        NEW,
        /** All of it; only the terminator is new. */
        TAKEN,
        /** Only its beginning. */
        CONTINUED
    }

    /** Returns whether the line that was found is the first of its record. */
    boolean isFirstLine() {
        return linesKept == 0;
    }

    /** Returns whether the line that was found has a terminator. */
    boolean isTerminated() {
        return nextLineStart > lineEnd;
    }

    /** Returns the line that was found, with the replacement character for malformed text. */
    String line() {
        return decode(lineStart);
    }

    /** Offers the bytes of the line that was found to a parser if they are in UTF-8, and returns whether it has taken them. */
    <T> boolean passUtf8(FileFormat.Parser<T> parser, Output<T> out) {
        int begin = afterMark(lineStart);
        return Objects.requireNonNull(encoding).charset().equals(StandardCharsets.UTF_8)
                && parser.parseUtf8(bytes, begin, lineEnd - begin, out);
    }

    /** Returns the record that ends with the line that was found, with the replacement character for malformed text. */
    String recordText() {
        return decode(next);
    }

    /** Returns the bytes of that record. */
    byte[] recordBytes() {
        return Arrays.copyOfRange(bytes, afterMark(next), lineEnd);
    }

    int recordLength() {
        return lineEnd - next;
    }

    /** Keeps the line that was found as part of a record that continues on the next line. */
    void extend() {
        linesKept++;
        lineStart = nextLineStart;
        searched = nextLineStart;
    }

    /** Consumes the record that ends with the line that was found. */
    void consume() {
        if (isTerminated()) {
            linesConsumed += linesKept + 1;
            next = nextLineStart;
        } else {
            emittedUpTo = base + lineEnd;
        }
        rewind();
    }

    /** Returns to the first line of the current record. */
    void rewind() {
        linesKept = 0;
        lineStart = next;
        searched = next;
    }

    /** Returns whether text that has not been emitted follows the last complete record. */
    boolean hasRest() {
        boolean isMark = encoding != null && base + next == 0 && end == encoding.mark();
        return end > next && !isMark && end() > emittedUpTo;
    }

    /** Returns whether the file had no further terminator when it was last read. */
    boolean isAtEnd() {
        return isAtEnd;
    }

    /** Takes the text after the last terminator for a line, and returns whether there is any. */
    boolean findRest() {
        var text = Objects.requireNonNull(encoding == null ? detect(true) : encoding);
        if (!hasRest() || end == lineStart) {
            return false;
        }
        int last = end - text.width();
        boolean isEnded = breaks == UNKNOWN && last >= lineStart && text.isCarriageReturn(bytes, last);
        breaks = isEnded ? RETURNS : breaks;
        lineEnd = isEnded ? last : end;
        nextLineStart = end;
        return true;
    }

    /** Returns the offset up to which the file has been read into the window. */
    long end() {
        return base + end;
    }

    /** Returns the number of bytes that have not been consumed, which is an estimate for a compressed file. */
    long remaining() {
        return end - next + SinkFileSystem.on(file, "read", () -> source.remaining(end()));
    }

    boolean isCompressed() {
        return source.isCompressed();
    }

    /** Returns whether the file ends in the middle of a gzip stream. */
    boolean isCut() {
        return source.isCut();
    }

    private int afterMark(int index) {
        return base + index == 0 ? Objects.requireNonNull(encoding).mark() : index;
    }

    private String decode(int from) {
        int begin = afterMark(from);
        var text = new String(
                bytes, begin, lineEnd - begin, Objects.requireNonNull(encoding).charset());
        // Concatenated files can have a byte order mark at the start of any line.
        return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
    }

    /** Returns why the current record is not valid text, given its decoded form, or null if it is valid. */
    @Nullable CharConversionException malformation(String decoded) {
        var text = Objects.requireNonNull(encoding);
        int begin = afterMark(next);
        if (text.width() == 1 && lineEnd > begin && bytes[begin] == 0) {
            return new CharConversionException(file + " has zero bytes instead of text at offset " + (base + begin)
                    + "; if the file is UTF-16 without a byte order mark, specify charset(…). Otherwise remove the"
                    + " zeros, which a power failure can leave");
        }
        if (decoded.indexOf(REPLACEMENT) < 0) {
            return null;
        }
        var in = ByteBuffer.wrap(bytes, begin, lineEnd - begin);
        var result = text.charset().newDecoder().decode(in, CharBuffer.allocate(decoded.length() + 1), true);
        if (!result.isError()) {
            return null; // the file itself has the replacement character
        }
        return new CharConversionException(file + " is not valid " + text.charset() + " at offset "
                + (base + in.position()) + " (byte 0x" + HexFormat.of().toHexDigits(bytes[in.position()])
                + "); specify its encoding with charset(…), such as windows-1252 for files saved on Windows, or"
                + " convert it");
    }

    @Override
    public void close() {
        SinkFileSystem.change(file, "closed", source::close);
    }
}
