package dev.gyre.core.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The names under which a node has files open, for noticing that someone else has deleted or replaced one. The node
 * removes a name before it renames or deletes the file itself. Thread-safe.
 */
final class OpenFiles {
    private final Path folder;
    private final Map<String, Entry> entries = new ConcurrentSkipListMap<>();

    /** The openings of each file by its identity, which a rename does not change. */
    private final Map<Object, Openings> openings = new ConcurrentHashMap<>();

    private record Openings(int count, AtomicLong size) {}

    /** One opening of a file. Entries are compared by identity. */
    static final class Entry {
        private final String name;
        private final Optional<Object> key;
        private final AtomicLong size;

        private Entry(String name, Optional<Object> key, AtomicLong size) {
            this.name = name;
            this.key = key;
            this.size = size;
        }

        /** Returns the cached size, which all openings of the file share. */
        AtomicLong size() {
            return size;
        }
    }

    OpenFiles(Path folder) {
        this.folder = folder;
    }

    Entry add(String name) {
        var key = keyOf(name);
        var first = new Openings(1, new AtomicLong());
        var all = key.map(
                file -> openings.merge(file, first, (others, one) -> new Openings(others.count + 1, others.size)));
        var entry = new Entry(name, key, all.orElse(first).size);
        entries.put(name, entry);
        return entry;
    }

    void remove(String name) {
        entries.remove(name);
    }

    void remove(Entry entry) {
        entries.remove(entry.name, entry);
        entry.key.ifPresent(key -> openings.computeIfPresent(
                key, (file, all) -> all.count == 1 ? null : new Openings(all.count - 1, all.size)));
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
