package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.util.ArrayList;
import java.util.List;

/**
 * Puts back what the journal of an earlier life has.
 *
 * <p>The files and their names are synced before the journal is deleted, and no log goes on before that: a log may have found more than the journal has, and go on behind it, and then the journal must not come
 * back.
 */
final class JournalRecovery {
    private final Storage files;
    private final List<StorageFile> open = new ArrayList<>();
    private final JournalWritesToReplay index;

    JournalRecovery(Storage files) {
        this.files = files;
        this.index = new JournalWritesToReplay(files, volume -> open(volume)::read);
    }

    private StorageFile open(String name) {
        var file = files.open(name);
        open.add(file);
        return file;
    }

    /** Puts all back at once; returns when it is durable there, and the journal is gone. */
    Promise<Storage.Synced> run() {
        JournalFile.spares(files).forEach(files::delete);
        var volumes = JournalFile.list(files);
        if (volumes.isEmpty()) {
            return Promise.of(new Outcome.Ok<>(new Storage.Synced()));
        }
        List<Promise<Storage.Synced>> syncs = new ArrayList<>();
        for (var name : index.names()) {
            var file = open(name);
            index.putBack(name, file);
            syncs.add(file.sync());
        }
        syncs.add(files.sync());
        return ReadAndSyncHelpers.allSynced(syncs).then(outcome -> {
            open.forEach(StorageFile::close);
            if (!(outcome instanceof Outcome.Ok)) {
                return Promise.of(outcome);
            }
            volumes.forEach(files::delete);
            return files.sync();
        });
    }

    long sequence() {
        return index.sequence();
    }

    List<String> damages() {
        return index.damages();
    }
}
