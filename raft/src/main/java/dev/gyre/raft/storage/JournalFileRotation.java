package dev.gyre.raft.storage;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files of the journal. The last is written on; those before it wait for the {@link JournalCheckpointer}, and are then written on again: a file that grows costs new pages, new blocks, and
 * writes to the file system's own log.
 */
final class JournalFileRotation {
    private static final int SPARES_MAX = 2;

    private final Storage files;
    private final int volumeBytes;
    private final SpareFiles spares;
    private @Nullable JournalFile current;
    /** Those with frames that no sync has begun for. */
    private final List<JournalFile> unsynced = new ArrayList<>();

    private boolean hasNewName;
    /** Those that are full and synced. */
    private final ArrayDeque<JournalFile> full = new ArrayDeque<>();

    private long fullBytes;

    JournalFileRotation(Storage files, int volumeBytes) {
        this.files = files;
        this.volumeBytes = volumeBytes;
        this.spares = new SpareFiles(files, SPARES_MAX);
    }

    /** Where the next frame goes. */
    JournalFile current(long sequence) {
        var now = current;
        if (now == null || now.sizeBytes() >= volumeBytes) {
            if (now != null && !unsynced.contains(now)) {
                unsynced.add(now); // only a sync passes a volume on to be let go
            }
            now = new JournalFile(files, sequence, spares);
            current = now;
            hasNewName = true;
        }
        if (!unsynced.contains(now)) {
            unsynced.add(now);
        }
        return now;
    }

    /** Makes all frames durable. Not to be called again before that is done. */
    Promise<Storage.Synced> sync() {
        var written = List.copyOf(unsynced);
        unsynced.clear();
        List<Promise<Storage.Synced>> syncs = new ArrayList<>();
        written.forEach(volume -> syncs.add(volume.file().sync()));
        var renamed = spares.takeRenamed();
        if (hasNewName || !renamed.isEmpty()) {
            hasNewName = false;
            syncs.add(files.sync());
        }
        return ReadAndSyncHelpers.allSynced(syncs).map(synced -> {
            spares.ready(renamed);
            for (var volume : written) {
                if (volume != current && !unsynced.contains(volume)) {
                    full.add(volume);
                    fullBytes += volume.sizeBytes();
                }
            }
            return synced;
        });
    }

    /** Hands over the oldest of those that are full and synced, so that the others have no more than so many bytes. */
    List<JournalFile> takeBeyond(long retainedBytes) {
        if (fullBytes <= retainedBytes) {
            return List.of();
        }
        List<JournalFile> oldest = new ArrayList<>();
        while (fullBytes > retainedBytes) {
            oldest.add(full.removeFirst());
            fullBytes -= oldest.getLast().sizeBytes();
        }
        return oldest;
    }

    /** No file needs these any more. */
    void release(List<JournalFile> taken) {
        for (var volume : taken) {
            volume.file().close();
            if (spares.hasRoom()) {
                spares.keep(volume.name(), volume.spareName());
            } else {
                files.delete(volume.name());
            }
        }
    }
}
