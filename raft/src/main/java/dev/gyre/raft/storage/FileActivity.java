package dev.gyre.raft.storage;

import dev.gyre.core.FileWork;
import dev.gyre.core.Internal;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;

/**
 * Internal: the count of the fsyncs and background operations in progress on the files of one log. The files must not
 * be deleted or opened again before these have ended.
 *
 * @hidden
 */
@Internal
public final class FileActivity {
    private int operations;

    /** Creates a count of zero. */
    public FileActivity() {}

    /** Returns whether no operation is in progress. */
    public boolean isIdle() {
        return operations == 0;
    }

    <T> Promise<T> track(Promise<T> operation) {
        operations++;
        operation.whenDone(outcome -> operations--);
        return operation;
    }

    StorageFile track(StorageFile file) {
        return new TrackedFile(file);
    }

    private final class TrackedFile implements StorageFile {
        private final StorageFile file;

        TrackedFile(StorageFile file) {
            this.file = file;
        }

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
            file.write(position, bytes);
        }

        @Override
        public int read(long position, ByteBuffer into) {
            return file.read(position, into);
        }

        @Override
        public void truncate(long size) {
            file.truncate(size);
        }

        @Override
        public Promise<Storage.Synced> sync() {
            return track(file.sync());
        }

        @Override
        public <T> Promise<T> background(FileWork<T> work) {
            return track(file.background(work));
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
