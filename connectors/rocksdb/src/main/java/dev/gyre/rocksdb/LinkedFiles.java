package dev.gyre.rocksdb;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.rows.DatabaseImage;
import dev.gyre.stream.state.DiskState;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A cache of files in a directory of its own. It begins with the files that the caches of killed processes have left. */
final class LinkedFiles implements DiskState.FileCache {
    private static final Logger log = SafeLogger.of(LinkedFiles.class);

    private final Path parent;
    private final Cleaner cleaner;
    private final Set<String> objects = new TreeSet<>();
    private @Nullable Path directory;
    private Cleaner.@Nullable Cleanable deletion;
    private boolean isClosed;

    LinkedFiles(Path parent, Cleaner cleaner) {
        this.parent = parent;
        this.cleaner = cleaner;
    }

    @FunctionalInterface
    private interface Change {
        boolean applyTo(Path directory) throws IOException;
    }

    @Override
    public void put(String object, Path file) {
        attempt(own -> {
            if (!objects.contains(object)) {
                Files.createLink(own.resolve(object), file);
            }
            return objects.add(object);
        });
    }

    @Override
    public boolean get(String object, Path file) {
        return attempt(own -> {
            if (objects.contains(object)) {
                Files.createLink(file, own.resolve(object));
            }
            return objects.contains(object);
        });
    }

    @Override
    public void removeIf(Predicate<String> isUnwanted) {
        attempt(own -> {
            for (var object : objects.stream().filter(isUnwanted).toList()) {
                objects.remove(object);
                Files.deleteIfExists(own.resolve(object));
            }
            return true;
        });
    }

    private synchronized boolean attempt(Change change) {
        try {
            return !isClosed && change.applyTo(directory == null ? create() : directory);
        } catch (IOException | UnsupportedOperationException e) {
            log.debug(
                    "a local copy in {} is not available: {}",
                    parent,
                    e.toString()); // as when its database has been closed
            return false;
        }
    }

    private Path create() throws IOException {
        var created = WorkingDirectory.createIn(parent, DatabaseImage::isLargeFile);
        deletion = cleaner.register(this, created::close);
        directory = created.path();
        try (var inherited = Files.list(created.path())) {
            inherited
                    .map(file -> file.getFileName().toString())
                    .filter(DatabaseImage::isLargeFile)
                    .forEach(objects::add);
        }
        return created.path();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (deletion != null) {
            deletion.clean();
        }
    }
}
