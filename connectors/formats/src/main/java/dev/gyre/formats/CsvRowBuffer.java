package dev.gyre.formats;

import dev.gyre.core.codec.Utf8;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A buffer that turns cells into the UTF-8 of their row, for one thread. Most cells are ASCII and need no quotes, and are checked and
 * copied in one pass. The {@link CsvDialect} spells all others.
 */
final class CsvRowBuffer {
    private static final int ASCII_CHARS = 128;

    private final CsvDialect dialect;
    private final byte[] delimiter;
    private final byte[] terminator;
    private final boolean[] isSpecial = new boolean[ASCII_CHARS];
    private byte[] bytes = new byte[0];
    private int size;

    CsvRowBuffer(CsvDialect dialect, String terminator) {
        this.dialect = dialect;
        this.delimiter = Utf8.encode(String.valueOf(dialect.delimiter()));
        this.terminator = Utf8.encode(terminator);
        for (char c = 0; c < ASCII_CHARS; c++) {
            isSpecial[c] = dialect.isSpecial(c);
        }
    }

    /** Returns the bytes of the text that {@link CsvDialect#write} returns, followed by the terminator. */
    byte[] write(List<String> cells, IntPredicate isMarked) {
        size = 0;
        for (int i = 0; i < cells.size(); i++) {
            var cell = cells.get(i);
            if (isMarked.test(i) || !appendPlain(cell)) {
                append(Utf8.encode(dialect.spell(cell, isMarked.test(i))));
            }
            append(i < cells.size() - 1 ? delimiter : terminator);
        }
        return Arrays.copyOf(bytes, size);
    }

    /** Appends a cell if it is ASCII and certainly needs no quotes, and returns whether it has. */
    private boolean appendPlain(String cell) {
        int length = cell.length();
        var to = reserve(length);
        int at = size;
        for (int i = 0; i < length; i++) {
            char c = cell.charAt(i);
            if (c >= ASCII_CHARS || isSpecial[c]) {
                return false;
            }
            to[at + i] = (byte) c;
        }
        if (dialect.hasFragileEnd(cell)) {
            return false;
        }
        size = at + length;
        return true;
    }

    private void append(byte[] more) {
        var to = reserve(more.length);
        if (more.length == 1) { // a delimiter, for which a bulk copy takes longer
            to[size] = more[0];
        } else {
            System.arraycopy(more, 0, to, size, more.length);
        }
        size += more.length;
    }

    private byte[] reserve(int count) {
        if (bytes.length - size < count) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, count), 2 * bytes.length));
        }
        return bytes;
    }
}
