package dev.gyre.core.host.realtime;

import dev.gyre.core.FileWork;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;

/**
 * A file as the thread of long works uses it. What a node waits for is on the same disk, and a disk takes what it is given in about that order: so no more
 * than a little is ever under way here, and the disk is left alone between two pieces for as long as the last one has taken. For that thread alone.
 */
final class ThrottledBackgroundFile implements StorageFile {
    /** Forced at once: a disk that writes 100 MB a second keeps a log waiting for 10 ms with it. */
    private static final long PIECE_BYTES = 1 << 20;

    /** Given back at once: space takes less time to give back than to write, and it is not all on the disk. */
    private static final long TRUNCATED_BYTES = 16 << 20;

    /** A disk that hangs says nothing of how much it can take. */
    private static final long MAX_PAUSE_NANOS = 100_000_000;

    private final StorageFile file;
    private final BackgroundExecutor worker;
    private boolean hasWritten;
    private long unforced;

    ThrottledBackgroundFile(StorageFile file, BackgroundExecutor worker) {
        this.file = file;
        this.worker = worker;
    }

    /** Does a work, and makes durable what it wrote. */
    <T> Outcome<T> work(FileWork<T> work) {
        var done = work.attempt(this);
        return force().flatMap(forced -> done);
    }

    private Outcome<Storage.Synced> force() {
        unforced = 0;
        return file instanceof ForceableFile real ? real.force() : new Outcome.Ok<>(new Storage.Synced());
    }

    private void checkLife() {
        if (worker.hasEnded()) {
            throw new StorageException(StorageException.Kind.FAILED, "the node of file " + name() + " has ended");
        }
    }

    /** A node that ends answers what it has yet to read for; what it has not written to its end by then could take minutes more. */
    private void beginToWrite() {
        checkLife();
        if (!hasWritten) {
            hasWritten = true;
            worker.setAwaited(false);
        }
    }

    /** The node has taken the end of the work: on its thread. */
    void taken() {
        if (hasWritten) {
            worker.setAwaited(true);
        }
    }

    @Override
    public String name() {
        return file.name();
    }

    @Override
    public long size() {
        return file.size();
    }

    @Override
    public void write(long position, ByteBuffer bytes) {
        int end = bytes.limit();
        long at = position;
        while (bytes.position() < end) {
            beginToWrite();
            int length = (int) Math.min(end - bytes.position(), PIECE_BYTES - unforced);
            bytes.limit(bytes.position() + length);
            file.write(at, bytes);
            bytes.limit(end);
            at += length;
            unforced += length;
            if (unforced == PIECE_BYTES) {
                forceAndPause();
            }
        }
    }

    private void forceAndPause() {
        long begun = System.nanoTime();
        force(); // should it fail, so does the last one
        LockSupport.parkNanos(Math.min(System.nanoTime() - begun, MAX_PAUSE_NANOS));
    }

    @Override
    public int read(long position, ByteBuffer into) {
        checkLife();
        return file.read(position, into);
    }

    /** Gives space back in pieces too: file systems do not write what others sync meanwhile. */
    @Override
    public void truncate(long size) {
        while (file.size() - size > TRUNCATED_BYTES) {
            beginToWrite();
            file.truncate(file.size() - TRUNCATED_BYTES);
            forceAndPause();
        }
        file.truncate(size);
    }

    @Override
    public Promise<Storage.Synced> sync() {
        throw new UnsupportedOperationException("what is done to " + name() + " is synced when it is done");
    }

    @Override
    public void close() {
        throw new UnsupportedOperationException(name() + " is closed by who opened it");
    }
}
