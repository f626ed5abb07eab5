package dev.gyre.stream.files;

import dev.gyre.core.Problem;
import dev.gyre.core.StorageException;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.io.FileFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the files that have had one name, in order: usually just one, and for a rotated log each in turn. The file that
 * has the name now is the <i>current</i> one. A {@link FileLocator} finds the others.
 *
 * <p>The position stays at the end of a rotated file until a line of the next file has been read. An empty file has no
 * fingerprint, and could not be recognized after further rotations.
 *
 * <p>Content in the next file also shows that a writer has reopened its log. Until then, the rotated file is followed
 * without a limit of time. Other writers may reopen later still, so the file is left only when it has not grown during
 * one more wait. The position records how far that has come. What is written later still is read by {@link LeftFiles}.
 *
 * <p>If a file has changed since its content was last verified, a {@link ContentCheck} precedes any further reading. The
 * exception is a large file that grows while it is followed, which would otherwise be read again for every new line. It is
 * verified by a {@link BackgroundCheck}, and in full if that suspects an edit or has not ended when the reader leaves the file.
 *
 * <p>A file of a folder is open only while there is something to read, because a job may follow thousands. A single
 * followed file stays open, so that it can be read to its end whatever a rotation does with it.
 */
public final class FileSourcePartition<T> implements Source.Partition<T> {
    /** A file that has been unchanged for this long is considered complete. Most programs flush more often. */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(2);

    /** The same for a followed file, where waiting delays only one line. */
    private static final Duration FOLLOWED_QUIET_PERIOD = Duration.ofMinutes(1);

    /** Writers fill buffers of a multiple of this size, and flush them in the middle of a line. */
    private static final int WRITE_BUFFER_BYTES = 4 << 10;

    /** The most that one poll verifies, so that a large file does not block the worker. */
    private static final int CHECKED_BYTES = 32 << 20;

    /** The wait for a rotation to finish renaming files. */
    private static final Duration RETRY = Duration.ofMillis(20);

    private static final Logger log = SafeLogger.of(FileSourcePartition.class);

    private final FileLocator locator;
    private final Path path;
    private final FileOptions options;
    private final FileFormat<T> format;
    private final LeftFiles<T> leftFiles;

    /** The position in the file that is being read. While the file is open, its scanner has the cursor. */
    private FilePosition mark;
    /** The position before the open file, for as long as that has yielded no line. */
    private @Nullable FilePosition predecessor;

    private @Nullable FileRecordReader<T> reader;
    /** The attributes of the current file, taken before it was read; empty while another file is being read. */
    private Optional<FileStat> current = Optional.empty();
    /** The first bytes of a file that has changed while it was open. */
    private byte[] head = new byte[0];

    /** The check that must end before the open file is read further. */
    private @Nullable Check check;

    private final BackgroundCheck background = new BackgroundCheck();
    /** The attributes with which a file has last been admitted for reading. */
    private FileStat admitted = FileStat.UNKNOWN;

    /** While there is nothing to read, the files whose change ends that; otherwise empty. */
    private List<Watch> watched = List.of();
    /** The folder of the open file, as it was when the reader reached the end. */
    private @Nullable Watch folderAtEnd;
    /** The file whose unterminated last line is waiting. */
    private Optional<FoundFile> withheld = Optional.empty();
    /** The size of the rotated files that follow the open one, when they were last listed. */
    private long backlogBytes;

    /** For how long writes to the open rotated file have kept the reader from the next one. */
    private Duration heldUp = Duration.ZERO;

    private ReadStatus status = ReadStatus.BEHIND;

    private record Check(ContentCheck content, PlainOrGzipFileReader source) {}

    private record Watch(Path path, Optional<FileStat> stat) {
        boolean hasChanged() {
            return !FileStat.at(path).equals(stat);
        }
    }

