package dev.gyre.core.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The names under which a node has files open, for noticing that someone else has deleted or replaced one. The node
 * removes a name before it renames or deletes the file itself. Thread-safe.
 */
final class OpenFiles {
    private final Path folder;
    private final Map<String, Entry> entries = new ConcurrentSkipListMap<>();

    /** One opening of a file. Entries are compared by identity. */
    static final class Entry {
        private final String name;
        private final Optional<Object> key;

        private Entry(String name, Optional<Object> key) {
            this.name = name;
            this.key = key;
        }
    }

    OpenFiles(Path folder) {
        this.folder = folder;
    }

    Entry add(String name) {
        var entry = new Entry(name, keyOf(name));
        entries.put(name, entry);
        return entry;
    }

    void remove(String name) {
        entries.remove(name);
    }

    void remove(Entry entry) {
        entries.remove(entry.name, entry);
    }

    /** Returns an open file whose name is gone, or now belongs to another file. */
    Optional<Path> findMissing() {
        return entries.values().stream()
                .filter(entry -> entry.key.isPresent() && isMissing(entry))
                .filter(entry -> entry.equals(entries.get(entry.name))) // the node may have removed it meanwhile
                .findFirst()
                .map(entry -> folder.resolve(entry.name));
    }

    private boolean isMissing(Entry entry) {
        var now = keyOf(entry.name);
        return now.isPresent() ? !now.equals(entry.key) : Files.notExists(folder.resolve(entry.name));
    }

    /** Returns the identity of a file, or nothing if it cannot be read or the file system has none. */
    private Optional<Object> keyOf(String name) {
        try {
            return Optional.ofNullable(Files.readAttributes(folder.resolve(name), BasicFileAttributes.class)
                    .fileKey());
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
