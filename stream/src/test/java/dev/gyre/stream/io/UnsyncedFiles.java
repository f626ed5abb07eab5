package dev.gyre.stream.io;

import dev.gyre.stream.files.SinkFileSystem;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A file system without fsync, for simulations that take thousands of snapshots and never lose power. */
public final class UnsyncedFiles extends SinkFileSystem {
    private UnsyncedFiles() {}

    /** Returns a sink that writes lines to {@code folder}. */
    public static <T> FileSink<T> lines(Path folder) {
        return FileSink.<T>lines(folder).on(new UnsyncedFiles());
    }

    @Override
    public void force(FileChannel channel) {}

    @Override
    public void forceFolder(Path folder) {}

    @Override
    public void forcePath(Path folder) {}
}
