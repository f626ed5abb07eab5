package dev.gyre.stream.files;

import dev.gyre.core.Problem;
import dev.gyre.core.StorageException;
import dev.gyre.stream.api.FailureFinding;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.PermanentFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds the file that a partition's position points into, and the files that follow it. Where neither a complete nor a
 * single reading can be guaranteed, it fails or keeps a finding, which stops the job before the next snapshot. A restart
 * therefore meets the cause again. All methods that look at files may throw
 * {@link FoundFile.Moving}.
 */
public final class FileLocator {
    private final String name;
    private final Path path;
    private final FileOptions options;
    private final Optional<InputFolderScanner> folder;
    private final TreeMap<OperatorProblem, String> warnings = new TreeMap<>();
    private long truncations;

    /** The file as the folder's listing had it when the partition was opened. */
    private final Optional<FileStat> listed;

    /** Where reading resumes. */
    sealed interface Location {}

    /** The position's file, opened at the position. It is current if it has the partition's name. */
    record Opened(FoundFile file, FileLineScanner lines, boolean isCurrent) implements Location {}

    /** The position's file has nothing more, or is lost. Reading continues from {@code position} with {@code later}. */
    record Passed(FilePosition position, List<FoundFile> later) implements Location {}

    /** No file has the partition's name. */
    record Missing() implements Location {}

    /** The file is read under another name. */
    record Alias() implements Location {}

    /**
     * The surroundings of an open file that has lost the partition's name.
     *
     * @param file that file or its copy, or empty if neither is found
     * @param later the files with content that follow it
     * @param continuation the file with the partition's name, if it has the same or edited content and so takes that one's place
     */
    record Successors(Optional<FoundFile> file, List<FoundFile> later, Optional<FoundFile> continuation) {}

    public FileLocator(String name, FileOptions options, Optional<InputFolderScanner> folder) {
        this.name = name;
        this.path = options.file(name);
        this.options = options;
        this.folder = folder;
        this.listed = folder.flatMap(files -> files.listed(name));
    }

    public Path path() {
        return path;
    }

    List<Problem> warnings() {
        return warnings.entrySet().stream()
                .map(warning -> warning.getKey().problem(warning.getValue()))
                .toList();
    }

    /** Returns whether the folder itself is missing, as it is while a file system is not mounted. */
    boolean isFolderMissing() {
        return !Files.isDirectory(folder.isPresent() ? options.path() : folderOfTarget());
    }

    private Path folderOfTarget() {
        return RotatedFiles.folderOf(target());
    }

    private Path target() {
        return SinkFileSystem.on(path, "read", () -> RotatedFiles.target(path));
    }

    /** Returns whether the folder's latest listing has the file under another name. */
    boolean hasOtherName() {
        return folder.isPresent() && folder.get().isAlias(name);
    }

    /**
     * Returns where a partition begins that has never been opened. A log of the first listing begins with the file that
     * was listed. One that has appeared later begins with its oldest rotated file, because no run has read any of them.
     */
    FilePosition begin(FilePosition unopened) {
        var current = FoundFile.at(path);
        if (current.isEmpty() && unopened.hasUnread() && isFollowedElsewhere()) {
            return unopened.withUnread(false);
        }
        var rotatedSinceListing = folder.flatMap(files -> files.listed(name))
                .filter(stat -> current.filter(file -> !stat.mayBe(file.stat())).isPresent());
        if (rotatedSinceListing.isPresent() && unopened.isFirst()) {
            return FilePosition.beforeContent(rotatedSinceListing.get());
        }
        if (rotatedSinceListing.isEmpty() && !mayHaveRotatedFiles()) {
            return current.isPresent() ? FilePosition.START : unopened;
        }
        boolean readsAll = !unopened.isFirst();
        var files = RotatedFiles.list(path, options.rotation().folders(), FilePosition.DISCOVERED);
        Predicate<FoundFile> isCopy = file -> files.current()
                .filter(log -> !file.stat().isOlderThan(log.stat()) && file.beginsLike(log))
                .isPresent();
        var names = ownNames();
        var rotated = files
                .writtenSince(file -> names.addsOnlyNumbers(file.name())
                        && !isInput(file)
                        && (readsAll ? isUnread(file) : Files.isReadable(file.path())))
                .stream()
                .filter(file -> !files.isCurrent(file) && !isCopy.test(file))
                .toList();
        if (readsAll && files.countUnreadable() > 0) {
            warnUnreadable();
        }
        if (rotated.isEmpty()) {
            return current.isPresent() ? FilePosition.START : unopened;
        }
        if (!readsAll) {
            return FilePosition.START.withTrail(
                    Trail.NONE.after(rotated.getLast().head(FileLineScanner.FINGERPRINT_BYTES)));
        }
        var oldest = files.series(rotated.getFirst()).stream()
                .filter(rotated::contains)
                .findFirst();
        return FilePosition.beforeContent(oldest.orElseThrow().stat());
    }

