package dev.gyre.stream.io;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How the text of a file is written.
 *
 * @param charset of its characters
 * @param mark how many bytes at its beginning tell the charset, and are not text
 * @param width how many bytes a line feed has; lines begin at multiples of it
 * @param lineFeed the byte of a line feed that is not zero
 * @param carriageReturn the same of a carriage return
 * @param place where in the unit that byte is
 */
record DetectedCharset(Charset charset, int mark, int width, byte lineFeed, byte carriageReturn, int place) {
    /** Bytes in which the longest mark fits. */
    static final int MARK_BYTES = 4;

    private static final Charset UTF_32LE = Charset.forName("UTF-32LE");
    private static final Charset UTF_32BE = Charset.forName("UTF-32BE");

    /** Text in a charset, behind a mark. */
    static DetectedCharset of(Charset charset, int mark) {
        // Some charsets write a mark of their own before the first character: the second one is as all others are.
        int width = "\n\n".getBytes(charset).length - "\n".getBytes(charset).length;
        var feed = last("\n".getBytes(charset), width);
        var carriageReturn = last("\r".getBytes(charset), width);
        int place = 0;
        while (feed[place] == 0) {
            place++;
        }
        return new DetectedCharset(charset, mark, width, feed[place], carriageReturn[place], place);
    }

    private static byte[] last(byte[] bytes, int count) {
        return Arrays.copyOfRange(bytes, bytes.length - count, bytes.length);
    }

    /**
     * How a file is written that begins so: as its mark tells, else as is expected. Empty while too little of it is there to tell.
     *
     * @param size how many of the first bytes there are, {@link #MARK_BYTES} at most
     * @param isAll whether there will be no more
     */
    static Optional<DetectedCharset> of(byte[] first, int size, boolean isAll, Charset expected) {
        if (begins(first, size, 0xEF, 0xBB, 0xBF)) {
            return Optional.of(of(StandardCharsets.UTF_8, 3));
        }
        if (size < MARK_BYTES && !isAll && mayBeMark(first, size)) {
            return Optional.empty();
        }
        if (begins(first, size, 0xFF, 0xFE, 0, 0)) {
            return Optional.of(of(UTF_32LE, 4));
        }
        if (begins(first, size, 0, 0, 0xFE, 0xFF)) {
            return Optional.of(of(UTF_32BE, 4));
        }
        if (begins(first, size, 0xFF, 0xFE)) {
            return Optional.of(of(StandardCharsets.UTF_16LE, 2));
        }
        return Optional.of(begins(first, size, 0xFE, 0xFF) ? of(StandardCharsets.UTF_16BE, 2) : of(expected, 0));
    }

    /** Whether a file begins with these bytes, among which a question mark stands for any. */
    private static boolean begins(byte[] first, int size, int... mark) {
        boolean begins = size >= mark.length;
        for (int i = 0; begins && i < mark.length; i++) {
            begins = mark[i] == '?' || first[i] == (byte) mark[i];
        }
        return begins;
    }

    private static boolean mayBeMark(byte[] first, int size) {
        return size == 0
                || first[0] == (byte) 0xEF
                || first[0] == (byte) 0xFF
                || first[0] == (byte) 0xFE
                || first[0] == 0;
    }

    /** Whether bytes that were taken for those of one-byte characters are every other one zero: text in UTF-16 that does not say so. */
    static boolean looksWide(byte[] first, int size) {
        return size == MARK_BYTES
                && ((first[0] != 0 && first[1] == 0 && first[2] != 0 && first[3] == 0)
                        || (first[0] == 0 && first[1] != 0 && first[2] == 0 && first[3] != 0));
    }

    /**
     * A tool that packs files.
     *
     * @param begin what these begin with; a question mark stands for any byte
     */
    private record Packer(String name, String begin) {}

    /** Those that people use, but for gzip, whose files are unpacked. */
    private static final List<Packer> PACKERS = List.of(
            new Packer("zip, as spreadsheets are, too", "PK\003\004"),
            new Packer("zstd", "(\u00b5/\u00fd"),
            new Packer("xz", "\u00fd7zXZ\000"),
            new Packer("bzip2", "BZh?1AY&SY"));

    /** What a file was packed with that begins so, if that is known. */
    static Optional<String> packer(byte[] first, int size) {
        return PACKERS.stream()
                .filter(packer -> begins(first, size, packer.begin.chars().toArray()))
                .map(Packer::name)
                .findFirst();
    }

    boolean isLineFeed(byte[] bytes, int at) {
        return is(lineFeed, bytes, at);
    }

    boolean isCarriageReturn(byte[] bytes, int at) {
        return is(carriageReturn, bytes, at);
    }

    private boolean is(byte one, byte[] bytes, int at) {
        boolean is = bytes[at + place] == one;
        for (int i = 0; is && i < width; i++) {
            is = i == place || bytes[at + i] == 0;
        }
        return is;
    }
}
