package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.util.List;

/**
 * A folder whose syncs all fail once one has failed. The journal and the logs sync it independently, and a failure
 * that is reported to only one of them may have lost the names of the others too.
 */
final class FailStopFolder implements Storage {
    private final Storage files;
    private Outcome<Synced> worst = new Outcome.Ok<>(new Synced());

    FailStopFolder(Storage files) {
        this.files = files;
    }

    @Override
    public Promise<Synced> sync() {
        return files.sync().then(outcome -> {
            worst = worst instanceof Outcome.Ok ? outcome : worst;
            return Promise.of(worst);
        });
    }

    @Override
    public List<String> list() {
        return files.list();
    }

    @Override
    public StorageFile open(String name) {
        return files.open(name);
    }

    @Override
    public void rename(String from, String to) {
        files.rename(from, to);
    }

    @Override
    public void delete(String name) {
        files.delete(name);
    }

    @Override
    public long freeBytes() {
        return files.freeBytes();
    }

    @Override
    public long totalBytes() {
        return files.totalBytes();
    }

    @Override
    public String describe(String name) {
        return files.describe(name);
    }
}