    public FileSourcePartition(FileLocator locator, FilePosition mark, FileOptions options, FileFormat<T> format) {
        this.locator = locator;
        this.path = locator.path();
        this.mark = mark;
        this.options = options;
        this.format = format;
        this.leftFiles = new LeftFiles<>(locator, format);
    }

    @Override
    public Polled poll(Output<T> out, int max) {
        if (readLeftFiles(out, max)) {
            return Polled.MORE;
        }
        if (!watched.isEmpty() && !background.step()) {
            reopenForCheck();
        }
        if (!watched.isEmpty() && !wakes()) {
            return readLateLines(out, max)
                    ? Polled.MORE
                    : Polled.later(options.following().orElseThrow());
        }
        status = ReadStatus.BEHIND;
        try {
            lookForCopies();
            var instead = reader == null ? open() : Optional.<Polled>empty();
            var records = reader;
            if (records == null) {
                return instead.orElseThrow();
            }
            if (!isVerified(records.lines()) || records.read(out, max)) {
                return Polled.MORE;
            }
            if (records.lines().isChanged()) {
                head = records.lines().head();
                close();
                return Polled.MORE;
            }
            if (current.isEmpty()) {
                return atEndOfRotated(records, out, max);
            }
            return options.following().isPresent() ? atEndOfFollowed(records, out) : atEndOfBounded(records, out);
        } catch (FoundFile.Moving e) {
            return Polled.later(RETRY);
        }
    }

    /** Checks a file that has stayed open and has changed, if its folder has changed too. Any other is checked when it is located. */
    private void lookForCopies() {
        if (folderAtEnd != null && reader != null && current.isPresent() && folderAtEnd.hasChanged()) {
            locator.warnIfCopied(mark.withCursor(reader.lines().cursor()), new FoundFile(path, current.get()));
        }
        folderAtEnd = null;
    }

    /** Reads from the files that have been left, while the partition has no other reading in progress. Returns whether they have more. */
    private boolean readLeftFiles(Output<T> out, int max) {
        if (mark.trail().left().isEmpty() || (reader != null && watched.isEmpty())) {
            return false;
        }
        var position = currentPosition();
        if (position.equals(predecessor)) {
            return false;
        }
        var left = leftFiles.read(mark.trail().left(), position.cursor(), out, max);
        mark = mark.withTrail(mark.trail().withLeft(left));
        return leftFiles.hasMore();
    }

    /** Begins a check of the open file, unless its consumed part is known to be as it was read. */
    private void admit(FoundFile file, FileLineScanner lines) {
        var stat = file.stat();
        long offset = lines.cursor().offset();
        boolean hasOnlyGrown = admitted.equals(stat) || (admitted.mayBe(stat) && stat.size() > admitted.size());
        if (offset == 0) {
            mark = mark.withVerified(stat.stamp());
        }
        if (mark.verified() == stat.stamp()) {
            background.cancel();
            admitted = stat;
        } else if (hasOnlyGrown && offset > BackgroundCheck.PORTION_BYTES && !lines.isCompressed()) {
            background.request(file, lines.cursor());
            admitted = stat;
        } else {
            beginCheck(file, lines);
        }
    }

    private void beginCheck(FoundFile file, FileLineScanner lines) {
        background.cancel();
        admitted = FileStat.UNKNOWN;
        check = new Check(new ContentCheck(file, lines.cursor().offset()), lines.view());
    }

    /** Closes the file, so that it is located and verified again. What seems to be an edit may be a rotation. */
    private void reopenForCheck() {
        admitted = FileStat.UNKNOWN;
        watched = List.of();
        withheld = Optional.empty();
        close();
    }

    /** Continues the check of the open file, if there is one, and returns whether the file may be read. */
    private boolean isVerified(FileLineScanner lines) {
        var running = check;
        if (running == null) {
            return true;
        }
        var pending = running.content();
        if (!pending.step(running.source(), CHECKED_BYTES)) {
            return false;
        }
        check = null;
        if (lines.passes(pending)) {
            admitted = pending.file().stat();
            mark = mark.withVerified(admitted.stamp());
        } else if (!lines.isChanged()) {
            close();
            mark = locator.edited(mark, pending.file());
            return false;
        }
        return true;
    }