    /** Returns whether the listed file has been renamed or compressed to a name that a later listing finds. */
    private boolean isFollowedElsewhere() {
        return options.following().isPresent()
                && !isFolderMissing()
                && (gzipTwin().isPresent()
                        || listed.flatMap(stat -> folder.orElseThrow()
                                        .renamed(name, stat.id())
                                        .filter(file -> stat.mayBe(file.stat())))
                                .isPresent());
    }

    private Optional<FoundFile> gzipTwin() {
        return FoundFile.at(path.resolveSibling(RotatedNames.gzipTwin(FileNameFilter.nameOf(path))))
                .filter(this::isInput);
    }

    /**
     * Returns whether a file beside a new log is known to be unread. One such as {@code done/orders-2026-01.csv} may have
     * been read under its own name, before it was moved.
     */
    private boolean isUnread(FoundFile file) {
        if (folder.isEmpty()
                || file.name().startsWith(FileNameFilter.nameOf(target()))
                || !folder.get().isInput(path.resolveSibling(file.name()))
                || !options.rotation().folders().isEmpty()) {
            return true;
        }
        if (!folder.get().isInExcludedFolder(file.path())) {
            warnings.put(
                    OperatorProblem.ROTATED_FILE_SKIPPED,
                    file.path() + " is not read, although it looks like a rotated file of the new " + path
                            + ". If it is one, name its folder with rotatedTo(…), and otherwise with excluding(…)");
        }
        return false;
    }

    /** Returns the names that derive from the file's own. The earlier targets of a link may be those of other links. */
    private RotatedNames ownNames() {
        return new RotatedNames(FileNameFilter.nameOf(target()), false);
    }

    private boolean mayHaveRotatedFiles() {
        return ownNames().isAnyRotated(namesAround());
    }

    private NavigableSet<String> namesAround() {
        return folder.map(files ->
                        files.namesAround(folderOfTarget(), options.rotation().folders()))
                .orElseGet(() -> RotatedFiles.namesAround(
                        folderOfTarget(), options.rotation().folders(), path::equals));
    }

    /** Returns the rotated files by their ids. */
    Map<Long, FoundFile> rotatedById() {
        var byId = new TreeMap<Long, FoundFile>();
        RotatedFiles.list(path, options.rotation().folders(), FilePosition.START)
                .closestInTime()
                .forEach(file -> byId.put(file.stat().id(), file));
        return byId;
    }

    /**
     * Opens a file that the reader has left, unless it has been deleted. Its content identifies it only if no other file
     * of the log begins with the same lines.
     *
     * @param own the place in the file that the partition is reading
     */
    Optional<Opened> locateLeft(FilePosition left, FileCursor own) {
        var files = RotatedFiles.list(path, options.rotation().folders(), left);
        var opened =
                files.withInode().filter(file -> left.identifies(file.stat())).flatMap(file -> open(file, left, false));
        if (opened.isEmpty()) {
            var alike = files.candidates().stream()
                    .filter(file -> has(file, left.cursor()))
                    .toList();
            opened = alike.stream()
                    .filter(file -> alike.size() == 1 && !files.isCurrent(file) && !isInput(file))
                    .filter(file -> own.isAtStart() || !has(file, own))
                    .findFirst()
                    .flatMap(file -> open(file, left, false));
        }
        if (opened.isEmpty() && left.hasUnread() && !isFolderMissing()) {
            warnUnread(left);
        }
        return opened;
    }

