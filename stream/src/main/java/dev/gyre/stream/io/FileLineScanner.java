package dev.gyre.stream.io;

import dev.gyre.core.StorageException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A file that is open, and the part of it that is in memory: finds the lines there.
 *
 * <p><b>Ends of lines.</b> A carriage return alone ends a line only in a file whose first line ends so. In all others it is text, as in what programs write that show their progress; a line feed ends each line
 * there, and a carriage return before it belongs to the end.
 */
final class FileLineScanner implements AutoCloseable {
    /** No line has ended yet. */
    static final long UNKNOWN = 0;

    /** Lines end with a line feed. */
    static final long LINE_FEEDS = 1;

    /** Lines end with a carriage return, a line feed, or both. */
    static final long RETURNS = 2;

    /** So many bytes at the beginning, and as many before the place that was read to, tell whether a file is the same: a few lines, in one access each. */
    private static final int KNOWN_BY = 1 << 10;

    private static final int BLOCK = 64 << 10;

    private static final char MARK = '\uFEFF';

    private final Path file;
    private final Optional<Charset> named;
    private final PlainOrGzipFileReader source;
    private @Nullable DetectedCharset form;
    private @Nullable CharsetDecoder decoder;

    /** Of the file from {@code base} on: lines before {@code next} were taken, those up to {@code end} are not yet lines. */
    private byte[] bytes = new byte[0];

    private long base;
    private int next;
    /** Up to here no line ends behind {@code next}. */
    private int searched;

    private int end;
    /** The line that was found: its end, and where the next one begins. */
    private int lineEnd;

    private int behind;
    private long breaks;
    /** Up to where text was taken before its line had ended. */
    private long taken;
    /** The checksum of the first bytes, once they are not in memory any more. */
    private long head;

    FileLineScanner(Path file, Optional<Charset> named) {
        this.file = file;
        this.named = named;
        this.source = SinkFileSystem.on(file, "read", () -> PlainOrGzipFileReader.open(file));
    }

