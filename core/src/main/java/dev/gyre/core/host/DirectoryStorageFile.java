package dev.gyre.core.host;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.host.realtime.ForceableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** A file of a {@link DirectoryStorage}. The size is cached to save a system call. */
final class DirectoryStorageFile implements ForceableFile {
    private final DirectoryStorage storage;
    private final Path path;
    private final FileChannel channel;
    private final OpenFiles.Entry entry;
    private final AtomicLong size;
    private boolean isClosed;

    /** The syncs in progress, for which the channel stays open. One that failed would make all later ones fail. */
    private int openSyncs;

    DirectoryStorageFile(DirectoryStorage storage, Path path, FileChannel channel, OpenFiles.Entry entry)
            throws IOException {
        this.storage = storage;
        this.path = path;
        this.channel = channel;
        this.entry = entry;
        this.size = entry.size();
        size.accumulateAndGet(channel.size(), Math::max);
    }

    @Override
    public String name() {
        return path.getFileName().toString();
    }

    @Override
    public long size() {
        return size.get();
    }

    @Override
    public void write(long position, ByteBuffer bytes) {
        checkRange(position);
        long at = position;
        try {
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
                size.accumulateAndGet(at, Math::max);
            }
        } catch (IOException e) {
            throw DirectoryStorage.failure(path, "cannot be written at offset " + at, e);
        }
    }

    @Override
    public int read(long position, ByteBuffer into) {
        if (position < 0) {
            throw new IllegalArgumentException("the position must not be negative, but was " + position);
        }
        int total = 0;
        try {
            for (int count = 0; count >= 0 && into.hasRemaining(); total += Math.max(0, count)) {
                count = channel.read(into, position + total);
            }
        } catch (IOException e) {
            throw DirectoryStorage.failure(path, "cannot be read at offset " + (position + total), e);
        }
        return total;
    }

    @Override
    public void truncate(long newSize) {
        checkRange(newSize);
        try {
            channel.truncate(newSize);
            size.set(newSize);
        } catch (IOException e) {
            throw DirectoryStorage.failure(path, "cannot be truncated to " + newSize + " bytes", e);
        }
    }

    private void checkRange(long position) {
        if (position < 0 || position > size()) {
            throw new IllegalArgumentException(
                    "position " + position + " is outside " + path + ", which has " + size + " bytes");
        }
    }

    @Override
    public Promise<Storage.Synced> sync() {
        openSyncs++;
        var synced = storage.sync(path, () -> channel.force(false));
        synced.whenDone(outcome -> {
            openSyncs--;
            closeChannelIfUnused();
        });
        return synced;
    }

    @Override
    public Outcome<Storage.Synced> force() {
        return storage.outcome(path, () -> channel.force(false));
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            storage.closed(entry);
            closeChannelIfUnused();
        }
    }

    private void closeChannelIfUnused() {
        if (!isClosed || openSyncs > 0) {
            return;
        }
        try {
            channel.close();
        } catch (IOException e) {
            throw DirectoryStorage.failure(path, "cannot be closed", e);
        }
    }
}