    private boolean has(FoundFile file, FileCursor cursor) {
        var opened = Optional.of(file)
                .filter(any -> Files.isReadable(file.path()) && !RotatedNames.isUnreadable(file.name()))
                .flatMap(any -> file.openAt(cursor, options.charset(), true));
        opened.ifPresent(FileLineScanner::close);
        return opened.isPresent();
    }

    /**
     * Returns where to resume after the consumed part of a file has turned out to be edited.
     *
     * @throws StorageException if that place is not known, unless the program allows the file to be read again
     */
    FilePosition edited(FilePosition position, FoundFile file) {
        var files = RotatedFiles.list(path, options.rotation().folders(), position);
        var moved = FoundFile.at(file.path())
                .filter(now -> file.stat().mayBe(now.stat()))
                .flatMap(now -> afterEdit(position, now, files));
        if (moved.isPresent()) {
            warnEdited(position, moved.get());
            return position.withCursor(moved.get());
        }
        if (!options.rotation().skipsLostLines()) {
            throw replaced(position, file);
        }
        warnLost("the part that was read up to offset " + position.offset()
                + " has been edited, so the file is read again");
        return position.afterLostFile();
    }

    /**
     * Returns where the unread lines of a log begin, if {@code file} is an edited form of the position's. That is so if it still has
     * the lines that were read last. Other files than logs may be exported anew with the same end, and are no continuation then.
     */
    private Optional<FileCursor> afterEdit(FilePosition position, FoundFile file, RotatedFiles files) {
        return isLog(files) ? findTail(position, file) : Optional.empty();
    }

    private Optional<FileCursor> findTail(FilePosition position, FoundFile file) {
        try (var lines = file.open(options.charset(), true)) {
            return lines.findTail(position.cursor());
        }
    }

    private boolean isLog(RotatedFiles files) {
        return files.hasRotatedFiles()
                || (options.isSingleFile() && options.following().isPresent());
    }

    /**
     * Finds the file of a position.
     *
     * @param head the first bytes of that file if they are known, or else none
     * @throws PermanentFailure if a source that does not follow its folder has listed the file, and it is gone
     */
    Location locate(FilePosition position, byte[] head) {
        var current = FoundFile.at(path);
        if (options.following().isEmpty() && current.isEmpty() && position.isUnopened() && position.hasUnread()) {
            throw PermanentFailure.of(
                    path.toString(),
                    OperatorProblem.INPUT_FILES_UNREAD.problem(
                            "was deleted or moved after the source had listed it, and before it was read. Restore it, or"
                                    + " continue without it with excluding(…). If its lines have moved to another file, as in"
                                    + " a compaction, run the job without its state"));
        }
        if (current.isPresent() && isAlias(position)) {
            return new Alias();
        }
        var direct =
                current.filter(file -> isEvident(position, file.stat())).flatMap(file -> open(file, position, true));
        if (direct.isPresent()) {
            return checkedForCopies(position, direct.get());
        }
        if (current.isEmpty() && options.following().isPresent() && isFolderMissing()) {
            return new Missing();
        }
        if (!position.cursor().hasPrint()) {
            return current.<Location>map(file -> {
                        throw replaced(position, file);
                    })
                    .orElseGet(Missing::new);
        }
        if (folder.isPresent()) {
            refuseIfRenamed(position, folder.get());
            if (current.isEmpty()) {
                refuseIfRepacked(position);
            }
            var restored = current.filter(file -> isRestored(position, file.stat(), folder.get()))
                    .flatMap(file -> open(file, position, true));
            if (restored.isPresent()) {
                return restored.get();
            }
            // Deleting files is routine in a folder, so a search for each would be too costly.
            if (current.isEmpty()
                    && !position.isRotated()
                    && !position.hasUnread()
                    && !hasCompressedTwin(position)
                    && !mayHaveRotatedFiles()) {
                return new Missing();
            }
        }
        return search(position, head);
    }

    private Opened checkedForCopies(FilePosition position, Opened log) {
        try {
            if (position.file().mayBe(log.file().stat())) {
                warnIfCopied(position, log.file());
            }
            return log;
        } catch (RuntimeException e) {
            log.lines().close();
            throw e;
        }
    }

