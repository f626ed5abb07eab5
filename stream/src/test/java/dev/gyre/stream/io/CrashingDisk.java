package dev.gyre.stream.io;

import dev.gyre.stream.files.SinkFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A file system that crashes before an operation or in the middle of a write, and that can lose unsynced data. It keeps
 * track of what is durable instead of calling fsync. A rename is durable once the folder of its target is synced.
 */
final class CrashingDisk extends SinkFileSystem {
    /** Thrown to simulate a crash. */
    static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private record Rename(Path from, Path to) {}

    private final Map<FileChannel, Path> files = new LinkedHashMap<>();
    private final TreeMap<Path, Long> durable = new TreeMap<>();
    private final ArrayDeque<Rename> renames = new ArrayDeque<>();
    private final TreeSet<Path> created = new TreeSet<>();

    /** The number of operations before the crash, or a negative number if there is none. */
    int left = -1;

    private void act() {
        if (left-- == 0) {
            throw new Crash();
        }
    }

    @Override
    public FileChannel create(Path file) throws IOException {
        act();
        return opened(file, super.create(file));
    }

    @Override
    public FileChannel append(Path file) throws IOException {
        act();
        return opened(file, super.append(file));
    }

    @Override
    public FileChannel reopen(Path file) throws IOException {
        act();
        var channel = super.reopen(file);
        files.put(channel, file);
        return channel;
    }

    private FileChannel opened(Path file, FileChannel channel) {
        files.put(channel, file);
        created.add(file);
        durable.put(file, 0L);
        return channel;
    }

    @Override
    public void write(FileChannel channel, ByteBuffer bytes) throws IOException {
        if (left == 0) {
            super.write(channel, bytes.slice(bytes.position(), bytes.remaining() / 2));
        }
        act();
        super.write(channel, bytes);
    }

    @Override
    public void force(FileChannel channel) throws IOException {
        act();
        durable.put(files.get(channel), channel.size());
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        act();
        super.move(from, to);
        renames.push(new Rename(from, to));
        renamed(from, to);
    }

    private void renamed(Path from, Path to) {
        files.replaceAll((channel, file) -> file.equals(from) ? to : file);
        durable.put(to, durable.remove(from));
        if (created.remove(from)) {
            created.add(to);
        }
    }

    @Override
    public void delete(Path file) throws IOException {
        act();
        super.delete(file);
        durable.remove(file);
        created.remove(file);
    }

    @Override
    public void forceFolder(Path folder) {
        act();
        renames.removeIf(rename -> folder.equals(rename.to().getParent()));
        created.removeIf(file -> folder.equals(file.getParent()));
    }

    @Override
    public void forcePath(Path folder) {}

    /** Simulates a power failure, which discards everything that was not fsynced. */
    void lose() throws IOException {
        while (!renames.isEmpty()) {
            var undone = renames.pop();
            if (Files.exists(undone.to())) {
                Files.move(undone.to(), undone.from());
                renamed(undone.to(), undone.from());
            }
        }
        for (var file : created) {
            Files.delete(file);
            durable.remove(file);
        }
        created.clear();
        for (var file : durable.entrySet()) {
            if (Files.exists(file.getKey())) {
                try (var channel = FileChannel.open(file.getKey(), StandardOpenOption.WRITE)) {
                    channel.truncate(file.getValue());
                }
            }
        }
    }

    /** Closes the files that crashed writers have left open. */
    void closeAll() throws IOException {
        for (var channel : files.keySet()) {
            channel.close();
        }
    }
}