    /** Reads from a rotated file that is still open, and returns whether it has more. It may have no name to watch. */
    private boolean readLateLines(Output<T> out, int max) {
        return reader != null && current.isEmpty() && reader.read(out, max);
    }

    /** Returns whether there may be something to read again, and if so, stops watching. */
    private boolean wakes() {
        boolean isLastLineDue = current.isPresent()
                && withheld.filter(file -> isComplete(file.stat())).isPresent();
        boolean isNewAlias = status == ReadStatus.CAUGHT_UP && locator.hasOtherName();
        if (!isLastLineDue && !isNewAlias && watched.stream().noneMatch(Watch::hasChanged)) {
            return false;
        }
        watched = List.of();
        withheld = Optional.empty();
        if (reader != null) {
            current = FileStat.at(path).filter(now -> now.id() == mark.file().id());
            if (current.isPresent()) {
                mark = mark.current();
                admit(new FoundFile(path, current.get()), reader.lines());
            }
        }
        return true;
    }

    /** Opens the file to be read and returns empty, or returns the result of the poll if there is none. */
    private Optional<Polled> open() {
        var watch = new Watch(path, FileStat.at(path));
        current = Optional.empty();
        mark = mark.isUnopened() ? locator.begin(mark) : mark;
        switch (locator.locate(mark, head)) {
            case FileLocator.Opened(var file, var lines, var isCurrent) -> {
                // A file with the same header may be the successor, which shows only when it has more.
                boolean isInDoubt = mark.cursor().isAmbiguous()
                        && mark.offset() > 0
                        && mark.offset() == file.stat().size();
                mark = isCurrent
                        ? mark.current().withFile(isInDoubt && mark.hasTime() ? mark.file() : file.stat())
                        : mark.rotatedTo(file.stat());
                start(file, lines, isCurrent);
                return Optional.empty();
            }
            case FileLocator.Passed(var position, var later) -> {
                mark = position;
                if (later.isEmpty()) {
                    mark = mark.isDrained() ? mark.awaiting(watch.stat()) : mark;
                    return Optional.of(await(ReadStatus.CAUGHT_UP, List.of(watch)));
                }
                advance(later, mark.trail().after(head));
                return Optional.empty();
            }
            case FileLocator.Alias alias -> {
                return Optional.of(await(ReadStatus.DORMANT, List.of(watch)));
            }
            case FileLocator.Missing missing -> {
                return Optional.of(missing(watch));
            }
        }
    }

    private FileRecordReader<T> start(FoundFile file, FileLineScanner lines, boolean isCurrent) {
        current = isCurrent ? Optional.of(file.stat()) : Optional.empty();
        head = new byte[0];
        heldUp = Duration.ZERO;
        var records = new FileRecordReader<>(lines, format);
        reader = records;
        admit(file, lines);
        return records;
    }

    /** Leaves the file that has been read for the first of {@code later}. */
    private FileRecordReader<T> advance(List<FoundFile> later, Trail trail) {
        var next = later.getFirst();
        var lines = next.openAt(FileCursor.START, options.charset(), true).orElseThrow();
        close();
        predecessor = mark;
        boolean isCurrent = next.path().equals(path);
        var before = FilePosition.before(next.stat()).withTrail(trail);
        mark = isCurrent ? before.rotated().current() : before.rotated();
        backlogBytes = later.stream()
                .skip(1)
                .filter(file -> !file.path().equals(path))
                .mapToLong(file -> file.stat().size())
                .sum();
        return start(next, lines, isCurrent);
    }