    /** Reports a log that still has what was read, but has been copied to a rotated file, and may have been truncated and written again. */
    void warnIfCopied(FilePosition position, FoundFile log) {
        if (position.cursor().isAtStart()
                || !position.hasTime()
                || position.isAtEndOf(log.stat())
                || !mayHaveRotatedFiles()) {
            return;
        }
        RotatedFiles.list(path, options.rotation().folders(), position).notOlder().stream()
                .filter(copy -> ownNames().addsOnlyNumbers(copy.name()) && !isInput(copy))
                .filter(copy -> copy.stat().birth() >= position.file().modified())
                .filter(copy -> copy.stat().modified() <= log.stat().modified() && has(copy, position.cursor()))
                .findFirst()
                .ifPresent(copy -> warnOfLoss(
                        OperatorProblem.INPUT_FILE_TRUNCATED,
                        path + " has been copied to " + copy.path()
                                + " and written since. It begins with the lines that were"
                                + " read, but may have been truncated and repeat them. Rotate by renaming instead. If you continue,"
                                + " reading resumes at offset " + position.offset()
                                + ", so such repeated lines are lost"));
    }

    private boolean isAlias(FilePosition position) {
        var other = folder.flatMap(files -> files.listedInsteadOf(name));
        if (other.isPresent() && position.offset() > 0) {
            warnings.put(
                    OperatorProblem.INPUT_FILE_DUPLICATED,
                    path + " is not read further, because " + other.get()
                            + " has the same content and is read instead; the first " + position.offset()
                            + " bytes would count twice. Leave the new name out with excluding(\"" + other.get()
                            + "\")");
        }
        return other.isPresent();
    }

    /** Returns whether matching content is proof enough that the current file is the position's. */
    private boolean isEvident(FilePosition position, FileStat current) {
        if (position.cursor().isAtStart()) {
            boolean isSame = position.file().mayBe(current);
            return position.hasTime()
                    ? isSame
                            && (folder.isPresent()
                                    || current.modified() == position.file().modified())
                    : isSame || position.file().id() == 0;
        }
        // A successor with the same content may have been given the inode.
        boolean isRewritten =
                position.hasTime() && current.size() == position.offset() && !position.recognizes(current);
        return (position.identifies(current) && !isRewritten)
                || !position.cursor().hasPrint();
    }

    /**
     * Returns whether the current file has nothing new, and no other file can be the position's. This spares a search for
     * each file of a folder that has been restored from a backup.
     */
    private boolean isRestored(FilePosition position, FileStat current, InputFolderScanner files) {
        return !position.isRotated()
                && current.size() == position.offset()
                && files.listed(name).equals(Optional.of(current))
                && !Files.isSymbolicLink(path)
                && !files.hasUnselected(position.file().id())
                && !ownNames().isAnyCandidate(namesAround());
    }

    private Optional<Opened> open(FoundFile file, FilePosition position, boolean isCurrent) {
        // The first reading of a bounded source takes zeros for a sign that the file is not text.
        boolean skipsHole = options.following().isPresent() || position.hasTime() || position.offset() > 0;
        return file.openAt(position.cursor(), options.charset(), skipsHole)
                .map(lines -> new Opened(file, lines, isCurrent));
    }

    private void refuseIfRenamed(FilePosition position, InputFolderScanner files) {
        if (position.cursor().isAtStart()) {
            return;
        }
        var renamed = files.renamed(name, position.file().id())
                .filter(file -> position.identifies(file.stat()) && !isCreatedAfter(position, file))
                .flatMap(file -> open(file, position, false));
        if (renamed.isPresent()) {
            renamed.get().lines().close();
            throw readTwice(position, renamed.get().file());
        }
    }

    /** A file that was written at once does not show whether creation times are known, but the folder that has received it does. */
    private static boolean isCreatedAfter(FilePosition position, FoundFile file) {
        return position.hasTime()
                && file.stat().birth() > position.file().birth()
                && FileStat.at(RotatedFiles.folderOf(file.path()))
                        .filter(parent -> parent.created() != 0)
                        .isPresent();
    }

