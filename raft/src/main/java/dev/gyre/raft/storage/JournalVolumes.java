package dev.gyre.raft.storage;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The volumes of the journal. The last one is appended to. Full ones wait for the {@link JournalCheckpointer} and are
 * then reused, because growing a file costs new pages, new blocks and writes to the file system's own journal.
 */
final class JournalVolumes {
    private static final int SPARES_MAX = 2;

    private final Storage files;
    private final int volumeBytes;
    private SpareFiles spares;
    private @Nullable JournalVolume current;
    /** The volumes with frames that no fsync has covered yet. */
    private final List<JournalVolume> unsynced = new ArrayList<>();

    private boolean hasNewName;
    /** The volumes that are full and synced, oldest first. */
    private final ArrayDeque<JournalVolume> full = new ArrayDeque<>();

    private long fullBytes;
    private long heldBytes;

    JournalVolumes(Storage files, int volumeBytes) {
        this.files = files;
        this.volumeBytes = volumeBytes;
        this.spares = new SpareFiles(files, SPARES_MAX);
    }

    /** Returns the volume for the next frame, starting a new one if the current one is full. */
    JournalVolume current(long sequence) {
        var now = current;
        if (now == null || now.sizeBytes() >= volumeBytes) {
            if (now != null && !unsynced.contains(now)) {
                unsynced.add(now); // only sync() moves a volume to the full ones
            }
            now = new JournalVolume(files, sequence, spares);
            current = now;
            hasNewName = true;
        }
        if (!unsynced.contains(now)) {
            unsynced.add(now);
        }
        return now;
    }

    /**
     * Ends the current volume, which counts as full after the next {@link #sync}. Until {@link #resumeReuse}, no spares
     * are kept, because they still contain old frames.
     */
    void seal() {
        if (current != null && !unsynced.contains(current)) {
            unsynced.add(current);
        }
        current = null;
        JournalVolume.spares(files).forEach(files::delete);
        spares = new SpareFiles(files, 0);
    }

    void resumeReuse() {
        spares = new SpareFiles(files, SPARES_MAX);
    }

    /** Syncs all frames. It must not be called again until the promise has completed. */
    Promise<Storage.Synced> sync() {
        var written = List.copyOf(unsynced);
        unsynced.clear();
        List<Promise<Storage.Synced>> syncs = new ArrayList<>();
        written.forEach(volume -> syncs.add(volume.file().sync()));
        var owner = spares;
        var renamed = owner.takeRenamed();
        if (hasNewName || !renamed.isEmpty()) {
            hasNewName = false;
            syncs.add(files.sync());
        }
        return Syncs.all(syncs).map(synced -> {
            owner.ready(renamed);
            for (var volume : written) {
                if (volume != current && !unsynced.contains(volume)) {
                    full.add(volume);
                    fullBytes += volume.sizeBytes();
                }
            }
            return synced;
        });
    }

    /**
     * Removes and returns the oldest full volumes, until the remaining ones take at most {@code retainedBytes} and have
     * only frames after {@code sequence}.
     */
    List<JournalVolume> takeBeyond(long retainedBytes, long sequence) {
        if (!exceeds(retainedBytes, sequence)) {
            return List.of();
        }
        List<JournalVolume> oldest = new ArrayList<>();
        while (exceeds(retainedBytes, sequence)) {
            oldest.add(full.removeFirst());
            fullBytes -= oldest.getLast().sizeBytes();
        }
        return oldest;
    }

    private boolean exceeds(long retainedBytes, long sequence) {
        return fullBytes > retainedBytes || (!full.isEmpty() && full.getFirst().lastSequence() <= sequence);
    }

    /** Deletes volumes that no file depends on, or keeps them as spares. */
    void release(List<JournalVolume> taken) {
        for (var volume : taken) {
            heldBytes -= volume.sizeBytes();
            volume.file().close();
            if (spares.hasRoom()) {
                spares.keep(volume.name(), volume.spareName());
            } else {
                files.delete(volume.name());
            }
        }
    }

    /** Counts the bytes of a frame. */
    void appended(long bytes) {
        heldBytes += bytes;
    }

    /** Returns the size of the frames in all volumes that have not been released. */
    long heldBytes() {
        return heldBytes;
    }
}
