package dev.gyre.core.host.realtime;

import dev.gyre.core.FileWork;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import java.util.List;

/** The files of a node, on which threads of their own do what takes long. For the node's thread. */
record BackgroundStorage(Storage files, DiskThread worker) implements Storage {
    /** So many works of a node go on at a time: one that is short, as to read a small state, need not wait for one that takes minutes. */
    static final int THREADS = 4;

    @Override
    public List<String> list() {
        return files.list();
    }

    @Override
    public StorageFile open(String name) {
        return new File(files.open(name), worker);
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
    public String describe(String name) {
        return files.describe(name);
    }

    @Override
    public Promise<Synced> sync() {
        return files.sync();
    }

    private record File(StorageFile file, DiskThread worker) implements StorageFile {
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
        public Promise<Synced> sync() {
            return file.sync();
        }

        @Override
        public <T> Promise<T> background(FileWork<T> work) {
            var promise = new Promise<T>();
            worker.submit(() -> {
                try {
                    var paced = new ThrottledFile(file, worker);
                    var outcome = paced.work(work);
                    worker.finished(() -> {
                        paced.taken();
                        promise.complete(outcome);
                    });
                } catch (Error e) { // as on the node's own thread: it ends the node
                    worker.finished(() -> {
                        throw e;
                    });
                }
            });
            return promise;
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