    /** Fails if the file has been compressed or decompressed in place. A position without a checksum may predate this check. */
    private void refuseIfRepacked(FilePosition position) {
        if (position.cursor().isAtStart() || position.cursor().checksum() == RunningChecksum.UNKNOWN) {
            return;
        }
        var twin = gzipTwin().filter(file -> has(file, position.cursor()));
        if (twin.isPresent()) {
            throw readTwice(position, twin.get());
        }
    }

    /** Returns whether the file may have been compressed. A job of formats 1 to 9 has read the result already. */
    private boolean hasCompressedTwin(FilePosition position) {
        return position.hasTime() && Files.exists(path.resolveSibling(FileNameFilter.nameOf(path) + ".gz"));
    }

    private boolean isInput(FoundFile file) {
        return folder.isPresent() && folder.get().isInput(file.path());
    }

    private Location search(FilePosition position, byte[] head) {
        var files = RotatedFiles.list(path, options.rotation().folders(), position);
        if (position.cursor().isAtStart()) {
            return searchUnread(position, files);
        }
        var opened = openAny(position, files);
        if (opened.isPresent() && opened.get().isCurrent()) {
            return checkedForCopies(position, opened.get());
        }
        var copy = opened.map(Opened::file).or(() -> shorterCopy(position, head, files));
        if (copy.isEmpty()) {
            return lost(position, files);
        }
        try {
            if (isOriginalOfEdit(copy.get(), position, files)) {
                opened.ifPresent(own -> own.lines().close());
                return afterBackup(position, files.current().orElseThrow(), copy.get());
            }
            files.beforeMissingNewest(copy.get())
                    .ifPresent(newest -> warnLost("the newest rotated file is " + newest.path()
                            + ", so a later one may have been deleted with its lines"));
        } catch (RuntimeException e) {
            opened.ifPresent(own -> own.lines().close());
            throw e;
        }
        Location location = opened.isPresent()
                ? opened.get()
                : new Passed(position.rotated().withEnd(position.offset()), after(copy.get(), files));
        if (files.isTruncated()) {
            warnTruncated();
        }
        return location;
    }

    /**
     * Returns whether the position's file, which now has another name, may be what an edit has left of the log. Reading the log as its
     * successor would then repeat all lines. A name that rotation gives rules that out.
     */
    private boolean isOriginalOfEdit(FoundFile file, FilePosition position, RotatedFiles files) {
        var log = files.current().filter(now -> now.stat().size() > 0);
        if (log.isEmpty() || position.cursor().isAtStart() || files.isConventional(file)) {
            return false;
        }
        boolean isBackup = RotatedNames.isBackup(file.name());
        return has(log.get(), position.cursor())
                ? isBackup
                : (isBackup && !options.rotation().skipsLostLines())
                        || findTail(position, log.get()).isPresent();
    }

    private Location afterBackup(FilePosition position, FoundFile log, FoundFile backup) {
        var unchanged = open(log, position, true);
        if (unchanged.isPresent()) {
            return unchanged.get();
        }
        var moved = findTail(position, log)
                .orElseThrow(() -> corrupt(
                        OperatorProblem.INPUT_FILE_REPLACED,
                        position,
                        ", and that content is now in " + backup.path()
                                + ", as after an edit that keeps a backup. Restore it. If the log was"
                                + " rotated instead, give that file a name with a number, such as "
                                + FileNameFilter.nameOf(path) + ".1"));
        warnEdited(position, moved);
        return open(log, position.withCursor(moved), true).orElseThrow(FoundFile.Moving::new);
    }

    /** Finds the file of a position without a fingerprint: by its inode, or else by its time. */
    private Location searchUnread(FilePosition position, RotatedFiles files) {
        var renamed = files.withInode().filter(file -> !isInput(file)).flatMap(file -> open(file, position, false));
        if (renamed.isPresent()) {
            return renamed.get();
        }
        var later = writtenSince(files);
        if (!later.isEmpty() && !files.isCurrent(later.getFirst())) {
            return new Passed(position, later);
        }
        return files.current()
                .<Location>flatMap(file -> open(file, position.withCursor(FileCursor.START), true))
                .orElseGet(Missing::new);
    }

