package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Segments of a log, or volumes of the journal, that are of no use any more, kept to be written on again: a force of bytes in their place has nothing new to account for.
 *
 * <p>None is written on before its new name is durable. Before that a crash could bring the old one back, with what belongs to a later file in it, or with holes that look like damage.
 */
final class SpareFiles {
    private final Storage storage;
    private final int max;

    /** Those for whose names no sync of the folder has begun. */
    private final List<String> renamed = new ArrayList<>();

    /** Those whose names are durable, the oldest first. */
    private final ArrayDeque<String> ready = new ArrayDeque<>();

    private int kept;

    SpareFiles(Storage storage, int max) {
        this.storage = storage;
        this.max = max;
    }

    boolean hasRoom() {
        return kept < max;
    }

    /** Gives a file up, and keeps it under another name. */
    void keep(String name, String spareName) {
        storage.rename(name, spareName);
        renamed.add(spareName);
        kept++;
    }

    /** Returns those that were kept since the last call: to be told to {@link #ready} after a sync of the folder. */
    List<String> takeRenamed() {
        var names = List.copyOf(renamed);
        renamed.clear();
        return names;
    }

    /** The names of these are durable: they may be written on. */
    void ready(List<String> names) {
        ready.addAll(names);
    }

    /** Gives one of them this name; says whether there was one. */
    boolean use(String name) {
        if (ready.isEmpty()) {
            return false;
        }
        storage.rename(ready.removeFirst(), name);
        kept--;
        return true;
    }
}
