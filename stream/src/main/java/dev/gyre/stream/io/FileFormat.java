package dev.gyre.stream.io;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.RawRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A way to turn the lines of a text file into records, for {@link TextFiles#as}. The source finds, decompresses, decodes
 * and follows the files, and keeps the positions. A format decides where a record ends and what it means. This one reads
 * tables whose first line names the columns, and in which a backslash continues a row on the next line:
 *
 * <pre>{@code
 * static final class TableParser implements FileFormat.Parser<Map<String, String>> {
 *     private List<String> columns = List.of();
 *
 *     @Override
 *     public boolean needsHeader() {
 *         return columns.isEmpty();
 *     }
 *
 *     @Override
 *     public boolean continues(String line, boolean isFirst) {
 *         return line.endsWith("\\");
 *     }
 *
 *     @Override
 *     public void parse(FileFormat.Text text, Output<Map<String, String>> out) {
 *         var cells = List.of(text.content().replace("\\\n", "").split("\t", -1));
 *         if (needsHeader()) {
 *             columns = cells;
 *         } else if (cells.size() != columns.size()) {
 *             out.reject(text.raw(), new IllegalArgumentException("expected the columns " + columns));
 *         } else {
 *             var row = new TreeMap<String, String>();
 *             for (int i = 0; i < cells.size(); i++) {
 *                 row.put(columns.get(i), cells.get(i));
 *             }
 *             out.emit(row);
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>Positions lie only between records, and a format stores nothing in them. When a file is opened at a position, a new
 * parser first receives the beginning of the file again, for as long as it {@linkplain Parser#needsHeader needs the
 * header}. Apart from the header, the meaning of a record must therefore not depend on earlier records.
 *
 * <p>A format is shared by all workers of a process, and must be thread-safe.
 *
 * @param <T> the type of the records
 */
@FunctionalInterface
public interface FileFormat<T> {
    /**
     * Returns a new parser for one file. This method is called each time a file is opened and has something to parse,
     * which for a followed file can be at every poll, so it should be cheap.
     */
    Parser<T> newParser();

    /**
     * Returns a new parser for one file, whose folders may give it further columns. A folder such as {@code day=2026-03-01} does so if
     * it is below the source's location. A format that has columns should use these for those that the file itself lacks.
     *
     * <p>Sources call this method, so a format that wraps another must forward it. The default implementation calls {@link #newParser()}.
     *
     * @param folderColumns the unescaped values by name. A value is empty if the folder stands for null
     * @since 0.4.0
     */
    default Parser<T> newParser(Map<String, Optional<String>> folderColumns) {
        return newParser();
    }

    /**
     * The parser of one file. All methods are called on the thread of one worker. An exception fails the job.
     *
     * @param <T> the type of the records
     */
    @FunctionalInterface
    interface Parser<T> {
        /**
         * Parses the text of one record. The method may emit any number of values, for example none for a header or an
         * empty line. It passes text that it cannot parse to {@link Output#reject}.
         *
         * @param text the text and its origin; valid only during this call
         */
        void parse(Text text, Output<T> out);

        /**
         * Tries to parse a record that is one line straight from the bytes of a file in UTF-8, which spares the source a string for each
         * line. If this method returns true, it must have had the effect of {@link #continues} and {@link #parse}. Otherwise it must
         * have emitted nothing, and the source decodes the line and calls those. It must return false for malformed UTF-8, and for a line
         * that starts with a byte order mark or a zero byte. The default implementation returns false.
         *
         * @param bytes has the line without its terminator; it must not be changed, and is valid only during this call
         * @since 0.5.0
         */
        default boolean parseUtf8(byte[] bytes, int offset, int length, Output<T> out) {
            return false;
        }

        /**
         * Returns whether the record continues after {@code line}, as it does within a quoted field. This method is
         * called for each line, in order, before its record is parsed. The source may abandon an incomplete record, and
         * start again with a first line. The default implementation returns false.
         *
         * @param line the line without its terminator, with the replacement character for malformed text
         * @param isFirst whether the line is the first of its record
         */
        default boolean continues(String line, boolean isFirst) {
            return false;
        }

        /**
         * Returns whether the line that was last passed to {@link #continues} shows that the record's first line was
         * not meant to continue, as after a stray quote. It is asked only if that call returned false for a line that
         * was not the first. The source then abandons the record as at the end of a file; see {@link #unreadable}. The
         * default implementation returns false.
         */
        default boolean abandons() {
            return false;
        }

        /**
         * Returns whether this parser has yet to see text at the beginning of the file on which later records depend.
         * Before the source resumes in the middle of a file, it repeats the calls for the first records until this method
         * returns false or the position is reached, and discards what they emit or reject. The default implementation
         * returns false.
         */
        default boolean needsHeader() {
            return false;
        }

        /**
         * Handles input that the source cannot pass to {@link #parse}. That is either a record that is not valid in the
         * file's charset, or the first line of a record that still {@linkplain #continues continues} at the end of a
         * complete file or after {@link TextFiles#MAX_LINE_BYTES}, or that the parser {@linkplain #abandons abandons}.
         * For such a line the cause is an {@link java.io.EOFException}, and the next record starts with the following line.
         *
         * <p>The default implementation rejects the input. A parser that cannot do without it, because it may be the
         * header, should throw instead.
         */
        default void unreadable(RawRecord input, IOException cause, Output<T> out) {
            out.reject(input, cause);
        }

        /**
         * Notifies the parser that a bounded source has reached the end of the file, or that the file has been rotated
         * and is left. A parser can throw here if it has found no header. The method may be called again for the same
         * file, by a later run of the job, so it cannot emit anything. The default implementation does nothing.
         */
        default void end(Path file) {}
    }

    /** The text of one record, and where it was read. */
    interface Text {
        /** Returns the text, including the terminators between its lines as the file has them, but not the last one. */
        String content();

        /** Returns the path under which the file was opened. */
        Path file();

        /** Returns the number of the record's first line in its file, counting from 1. */
        long line();

        /** Returns the origin for messages, such as {@code "line 17 of /data/orders.csv"}. */
        default String origin() {
            return "line " + line() + " of " + file();
        }

        /**
         * Returns the text and its origin in the form that {@link Output#reject} takes. For text that a source has read,
         * its {@linkplain RawRecord#original original} is a {@link FileRecord} with the file and the line.
         */
        default RawRecord raw() {
            return RawRecord.of(origin(), content());
        }
    }
}