    private Polled missing(Watch watch) {
        boolean wasThere = mark.offset() > 0 || mark.file().id() != 0 || (mark.hasTime() && !mark.isUnopened());
        boolean isFollowed = options.following().isPresent();
        if (options.isSingleFile() && !mark.isDrained() && (!wasThere || !isFollowed)) {
            throw SinkFileSystem.missing(path);
        }
        if (!isFollowed) {
            log.info("{} is missing; reading will resume at offset {} if a later run finds it", path, mark.offset());
        } else if (locator.isFolderMissing()) {
            return unreachable();
        }
        if (mark.hasUnread()) {
            locator.warnUnread(mark);
            mark = mark.withUnread(false);
        }
        // Deleting a file that has been read is routine in a folder, and deserves no notice.
        boolean isConsumed = !options.isSingleFile() && wasThere && (!mark.hasTime() || mark.seen() == mark.offset());
        return await(isConsumed ? ReadStatus.DORMANT : ReadStatus.GONE, List.of(watch));
    }

    private Polled unreachable() {
        status = ReadStatus.UNREACHABLE;
        return Polled.later(options.following().orElseThrow());
    }

    /** Ends a poll that has read all there is: a bounded partition is finished, and a followed one watches files. */
    private Polled await(ReadStatus reason, List<Watch> files) {
        status = reason;
        backlogBytes = 0;
        if (options.following().isEmpty()) {
            close();
            return Polled.FINISHED;
        }
        watched = files;
        return Polled.later(options.following().get());
    }

    private Polled atEndOfBounded(FileRecordReader<T> records, Output<T> out) {
        var lines = records.lines();
        var stat = refresh(lines);
        var period = options.lastLineAfter()
                .filter(quiet -> !quiet.equals(FileOptions.NEVER) && !lines.isCut())
                .orElse(QUIET_PERIOD);
        var left = period.minus(stat.quiet());
        if ((lines.isCut() || lines.hasRest()) && mark.seen() != lines.end() && left.isPositive()) {
            mark = mark.withEnd(lines.end());
            status = ReadStatus.CAUGHT_UP;
            return Polled.later(left);
        }
        requireUncut(lines);
        if (!hasWholeLines() && !records.readRest(out)) {
            return Polled.MORE;
        }
        if (!lines.hasRest()) {
            records.end();
        }
        return await(ReadStatus.CAUGHT_UP, List.of());
    }

    private Polled atEndOfFollowed(FileRecordReader<T> records, Output<T> out) {
        var lines = records.lines();
        var before = current.orElseThrow(); // anything appended since then changes the attributes
        boolean isUnchanged = refresh(lines).equals(before);
        mark = mark.withEnd(lines.end());
        if (lines.hasRest() && !lines.isCut() && isUnchanged && isComplete(before) && !records.readRest(out)) {
            return Polled.MORE;
        }
        withheld = lines.hasRest() || lines.isCut() ? Optional.of(new FoundFile(path, before)) : Optional.empty();
        if (lines.isCut()) {
            current = Optional.empty(); // its last line is never due
        }
        if (!staysOpen(lines) || before.id() != mark.file().id()) {
            close();
        } else {
            var folder = RotatedFiles.folderOf(path.toAbsolutePath());
            folderAtEnd = new Watch(folder, FileStat.at(folder));
        }
        return await(ReadStatus.CAUGHT_UP, List.of(new Watch(path, Optional.of(before))));
    }

    /** Returns whether a followed file is kept open while it has nothing to read. */
    private boolean staysOpen(FileLineScanner lines) {
        return options.isSingleFile()
                && mark.file().id() != 0
                && !lines.isCompressed()
                && (predecessor == null || !lines.cursor().isAtStart());
    }

    /** Returns the latest attributes of the current file, and notes its time if all of it has been read. */
    private FileStat refresh(FileLineScanner lines) {
        var before = current.orElseThrow();
        var now = FileStat.at(path).filter(stat -> stat.id() == before.id()).orElse(before);
        if (now.id() == mark.file().id() && now.size() == lines.end()) {
            mark = mark.withFile(now);
        }
        return now;
    }

