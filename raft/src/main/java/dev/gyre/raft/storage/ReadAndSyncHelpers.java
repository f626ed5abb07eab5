package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import java.util.List;

/** Reads and syncs of files, as both logs and the journal need them. */
final class ReadAndSyncHelpers {
    private ReadAndSyncHelpers() {}

    /** So many bytes of a file from a position on, or fewer if it ends before. */
    static ByteBuffer read(StorageFile file, long position, int most) {
        var bytes = ByteBuffer.allocate(most);
        file.read(position, bytes);
        return bytes.flip();
    }

    /** All of a file. What is added while it is read is not looked at: so nothing is seen before what was written earlier. */
    static ByteBuffer readAll(Storage storage, String name) {
        try (var file = storage.open(name)) {
            return read(file, 0, Math.toIntExact(file.size()));
        }
    }

    /** One outcome for all: the first that is not good, if there is one. */
    static Promise<Storage.Synced> allSynced(List<Promise<Storage.Synced>> syncs) {
        return Promise.all(syncs).then(outcomes -> {
            Outcome<Storage.Synced> worst = new Outcome.Ok<>(new Storage.Synced());
            for (var outcome : outcomes.orThrow()) {
                worst = worst instanceof Outcome.Ok ? outcome : worst;
            }
            return Promise.of(worst);
        });
    }
}
