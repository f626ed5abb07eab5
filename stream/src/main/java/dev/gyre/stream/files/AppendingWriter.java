package dev.gyre.stream.files;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.Sink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The at-least-once file writer. It appends lines to one file, which it creates on first use and fsyncs for each
 * snapshot.
 */
public final class AppendingWriter implements Sink.Writer<Object> {
    private final SinkFileSystem disk;
    private final Path file;
    private final Utf8LineWriteBuffer lines = new Utf8LineWriteBuffer();
    private @Nullable FileChannel channel;
    /** A failed write, which has lost other records than its own, and which {@code onError} must not skip. */
    private @Nullable StorageException failure;

    private boolean isNameDurable;

    public AppendingWriter(SinkFileSystem disk, Path file) {
        this.disk = disk;
        this.file = file.toAbsolutePath();
    }

    @Override
    public void write(Object value, long time) {
        if (lines.add(value)) {
            flush();
        }
    }

    @Override
    public void flush() {
        if (failure != null) {
            throw failure;
        }
        if (!lines.isEmpty()) {
            try {
                disk.write(channel(), lines.take());
            } catch (IOException e) {
                failure = SinkFileSystem.failure(file, "written", e);
                throw failure;
            }
        }
    }

    @Override
    public Optional<Object> prepare(long snapshot) {
        flush();
        var open = channel;
        if (open != null) {
            SinkFileSystem.change(file, "synced to disk", () -> {
                disk.force(open);
                if (!isNameDurable) {
                    disk.forceFolder(Objects.requireNonNull(file.getParent()));
                    isNameDurable = true;
                }
            });
        }
        return Optional.empty();
    }

    private FileChannel channel() throws IOException {
        if (channel == null) {
            channel = disk.append(file);
            if (channel.size() > 0 && !endsWithLineBreak()) {
                // Jobs that start from one savepoint, or without state, use the same names, and one may have crashed.
                disk.write(channel, ByteBuffer.wrap(new byte[] {'\n'}));
            }
        }
        return channel;
    }

    private boolean endsWithLineBreak() throws IOException {
        try (var existing = FileChannel.open(file)) {
            var last = ByteBuffer.allocate(1);
            return existing.read(last, existing.size() - 1) == 1 && last.get(0) == '\n';
        }
    }

    @Override
    public void close() {
        var open = channel;
        channel = null;
        if (open != null) {
            SinkFileSystem.change(file, "closed", open::close);
        }
    }
}
