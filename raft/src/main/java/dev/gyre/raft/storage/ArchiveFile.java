package dev.gyre.raft.storage;

import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.EntryArchive;
import dev.gyre.raft.core.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An archive of entries in a temporary file. The file is never synced and does not outlive the process, so it holds
 * only the records of the entries. The places and checksums of the blocks stay in memory.
 */
final class ArchiveFile<E> implements EntryArchive<E> {
    private record Place(Position previous, long offset, int sizeBytes, int crc32c) {}

    private final TemporaryFiles files;
    private final EntryCodec<E> codec;

    /** The blocks, by the index of their first entry. */
    private final TreeMap<Long, Place> places = new TreeMap<>();

    private TemporaryFiles.@Nullable TemporaryFile part;
    private long sizeBytes;
    private boolean isRefusing;

    ArchiveFile(TemporaryFiles files, EntryCodec<E> codec) {
        this.files = files;
        this.codec = codec;
    }

    @Override
    public long baseIndex() {
        return places.isEmpty() ? Long.MAX_VALUE : places.firstKey() - 1;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void add(Block<E> block) {
        if (isRefusing) {
            return;
        }
        if (part == null) {
            part = files.create();
        }
        var sink = new ByteSink();
        block.entries().forEach(entry -> LogRecords.putEntry(sink, entry, codec));
        part.file().write(sizeBytes, sink.view());
        var place = new Place(block.previous(), sizeBytes, sink.size(), Frame.crc(sink.view()));
        places.put(block.previous().index() + 1, place);
        sizeBytes += sink.size();
    }

    @Override
    public Optional<Block<E>> read(long index) {
        var place = Objects.requireNonNull(places.floorEntry(index)).getValue();
        var bytes = FileReads.read(Objects.requireNonNull(part).file(), place.offset, place.sizeBytes);
        if (Frame.crc(bytes.duplicate()) != place.crc32c) {
            clear();
            return Optional.empty();
        }
        List<Entry<E>> entries = new ArrayList<>();
        while (bytes.hasRemaining()) {
            entries.add(LogRecords.entry(bytes.get(), bytes, codec));
        }
        return Optional.of(new Block<>(place.previous, entries));
    }

    @Override
    public void clear() {
        if (part != null) {
            files.delete(part);
            forget();
        }
    }

    /** Sets whether the archive stays empty, because the disk is nearly full. A member that lags then gets a snapshot. */
    void refuse(boolean isScarce) {
        isRefusing = isScarce;
        if (isScarce) {
            clear();
        }
    }

    /** Closes the file, which is deleted when the log is next opened. */
    void close() {
        if (part != null) {
            part.file().close();
            forget();
        }
    }

    private void forget() {
        part = null;
        places.clear();
        sizeBytes = 0;
    }
}
