package dev.gyre.admin;

import dev.gyre.core.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A backup of all groups: a {@link BackupFile} for each, and an index with a line {@code NAME=KIND} for each. The index is
 * written first, so a missing group is always noticed. An unfinished restore also keeps its progress here.
 */
final class BackupFolder {
    private static final String END = "end";
    private static final Pattern LINE = Pattern.compile("([\\w-]{1,64})=([\\w-]{0,64})");

    private final Path folder;
    private final Path index;
    private final Path progress;

    BackupFolder(Path folder) {
        this.folder = folder;
        index = folder.resolve("groups.txt");
        progress = folder.resolve("restored.txt");
    }

    Path fileOf(String group) {
        return folder.resolve(group + ".backup");
    }

    boolean has(String group) {
        return Files.exists(fileOf(group));
    }

    /** Begins or resumes a backup of the groups with these kinds. */
    void begin(SortedMap<String, String> kinds) throws IOException {
        if (Files.isRegularFile(folder)) {
            throw new IOException(folder + " is a file, but a backup of all groups needs a folder");
        }
        var unfinished = Files.createDirectories(folder).resolve("groups.part");
        try (var files = Files.list(folder)) {
            if (Files.exists(index)
                    ? verifiedKinds().keySet().stream().allMatch(this::has)
                    : !files.allMatch(unfinished::equals)) {
                throw new IOException(folder + " has a complete backup or other files: name a new folder");
            }
        }
        var text = new StringBuilder();
        kinds.forEach((name, kind) -> text.append(name + "=" + kind + "\n"));
        Files.writeString(
                unfinished,
                text + END + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        DurableFiles.replace(unfinished, index);
        DurableFiles.syncPath(folder);
    }

    /** Returns the kind of each group, after verifying the files that are present. */
    SortedMap<String, String> verifiedKinds() throws IOException {
        if (!Files.exists(index)) {
            throw new IOException(folder + " is not a backup of all groups: it has no " + index.getFileName());
        }
        var lines = Files.readAllLines(index);
        if (lines.isEmpty() || !lines.getLast().equals(END)) {
            throw new IOException(index + " is truncated: its last line is not \"" + END + "\"");
        }
        var kinds = new TreeMap<String, String>();
        for (var line : lines.subList(0, lines.size() - 1)) {
            var parts = LINE.matcher(line);
            if (!parts.matches()) {
                throw new IOException(index + " is damaged: \"" + line + "\" is not of the form NAME=KIND");
            }
            kinds.put(parts.group(1), parts.group(2));
            if (has(parts.group(1))) {
                BackupFile.open(fileOf(parts.group(1))).close();
            }
        }
        return kinds;
    }

    void beginRestore(String addresses) throws IOException {
        if (Files.isWritable(folder)) {
            Files.writeString(progress, addresses + "\n");
        }
    }

    /** Returns the groups that an unfinished restore at these addresses has completed. */
    Set<String> restoredAt(String addresses) throws IOException {
        var text = Files.exists(progress) ? Files.readString(progress) : "";
        if (!text.startsWith(addresses + "\n")) {
            throw new IOException(folder + " has no record of an unfinished restore at " + addresses
                    + ": check the addresses, or restore all groups");
        }
        // A name that was cut short could be that of another group, so a line counts only with its last character.
        return text.lines()
                .filter(line -> line.endsWith(";"))
                .map(line -> line.replace(";", ""))
                .collect(Collectors.toSet());
    }

    synchronized void restored(String group) throws IOException {
        if (Files.isWritable(folder)) {
            Files.writeString(progress, "\n" + group + ";", StandardOpenOption.APPEND, StandardOpenOption.SYNC);
        }
    }

    void endRestore() throws IOException {
        if (Files.isWritable(folder)) {
            Files.deleteIfExists(progress);
        }
    }
}
