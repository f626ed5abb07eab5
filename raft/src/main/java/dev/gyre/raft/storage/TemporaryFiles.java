package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;

/** Files that count for nothing: what is not whole yet, and what is to be deleted. None outlives a restart. */
final class TemporaryFiles {
    private static final String PREFIX = "incoming-";

    /** A file up to this size is deleted in less time than it takes to hand it to another thread and sync it there. */
    private static final long SMALL_BYTES = 64 << 10;

    private final Storage storage;
    private int count;

    /** A file, and the name that it was opened by, whatever it calls itself. */
    record Passing(StorageFile file, String name) {}

    TemporaryFiles(Storage storage) {
        this.storage = storage;
    }

    /** A new one. */
    Passing begin() {
        return open(nextName());
    }

    private String nextName() {
        return PREFIX + count++;
    }

    private Passing open(String name) {
        return new Passing(storage.open(name), name);
    }

    /** Takes a file's name away, and returns the one that it has instead. */
    String putAside(String name) {
        var aside = nextName();
        storage.rename(name, aside);
        return aside;
    }

    /** Deletes a file that was put aside. */
    void delete(String aside) {
        delete(open(aside));
    }

    /** Deletes one. Freeing space takes up to a second a gigabyte, so a large file is first emptied off the node's thread. */
    void delete(Passing passing) {
        if (passing.file.size() <= SMALL_BYTES) {
            unlink(passing);
            return;
        }
        BackgroundFileWork.on(passing.file, "deleting " + passing.name, file -> {
                    file.truncate(0);
                    return passing;
                })
                .whenDone(emptied -> unlink(passing));
    }

    private void unlink(Passing passing) {
        passing.file.close();
        storage.delete(passing.name);
    }

    /** Deletes those of an earlier life. To be called before there are any of this one. */
    void deleteAll() {
        var left = storage.list().stream().filter(LogFileNames::isTemporary).toList();
        left.forEach(name -> count = Math.max(count, Integer.parseInt(name.substring(PREFIX.length())) + 1));
        left.forEach(this::delete);
    }
}
