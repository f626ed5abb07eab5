package dev.gyre.formats;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The syntax of the rows of one file: RFC 4180 with a given delimiter, or plain cells without quotes.
 *
 * <p>Jackson splits a row into cells. Its parser pulls its input, and cannot pause in the middle of a row until the file
 * has grown. It is therefore given one complete row at a time, and {@link #scan} finds out where that row ends.
 */
final class CsvDialect {
    private static final char QUOTE = '"';
    private static final CsvFactory TRIMMING =
            CsvFactory.builder().enable(CsvParser.Feature.TRIM_SPACES).build();
    private static final CsvFactory VERBATIM = new CsvFactory();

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
    private final CsvSchema schema;

    CsvDialect(char delimiter, boolean hasQuotes, boolean keepsSpaces) {
        this.hasQuotes = hasQuotes;
        this.delimiter = delimiter;
        this.keepsSpaces = keepsSpaces;
        this.schema = CsvSchema.emptySchema().withColumnSeparator(delimiter);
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

    /**
     * Returns the cells of one row.
     *
     * @throws MalformedRecordException if {@code row} is not exactly one row
     */
    List<String> split(String row) {
        return hasQuotes ? splitQuoted(row) : splitPlain(row);
    }

    private List<String> splitPlain(String row) {
        var cells = new ArrayList<String>();
        for (int from = 0, to; from <= row.length(); from = to + 1) {
            int next = row.indexOf(delimiter, from);
            to = next < 0 ? row.length() : next;
            var cell = row.substring(from, to);
            cells.add(keepsSpaces ? cell : cell.trim());
        }
        return cells;
    }

    private List<String> splitQuoted(String row) {
        var cells = new ArrayList<String>();
        try (var parser = (keepsSpaces ? VERBATIM : TRIMMING).createParser(row)) {
            parser.setSchema(schema);
            if (parser.nextToken() == JsonToken.START_ARRAY) {
                while (parser.nextToken() == JsonToken.VALUE_STRING) {
                    cells.add(parser.getText());
                }
            }
            while (parser.nextToken() != null) {
                if (parser.hasToken(JsonToken.VALUE_STRING) && !parser.getText().isEmpty()) {
                    throw new MalformedRecordException("the row has a line break outside quotes");
                }
            }
        } catch (JsonProcessingException e) {
            throw new MalformedRecordException(StrictJson.reason(e), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return cells;
    }

    static boolean areBlank(List<String> cells) {
        for (var cell : cells) {
            if (!cell.isBlank()) {
                return false;
            }
        }
        return true;
    }
}
