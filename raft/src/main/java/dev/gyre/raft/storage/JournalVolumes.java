package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The files of the journal. The last is written on; those before it are let go together, when each file that they name was synced once: one a turn, so that no more than one such sync is before those that a group
 * waits for. If that takes long the next ones are let go together too. So the journal has about as much as is written while each file of a node is synced.
 */
final class JournalVolumes {
    private final Storage files;
    private final Runnable startTurn;
    private final int volumeBytes;
    private @Nullable JournalFile current;
    /** Those with frames that no sync has begun for. */
    private final List<JournalFile> unsynced = new ArrayList<>();

    private boolean hasNewName;
    /** Those that are full and synced. */
    private final ArrayDeque<JournalFile> full = new ArrayDeque<>();

    /** Those of them that are let go, and the files to be synced before. */
    private final List<JournalFile> leaving = new ArrayList<>();

    private final TreeSet<String> unsettled = new TreeSet<>();
    private boolean isSettling;

    JournalVolumes(Storage files, Runnable startTurn, int volumeBytes) {
        this.files = files;
        this.startTurn = startTurn;
        this.volumeBytes = volumeBytes;
    }

    /** Where the next frame goes. */
    JournalFile current(long sequence) {
        var now = current;
        if (now == null || now.sizeBytes() >= volumeBytes) {
            if (now != null && !unsynced.contains(now)) {
                unsynced.add(now); // only a sync passes a volume on to be let go
            }
            now = new JournalFile(files, sequence);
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
        if (hasNewName) {
            hasNewName = false;
            syncs.add(files.sync());
        }
        return together(syncs).map(synced -> {
            for (var volume : written) {
                if (volume != current && !unsynced.contains(volume)) {
                    full.add(volume);
                }
            }
            return synced;
        });
    }

    /** One outcome for all: the first that is not good, if there is one. */
    static Promise<Storage.Synced> together(List<Promise<Storage.Synced>> syncs) {
        return Promise.all(syncs).then(outcomes -> {
            Outcome<Storage.Synced> worst = new Outcome.Ok<>(new Storage.Synced());
            for (var outcome : outcomes.orThrow()) {
                worst = worst instanceof Outcome.Ok ? outcome : worst;
            }
            return Promise.of(worst);
        });
    }

    /** Takes the next step to let go of those that are full. */
    void letGo() {
        if (isSettling) {
            return;
        }
        if (leaving.isEmpty() && !full.isEmpty()) {
            leaving.addAll(full);
            full.clear();
            leaving.forEach(volume -> unsettled.addAll(volume.names()));
        }
        var name = unsettled.pollFirst();
        while (name != null && Collections.binarySearch(files.list(), name) < 0) {
            name = unsettled.pollFirst(); // it was given up
        }
        if (name != null) {
            settle(name);
        } else if (!leaving.isEmpty()) {
            for (var volume : leaving) {
                volume.file().close();
                files.delete(volume.name());
            }
            leaving.clear();
        }
    }

    private void settle(String name) {
        isSettling = true;
        var file = files.open(name);
        file.sync().whenDone(outcome -> {
            file.close();
            if (outcome instanceof Outcome.Ok) { // else the journal stays: a start puts back what it has
                isSettling = false;
                startTurn.run();
            }
        });
    }
}