    private Optional<Opened> openAny(FilePosition position, RotatedFiles files) {
        var opened = openFirst(position, files);
        try {
            if (opened.isEmpty() || !isUndecidable(opened.get().file(), position, files)) {
                return opened;
            }
        } catch (RuntimeException e) {
            opened.ifPresent(own -> own.lines().close());
            throw e;
        }
        opened.get().lines().close();
        warnOfLoss(
                OperatorProblem.ROTATED_FILE_LOST,
                path + " has the content that was read, but its rotated files do not show whether it is a copy or a new"
                        + " log that repeats those lines. Restore them with their times, uncompressed or in gzip format."
                        + " To take it for a copy, use skippingLostLines()");
        return files.current().flatMap(log -> open(log, position, true));
    }

    private Optional<Opened> openFirst(FilePosition position, RotatedFiles files) {
        for (var file : files.candidates()) {
            boolean isCurrent = files.isCurrent(file);
            if (isCurrent || !isInput(file)) {
                var opened = open(file, position, isCurrent);
                if (opened.isPresent()) {
                    return opened;
                }
            } else if (hasBecome(file, position, files)) {
                throw readTwice(position, file);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether another input file is the position's. One that merely has the same header, the same inode by chance,
     * or the content of a file that still exists, is not.
     */
    private boolean hasBecome(FoundFile file, FilePosition position, RotatedFiles files) {
        var cursor = position.cursor();
        boolean isReplaced = files.current().filter(log -> !has(log, cursor)).isPresent();
        boolean isPacked = !cursor.isAmbiguous()
                && RotatedNames.isCompressed(file.name())
                && (isReplaced || files.current().isEmpty());
        return position.hasTime() && (isPacked || files.isRotatedTo(file, isReplaced)) && has(file, cursor);
    }

    /**
     * Returns whether a log that has just the content that was read may as well be a copy as a successor that repeats it.
     *
     * @param best the file that is most likely the position's
     */
    private boolean isUndecidable(FoundFile best, FilePosition position, RotatedFiles files) {
        if (!position.hasTime() || files.isIdentified(best)) {
            return false;
        }
        var cursor = position.cursor();
        Predicate<FoundFile> hasNoMore = file -> file.stat().size() == cursor.offset() && has(file, cursor);
        Predicate<FoundFile> isRival = files.isCurrent(best)
                ? hasNoMore.or(file -> RotatedNames.isUnreadable(file.name()) && position.hasTimeOf(file.stat()))
                : file -> !files.hasOlder()
                        && has(file, cursor)
                        && position.trail().isPrevious(file);
        return files.current().filter(hasNoMore).isPresent()
                && files.notOlder().stream().anyMatch(file -> !isInput(file) && isRival.test(file));
    }

    /** Finds a copy that was taken before the last lines that have been read were written. */
    private Optional<FoundFile> shorterCopy(FilePosition position, byte[] head, RotatedFiles files) {
        return files.closestInTime().stream()
                .filter(file -> files.isRecentEnough(file) && !isInput(file))
                .filter(file -> {
                    try (var lines = file.open(options.charset(), false)) {
                        return lines.isShorterCopy(position.cursor(), head);
                    }
                })
                .findFirst();
    }

    private Location lost(FilePosition position, RotatedFiles files) {
        var later = writtenSince(files);
        boolean hasRotatedSince = !later.isEmpty() && !files.isCurrent(later.getFirst());
        if (files.current().isEmpty() && !hasRotatedSince) {
            return new Missing();
        }
        if (position.isDrained()) {
            checkSuccessor(files, later);
            if (position.hasUnread()) {
                warnUnread(position);
            }
            return new Passed(position.withUnread(false), later);
        }
        var moved = later.stream().findFirst().flatMap(next -> afterEdit(position, next, files));
        if (moved.isPresent()) {
            var edited = later.getFirst();
            warnEdited(position, moved.get());
            return open(edited, position.withCursor(moved.get()), files.isCurrent(edited))
                    .orElseThrow(FoundFile.Moving::new);
        }
        if (isLog(files)
                && files.isTruncated()
                && (options.rotation().skipsLostLines()
                        || hasShrunk(files.current().orElseThrow(), position))) {
            warnTruncated();
        } else if (options.rotation().skipsLostLines()) {
            warnLost("the file that was read up to offset " + position.offset()
                    + " cannot be found, so any further lines in it are lost");
        } else {
            throw replaced(position, files.current().orElseGet(later::getFirst));
        }
        return new Passed(position.afterLostFile(), later);
    }

    /**
     * Returns whether a log shows that it has been shorter than the position. One that has grown beyond it again may as well have been
     * edited, unless it begins with the hole that is left by a writer which does not append.
     */
    private static boolean hasShrunk(FoundFile log, FilePosition position) {
        return log.stat().size() < position.offset() || Arrays.equals(log.head(Integer.BYTES), new byte[Integer.BYTES]);
    }

    /** Checks that no file is missing between one that was deleted after it had been read, and {@code later}. */
    private void checkSuccessor(RotatedFiles files, List<FoundFile> later) {
        if (files.countUnreadable() > 1) {
            warnUnreadable();
        } else if (files.mayLackSuccessor(later)) {
            warnLost("a rotated file that had been read has been deleted, and the one that followed it cannot be"
                    + " identified, so it may have been deleted with its lines");
        }
    }

    /**
     * Finds what follows an open file that has lost the partition's name.
     *
     * @param head the first bytes of that file
     */
    Successors successors(FilePosition position, byte[] head) {
        var files = RotatedFiles.list(path, options.rotation().folders(), position);
        var file = files.withInode();
        if (file.isEmpty() && !position.cursor().isAtStart()) {
            var opened = openAny(position, files);
            opened.ifPresent(copy -> copy.lines().close());
            if (opened.isPresent() && opened.get().isCurrent()) {
                return new Successors(Optional.empty(), List.of(), files.current());
            }
            file = opened.map(Opened::file).or(() -> shorterCopy(position, head, files));
        }
        if (file.isPresent() && isOriginalOfEdit(file.get(), position, files)) {
            return new Successors(Optional.empty(), List.of(), files.current());
        }
        var later = file.isPresent() ? after(file.get(), files) : writtenSince(files);
        if (file.isEmpty() && !later.isEmpty() && !position.cursor().isAtStart()) {
            // An editor saves a file by renaming a new one over it.
            if (!position.isRotated()
                    && files.isCurrent(later.getFirst())
                    && afterEdit(position, later.getFirst(), files).isPresent()) {
                return new Successors(Optional.empty(), List.of(), files.current());
            }
            if (position.trail().isAwaiting() || files.countUnreadable() > 1) {
                checkSuccessor(files, later);
            } else if (files.countUnreadable() == 0) { // otherwise that is its compressed copy
                warnLost("the file that was read up to offset " + position.offset() + " has been deleted or moved"
                        + " elsewhere, so the new one may repeat its lines, or a file between them may be lost");
            }
        }
        var original = files.current().filter(current -> later.equals(List.of(current)));
        if (file.isPresent() && original.isPresent() && isCopyOf(original.get(), file.get(), position)) {
            return new Successors(file, List.of(), original);
        }
        return new Successors(file, later, Optional.empty());
    }

    /** Returns whether {@code file} is a copy of the log, which {@code copytruncate} has yet to truncate. */
    private boolean isCopyOf(FoundFile current, FoundFile file, FilePosition position) {
        if (position.cursor().isAmbiguous()
                || RotatedNames.isCompressed(file.name())
                || !current.stat().isOlderThan(file.stat())
                || isRestoredPredecessor(current.stat(), file.stat(), position)) {
            return false;
        }
        return has(current, position.cursor());
    }

    /**
     * Returns whether {@code file} was the log before {@code current}, although it was created later, by the restore of a backup. A
     * log that has been written since it was copied is longer than the copy.
     */
    private static boolean isRestoredPredecessor(FileStat current, FileStat file, FilePosition position) {
        return position.hasTimeOf(file)
                && current.modified() > file.modified()
                && (current.size() == file.size() || !position.file().mayBe(file));
    }

    private List<FoundFile> after(FoundFile file, RotatedFiles files) {
        files.stray(file)
                .filter(stray -> !isInput(stray))
                .ifPresent(stray -> warnings.put(
                        OperatorProblem.ROTATED_FILE_SKIPPED,
                        stray.path() + " is not read, although it looks like a rotated file of " + path
                                + ", because it is named differently from " + file.path()
                                + ". If it is one, give it the next name of that series. Otherwise move it away"));
        var later = files.after(file).stream()
                .filter(next -> files.isCurrent(next) || !isInput(next))
                .toList();
        files.afterGap(file)
                .ifPresent(next -> warnOfLoss(
                        OperatorProblem.ROTATED_FILES_GAP,
                        "the numbers of the rotated files of " + path + " show that one is missing before "
                                + next.path()
                                + ", so its lines are lost. Put it back, and keep rotated files for longer"));
        return later;
    }

    private List<FoundFile> writtenSince(RotatedFiles files) {
        return files.writtenSince(file -> !isInput(file));
    }

    private void warnTruncated() {
        truncations++;
        warnOfLoss(
                OperatorProblem.INPUT_FILE_TRUNCATED,
                path + " has been truncated (count: " + truncations + "), as copytruncate does, so"
                        + " lines written between the copy and the truncation may be lost. Rotate by renaming instead."
                        + " If you continue, the file is read from its beginning");
    }

    private void warnEdited(FilePosition position, FileCursor moved) {
        warnOfLoss(
                OperatorProblem.INPUT_FILE_REPLACED,
                path
                        + " has been edited in the part that was read, and the results do not include that edit. Undo it. The"
                        + " kilobyte that was read last has moved from offset " + position.offset() + " to "
                        + moved.offset()
                        + ". If you continue, all before it is skipped, which loses new lines if the log was instead truncated and"
                        + " has repeated that text. After a restart, this concerns what the last snapshot had read");
    }

    /** Reports that the file of a position is gone, although it is known to have had more. */
    void warnUnread(FilePosition position) {
        warnOfLoss(
                OperatorProblem.ROTATED_FILE_LOST,
                "a file that was read as " + path + " is gone, although it had more after offset " + position.offset()
                        + ". Put it back where this node finds it");
    }

    private void warnUnreadable() {
        warnOfLoss(
                OperatorProblem.ROTATED_FILE_LOST,
                "a rotated file of " + path + " was compressed with another program than gzip before it had been read."
                        + " Decompress it");
    }

    private void warnLost(String what) {
        warnOfLoss(
                OperatorProblem.ROTATED_FILE_LOST,
                path + " has been rotated or replaced: " + what
                        + ". Keep rotated files for longer, or name their folder with rotatedTo(…)");
    }

    /** Keeps a finding that stops the job, or only a notice if the program has asked to skip what is lost. */
    private void warnOfLoss(OperatorProblem code, String text) {
        warnings.put(options.rotation().skipsLostLines() ? OperatorProblem.LOST_LINES_SKIPPED : code, text);
    }

    private StorageException readTwice(FilePosition position, FoundFile other) {
        return corrupt(
                OperatorProblem.INPUT_FILE_DUPLICATED,
                position,
                " and has been renamed or compressed to " + other.path() + ", which would be read a second time. Leave"
                        + " such names out with excluding(…), or narrow matching(…). A log's rotated files are still read"
                        + " to their end then");
    }

    private StorageException replaced(FilePosition position, FoundFile now) {
        boolean isShorter = !RotatedNames.isCompressed(now.name()) && now.stat().size() < position.offset();
        return corrupt(
                OperatorProblem.INPUT_FILE_REPLACED,
                position,
                ", but now " + (isShorter ? "has only " + now.stat().size() + " bytes" : "has different content")
                        + "; an input file may grow, but must not be truncated, edited or replaced. Restore the"
                        + " original, or give the new file another name. If it is a rotated log, the old file must be"
                        + " uncompressed or in gzip format: name its folder with rotatedTo(…). To read the new content from"
                        + " its beginning, use skippingLostLines()");
    }

    private StorageException corrupt(OperatorProblem code, FilePosition position, String what) {
        var problem = code.problem(path + " was read up to offset " + position.offset() + what);
        return FailureFinding.attach(problem, new StorageException(StorageException.Kind.CORRUPT, problem.toString()));
    }
}
