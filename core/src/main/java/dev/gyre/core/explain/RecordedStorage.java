package dev.gyre.core.explain;

import dev.gyre.core.FileWork;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A storage that reports its writes and syncs to a recorder. */
record RecordedStorage(Storage storage, NodeRecorder recorder) implements Storage {
    /** Stands for the names of the files. No file can have this name. */
    private static final String FOLDER = "the folder";

    @Override
    public List<String> list() {
        return storage.list();
    }

    @Override
    public StorageFile open(String name) {
        boolean isNew = !storage.list().contains(name);
        var file = storage.open(name);
        if (isNew) {
            recorder.wrote(FOLDER, "creates " + name);
        }
        return new RecordedFile(file, recorder);
    }

    @Override
    public void rename(String from, String to) {
        recorder.wrote(FOLDER, "renames " + from + " to " + to);
        storage.rename(from, to);
    }

    @Override
    public void delete(String name) {
        recorder.wrote(FOLDER, "deletes " + name);
        storage.delete(name);
    }

    @Override
    public Promise<Synced> sync() {
        return observed(storage.sync(), recorder.syncing(FOLDER));
    }

    @Override
    public long freeBytes() {
        return storage.freeBytes();
    }

    @Override
    public long totalBytes() {
        return storage.totalBytes();
    }

    @Override
    public String describe(String name) {
        return storage.describe(name);
    }

    @Override
    public Optional<Path> folder() {
        return storage.folder();
    }

    private static <T> Promise<T> observed(Promise<T> sync, Consumer<Outcome<?>> observer) {
        sync.whenDone(observer);
        return sync;
    }

    private record RecordedFile(StorageFile file, NodeRecorder recorder) implements StorageFile {
        @Override
        public String name() {
            return file.name();
        }

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public void write(long position, ByteBuffer bytes) {
            recorder.wrote(name(), "writes " + Text.bytes(bytes.remaining()) + " to " + name() + " at " + position);
            file.write(position, bytes);
        }

        @Override
        public int read(long position, ByteBuffer into) {
            return file.read(position, into);
        }

        @Override
        public void truncate(long size) {
            recorder.wrote(name(), "truncates " + name() + " to " + Text.bytes(size));
            file.truncate(size);
        }

        @Override
        public Promise<Synced> sync() {
            return observed(file.sync(), recorder.syncing(name()));
        }

        @Override
        public <T> Promise<T> background(FileWork<T> work) {
            return observed(file.background(work), recorder.syncing(name()));
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
