package dev.gyre.stream.files;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.io.FileFormat;
import dev.gyre.stream.io.FileRecord;
import java.io.IOException;
import java.nio.file.Path;

/** A parser that wraps the records of another in {@link FileRecord}s. */
public record OriginParser<T>(FileFormat.Parser<T> parser) implements FileFormat.Parser<FileRecord<T>> {
    @Override
    public void parse(FileFormat.Text text, Output<FileRecord<T>> out) {
        parser.parse(text, new Wrapping<>(text.file().toString(), text.line(), out));
    }

    @Override
    public boolean continues(String line, boolean isFirst) {
        return parser.continues(line, isFirst);
    }

    @Override
    public boolean abandons() {
        return parser.abandons();
    }

    @Override
    public boolean needsHeader() {
        return parser.needsHeader();
    }

    @Override
    public void unreadable(RawRecord input, IOException cause, Output<FileRecord<T>> out) {
        var place = input.original(FileRecord.class).orElseThrow();
        parser.unreadable(input, cause, new Wrapping<>(place.file(), place.line(), out));
    }

    @Override
    public void end(Path file) {
        parser.end(file);
    }

    private record Wrapping<T>(String file, long line, Output<FileRecord<T>> out) implements Output<T> {
        @Override
        public void emit(T value) {
            out.emit(new FileRecord<>(value, file, line));
        }

        @Override
        public void emit(T value, long time) {
            out.emit(new FileRecord<>(value, file, line), time);
        }

        @Override
        public void reject(RawRecord input, Throwable cause) {
            out.reject(input, cause);
        }
    }
}
