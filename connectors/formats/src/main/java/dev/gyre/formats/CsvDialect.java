package dev.gyre.formats;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The syntax of the rows of one file: RFC 4180 with a given delimiter, or plain cells without quotes.
 *
 * <p>Jackson's parser cannot pause in the middle of a row until the file has grown, and it trims control characters together with spaces.
 * So {@link #scan} finds out where a row ends, and {@link #split} takes it apart. {@link #join} is its inverse, whose quotes have meanings
 * that Jackson's generator does not know.
 */
final class CsvDialect {
    /** Needless quotes around the first cell, which show that a row is a record, and neither a spacer nor a header. */
    static final IntPredicate RECORD_MARK = index -> index == 0;

    private static final char QUOTE = '"';
    private static final int USUAL_CELL_CHARS = 16;

    /** What the end of a line means for its row. */
    enum LineEnd {
        ENDS_ROW,
        IN_QUOTES,

        /** Text follows a closing quote, so that it is unknown which quotes belong together. */
        MALFORMED
    }

    private final char delimiter;
    private final boolean hasQuotes;
    private final boolean keepsSpaces;
    private final boolean escapesFormulas;

    CsvDialect(char delimiter, CsvOptions options) {
        this.delimiter = delimiter;
        this.hasQuotes = options.hasQuotes;
        this.keepsSpaces = options.keepsSpaces;
        this.escapesFormulas = options.escapesFormulas;
    }

    char delimiter() {
        return delimiter;
    }

    /**
     * Follows the quotes of a line. A quote is special only at the start of a cell, so that {@code 5" disk} is text.
     *
     * @param startsInQuotes whether the line continues a quoted cell
     */
    LineEnd scan(String line, boolean startsInQuotes) {
        if (!hasQuotes) {
            return LineEnd.ENDS_ROW;
        }
        boolean isInQuotes = startsInQuotes;
        for (int at = line.indexOf(QUOTE); at >= 0; at = line.indexOf(QUOTE, at + 1)) {
            if (!isInQuotes) {
                isInQuotes = startsCell(line, at);
            } else if (at + 1 < line.length() && line.charAt(at + 1) == QUOTE) {
                at++;
            } else if (endsCell(line, at)) {
                isInQuotes = false;
            } else {
                return LineEnd.MALFORMED;
            }
        }
        return isInQuotes ? LineEnd.IN_QUOTES : LineEnd.ENDS_ROW;
    }

    private boolean startsCell(String line, int quote) {
        int before = quote - 1;
        while (!keepsSpaces && before >= 0 && isPadding(line.charAt(before))) {
            before--;
        }
        return before < 0 || line.charAt(before) == delimiter;
    }

    private boolean endsCell(String line, int quote) {
        int after = quote + 1;
        while (after < line.length() && isPadding(line.charAt(after))) {
            after++;
        }
        return after == line.length() || line.charAt(after) == delimiter;
    }

    private boolean isPadding(char c) {
        return c <= ' ' && c != delimiter;
    }

    /** Returns the cells of a row in which it does not matter whether an empty one has a value. */
    List<String> split(String row) {
        return split(row, new BitSet());
    }

    /**
     * Returns the cells of one row. Escaped formulas are restored only in a row that is spelled exactly as {@link #join} spells it,
     * with quotes that other programs omit. An apostrophe that another program has written thus stays a part of the text.
     *
     * @param emptyValues is set to the indexes of the cells that are {@code ""}. It is empty if the row is blank or quotes other
     *     text without need, because such quotes also surround a missing value
     * @throws MalformedRecordException if {@code row} is not exactly one row
     */
    List<String> split(String row, BitSet emptyValues) {
        var cells = new ArrayList<String>();
        boolean mayHaveStrayBreak = hasQuotes && (row.indexOf('\n') >= 0 || row.indexOf('\r') >= 0);
        boolean hasEscape = false;
        boolean hasNeedlessQuotes = false;
        emptyValues.clear();
        for (int from = 0; from <= row.length(); ) {
            int start = from;
            while (!keepsSpaces && start < row.length() && isPadding(row.charAt(start))) {
                start++;
            }
            boolean isQuoted = hasQuotes && start < row.length() && row.charAt(start) == QUOTE;
            from = 1 + (isQuoted ? addQuoted(row, start, cells) : addPlain(row, from, mayHaveStrayBreak, cells));
            var cell = cells.getLast();
            hasEscape |= escapesFormulas && Formulas.isEscaped(cell);
            if (isQuoted && !hasNeedlessQuotes) {
                emptyValues.set(cells.size() - 1, cell.isEmpty());
                hasNeedlessQuotes = !cell.isEmpty() && !needsQuotes(cell);
            }
        }
        if (!emptyValues.isEmpty() && (hasNeedlessQuotes || areBlank(cells))) {
            emptyValues.clear();
        }
        if (hasEscape && join(cells, emptyValues).equals(row)) {
            cells.replaceAll(Formulas::unescape);
        }
        return cells;
    }

    /** Adds the cell that begins with a quote, and returns the index of its end. */
    private int addQuoted(String row, int opening, List<String> cells) {
        int closing = row.indexOf(QUOTE, opening + 1);
        while (closing >= 0 && closing + 1 < row.length() && row.charAt(closing + 1) == QUOTE) {
            closing = row.indexOf(QUOTE, closing + 2);
        }
        if (closing < 0) {
            throw new MalformedRecordException("a quote is opened and not closed");
        }
        if (!endsCell(row, closing)) {
            throw new MalformedRecordException("text follows a closing quote; within quotes, write a quote twice");
        }
        cells.add(row.substring(opening + 1, closing).replace("\"\"", "\""));
        return endOfCell(row, closing);
    }

    /** Adds a cell without quotes, and returns the index of its end. */
    private int addPlain(String row, int from, boolean mayHaveStrayBreak, List<String> cells) {
        int end = endOfCell(row, from);
        int first = from;
        int last = end;
        while (end == row.length()
                && last > first
                && row.charAt(last - 1) == '\r') { // of a line that ends with CR CR LF
            last--;
        }
        for (int i = first; mayHaveStrayBreak && i < last; i++) {
            if (row.charAt(i) == '\r' || row.charAt(i) == '\n') {
                throw new MalformedRecordException("the row has a line break outside quotes");
            }
        }
        while (!keepsSpaces && first < last && isSpace(row.charAt(first))) {
            first++;
        }
        while (!keepsSpaces && first < last && isSpace(row.charAt(last - 1))) {
            last--;
        }
        cells.add(row.substring(first, last));
        return end;
    }

    private int endOfCell(String row, int from) {
        int next = row.indexOf(delimiter, from);
        return next < 0 ? row.length() : next;
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == '\t';
    }

    /** Returns the row of some cells, without a line terminator. */
    String join(List<String> cells) {
        return join(cells, new BitSet());
    }

    private String join(List<String> cells, BitSet emptyValues) {
        return write(cells, markedCells(cells, emptyValues));
    }

    /**
     * Returns the cells of a row that get quotes whatever their text. Some empty cells do, to tell them from missing values.
     *
     * @throws IllegalArgumentException if there are such cells and all others are blank, because quotes then mark the row
     */
    IntPredicate markedCells(List<String> cells, BitSet emptyValues) {
        if (!areBlank(cells)) {
            return emptyValues::get;
        }
        if (hasQuotes && !emptyValues.isEmpty()) {
            throw new IllegalArgumentException("column " + (emptyValues.nextSetBit(0) + 1)
                    + " is empty in a row without any text, where it would be read as a missing value; replace it with"
                    + " a missing value, or make its component required");
        }
        return RECORD_MARK;
    }

    /** Returns whether a row has the {@link #RECORD_MARK}. */
    boolean isMarked(List<String> cells, String row) {
        return write(cells, RECORD_MARK).equals(row) && !join(cells).equals(row);
    }

    /** Returns the row of some cells, with quotes around the marked ones and those that need them. */
    String write(List<String> cells, IntPredicate isMarked) {
        var row = new StringBuilder(USUAL_CELL_CHARS * cells.size());
        for (int i = 0; i < cells.size(); i++) {
            if (i > 0) {
                row.append(delimiter);
            }
            row.append(spell(cells.get(i), isMarked.test(i)));
        }
        return row.toString();
    }

    /** Returns a cell as it stands in its row. */
    String spell(String cell, boolean isMarked) {
        return hasQuotes && (isMarked || needsQuotes(cell)) ? QUOTE + cell.replace("\"", "\"\"") + QUOTE : cell;
    }

    private boolean needsQuotes(String cell) {
        for (int i = 0; i < cell.length(); i++) {
            if (isSpecial(cell.charAt(i))) {
                return true;
            }
        }
        return hasFragileEnd(cell);
    }

    /** Returns whether a reader would take a cell without quotes apart at this character. */
    boolean isSpecial(char c) {
        return c == delimiter || c == QUOTE || c == '\r' || c == '\n';
    }

    /** Returns whether a reader would trim a cell without quotes, or miss its escape. */
    boolean hasFragileEnd(String cell) {
        return !cell.isEmpty()
                && (cell.charAt(0) <= ' '
                        || cell.charAt(0) == '\ufeff'
                        || cell.charAt(cell.length() - 1) <= ' '
                        || (escapesFormulas && Formulas.isEscaped(cell)));
    }

    /** Returns whether cells have only blanks and control characters, such as the one that ends a file of DOS. */
    static boolean areBlank(List<String> cells) {
        for (var cell : cells) {
            if (!cell.trim().isBlank()) {
                return false;
            }
        }
        return true;
    }
}