    /** Goes on behind a mark. Whether what was read up to there still is in the file; it is another one if not. */
    boolean goTo(FilePosition mark) {
        int printed = (int) Math.min(mark.offset(), KNOWN_BY);
        if (mark.offset() > KNOWN_BY) {
            var first = new byte[KNOWN_BY];
            if (read(first, 0, KNOWN_BY, 0) < KNOWN_BY) {
                return false;
            }
            head = sum(first, 0, KNOWN_BY);
            detect(first, KNOWN_BY, true);
        }
        base = Math.min(mark.begin(), mark.offset() - printed);
        int known = Math.toIntExact(mark.offset() - base);
        long left = SinkFileSystem.on(file, "read", source::size) - mark.offset();
        bytes = new byte[known + Math.clamp(left + 1, DetectedCharset.MARK_BYTES, BLOCK)];
        end = read(bytes, 0, known, base);
        next = Math.toIntExact(mark.begin() - base);
        searched = next;
        taken = mark.offset();
        breaks = mark.breaks();
        return end == known && (mark.print() == FilePosition.NO_PRINT || mark.print() == print(mark.offset()));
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

    private static long sum(byte[] of, int from, int count) {
        var sum = new CRC32();
        sum.update(of, from, count);
        return sum.getValue();
    }

    private long print(long offset) {
        int printed = (int) Math.min(offset, KNOWN_BY);
        long first = base == 0 ? sum(bytes, 0, printed) : head;
        return first << 32 | sum(bytes, (int) (offset - base) - printed, printed);
    }

    /**
     * How far this was read.
     *
     * @param id of the file
     * @param seen see {@link FilePosition}
     */
    FilePosition mark(long id, long seen) {
        long begin = base + next;
        long offset = Math.max(begin, taken);
        return new FilePosition(offset, begin, print(offset), id, breaks, seen);
    }

    /** Looks for a whole line behind those that were taken, as far as the file goes. Whether there is one. */
    boolean findLine() {
        while (true) {
            var text = form == null ? detect(false) : form;
            if (text != null && search(text)) {
                return true;
            }
            if (!fill()) {
                return false;
            }
        }
    }

    private @Nullable DetectedCharset detect(boolean isAll) {
        return detect(bytes, end, isAll); // the beginning of the file is here, or it was looked at before
    }

    private @Nullable DetectedCharset detect(byte[] first, int count, boolean isAll) {
        int size = Math.min(count, DetectedCharset.MARK_BYTES);
        var expected = named.orElse(StandardCharsets.UTF_8);
        form = DetectedCharset.of(first, size, isAll, expected).orElse(null);
        if (form != null && form.mark() == 0) {
            DetectedCharset.packer(first, count).ifPresent(packer -> {
                throw corrupt("is packed with " + packer + ", and no text: unpack it, or pack it with gzip");
            });
        }
        if (form != null && form.mark() == 0 && named.isEmpty() && DetectedCharset.looksWide(first, size)) {
            throw corrupt("has a zero beside each character, as text in UTF-16 has, and no mark that tells so: name its"
                    + " charset with charset(StandardCharsets.UTF_16" + (first[0] == 0 ? "BE" : "LE") + ")");
        }
        return form;
    }

    private boolean search(DetectedCharset text) {
        if (breaks == LINE_FEEDS && text.width() == 1) {
            byte feed = text.lineFeed();
            for (int i = searched; i < end; i++) {
                if (bytes[i] == feed) {
                    return found(text, i);
                }
            }
            searched = end;
            return false;
        }
        return searchAny(text);
    }

    private boolean searchAny(DetectedCharset text) {
        int width = text.width();
        boolean isSecondHalf = breaks == RETURNS && searched == next && next >= width && next + width <= end;
        if (isSecondHalf && text.isCarriageReturn(bytes, next - width) && text.isLineFeed(bytes, next)) {
            next += width;
            searched = next;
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
                    return false; // what follows tells
                }
                breaks = breaks == UNKNOWN && isPair ? LINE_FEEDS : RETURNS;
                lineEnd = searched;
                behind = searched + (isPair ? 2 * width : width);
                return true;
            }
        }
        return false;
    }

    private boolean found(DetectedCharset text, int feed) {
        int before = feed - text.width();
        lineEnd = before >= next && text.isCarriageReturn(bytes, before) ? before : feed;
        behind = feed + text.width();
        return true;
    }

    private boolean fill() {
        int open = end - next;
        if (open > TextFiles.MAX_LINE_BYTES) {
            throw corrupt("has a line of more than " + TextFiles.MAX_LINE_BYTES + " bytes at offset " + (base + next)
                    + ": is it a text file?");
        }
        int dropped = next - KNOWN_BY;
        if (dropped > 0) {
            if (base == 0) {
                head = sum(bytes, 0, KNOWN_BY);
            }
            System.arraycopy(bytes, dropped, bytes, 0, end - dropped);
            base += dropped;
            next -= dropped;
            searched -= dropped;
            end -= dropped;
        }
        if (end == bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, DetectedCharset.MARK_BYTES));
        }
        var room = ByteBuffer.wrap(bytes, end, bytes.length - end);
        int read = SinkFileSystem.on(file, "read", () -> source.read(room, base + end));
        if (read <= 0) {
            if (SinkFileSystem.on(file, "read", () -> source.endsBefore(base + end))) {
                throw changed(base + end);
            }
            return false;
        }
        end += read;
        return true;
    }

    /** What is to be told when the file is not what was read up to an offset. */
    StorageException changed(long offset) {
        boolean isShorter = SinkFileSystem.on(file, "read", () -> source.endsBefore(offset));
        long size = SinkFileSystem.on(file, "read", source::size);
        return corrupt("has been read up to offset " + offset + ", and "
                + (isShorter ? "has " + size + " bytes now" : "has other text there now")
                + ": files may grow, but not be cut, edited or replaced; put it back, or give the new one"
                + " another name");
    }

    /** What is to be told when a line has gone on that was taken as complete: it cannot be taken back, and would count twice as a whole. */
    StorageException goneOn() {
        return corrupt("goes on at offset " + taken + ", in the middle of a line that was read without its end, from"
                + " offset " + (base + next) + " on: put a line break there, and the rest is a line of its own. For"
                + " files whose programs write in pieces there are wholeLines() and following(…)");
    }

    /** For how long nobody has written to the file. */
    Duration quiet() {
        return FileStat.at(file).map(FileStat::quiet).orElse(ChronoUnit.FOREVER.getDuration());
    }

    private StorageException corrupt(String what) {
        return new StorageException(StorageException.Kind.CORRUPT, file + " " + what);
    }

    /** How much of the line that was found is new: it may have been taken before it had ended. */
    Freshness freshness() {
        return freshness(base + lineEnd);
    }

    /** The same of a line that ends at an offset. */
    Freshness freshness(long until) {
        if (base + next >= taken) {
            return Freshness.NEW;
        }
        return until <= taken ? Freshness.TAKEN : Freshness.CONTINUED;
    }

    /** Whether a line was read before. */
    enum Freshness {
        /** It was not. */
        NEW,
        /** It was, as it is. */
        TAKEN,
        /** Its beginning was. */
        CONTINUED
    }

    /** The line that was found. */
    String take() {
        var line = decode(next, lineEnd);
        skip();
        return line;
    }

    /** Passes over the line that was found. */
    void skip() {
        next = behind;
        searched = behind;
    }

    /** Behind the last whole line: whether there is text that was not taken. */
    boolean hasRest() {
        var text = form == null ? detect(true) : form;
        int mark = base + next == 0 && text != null ? text.mark() : 0;
        return end > next + mark && base + end > taken;
    }

    /** That text, as a line. */
    String takeRest() {
        var text = Objects.requireNonNull(form);
        int last = end - text.width();
        boolean isEnded = breaks == UNKNOWN && last >= next && text.isCarriageReturn(bytes, last);
        breaks = isEnded ? RETURNS : breaks;
        var line = decode(next, isEnded ? last : end);
        taken = base + end;
        if (isEnded) {
            next = end;
            searched = end;
        }
        return line;
    }

    /** How far the file goes, as far as was looked. */
    long end() {
        return base + end;
    }

    /** Whether the file ends in the middle of packed data. */
    boolean isCut() {
        return source.isCut();
    }

    private String decode(int from, int until) {
        var text = Objects.requireNonNull(form);
        if (decoder == null) {
            decoder = text.charset()
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .onUnmappableCharacter(CodingErrorAction.REPORT);
        }
        int begin = base + from == 0 ? text.mark() : from;
        if (text.width() == 1 && until > begin && bytes[begin] == 0) {
            throw corrupt("has zeros at offset " + (base + begin) + ", and no text: text in UTF-16 needs a mark, or its"
                    + " charset named with charset(…); what a power failure has left, or a program that wrote on while"
                    + " the file was cut, is to be cut out");
        }
        var in = ByteBuffer.wrap(bytes, begin, until - begin);
        var chars = CharBuffer.allocate((int) Math.ceil((until - begin) * (double) decoder.maxCharsPerByte()));
        decoder.reset();
        var result = decoder.decode(in, chars, true);
        if (!result.isError()) {
            result = decoder.flush(chars);
        }
        if (result.isError()) {
            throw corrupt("is not " + text.charset() + " at offset " + (base + in.position())
                    + ": name its charset with charset(…), convert it, or leave it out");
        }
        chars.flip();
        // Where files with a mark were put together, there is one in front of a later line, too.
        boolean isMarked = chars.hasRemaining() && chars.charAt(0) == MARK;
        return (isMarked ? chars.position(1) : chars).toString();
    }

    @Override
    public void close() {
        SinkFileSystem.change(file, "closed", source::close);
    }
}
