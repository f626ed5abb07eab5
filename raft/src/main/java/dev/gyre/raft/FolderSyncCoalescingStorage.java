package dev.gyre.raft;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The files of a node's groups, whose names are all in one folder: it is listed once, and one sync of it a turn serves all groups that want one, as all do when they start together. While no name changes, none is needed. */
final class FolderSyncCoalescingStorage implements Storage {
    private final Supplier<Storage> files;
    private final BooleanSupplier isShared;
    private final Runnable startTurn;
    private @Nullable Promise<Synced> waiting;
    /** The sync that covers the names as they are now, if one has begun. */
    private @Nullable Promise<Synced> latest;
    /** In order. The groups alone change their files, and a folder of thousands takes long to list. */
    private @Nullable List<String> names;

    /**
     * @param files is not asked before a group wants files: a host may have none
     * @param isShared whether there are several groups; a single one has its sync at once
     * @param startTurn sees to it that {@link #endTurn} is called
     */
    FolderSyncCoalescingStorage(Supplier<Storage> files, BooleanSupplier isShared, Runnable startTurn) {
        this.files = files;
        this.isShared = isShared;
        this.startTurn = startTurn;
    }

    @Override
    public Promise<Synced> sync() {
        if (!isShared.getAsBoolean()) {
            return files.get().sync();
        }
        var together = latest == null ? waiting : latest;
        if (together == null) {
            together = new Promise<>();
            waiting = together;
            startTurn.run();
        }
        return together;
    }

    void endTurn() {
        var together = waiting;
        if (together != null) {
            waiting = null;
            latest = together;
            files.get().sync().whenDone(together::complete);
        }
    }

    /** A view. */
    @Override
    public List<String> list() {
        return Collections.unmodifiableList(names());
    }

    private List<String> names() {
        var known = names;
        if (known == null) {
            known = new ArrayList<>(files.get().list());
            names = known;
        }
        return known;
    }

    @Override
    public StorageFile open(String name) {
        names(); // as they were before, to tell whether this one is new
        var file = files.get().open(name);
        add(name);
        return file;
    }

    private void remove(String name) {
        int at = Collections.binarySearch(names(), name);
        if (at >= 0) {
            names().remove(at);
        }
        latest = null;
    }

    private void add(String name) {
        int at = Collections.binarySearch(names(), name);
        if (at < 0) {
            names().add(-at - 1, name);
            latest = null;
        }
    }

    @Override
    public void rename(String from, String to) {
        files.get().rename(from, to);
        remove(from);
        add(to);
    }

    @Override
    public void delete(String name) {
        files.get().delete(name);
        remove(name);
    }

    @Override
    public String describe(String name) {
        return files.get().describe(name);
    }
}
