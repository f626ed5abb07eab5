package dev.gyre.raft.node;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The folder that holds the files of all groups of a node. It caches the listing, and coalesces the groups' syncs of
 * the folder into one per turn, which matters when many groups start together. No sync is needed while no name has
 * changed.
 */
final class SharedFolder implements Storage {
    private final Supplier<Storage> files;
    private final BooleanSupplier isShared;
    private final Runnable requestFlush;
    /** The sync that will start at the end of this turn, if one has been requested. */
    private @Nullable Promise<Synced> waiting;
    /** The sync that covers the current names, if one has been started. */
    private @Nullable Promise<Synced> latest;
    /** The sorted names. Only the groups change their files, and a folder of thousands of files takes long to list. */
    private @Nullable List<String> names;

    private volatile @Nullable Storage disk;

    /**
     * @param files is not called until a group needs files, because a host may have no storage
     * @param isShared whether there are several groups; the sync of a single group starts immediately
     * @param requestFlush ensures that {@link #endTurn} is called
     */
    SharedFolder(Supplier<Storage> files, BooleanSupplier isShared, Runnable requestFlush) {
        this.files = files;
        this.isShared = isShared;
        this.requestFlush = requestFlush;
    }

    @Override
    public Promise<Synced> sync() {
        if (!isShared.getAsBoolean()) {
            return files.get().sync();
        }
        var combined = latest == null ? waiting : latest;
        if (combined == null) {
            combined = new Promise<>();
            waiting = combined;
            requestFlush.run();
        }
        return combined;
    }

    /** Starts the sync that was requested in this turn, if there is one. */
    void endTurn() {
        var combined = waiting;
        if (combined != null) {
            waiting = null;
            latest = combined;
            files.get().sync().whenDone(combined::complete);
        }
    }

    /** Returns an unmodifiable view of the names, which reflects later changes. */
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
        names(); // list the folder first, so that a new file is recognized as new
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
    public long freeBytes() {
        return disk().freeBytes();
    }

    @Override
    public long totalBytes() {
        return disk().totalBytes();
    }

    @Override
    public String describe(String name) {
        return files.get().describe(name);
    }

    /** Returns the storage without asking the node again, which background work must not do. */
    private Storage disk() {
        var known = disk;
        if (known == null) {
            known = files.get();
            disk = known;
        }
        return known;
    }
}
