package dev.gyre.raft.storage;

import dev.gyre.core.FileWork;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An open file of a log whose writes go through the {@link Journal}, or will do so after its next fsync. */
final class JournaledFile implements StorageFile {
    private final Journal journal;
    private final String name;
    private final boolean isPledge;

    /** The file on disk, which is open only while it is up to date. */
    private @Nullable StorageFile direct;

    private @Nullable WriteBack deferred;

    /** True if the whole content is durable or in the journal, so that new writes can go to the journal. */
    private boolean isJournaled;

    /** The size including the writes that are only in the journal. */
    private long size;

    /** Counts direct changes, in order to detect those that are made during an fsync. */
    private long writes;

    /** Wraps a file that exists on disk. */
    JournaledFile(Journal journal, String name, StorageFile file, boolean isJournaled) {
        this.journal = journal;
        this.name = name;
        this.isPledge = name.endsWith(DurabilityPledgeFile.NAME);
        this.direct = file;
        this.size = file.size();
        this.isJournaled = isJournaled;
    }

    /** Creates a file that exists only in the journal. */
    JournaledFile(Journal journal, WriteBack created) {
        this.journal = journal;
        this.name = created.name();
        this.isPledge = false;
        this.deferred = created;
        this.isJournaled = true;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public void write(long position, ByteBuffer bytes) {
        long end = position + bytes.remaining();
        if (!isJournaled) {
            writes++;
            direct().write(position, bytes);
        } else if (position == size && isPledge && isZero(bytes)) {
            direct().write(position, bytes); // only allocates space, so it need not be durable
        } else {
            close();
            journal.write(deferred(), position, bytes);
        }
        size = Math.max(size, end);
    }

    private static boolean isZero(ByteBuffer bytes) {
        for (int at = bytes.position(); at < bytes.limit(); at++) {
            if (bytes.get(at) != 0) {
                return false;
            }
        }
        return true;
    }

    private WriteBack deferred() {
        if (deferred == null) {
            deferred = journal.defer(name);
        }
        return deferred;
    }

    private StorageFile direct() {
        if (direct == null) {
            direct = journal.openOnDisk(name);
        }
        return direct;
    }

    @Override
    public int read(long position, ByteBuffer into) {
        return direct().read(position, into);
    }

    /**
     * Truncates the file directly. A log truncates its last segment before the first fsync, and other segments only to
     * drop preallocated zeros, which may harmlessly reappear.
     */
    @Override
    public void truncate(long newSize) {
        if (newSize != size) {
            writes++;
            direct().truncate(newSize);
            size = newSize;
        }
    }

    @Override
    public Promise<Storage.Synced> sync() {
        if (isJournaled) {
            return journal.sync();
        }
        if (!journal.isEnabled() && journal.recovered().isDone()) {
            return direct().sync();
        }
        return journal.recovered().then(begun -> begun instanceof Outcome.Ok ? syncDirectly() : Promise.of(begun));
    }

    /**
     * Syncs the file directly, and switches to the journal if that is enabled and nothing was written in the meantime.
     */
    private Promise<Storage.Synced> syncDirectly() {
        long before = writes;
        return direct().sync().map(synced -> {
            isJournaled = journal.isEnabled() && writes == before;
            return synced;
        });
    }

    /** Runs work on the file on disk. The work must only read, and the file must not be written any more. */
    @Override
    public <T> Promise<T> background(FileWork<T> work) {
        return direct().background(work);
    }

    @Override
    public void close() {
        if (direct != null) {
            direct.close();
            direct = null;
        }
    }
}
