package dev.gyre.stream.io;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.nio.charset.Charset;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the lines of a file from a {@link FilePosition} on. It is open only while there is something to read: thousands of files may be followed.
 *
 * <p>Whenever it is opened, what was read before must be there. If it is not, the file that was read is looked for under other names in its folder. Whoever reads one file alone goes on there, as that file was
 * rotated, and then with the one that has its name now. In a folder each file is read for itself, so the same text would be read twice: that is refused.
 */
final class FileSourcePartition implements Source.Partition<String> {
    /** A file that has not changed for so long is taken for complete: programs that write in pieces mostly do so at least once a second. */
    private static final Duration AT_REST = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(FileSourcePartition.class);

    private final Path path;
    private final How how;
    private FilePosition mark;
    private @Nullable FileLineScanner text;
    /** The file that is open: what it looked like before it was read. */
    private FileStat look = new FileStat(0, 0, 0);

    private Optional<FileStat> read = Optional.empty();
    private boolean isRotated;
    private long seen;

    /**
     * How files are read.
     *
     * @param isAlone whether it is one file, and not all of a folder
     * @param folder in which they are
     * @param following how often to look for more; absent: there is no more
     * @param charset of what has no mark; absent: UTF-8
     * @param hasWholeLines whether a last line without an end is left for another run
     */
    record How(
            boolean isAlone,
            InputFolderScanner folder,
            Optional<Duration> following,
            Optional<Charset> charset,
            boolean hasWholeLines) {}

    FileSourcePartition(Path path, FilePosition mark, How how) {
        this.path = path;
        this.mark = mark;
        this.how = how;
        this.seen = mark.seen();
    }

    @Override
    public Polled poll(Output<String> out, int max) {
        if (text == null) {
            var instead = open();
            if (instead.isPresent()) {
                return instead.get();
            }
        }
        var lines = text;
        for (int i = 0; lines != null && i < max; i++) {
            if (!lines.findLine()) {
                return atEnd(lines, out);
            }
            switch (lines.freshness()) {
                case NEW -> out.emit(lines.take());
                case TAKEN -> lines.skip();
                case CONTINUED -> throw lines.goneOn();
            }
        }
        return Polled.MORE;
    }

    /** Opens the file; or gives what is to be answered without it. */
    private Optional<Polled> open() {
        var now = FileStat.at(path);
        if (now.isPresent() && now.equals(read)) {
            return how.following().map(Polled::later);
        }
        // Of a file in which nothing was read yet, its content cannot tell whether it is the same.
        boolean isOther = mark.offset() == 0 && now.isPresent() && now.get().id() != mark.id();
        boolean isOpen = (isOther && how.isAlone() && goOnElsewhere())
                || (now.isPresent() && goOn(path, now.get()))
                || goOnElsewhere();
        if (isOpen) {
            return Optional.empty();
        }
        if (now.isPresent()) {
            throw replaced();
        }
        return Optional.of(away());
    }

    private boolean goOn(Path file, FileStat there) {
        var opened = new FileLineScanner(file, how.charset());
        boolean isSame = false;
        try {
            isSame = opened.goTo(mark);
        } finally {
            if (!isSame) {
                opened.close();
            }
        }
        if (isSame) {
            text = opened;
            look = there;
        }
        return isSame;
    }

    /** Goes on with the file under another name, if it has one. */
    private boolean goOnElsewhere() {
        var other = how.folder()
                .find(mark.id())
                .filter(found -> !TextFiles.name(found).equals(TextFiles.name(path)));
        var there = other.flatMap(FileStat::at);
        if (other.isEmpty() || there.isEmpty() || !goOn(other.get(), there.get())) {
            return false;
        }
        if (!how.isAlone()) {
            close();
            throw corrupt("was read up to offset " + mark.offset() + ", and is " + other.get()
                    + " now, which would be read once more: give it its name back or move it to another"
                    + " folder; to go on when a file is rotated, read it alone, with TextFiles.file(…)");
        }
        how.folder().laterThan(other.get(), path).ifPresent(between -> {
            close();
            throw corrupt("was read up to offset " + mark.offset() + ", and was rotated more than once since: "
                    + other.get() + " is to be read on, and then " + between
                    + ", which nobody has read; append that one to the former");
        });
        isRotated = true;
        return true;
    }

    private StorageException replaced() {
        try (var there = new FileLineScanner(path, how.charset())) {
            return there.changed(mark.offset());
        }
    }

    private StorageException corrupt(String what) {
        return new StorageException(StorageException.Kind.CORRUPT, path + " " + what);
    }

    private Polled away() {
        boolean wasThere = mark.offset() > 0 || mark.id() != 0;
        if (how.isAlone() && (!wasThere || how.following().isEmpty())) {
            throw SinkFileSystem.failure(path, "read", new NoSuchFileException(path.toString()));
        }
        if (how.following().isEmpty()) {
            log.info(
                    "{} is not there; it was read up to offset {}, and is read on from there when it is back",
                    path,
                    mark.offset());
        }
        return how.following().map(Polled::later).orElse(Polled.FINISHED);
    }

    private Polled atEnd(FileLineScanner lines, Output<String> out) {
        if (how.following().isPresent() && !isRotated) {
            var before = look; // what came since is another look
            close();
            read = Optional.of(before);
            return Polled.later(how.following().get());
        }
        boolean mayGoOn = lines.isCut() || lines.hasRest() || isRotated;
        // Who writes to a file that was rotated may not know it yet, however long the file was quiet.
        var left = isRotated ? AT_REST : AT_REST.minus(lines.quiet());
        if (mayGoOn && seen != lines.end() && left.isPositive()) {
            seen = lines.end();
            return Polled.later(left);
        }
        if (lines.isCut()) {
            throw corrupt("ends in the middle of what gzip has packed, at offset " + lines.end()
                    + " of its text: wait until it is complete, or copy it again");
        }
        if (lines.hasRest() && (isRotated || !how.hasWholeLines())) {
            if (lines.freshness(lines.end()) == FileLineScanner.Freshness.CONTINUED) {
                throw lines.goneOn();
            }
            out.emit(lines.takeRest());
        }
        close();
        if (!isRotated) {
            return Polled.FINISHED;
        }
        isRotated = false;
        seen = 0;
        mark = new FilePosition(
                0, 0, 0, FileStat.at(path).map(FileStat::id).orElse(FilePosition.TO_COME), FileLineScanner.UNKNOWN, 0);
        return Polled.MORE;
    }

    @Override
    public Object position() {
        return here().position();
    }

    private FilePosition here() {
        return text == null
                ? new FilePosition(mark.offset(), mark.begin(), mark.print(), mark.id(), mark.breaks(), seen)
                : text.mark(look.id(), seen);
    }

    @Override
    public void close() {
        var open = text;
        if (open != null) {
            mark = here();
            text = null;
            open.close();
        }
    }
}
