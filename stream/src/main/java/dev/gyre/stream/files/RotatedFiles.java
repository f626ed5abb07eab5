package dev.gyre.stream.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A log and the files that may have been rotated from it, at one moment, as seen from a position in one of them.
 *
 * <p>Listing a folder is not atomic, and misses or repeats a file that is renamed meanwhile. A listing therefore counts
 * only if the next one has the same files under the same names.
 */
final class RotatedFiles {
    /** As many symbolic links as Linux follows. */
    private static final int MAX_LINKS = 40;

    /** A gzip file that is larger than its header with the longest name cannot be empty. */
    private static final int MAX_EMPTY_GZIP_BYTES = 512;

    /** How long logrotate's {@code renamecopy} is given to move {@code app.log.tmp} to its final name. */
    private static final Duration MAX_TRANSIT = Duration.ofMinutes(1);

    /** How long a rotation is given to fill the number that it has vacated, which includes its {@code prerotate} script. */
    private static final Duration MAX_RENUMBERING = Duration.ofSeconds(5);

    /** How much older than the last write that the reader has seen a copy of the same file can be. */
    private static final Duration COPY_MARGIN = Duration.ofSeconds(2);

    private static final String IN_TRANSIT = ".tmp";

    private final Path target;
    private final RotatedNames names;
    private final FilePosition position;
    private final Optional<FoundFile> current;
    private final TreeMap<Path, FoundFile> rotated = new TreeMap<>();

    private RotatedFiles(Path log, List<Path> furtherFolders, FilePosition position) throws IOException {
        this.target = target(log);
        this.names = new RotatedNames(FileNameFilter.nameOf(target), Files.isSymbolicLink(log));
        this.position = position;
        this.current = FoundFile.at(log);
        var folder = folderOf(target);
        for (var entry : entries(folder)) {
            add(entry);
            // A subfolder that has a file of the log's name belongs to another log.
            if (Files.isDirectory(entry)
                    && !FileNameFilter.nameOf(entry).startsWith(".")
                    && !Files.exists(entry.resolve(FileNameFilter.nameOf(target)))) {
                try {
                    addCandidates(entry);
                } catch (AccessDeniedException e) {
                    // It cannot hold files that the job could read. This is usual for the subfolders of /var/log.
                }
            }
        }
        for (var further : furtherFolders) {
            addCandidates(folder.resolve(further).normalize());
        }
    }

    /**
     * Lists the files of {@code log}.
     *
     * @throws FoundFile.Moving if a rotation is renaming them
     */
    static RotatedFiles list(Path log, List<Path> furtherFolders, FilePosition position) {
        return SinkFileSystem.on(log, "read", () -> {
            var first = new RotatedFiles(log, furtherFolders, position);
            var second = new RotatedFiles(log, furtherFolders, position);
            if (!first.identities().equals(second.identities())) {
                throw new FoundFile.Moving();
            }
            second.dropTwins();
            return second;
        });
    }

    /**
     * Returns the names in all places to which the logs of a folder may be rotated. One such set serves all of them,
     * whereas a {@linkplain #list listing} for each of thousands of files would be too costly.
     *
     * @param isInput selects the entries of {@code folder} that are known to be no rotated files and no folders
     */
    static NavigableSet<String> namesAround(Path folder, List<Path> furtherFolders, Predicate<Path> isInput) {
        return SinkFileSystem.on(folder, "read", () -> {
            var files = new ArrayList<>(Files.isReadable(folder) ? entries(folder) : List.of());
            files.removeIf(isInput);
            for (var other : Stream.concat(
                            files.stream(), furtherFolders.stream().map(folder::resolve))
                    .toList()) {
                if (Files.isDirectory(other) && Files.isReadable(other)) {
                    files.addAll(entries(other));
                }
            }
            return new TreeSet<>(files.stream().map(FileNameFilter::nameOf).toList());
        });
    }

    /** Returns the path to which the symbolic links of {@code log} lead, even if there is no file at the moment. */
    static Path target(Path log) throws IOException {
        var target = log.toAbsolutePath();
        try {
            for (int i = 0; i < MAX_LINKS && Files.isSymbolicLink(target); i++) {
                target = folderOf(target)
                        .toRealPath()
                        .resolve(Files.readSymbolicLink(target))
                        .normalize();
            }
        } catch (NoSuchFileException e) {
            throw new FoundFile.Moving();
        }
        return target;
    }

    static Path folderOf(Path file) {
        return Objects.requireNonNullElse(file.getParent(), file);
    }

    private static List<Path> entries(Path folder) throws IOException {
        var entries = new ArrayList<Path>();
        try (var stream = Files.newDirectoryStream(folder)) {
            stream.forEach(entries::add);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw new IOException(e);
        }
        return entries;
    }

