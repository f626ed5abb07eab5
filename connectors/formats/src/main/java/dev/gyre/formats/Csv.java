package dev.gyre.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.core.types.Presence;
import dev.gyre.stream.io.FileFormat;
import dev.gyre.stream.io.OutputFormat;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The CSV format of a record class, for reading and writing files. Each component of the record is a column.
 *
 * <pre>{@code
 * var orders = TextFiles.in(input).matching("*.csv").as(Csv.of(Order.class));
 * }</pre>
 *
 * <h2>Reading</h2>
 *
 * <p>The header is the first row that names all columns. Titles above it are skipped, and lines that look like rows are rejected. It determines the
 * order of the columns and the delimiter: a comma, a semicolon, a tab, a vertical bar, or what a line like {@code sep=:}
 * declares. Letter case, spaces, underscores, hyphens and points in headings are ignored, so that "Order ID" matches
 * {@code orderId}. Jackson's {@code @JsonProperty} and {@code @JsonAlias} give a column other names. Unknown columns,
 * empty rows and repetitions of the header are skipped. Quotes follow RFC 4180, and may enclose line breaks.
 *
 * <p>Values are never guessed. A number or a date may have any common spelling that has one meaning, such as {@code 1234,5},
 * {@code 1,234.5} or {@code 4 Mar 2026}. One that has two, such as {@code 1,234} or {@code 03/04/2026}, needs an option. An empty
 * cell is an empty {@code Optional}, null for a component that is annotated {@code Nullable}, an empty {@code String}, and
 * otherwise an error. An optional text that is empty is spelled {@code ""}, in a row that quotes no other text without need.
 *
 * <p>A row that is not a valid record is rejected with a {@link MalformedRecordException}. That fails the job, unless the
 * source follows {@link dev.gyre.stream.Job.Flow#onError()} or its variant with a handler. A file whose header is missing
 * or lacks a column always fails the job.
 *
 * <h2>Writing</h2>
 *
 * <pre>{@code
 * var rows = FileSink.of(output, Csv.of(Order.class));
 * }</pre>
 *
 * <p>Each file is in UTF-8 and starts with the header. Text that a spreadsheet would evaluate is
 * {@linkplain #escapeFormulas escaped}. For other sinks, {@link #line} converts a record to a row.
 *
 * <p>Instances are immutable and thread-safe; the methods that set an option return a new format. The page {@code
 * docs/reference/connectors/formats.md} lists the supported types and the limits.
 *
 * @param <T> the type of the records
 */
public final class Csv<T> implements FileFormat<T>, OutputFormat<T> {
    private final RecordType<T> type;
    private final CsvOptions options;
    private final CsvRowPrinter<T> printer;

    private Csv(RecordType<T> type, CsvOptions options) {
        this.type = type;
        this.options = options;
        this.printer = new CsvRowPrinter<>(type, options);
    }

    /**
     * Returns the format of {@code type} with the default options.
     *
     * @throws IllegalArgumentException if a component does not fit into one cell, such as a list or a nested record, or
     *     if two components would have the same heading
     */
    public static <T extends Record> Csv<T> of(Class<T> type) {
        return new Csv<>(new RecordType<>(type), new CsvOptions());
    }

    /**
     * Returns a format with the given delimiter. By default it is taken from the header for reading, and is a comma for
     * writing and in files without a header. A line like {@code sep=;} in a file takes precedence.
     *
     * @throws IllegalArgumentException if {@code delimiter} is a quote or a line break
     */
    public Csv<T> delimiter(char delimiter) {
        if (delimiter == '"' || delimiter == '\n' || delimiter == '\r') {
            throw new IllegalArgumentException("delimiter: a quote or a line break cannot separate cells");
        }
        return with(copy -> copy.delimiter = Optional.of(delimiter));
    }

    /** Returns a format that reads and writes files without a header, which have exactly the record's columns in order. */
    public Csv<T> withoutHeader() {
        return with(copy -> copy.hasHeader = false);
    }

    /**
     * Returns a format that ignores the first lines of each file that it reads. This is needed only for a title that is
     * longer than 50 lines, resembles a header or a record, or precedes rows without a header.
     *
     * @throws IllegalArgumentException if {@code lines} is negative
     */
    public Csv<T> skipLines(int lines) {
        if (lines < 0) {
            throw new IllegalArgumentException("skipLines: the number must not be negative, but was " + lines);
        }
        return with(copy -> copy.skippedLines = lines);
    }

    /**
     * Returns a format that also reads files which lack the given columns, as if their cells were empty. By default even
     * the column of an {@code Optional} must exist, so that a misspelled heading does not lose its values.
     *
     * @throws IllegalArgumentException if a name is not that of a column, or its component is neither an {@code Optional}
     *     nor annotated {@code Nullable}
     */
    public Csv<T> optionalColumns(String... names) {
        for (var name : names) {
            if (column("optionalColumns", name).presence() == Presence.REQUIRED) {
                throw new IllegalArgumentException("optionalColumns: the component " + name + " of " + type.name()
                        + " needs a value; declare it Optional or @Nullable");
            }
        }
        return with(copy -> copy.optionalColumns = List.of(names));
    }

    /**
     * Returns a format that takes a component from the column at a position, for a header that has its heading more than once.
     *
     * @param position counts from 1. The heading there must match the component
     * @throws IllegalArgumentException if {@code name} is not that of a column, or {@code position} is less than 1
     * @since 0.3.0
     */
    public Csv<T> columnAt(String name, int position) {
        if (position < 1) {
            throw new IllegalArgumentException("columnAt: positions count from 1, but this one was " + position);
        }
        var positions = new TreeMap<>(options.positions);
        positions.put(column("columnAt", name).name(), position - 1);
        return with(copy -> copy.positions = positions);
    }

    private Column column(String option, String name) {
        return type.columns().stream()
                .filter(each -> each.matches(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(option + ": " + type.name() + " has no column " + name
                        + ", but only " + RecordType.names(type.columns().stream())));
    }

    /**
     * Returns a format in which a quotation mark is an ordinary character, as in most files of tab-separated values. Every line
     * is a row. A value that contains the delimiter or a line break then cannot be written, and fails with an
     * {@link IllegalArgumentException}. A record whose cells are all blank is written as an empty row, which is skipped
     * when it is read, and an optional text that is empty is read as a missing one.
     *
     * @since 0.3.0
     */
    public Csv<T> withoutQuotes() {
        return with(copy -> copy.hasQuotes = false);
    }

    /**
     * Returns a format that reads a row with fewer cells than the header as if the others were empty. By default it is
     * rejected, because it may have been cut off.
     *
     * @since 0.3.0
     */
    public Csv<T> allowShortRows() {
        return with(copy -> copy.allowsShortRows = true);
    }

    /**
     * Returns a format that ignores delimiters at the end of a row or of the header. By default they count as cells, because a
     * delimiter within an unquoted value may have shifted the others.
     *
     * @since 0.3.0
     */
    public Csv<T> allowTrailingDelimiters() {
        return with(copy -> copy.allowsTrailingDelimiters = true);
    }

    /**
     * Returns a format that reads the given texts, such as {@code "n/a"} or {@code "NULL"}, as missing values, and writes
     * the first of them for a missing value. In a {@code String} that must be present they are ordinary text.
     */
    public Csv<T> missingValues(String... texts) {
        return with(copy -> copy.missingValues = List.of(texts));
    }

    /**
     * Returns a format that keeps spaces and tabs around unquoted text, as RFC 4180 does. By default they
     * are removed. Within quotes they are always kept.
     */
    public Csv<T> keepSpaces() {
        return with(copy -> copy.keepsSpaces = true);
    }

    /**
     * Returns a format that reads numbers like {@code 1,234.5}. Commas, spaces or apostrophes may separate thousands.
     *
     * <p>Without this option or {@link #decimalComma}, each value is read with the decimal mark that fits it, and is an error if
     * both do.
     */
    public Csv<T> decimalPoint() {
        return with(copy -> copy.numbers = NumberSyntax.DECIMAL_POINT);
    }

    /**
     * Returns a format that reads numbers like {@code 1.234,5}, and writes them like {@code 1234,5}. Points, spaces or
     * apostrophes may separate thousands.
     */
    public Csv<T> decimalComma() {
        return with(copy -> copy.numbers = NumberSyntax.DECIMAL_COMMA);
    }

    /**
     * Returns a format that reads and writes each {@code LocalDate} with a pattern of {@link
     * java.time.format.DateTimeFormatter}, such as {@code "dd.MM.yyyy"}. Names of months are English. The annotation
     * {@code @JsonFormat(pattern = …)} on a component takes precedence. A year of two digits is one from 1969 to 2068.
     *
     * @throws IllegalArgumentException if {@code pattern} is invalid, or almost certainly a mistake, such as {@code YYYY-MM-dd}
     */
    public Csv<T> datePattern(String pattern) {
        TimeSyntax.formatter(pattern);
        return with(copy -> copy.datePattern = Optional.of(pattern));
    }

    /**
     * Returns a format that uses a pattern as {@link #datePattern} does, for each {@code LocalDateTime}, {@code Instant},
     * {@code OffsetDateTime} and {@code ZonedDateTime}.
     *
     * @throws IllegalArgumentException if {@code pattern} is invalid
     */
    public Csv<T> timestampPattern(String pattern) {
        TimeSyntax.formatter(pattern);
        return with(copy -> copy.timestampPattern = Optional.of(pattern));
    }

    /**
     * Returns a format that reads timestamps without an offset as times in {@code zone}, and writes timestamps with a
     * pattern in that zone. By default such a timestamp is an error, except for a {@code LocalDateTime}. A time that the
     * zone skips or repeats when its clocks change is always an error.
     */
    public Csv<T> zone(ZoneId zone) {
        return with(copy -> copy.zone = Optional.of(zone));
    }

    /**
     * Returns a format that writes an apostrophe before text that a spreadsheet would evaluate, because it starts with
     * {@code =}, {@code +}, {@code -}, {@code @}, a tab or a line break, and removes it when it reads the file. This is the
     * default. Numbers are not changed. Other programs that read the file see the apostrophe.
     */
    public Csv<T> escapeFormulas() {
        return with(copy -> copy.escapesFormulas = true);
    }

    /**
     * Returns a format that writes and reads all text as it is, without the apostrophes of {@link #escapeFormulas}. Use it for
     * files that only programs read: a spreadsheet would run any formula in the text.
     *
     * @since 0.6.0
     */
    public Csv<T> keepFormulas() {
        return with(copy -> copy.escapesFormulas = false);
    }

    /**
     * Returns a format that starts each file that it writes with a byte order mark, without which Excel does not recognize
     * UTF-8. Some other programs take the mark for a part of the first cell.
     */
    public Csv<T> withByteOrderMark() {
        return with(copy -> copy.writesByteOrderMark = true);
    }

    /** Returns a format that ends each row that it writes with CRLF, as RFC 4180 does. The default is a line feed. */
    public Csv<T> withCrlf() {
        return with(copy -> copy.terminator = "\r\n");
    }

    private Csv<T> with(Consumer<CsvOptions> change) {
        var copy = options.copy();
        change.accept(copy);
        return new Csv<>(type, copy);
    }

    @Override
    public Parser<T> newParser() {
        return newParser(Map.of());
    }

    @Override
    public Parser<T> newParser(Map<String, Optional<String>> folderColumns) {
        return new CsvFileParser<>(type, options, folderColumns);
    }

    @Override
    public Encoder<T> newEncoder() {
        return printer.newEncoder();
    }

    /** Returns the byte order mark and the row of column names, as far as the options ask for them. */
    @Override
    public byte[] header() {
        var mark = options.writesByteOrderMark ? "\ufeff" : "";
        return (options.hasHeader ? mark + printer.header() + options.terminator : mark).getBytes(UTF_8);
    }

    /** Returns {@code .tsv} if the delimiter is a tab, and otherwise {@code .csv}. */
    @Override
    public String suffix() {
        return options.delimiter.equals(Optional.of('\t')) ? ".tsv" : ".csv";
    }

    /** Returns the row of column names, without a line terminator. */
    public String headerLine() {
        return printer.header();
    }

    /** Returns the row of {@code record}, without a line terminator. Cells are quoted only where necessary. */
    public String line(T record) {
        return printer.row(record);
    }
}
