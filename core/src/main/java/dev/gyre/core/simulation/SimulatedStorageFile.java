package dev.gyre.core.simulation;

import dev.gyre.core.FileWork;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;

/** A file of a {@link SimulatedDisk}, opened by one incarnation of its node. */
final class SimulatedStorageFile implements StorageFile {
    private final SimulatedDisk disk;
    private final SimulatedDisk.Incarnation incarnation;
    private final String name;
    private final SimulatedFileContents file;
    private boolean isClosed;
    private boolean isInBackground;

    SimulatedStorageFile(
            SimulatedDisk disk, SimulatedDisk.Incarnation incarnation, String name, SimulatedFileContents file) {
        this.disk = disk;
        this.incarnation = incarnation;
        this.name = name;
        this.file = file;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long size() {
        return open().size();
    }

    @Override
    public void write(long position, ByteBuffer bytes) {
        if (position < 0 || position > open().size()) {
            throw outOfRange("a write at " + position);
        }
        var copy = new byte[bytes.remaining()];
        bytes.get(copy);
        disk.write(name, file, position, copy);
    }

    @Override
    public int read(long position, ByteBuffer into) {
        if (position < 0) {
            throw outOfRange("a read at " + position);
        }
        var copy = new byte[into.remaining()];
        int count = open().read(position, copy);
        into.put(copy, 0, count);
        return count;
    }

    @Override
    public void truncate(long size) {
        if (size < 0 || size > open().size()) {
            throw outOfRange("a truncation to " + size);
        }
        file.truncate(size);
    }

    @Override
    public Promise<Storage.Synced> sync() {
        refuseInBackground("sync");
        return disk.sync(name, open(), incarnation);
    }

    @Override
    public <T> Promise<T> background(FileWork<T> work) {
        return disk.work(name, open(), () -> attempt(work), incarnation);
    }

    private <T> Outcome<T> attempt(FileWork<T> work) {
        isInBackground = true;
        try {
            return work.attempt(this);
        } finally {
            isInBackground = false;
        }
    }

    private void refuseInBackground(String action) {
        if (isInBackground) {
            throw new UnsupportedOperationException("background work must not " + action + " " + name);
        }
    }

    @Override
    public void close() {
        refuseInBackground("close");
        isClosed = true;
    }

    private SimulatedFileContents open() {
        if (isClosed) {
            throw new IllegalStateException("file " + name + " is closed");
        }
        return file;
    }

    private IllegalArgumentException outOfRange(String what) {
        return new IllegalArgumentException(
                what + " is outside file " + name + ", which has " + file.size() + " bytes");
    }
}