    /** Returns whether a followed file has been unchanged for so long that its last line needs no terminator. */
    private boolean isComplete(FileStat stat) {
        boolean mayBeComplete = !options.isSingleFile()
                && mark.phase() == FilePosition.Phase.ARRIVED
                && stat.size() % WRITE_BUFFER_BYTES != 0;
        var period = options.lastLineAfter().orElse(mayBeComplete ? FOLLOWED_QUIET_PERIOD : FileOptions.NEVER);
        return stat.quiet().compareTo(period) >= 0;
    }

    private boolean hasWholeLines() {
        return options.lastLineAfter().equals(Optional.of(FileOptions.NEVER));
    }

    private Polled atEndOfRotated(FileRecordReader<T> records, Output<T> out, int max) {
        if (options.following().isPresent() && locator.isFolderMissing()) {
            watched = List.of(new Watch(path, Optional.empty()));
            return unreachable();
        }
        var lines = records.lines();
        var watch = new Watch(path, FileStat.at(path));
        var found = locator.successors(mark.withCursor(lines.cursor()), lines.head());
        if (found.continuation().isPresent()) {
            mark = mark.current().withFile(found.continuation().get().stat());
            close();
            return Polled.MORE;
        }
        mark = mark.rotated();
        if (lines.fill()) {
            return Polled.MORE; // written before the writer turned to the next file
        }
        var later = found.later();
        var before = mark;
        mark = later.isEmpty()
                ? mark.withEnd(lines.end())
                : mark.withEnd(lines.end()).superseded();
        var own = found.file()
                .filter(file -> !lines.isCompressed()
                        && file.stat().id() == before.file().id());
        var wait = mark.equals(before) ? Duration.ZERO : waitForWriters(lines, own, later);
        if (wait.isPositive()) {
            heldUp = later.isEmpty() ? Duration.ZERO : heldUp.plus(wait);
            return Polled.later(wait);
        }
        if (!later.isEmpty() && background.isPending()) {
            beginCheck(own.orElse(new FoundFile(path, mark.file())), lines);
            return Polled.MORE;
        }
        requireUncut(lines);
        if (!later.isEmpty() || lines.isCompressed() || (options.following().isEmpty() && !hasWholeLines())) {
            if (!records.readRest(out)) {
                return Polled.MORE;
            }
            records.end();
        }
        if (later.isEmpty()) {
            return awaitSuccessor(lines, watch, found.file());
        }
        var trail = mark.trail().after(lines.head());
        var end = mark.withCursor(lines.cursor()).withUnread(false);
        var next = advance(
                later, own.map(file -> trail.leaving(end.withFile(file.stat()))).orElse(trail));
        next.read(out, max); // only this moves the position into the next file
        return Polled.MORE;
    }

    /**
     * Returns how long to wait for more at the end of a rotated file that has just grown or been superseded.
     *
     * @param own the open file, unless it is compressed or has been deleted
     */
    private Duration waitForWriters(FileLineScanner lines, Optional<FoundFile> own, List<FoundFile> later) {
        if (lines.isCompressed()) {
            return lines.isCut() ? QUIET_PERIOD : Duration.ZERO;
        }
        if (later.isEmpty()) {
            return options.following().isPresent() ? Duration.ZERO : QUIET_PERIOD;
        }
        var sinceNextWritten = later.getFirst().stat().quiet();
        // After a second rotation, a writer that never reopens its log does not hold up the others any longer.
        var sinceOwnWritten = later.size() > 1
                ? sinceNextWritten
                : own.map(file -> file.stat().quiet()).orElse(Duration.ZERO);
        return options.rotation().writeWait().minus(Collections.min(List.of(sinceNextWritten, sinceOwnWritten)));
    }

