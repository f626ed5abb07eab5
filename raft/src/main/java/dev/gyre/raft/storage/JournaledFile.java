package dev.gyre.raft.storage;

import dev.gyre.core.FileWork;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An open file of a log that is, or will be, the {@link Journal}'s. */
final class JournaledFile implements StorageFile {
    private final Journal journal;
    private final String name;

    /** The file on the disk, open as long as it lacks nothing. */
    private @Nullable StorageFile direct;

    private @Nullable JournalToFileWriteBack deferred;

    /** All that it has is durable or in the journal, and what it gets goes there. */
    private boolean isJournaled;

    /** With what only the journal has. */
    private long size;

    /** How often it was written to before it was the journal's. */
    private long writes;

    /** A file that is on the disk. */
    JournaledFile(Journal journal, String name, StorageFile file, boolean isJournaled) {
        this.journal = journal;
        this.name = name;
        this.direct = file;
        this.size = file.size();
        this.isJournaled = isJournaled;
    }

    /** A new file, which only the journal has. */
    JournaledFile(Journal journal, JournalToFileWriteBack created) {
        this.journal = journal;
        this.name = created.name();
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
        } else if (position == size && name.endsWith(DurabilityPledgeFile.NAME) && isZero(bytes)) {
            direct().write(position, bytes); // only makes room: if it is lost, nothing is missing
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

    private JournalToFileWriteBack deferred() {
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

    /** A log cuts its last segment before the first sync, and others when it is done with them: then it does no harm if zeros come back. */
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
        if (!journal.isOn() && journal.begun().isDone()) {
            return direct().sync();
        }
        return journal.begun().then(begun -> begun instanceof Outcome.Ok ? settle() : Promise.of(begun));
    }

    /** Its last own sync, if there is a journal and nothing is written meanwhile. */
    private Promise<Storage.Synced> settle() {
        long before = writes;
        return direct().sync().map(synced -> {
            isJournaled = journal.isOn() && writes == before;
            return synced;
        });
    }

    /** For what only reads, and is not written any more. */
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
