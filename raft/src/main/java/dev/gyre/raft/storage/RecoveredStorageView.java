package dev.gyre.raft.storage;

import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.util.List;
import java.util.TreeSet;

/** The files of a node as its next start will have them: with what the {@link Journal} puts back. That is done in memory, for the files that are opened, and nothing on the disk changes. */
final class RecoveredStorageView implements ReadOnly {
    private final Storage files;
    private final JournalWritesToReplay index;
    private final List<String> onDisk;
    private final List<String> names;
    private final MemoryStorage changed = new MemoryStorage();

    private RecoveredStorageView(Storage files) {
        this.files = files;
        this.index = new JournalWritesToReplay(files, volume -> (offset, into) -> {
            try (var file = files.open(volume)) {
                file.read(offset, into);
            }
        });
        this.onDisk = files.list();
        var all = new TreeSet<>(onDisk);
        all.addAll(index.names());
        this.names = List.copyOf(all);
    }

    /** Files with a journal as they will be; others as they are. */
    static Storage of(Storage files) {
        return JournalFile.list(files).isEmpty() ? files : new RecoveredStorageView(files);
    }

    @Override
    public List<String> list() {
        return names;
    }

    @Override
    public StorageFile open(String name) {
        if (!index.names().contains(name)) {
            return files.open(name);
        }
        boolean isCopied = changed.list().contains(name);
        var copy = changed.open(name);
        if (!isCopied) {
            if (onDisk.contains(name)) {
                copy.write(0, ReadAndSyncHelpers.readAll(files, name));
            }
            index.putBack(name, copy);
        }
        return copy;
    }

    @Override
    public String describe(String name) {
        return files.describe(name);
    }
}