    /** Ends a poll at the end of a rotated file, which is found as {@code file}, while no later one has content. */
    private Polled awaitSuccessor(FileLineScanner lines, Watch log, Optional<FoundFile> file) {
        if (file.isPresent() || mark.trail().isAwaiting()) {
            mark = mark.awaiting(log.stat());
        }
        if (file.isEmpty()) {
            return await(log.stat().isPresent() ? ReadStatus.CAUGHT_UP : ReadStatus.GONE, List.of(log));
        }
        withheld = file.filter(any -> lines.hasRest());
        if (!staysOpen(lines)) {
            close();
        }
        var reason = log.stat().isEmpty() && !options.isSingleFile() ? ReadStatus.DORMANT : ReadStatus.CAUGHT_UP;
        return await(reason, List.of(log, new Watch(file.get().path(), file.map(FoundFile::stat))));
    }

    private static void requireUncut(FileLineScanner lines) {
        if (lines.isCut()) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT,
                    lines.file() + " is a truncated gzip file, which ends at offset " + lines.end()
                            + " of its content; wait until it is complete, or copy it again");
        }
    }

    @Override
    public ReadStatus statusAfterPoll() {
        return status;
    }

    @Override
    public Optional<Refresh> refreshStatus() {
        return Optional.of(Refresh.DONE);
    }

    /** Returns the bytes that are left on disk. It is an estimate if files are compressed, or have not been listed. */
    @Override
    public Lag inputLag() {
        if (status == ReadStatus.GONE || status == ReadStatus.DORMANT) {
            return Lag.ofBytes(0);
        }
        var now = FileStat.at(path);
        long size = now.map(FileStat::size).orElse(0L);
        if (!watched.isEmpty()) {
            var before = watched.getFirst()
                    .stat()
                    .filter(stat -> now.filter(stat::mayBe).isPresent());
            return Lag.ofBytes(size - before.map(FileStat::size).orElse(0L));
        }
        boolean isCurrent = !mark.isRotated() && now.filter(mark.file()::mayBe).isPresent();
        if (reader == null) {
            return Lag.ofBytes(isCurrent ? size - mark.offset() : size);
        }
        return Lag.ofBytes(reader.lines().remaining() + (isCurrent ? 0 : backlogBytes + size));
    }

    @Override
    public List<Problem> partitionFindings() {
        var all = new ArrayList<>(locator.warnings());
        withheld.filter(file -> file.stat().quiet().compareTo(FOLLOWED_QUIET_PERIOD) > 0 && !hasWholeLines())
                .ifPresent(file -> all.add(OperatorProblem.LAST_RECORD_INCOMPLETE.problem(
                        file.path() + " has ended in an incomplete record for more than a minute,"
                                + " which is not read until the rest is written. If the file is complete and only lacks a line"
                                + " break, use lastLineAfter(…)")));
        if (heldUp.minus(options.rotation().writeWait()).compareTo(FOLLOWED_QUIET_PERIOD) > 0) {
            all.add(OperatorProblem.ROTATED_FILE_GROWING.problem(
                    path + " is not read yet, because the file that has been rotated from it is still being written;"
                            + " make all writers reopen the log after a rotation"));
        }
        return all;
    }

    @Override
    public Object position() {
        return currentPosition().stored();
    }

    private FilePosition currentPosition() {
        if (reader == null) {
            return mark;
        }
        var lines = reader.lines();
        var cursor = lines.cursor();
        boolean hasUnread = lines.isAtEnd()
                ? lines.hasRest() && !hasWholeLines()
                : lines.hasRest()
                        || (!lines.isCompressed() && lines.end() < mark.file().size());
        return predecessor != null && cursor.isAtStart()
                ? predecessor
                : mark.withCursor(cursor).withUnread(hasUnread);
    }

    @Override
    public void close() {
        leftFiles.close();
        check = null;
        var open = reader;
        if (open != null) {
            mark = currentPosition();
            predecessor = null;
            reader = null;
            open.lines().close();
        }
    }
}
