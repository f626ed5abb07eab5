/**
 * File formats that turn the lines of a text file into records, and records into lines. Start with {@link
 * dev.gyre.formats.Csv} or {@link dev.gyre.formats.JsonLines}. Opening, following and rolling files is left to the
 * sources and sinks of {@link dev.gyre.stream.io}.
 *
 * <p>A CSV file passes through {@code CsvFileParser}: {@code HeaderFinder} finds the header and the delimiter, {@code
 * CsvDialect} splits a row into cells, and {@code RowBinder} converts them to a record.
 */
package dev.gyre.formats;
