package dev.gyre.core.loop;

import dev.gyre.core.FileWork;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The host's storage as a service sees it. Its promises are guarded, so that no callback can disturb the host. */
record CallbackGuardedStorage(NodeLoop node, Storage host) implements Storage {
    @Override
    public List<String> list() {
        return host.list();
    }

    @Override
    public StorageFile open(String name) {
        return new LoopFile(node, host.open(name));
    }

    @Override
    public void rename(String from, String to) {
        host.rename(from, to);
    }

    @Override
    public void delete(String name) {
        host.delete(name);
    }

    @Override
    public Optional<Path> folder() {
        return host.folder();
    }

    @Override
    public long freeBytes() {
        return host.freeBytes();
    }

    @Override
    public long totalBytes() {
        return host.totalBytes();
    }

    @Override
    public String describe(String name) {
        return host.describe(name);
    }

    @Override
    public Promise<Synced> sync() {
        return Promise.fallible(node.guarded(host.sync()));
    }

    private record LoopFile(NodeLoop node, StorageFile file) implements StorageFile {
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
            return Promise.fallible(node.guarded(file.sync()));
        }

        @Override
        public <T> Promise<T> background(FileWork<T> work) {
            return Promise.fallible(node.guarded(node.port.background(file, work)));
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
