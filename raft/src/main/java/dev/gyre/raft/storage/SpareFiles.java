package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Obsolete log segments or journal volumes that are kept for reuse, because an fsync of overwritten bytes is faster
 * than one that grows a file.
 *
 * <p>A spare is not reused until its new name is durable. Otherwise a crash could restore the old name for a file with
 * newer content, or with holes that look like damage.
 */
final class SpareFiles {
    private final Storage storage;
    private final int max;

    /** The spares whose new names no fsync of the folder has covered yet. */
    private final List<String> renamed = new ArrayList<>();

    /** The spares whose names are durable, oldest first. */
    private final ArrayDeque<String> ready = new ArrayDeque<>();

    private int kept;

    SpareFiles(Storage storage, int max) {
        this.storage = storage;
        this.max = max;
    }

    boolean hasRoom() {
        return kept < max;
    }

    /** Turns a file into a spare by renaming it. */
    void keep(String name, String spareName) {
        storage.rename(name, spareName);
        renamed.add(spareName);
        kept++;
    }

    /**
     * Returns the spares that were added since the last call. Pass them to {@link #ready} after an fsync of the folder.
     */
    List<String> takeRenamed() {
        var names = List.copyOf(renamed);
        renamed.clear();
        return names;
    }

    /** Makes spares available for reuse, once their names are durable. */
    void ready(List<String> names) {
        ready.addAll(names);
    }

    /** Renames an available spare to {@code name}, and returns whether there was one. */
    boolean use(String name) {
        if (ready.isEmpty()) {
            return false;
        }
        storage.rename(ready.removeFirst(), name);
        kept--;
        return true;
    }

    /** Returns the available spares, which the caller has to delete. */
    List<String> takeReady() {
        var names = List.copyOf(ready);
        ready.clear();
        kept -= names.size();
        return names;
    }
}
