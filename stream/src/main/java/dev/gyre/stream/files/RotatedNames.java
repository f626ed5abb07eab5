package dev.gyre.stream.files;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that rotation gives to the files of one log, and their order.
 *
 * <p>A name alone does not prove that a file belongs to a log: {@code worker-1.log} may be an old {@code worker.log}, or
 * the log of another process. The reader therefore first finds the file that it was reading, by inode or content. The
 * <i>series</i> of that file consists of those whose names differ from its own only in numbers and in compression.
 */
final class RotatedNames {
    private static final List<String> COMPRESSION = List.of(".gz", ".xz", ".bz2", ".zst", ".lz4", ".lzo", ".Z", ".zip");
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** The start of a date whose year comes first, or of seconds since 1970. Such names sort by their numbers. */
    private static final Pattern DATE = Pattern.compile("(?<!\\d)((19|20)\\d\\d\\D?(0[1-9]|1[0-2])|\\d{10})");

    /** A number that may be the start of a date, or else the last number of a name. */
    private static final Pattern STAMP = Pattern.compile("\\d{4}|\\d+\\D*$");

    private static final Pattern COUNTER = Pattern.compile("\\D*\\d{1,5}\\D*");

    /** A number that may be an hour or a year, which need not have had any lines. */
    private static final String HOUR_OR_YEAR = "\\D*(0\\d|\\d{4}).*";

    private static final Pattern NUMBERS = Pattern.compile("[\\d._:T-]+");

    private static final Pattern SEPARATED_NUMBER = Pattern.compile("[._-]\\d");

    /** The name of a folder for one period, such as {@code 2026-01} or {@code 01-2026}. */
    private static final Pattern PERIOD = Pattern.compile("[\\d._-]*(19|20)\\d\\d[\\d._-]*");

    /** The endings with which editors, {@code sed} and {@code patch} keep the original of a file that they change. */
    private static final Pattern BACKUP =
            Pattern.compile(".*(~|\\.bak|\\.backup|\\.orig|\\.save)", Pattern.CASE_INSENSITIVE);

    private final String log;
    private final String stem;
    private final String extension;
    private final boolean isLinkTarget;

    /**
     * Describes the names of a log.
     *
     * @param isLinkTarget whether the log is reached through a link, which may have pointed to files with other dates
     */
    RotatedNames(String log, boolean isLinkTarget) {
        int dot = log.lastIndexOf('.');
        this.log = log;
        this.stem = dot > 0 ? log.substring(0, dot) : log;
        this.extension = log.substring(stem.length());
        this.isLinkTarget = isLinkTarget;
    }

    static String uncompressed(String name) {
        return isCompressed(name) ? name.substring(0, name.lastIndexOf('.')) : name;
    }

    static boolean isCompressed(String name) {
        int dot = name.lastIndexOf('.');
        return dot >= 0 && COMPRESSION.contains(name.substring(dot));
    }

    static boolean isBackup(String name) {
        return BACKUP.matcher(name).matches();
    }

    /** Returns whether a file's content is worth comparing with that of the log. */
    boolean isCandidate(String name) {
        return name.startsWith(log)
                || (name.startsWith(stem) && startsWith(SEPARATED_NUMBER, name, stem.length()))
                || (isLinkTarget && isSameSeries(name, log));
    }

    /** Returns whether the name alone makes it all but certain that a file is a rotated one of this log. */
    boolean isConventional(String compressedName) {
        var name = uncompressed(compressedName);
        if (name.startsWith(log) && startsWith(SEPARATED_NUMBER, name, log.length())) {
            return true;
        }
        boolean isDated = name.startsWith(stem)
                && startsWith(SEPARATED_NUMBER, name, stem.length())
                && startsWith(DATE, name, stem.length() + 1)
                && name.endsWith(extension);
        return isDated || (isLinkTarget && DATE.matcher(log).find() && isSameSeries(name, log));
    }

    /** Returns whether a conventional name adds nothing but numbers to the log's, unlike that of a backup or an upload. */
    boolean addsOnlyNumbers(String compressedName) {
        var name = uncompressed(compressedName);
        return isConventional(name) && NUMBERS.matcher(stamp(name)).matches();
    }

    /** Returns whether one of {@code names} {@linkplain #addsOnlyNumbers adds only numbers}, given that the log is no link. */
    boolean isAnyRotated(NavigableSet<String> names) {
        return withStem(names).anyMatch(this::addsOnlyNumbers);
    }

    /** Returns whether one of {@code names} is a {@linkplain #isCandidate candidate}, given that the log is no link. */
    boolean isAnyCandidate(NavigableSet<String> names) {
        return withStem(names).anyMatch(this::isCandidate);
    }

    private Stream<String> withStem(NavigableSet<String> names) {
        return "._-"
                .chars()
                .mapToObj(separator -> stem + (char) separator)
                .flatMap(start -> names.subSet(start, start + Character.MAX_VALUE).stream());
    }

    /** Returns the name that {@code gzip} or {@code gunzip} gives to a file. */
    static String gzipTwin(String name) {
        return name.endsWith(".gz") ? uncompressed(name) : name + ".gz";
    }

    /** Returns whether a name shows a compression other than gzip. */
    static boolean isUnreadable(String name) {
        return isCompressed(name) && !name.endsWith(".gz");
    }

