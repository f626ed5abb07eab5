package dev.gyre.formats;

import dev.gyre.core.types.ComponentConverter;
import dev.gyre.stream.io.OutputFormat;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Converts records to the rows of a CSV file. It is thread-safe. */
final class CsvRowPrinter<T> {
    private final RecordType<T> type;
    private final CsvOptions options;
    private final CsvDialect dialect;
    private final List<String> names;
    private final BitSet nameLengths = new BitSet();
    private final String missingValue;
    private final ComponentConverter components;

    CsvRowPrinter(RecordType<T> type, CsvOptions options) {
        this.type = type;
        this.options = options;
        this.dialect = new CsvDialect(options.delimiter.orElse(','), options);
        this.names = type.columns().stream().map(Column::name).toList();
        names.forEach(name -> nameLengths.set(name.length()));
        this.missingValue = options.missingValues.isEmpty() ? "" : options.missingValues.getFirst();
        this.components = new ComponentConverter(
                type.shape(),
                IntStream.range(0, names.size()).mapToObj(this::conversion).toList());
    }

    /** Returns the conversion of a component to its text, or to null if it is missing. */
    private ComponentConverter.Conversion conversion(int column) {
        var printer = CellType.of(type.columns().get(column), options, dialect.delimiter())
                .printer();
        return new ComponentConverter.Conversion(column, column, component -> {
            Object value = component instanceof Optional<?> optional ? optional.orElse(null) : component;
            return value == null ? null : printer.apply(value);
        });
    }

    /** Returns the header, without its line terminator. */
    String header() {
        return dialect.join(checked(names.stream().map(options::escape).toList()));
    }

    /** Returns the row of a record, without its line terminator. */
    String row(T record) {
        return print(record, dialect::write);
    }

    /** Returns an encoder of rows with their line terminators, for one thread. */
    OutputFormat.Encoder<T> newEncoder() {
        var buffer = new CsvRowBuffer(dialect, options.terminator);
        return record -> print(record, buffer::write);
    }

    private <R> R print(T record, BiFunction<List<String>, IntPredicate, R> writer) {
        var cells = new String[names.size()];
        components.convert(record, cells);
        var emptyValues = new BitSet(0);
        for (int i = 0; i < cells.length; i++) {
            if (cells[i] == null) {
                cells[i] = missingValue;
            } else if (cells[i].isEmpty() && type.columns().get(i).mayBeEmptyOrMissing()) {
                emptyValues.set(i);
            }
        }
        var row = checked(Arrays.asList(cells));
        boolean resemblesHeader = options.hasHeader && areHeadings(cells);
        return writer.apply(row, resemblesHeader ? CsvDialect.RECORD_MARK : dialect.markedCells(row, emptyValues));
    }

    private boolean areHeadings(String[] cells) {
        for (var cell : cells) {
            if (!isHeading(cell)) {
                return false;
            }
        }
        return true;
    }

    private boolean isHeading(String cell) {
        if (!nameLengths.get(cell.length())) {
            return false;
        }
        for (var name : names) {
            if (name.equalsIgnoreCase(cell)) {
                return true;
            }
        }
        return false;
    }

    private List<String> checked(List<String> cells) {
        for (int i = 0; !options.hasQuotes && i < cells.size(); i++) {
            var cell = cells.get(i);
            if (cell.indexOf(dialect.delimiter()) >= 0 || cell.indexOf('\n') >= 0 || cell.indexOf('\r') >= 0) {
                throw new IllegalArgumentException(
                        "column " + type.columns().get(i).name()
                                + ": the value contains the delimiter or a line break, which cannot be written withoutQuotes()");
            }
        }
        return cells;
    }
}