    private void addCandidates(Path folder) throws IOException {
        for (var entry : entries(folder)) {
            if (names.isCandidate(FileNameFilter.nameOf(entry))) {
                add(entry);
            }
        }
    }

    private void add(Path file) throws IOException {
        boolean isCandidate = names.isCandidate(FileNameFilter.nameOf(file));
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            var stat = FileStat.of(attributes);
            if (attributes.isRegularFile() && !file.equals(target) && (isCandidate || hasInode(stat))) {
                rotated.put(file, new FoundFile(file, stat));
            }
        } catch (NoSuchFileException e) {
            if (isCandidate) {
                throw new FoundFile.Moving();
            }
        }
    }

    private List<String> identities() {
        return Stream.concat(current.stream(), rotated.values().stream())
                .map(file -> file.path() + " " + file.stat().id())
                .toList();
    }

    /** Keeps {@code a} rather than {@code a.gz}, which may be incomplete, unless {@code a} is left from earlier times. */
    private void dropTwins() {
        for (var packed : List.copyOf(rotated.values())) {
            var plain = rotated.get(packed.path().resolveSibling(RotatedNames.uncompressed(packed.name())));
            if (plain != null && !plain.equals(packed)) {
                boolean isStale = !isRecentEnough(plain) && !hasInode(plain.stat());
                rotated.remove(isStale ? plain.path() : packed.path());
            }
        }
    }

    /** Returns whether a file has been written late enough to be a copy of the position's. */
    boolean isRecentEnough(FoundFile file) {
        return file.stat().modified() >= position.file().modified() - COPY_MARGIN.toNanos();
    }

    /** Returns whether the current file is the position's own, given that it has other content. */
    boolean isTruncated() {
        if (position.isRotated() || withInode().isPresent() || current.isEmpty()) {
            return false;
        }
        var now = current.get().stat();
        return position.hasTime()
                ? isSame(position.file(), now)
                : position.file().mayBe(now);
    }

    private boolean isSame(FileStat earlier, FileStat now) {
        // A folder has been modified since its creation, so it shows whether creation times are reported.
        boolean hasBirths = earlier.created() != 0
                || FileStat.at(folderOf(target))
                        .filter(folder -> folder.created() != 0)
                        .isPresent();
        return earlier.mayBe(now) && (!hasBirths || earlier.birth() == now.birth());
    }

    /**
     * Returns whether a file between the position's, which has been read to its end and deleted, and {@code later} may
     * have been deleted as well. Old files are deleted first.
     */
    boolean mayLackSuccessor(List<FoundFile> later) {
        var next = position.trail().next();
        boolean wasSeen = next.id() != 0;
        boolean remains =
                Stream.concat(current.stream(), rotated.values().stream()).anyMatch(file -> isSame(next, file.stat()))
                        || conventional().anyMatch(file -> file.stat().modified() <= next.modified());
        if (wasSeen && remains) {
            return false;
        }
        boolean hasRotatedSince = !later.isEmpty() && !isCurrent(later.getFirst());
        return hasRotatedSince || (wasSeen && !hasRotatedFiles());
    }

    /** Returns the number of rotated files that are not older than the position's, and have a compression other than gzip. */
    long countUnreadable() {
        return conventional()
                .filter(file -> isNotOlder(file) && RotatedNames.isUnreadable(file.name()))
                .count();
    }

    private Stream<FoundFile> conventional() {
        return rotated.values().stream().filter(file -> names.isConventional(file.name()));
    }

    private boolean hasInode(FileStat stat) {
        return stat.id() != 0 && position.file().mayBe(stat);
    }

    /** Returns the file that has the log's name. */
    Optional<FoundFile> current() {
        return current;
    }

    boolean isCurrent(FoundFile file) {
        return current.equals(Optional.of(file));
    }

    /** Returns the rotated file that has the position's inode. */
    Optional<FoundFile> withInode() {
        return rotated.values().stream().filter(file -> hasInode(file.stat())).findFirst();
    }

    /**
     * Returns the files that may be the position's, the most likely first. The order matters if several begin with the
     * same text. The current file may have been restored from a backup, so it comes before uncompressed copies, unless one
     * of them has the position's time. A new file may get the inode of one that has been compressed.
     */
    List<FoundFile> candidates() {
        var closest = closestInTime();
        var all = new ArrayList<FoundFile>();
        var keepingTime = conventional().filter(this::keepsTime).toList();
        withInode().filter(this::keepsTime).ifPresent(all::add);
        keepingTime.stream()
                .filter(file -> RotatedNames.isCompressed(file.name()))
                .forEach(all::add);
        withInode().ifPresent(all::add);
        current.filter(file -> !position.isRotated() && keepsTime(file)).ifPresent(all::add);
        if (current.filter(file -> hasInode(file.stat())).isEmpty()) {
            all.addAll(keepingTime);
        }
        closest.stream()
                .filter(file -> RotatedNames.isCompressed(file.name()) && isNotOlder(file))
                .forEach(all::add);
        current.filter(file -> !position.isRotated() || hasInode(file.stat())).ifPresent(all::add);
        all.addAll(closest);
        current.filter(file -> !position.cursor().isAmbiguous()).ifPresent(all::add);
        return all.stream().distinct().toList();
    }

    private boolean keepsTime(FoundFile file) {
        return position.recognizes(file.stat());
    }

    /** Returns whether a file with the position's content is known to be the position's, and not one that repeats it. */
    boolean isIdentified(FoundFile file) {
        return keepsTime(file) || withInode().equals(Optional.of(file));
    }

    /** Returns the files with conventional names that are not older than the position's. */
    List<FoundFile> notOlder() {
        return conventional().filter(this::isNotOlder).toList();
    }

    /** Returns whether a rotated file is older than the position's, which shows that no copy has renewed all times. */
    boolean hasOlder() {
        return !conventional().allMatch(this::isNotOlder);
    }

    /** Returns whether the name and the attributes of a file with the position's content show that the log has become it. */
    boolean isRotatedTo(FoundFile file, boolean isLogReplaced) {
        boolean isNamedSo =
                names.isConventional(file.name()) || (current.isPresent() && names.isCandidate(file.name()));
        return isNamedSo && (isIdentified(file) || (isLogReplaced && isNotOlder(file)));
    }

    /** Returns the rotated files that are not older than the position's, oldest first, and then the others. */
    List<FoundFile> closestInTime() {
        long time = position.file().modified();
        return rotated.values().stream()
                .sorted(Comparator.comparing((FoundFile file) -> !isNotOlder(file))
                        .thenComparingLong(file -> Math.abs(file.stat().modified() - time)))
                .toList();
    }

    private boolean isNotOlder(FoundFile file) {
        return file.stat().modified() >= position.file().modified();
    }

    boolean isConventional(FoundFile file) {
        return names.isConventional(file.name());
    }

    /** Returns whether the log has been rotated before. */
    boolean hasRotatedFiles() {
        return conventional().findAny().isPresent();
    }

    /**
     * Returns the files with content that follow {@code file}, which is the position's, in the order of their writing.
     * The current file is the last.
     */
    List<FoundFile> after(FoundFile file) {
        var inTransit = rotated.get(target.resolveSibling(FileNameFilter.nameOf(target) + IN_TRANSIT));
        if (inTransit != null
                && !inTransit.equals(file)
                && inTransit.stat().quiet().compareTo(MAX_TRANSIT) < 0) {
            throw new FoundFile.Moving();
        }
        var later = seriesFrom(file);
        return withCurrent(later.stream().skip(1).filter(beforeCurrent(seriesOf(file))));
    }

    /** Returns {@code file} and the later files of its series. */
    private List<FoundFile> seriesFrom(FoundFile file) {
        // Late writes must not make this file look newer than its successor.
        long time = position.hasTime()
                ? Math.min(position.file().modified(), file.stat().modified())
                : file.stat().modified();
        var own =
                new FoundFile(file.path(), new FileStat(0, 0, time, file.stat().created()));
        var series = names.oldestFirst(rotated.values().stream()
                .filter(seriesOf(file))
                .map(other -> other.equals(file) ? own : other)
                .toList());
        // The order may rest on times, which a copy of the folder or a late write has changed.
        boolean isReversed = previousIn(seriesOf(file))
                .filter(older -> series.indexOf(older) > series.indexOf(own))
                .isPresent();
        var ordered = isReversed ? series.reversed() : series;
        return ordered.subList(ordered.indexOf(own), ordered.size());
    }

    /** Returns the file that is known to be older than the position's, if exactly one of those selected begins like it. */
    private Optional<FoundFile> previousIn(Predicate<FoundFile> isSelected) {
        var alike = rotated.values().stream()
                .filter(isSelected.and(file -> Files.isReadable(file.path())))
                .filter(position.trail()::isPrevious)
                .toList();
        return alike.size() == 1 ? Optional.of(alike.getFirst()) : Optional.empty();
    }

    /** Returns the files in the series of {@code file}, oldest first. */
    List<FoundFile> series(FoundFile file) {
        return names.oldestFirst(
                rotated.values().stream().filter(seriesOf(file)).toList());
    }

    /**
     * Returns the first file after {@code file} whose number shows that its predecessor is missing.
     *
     * @throws FoundFile.Moving if a rotation may be about to close the gap
     */
    Optional<FoundFile> afterGap(FoundFile file) {
        var series = seriesFrom(file);
        for (int i = 1; i < series.size(); i++) {
            if (names.hasGap(series.get(i - 1), series.get(i))) {
                requireRenumbered(series.get(i - 1), renamedAt(series.get(i)));
                return Optional.of(series.get(i));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the newest rotated file in the series of {@code file}, if its number suggests that a newer one is missing.
     *
     * @throws FoundFile.Moving if a rotation may be about to give the log that number
     */
    Optional<FoundFile> beforeMissingNewest(FoundFile file) {
        var series = seriesFrom(file);
        // With older files, the whole series shows whether it counts down.
        var older = series(file).stream().filter(other -> !other.equals(file) && !series.contains(other));
        if (!names.lacksNewest(Stream.concat(older, series.stream()).toList())) {
            return Optional.empty();
        }
        long created = current.map(log -> log.stat().created()).orElse(0L);
        requireRenumbered(series.getLast(), Instant.EPOCH.plusNanos(created));
        return Optional.of(series.getLast());
    }

    /**
     * Checks that the gap after {@code older} is not one that a rotation leaves for a moment. A rotation renames the oldest
     * file first, so it is past the gap if the next file got its name later than {@code older}.
     */
    private static void requireRenumbered(FoundFile older, Instant nextNamed) {
        var renamed = renamedAt(older);
        if (!renamed.isBefore(nextNamed) && FileStat.isRecent(renamed, MAX_RENUMBERING)) {
            throw new FoundFile.Moving();
        }
    }

    /** Returns when the inode of a file has last changed, as it does in a rename, or the epoch if that is unknown. */
    private static Instant renamedAt(FoundFile file) {
        if (!file.path().getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return Instant.EPOCH;
        }
        return SinkFileSystem.on(file.path(), "read", () -> {
            try {
                return ((FileTime) Files.getAttribute(file.path(), "unix:ctime")).toInstant();
            } catch (NoSuchFileException e) {
                throw new FoundFile.Moving();
            }
        });
    }

    /** Returns a test that fails for a file that has been created for the next period, before the link points to it. */
    private Predicate<FoundFile> beforeCurrent(Predicate<FoundFile> series) {
        var now = current.map(file -> new FoundFile(target, file.stat())).filter(series);
        return file -> now.map(log -> names.oldestFirst(List.of(log, file)).indexOf(log) == 1)
                .orElse(true);
    }

    /** Returns a test for the files of the same series as {@code file}. */
    private Predicate<FoundFile> seriesOf(FoundFile file) {
        var folder = folderOf(file.path());
        var shape = names.shape(file.name());
        return other ->
                RotatedNames.areOfOneSeries(folderOf(other.path()), folder) && shape.equals(names.shape(other.name()));
    }

    /** Returns a file that looks like a later one of this log, but is no copy of one that {@link #after} returns. */
    Optional<FoundFile> stray(FoundFile file) {
        if (file.name().endsWith(IN_TRANSIT)) {
            return Optional.empty();
        }
        return rotated.values().stream()
                .filter(other -> other.stat().modified() > file.stat().modified())
                .filter(seriesOf(file).negate())
                .filter(other -> names.isConventional(other.name()) && hasContent(other))
                .filter(other -> !position.trail().isPrevious(other))
                .filter(other ->
                        Stream.concat(series(file).stream(), current.stream()).noneMatch(other::beginsLike))
                .findFirst();
    }

    /** Returns the files with content that have been written since the position's, for when that is not found. */
    List<FoundFile> writtenSince(Predicate<FoundFile> isEligible) {
        var older = previousIn(file -> names.isConventional(file.name()))
                .map(previous -> series(previous).subList(0, series(previous).indexOf(previous) + 1))
                .orElse(List.of());
        return withCurrent(closestInTime().stream()
                .filter(file -> position.hasTime()
                        && file.stat().modified() > position.file().modified())
                .filter(file -> names.isConventional(file.name()) && isEligible.test(file))
                .filter(file -> !RotatedNames.isUnreadable(file.name()) && !older.contains(file)));
    }

    private List<FoundFile> withCurrent(Stream<FoundFile> files) {
        return Stream.concat(files, current.stream())
                .filter(RotatedFiles::hasContent)
                .toList();
    }

    private static boolean hasContent(FoundFile file) {
        long size = file.stat().size();
        return size > MAX_EMPTY_GZIP_BYTES || (size > 0 && file.head(1).length > 0);
    }
}