    private static boolean startsWith(Pattern pattern, String name, int from) {
        return pattern.matcher(name).region(from, name.length()).lookingAt();
    }

    private boolean isSameSeries(String one, String other) {
        return shape(one).equals(shape(other));
    }

    /**
     * Returns a name without compression, in which a slash stands for each number that rotation may have added. The
     * names of a series have the same shape.
     */
    String shape(String compressedName) {
        var name = uncompressed(compressedName);
        int start = stampStart(name);
        return name.substring(0, start) + NUMBER.matcher(name.substring(start)).replaceAll("/");
    }

    /** Returns the part of a name that varies within its series. */
    private String stamp(FoundFile file) {
        return stamp(uncompressed(file.name()));
    }

    private String stamp(String name) {
        var stamp = name.substring(stampStart(name));
        return stamp.endsWith(extension) ? stamp.substring(0, stamp.length() - extension.length()) : stamp;
    }

    private int stampStart(String name) {
        boolean isSuffixed = name.startsWith(log) && name.length() > log.length();
        if (isSuffixed || (!isLinkTarget && name.startsWith(stem))) {
            return isSuffixed ? log.length() : stem.length();
        }
        var stamp = STAMP.matcher(name);
        return stamp.find() ? stamp.start() : name.length();
    }

    /**
     * Sorts a series from the oldest file to the newest. Names decide where they can, because a writer that is slow to
     * reopen its log, or a copy, changes modification times.
     */
    List<FoundFile> oldestFirst(List<FoundFile> series) {
        var byFolder = new TreeMap<Path, List<FoundFile>>();
        series.forEach(file -> byFolder.computeIfAbsent(RotatedFiles.folderOf(file.path()), absent -> new ArrayList<>())
                .add(file));
        var periods = byFolder.values().stream().map(this::oldestFirstInFolder);
        boolean areNamesInOrder =
                byFolder.keySet().stream().allMatch(folder -> isDate(String.valueOf(folder.getFileName())));
        return (areNamesInOrder
                        ? periods
                        : periods.sorted(Comparator.comparingLong(
                                files -> files.getFirst().stat().modified())))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns whether two folders are the same, or are those of two periods of one series. */
    static boolean areOfOneSeries(Path one, Path other) {
        var name = String.valueOf(one.getFileName());
        var otherName = String.valueOf(other.getFileName());
        return one.equals(other)
                || (Objects.equals(one.getParent(), other.getParent())
                        && PERIOD.matcher(name).matches()
                        && PERIOD.matcher(otherName).matches()
                        && name.replaceAll("\\d", "0").equals(otherName.replaceAll("\\d", "0")));
    }

    /** Returns whether the counters of two neighbors in a series show that a file is missing between them. */
    boolean hasGap(FoundFile one, FoundFile next) {
        return RotatedFiles.folderOf(one.path()).equals(RotatedFiles.folderOf(next.path()))
                && COUNTER.matcher(stamp(one)).matches()
                && COUNTER.matcher(stamp(next)).matches()
                && numbers(one)[0].subtract(numbers(next)[0]).abs().intValue() > 1
                && !stamp(one).matches(HOUR_OR_YEAR);
    }

    /** Returns whether a series, oldest first, counts down without reaching 1. A single file is taken to count down. */
    boolean lacksNewest(List<FoundFile> series) {
        var newest = series.getLast();
        return series.stream().allMatch(file -> COUNTER.matcher(stamp(file)).matches())
                && !stamp(newest).matches(HOUR_OR_YEAR)
                && numbers(series.getFirst())[0].compareTo(numbers(newest)[0]) >= 0
                && numbers(newest)[0].intValue() > 1;
    }

    private List<FoundFile> oldestFirstInFolder(List<FoundFile> series) {
        Comparator<FoundFile> byTime =
                Comparator.comparingLong(file -> file.stat().modified());
        var ascending = series.stream()
                .map(file -> Map.entry(numbers(file), file))
                .sorted(Map.Entry.comparingByKey(Arrays::compare))
                .map(Map.Entry::getValue)
                .toList();
        if (series.stream().allMatch(file -> isDate(stamp(file)))) {
            return ascending;
        }
        var inTime = ascending.stream().sorted(byTime).toList();
        if (!series.stream().allMatch(file -> COUNTER.matcher(stamp(file)).matches())) {
            return inTime;
        }
        // logrotate gives the number 1 to the newest file, and Log4j 2 to the oldest.
        boolean countsUp = inTime.equals(ascending)
                && byTime.compare(inTime.getFirst(), inTime.getLast()) < 0
                && !isLateWrite(inTime);
        return countsUp ? ascending : ascending.reversed();
    }

    /** Returns whether the later of two files was created first. A compressed file is created too late to tell. */
    private static boolean isLateWrite(List<FoundFile> inTime) {
        return inTime.size() == 2
                && inTime.stream().noneMatch(file -> isCompressed(file.name()))
                && inTime.getLast().stat().isOlderThan(inTime.getFirst().stat());
    }

    private static boolean isDate(String stamp) {
        var first = NUMBER.matcher(stamp);
        return first.find() && startsWith(DATE, stamp, first.start());
    }

    private BigInteger[] numbers(FoundFile file) {
        return NUMBER.matcher(stamp(file))
                .results()
                .map(MatchResult::group)
                .map(BigInteger::new)
                .toArray(BigInteger[]::new);
    }
}
