package dev.gyre.formats;

import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Converts records to the rows of a CSV file. It is thread-safe. */
final class CsvRowPrinter<T> {
    private static final CsvFactory FACTORY = CsvFactory.builder()
            .enable(CsvGenerator.Feature.STRICT_CHECK_FOR_QUOTING)
            .build();

    /** The characters with which a formula can start, including the full-width forms that East Asian locales accept. */
    private static final String FORMULA_STARTS = "=+-@\t\r\n\uff1d\uff0b\uff0d\uff20";

    private final RecordType<T> type;
    private final boolean escapesFormulas;
    private final boolean hasQuotes;
    private final String missingValue;
    private final List<CellType> cellTypes;
    private final CsvSchema schema;

    CsvRowPrinter(RecordType<T> type, CsvOptions options) {
        char delimiter = options.delimiter.orElse(',');
        this.type = type;
        this.escapesFormulas = options.escapesFormulas;
        this.hasQuotes = options.hasQuotes;
        this.missingValue = options.missingValues.isEmpty() ? "" : options.missingValues.getFirst();
        this.cellTypes = type.columns().stream()
                .map(column -> CellType.of(column, options, delimiter))
                .toList();
        this.schema = CsvSchema.emptySchema().withColumnSeparator(delimiter);
    }

    /** Returns the header, without its line terminator. */
    String header() {
        return join(type.columns().stream().map(Column::name).toArray(String[]::new));
    }

    /** Returns the row of a record, without its line terminator. */
    String row(T record) {
        var cells = new String[cellTypes.size()];
        for (int i = 0; i < cells.length; i++) {
            var component = type.get(record, i);
            Object value = component instanceof Optional<?> optional ? optional.orElse(null) : component;
            cells[i] = value == null ? missingValue : cell(cellTypes.get(i), value);
        }
        return join(cells);
    }

    private String cell(CellType cellType, Object value) {
        var text = cellType.printer().apply(value);
        return escapesFormulas && cellType.isText() && (startsFormula(text) || startsFormula(text.stripLeading()))
                ? "'" + text
                : text;
    }

    private static boolean startsFormula(String text) {
        return !text.isEmpty() && FORMULA_STARTS.indexOf(text.charAt(0)) >= 0;
    }

    private String join(String[] cells) {
        return hasQuotes ? joinQuoted(cells) : joinPlain(cells);
    }

    private String joinPlain(String[] cells) {
        char delimiter = schema.getColumnSeparator();
        for (int i = 0; i < cells.length; i++) {
            if (cells[i].indexOf(delimiter) >= 0 || cells[i].indexOf('\n') >= 0 || cells[i].indexOf('\r') >= 0) {
                throw new IllegalArgumentException(
                        "column " + type.columns().get(i).name() + ": " + MalformedRecordException.quote(cells[i])
                                + " contains the delimiter or a line break, which cannot be written withoutQuotes()");
            }
        }
        return String.join(String.valueOf(delimiter), cells);
    }

    private String joinQuoted(String[] cells) {
        var row = new StringWriter();
        try (var generator = FACTORY.createGenerator(row)) {
            generator.setSchema(schema);
            generator.writeStartArray();
            boolean isBlank = CsvDialect.areBlank(Arrays.asList(cells)); // without a quote, a reader would skip the row
            for (int i = 0; i < cells.length; i++) {
                generator.configure(
                        CsvGenerator.Feature.ALWAYS_QUOTE_STRINGS, needsQuotes(cells[i]) || (isBlank && i == 0));
                generator.writeString(cells[i]);
            }
            generator.writeEndArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return row.getBuffer().substring(0, row.getBuffer().length() - schema.getLineSeparator().length);
    }

    /** Returns whether a reader would trim {@code cell} or break it at a line end. Jackson quotes the other cases. */
    private static boolean needsQuotes(String cell) {
        return !cell.isEmpty()
                && (cell.charAt(0) <= ' '
                        || cell.charAt(0) == '\ufeff'
                        || cell.charAt(cell.length() - 1) <= ' '
                        || cell.indexOf('\r') >= 0
                        || cell.indexOf('\n') >= 0);
    }
}
