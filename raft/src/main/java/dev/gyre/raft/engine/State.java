package dev.gyre.raft.engine;

import dev.gyre.core.Problem;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/**
 * A state that the {@link Engine} replicates, together with its stored formats. Unless a method says otherwise, calls
 * do not overlap with each other or with the application of an entry.
 */
public sealed interface State {
    /** The encoded form of a state at one moment. It may be written on any thread, and is closed by the engine. */
    interface Image extends Closeable {
        /** Writes the image. The stream is not closed. */
        void write(OutputStream out) throws IOException;

        /** Returns the size of the state as the quota counts it, if encoding has revealed that. */
        default OptionalLong sizeBytes() {
            return OptionalLong.empty();
        }

        @Override
        default void close() throws IOException {}
    }

    /**
     * A state that is about to be encoded.
     *
     * @param isCopy whether {@code encoding} reads a copy, so that entries can be applied while it runs
     * @param encoding runs on a background thread
     */
    record Capture(boolean isCopy, Callable<Image> encoding) {}

    /** A state that has been read and verified, and is not in use yet. */
    interface Replacement {
        /** Returns its size as the quota counts it. */
        long sizeBytes();

        /** Makes it the current state. It is called at most once. */
        void install() throws Exception;
    }

    /** Captures the state for a snapshot that includes the log up to {@code logIndex}. */
    Capture snapshot(long logIndex) throws IOException;

    /** Captures the state for a backup. */
    Capture backup() throws IOException;

    /**
     * Reads a backup, on any thread and without using the current state.
     *
     * @param backup opens the backup, until the result has been installed
     * @throws IllegalArgumentException if it is not a backup of this kind of state
     */
    Replacement readBackup(Callable<InputStream> backup) throws Exception;

    /** Returns the size of the state as the quota counts it. */
    long measure() throws IOException;

    /** Returns why the state must be neither read nor stored for now, if that is so. */
    default Optional<Problem> obstacle() {
        return Optional.empty();
    }

    /** Discards all changes since the start, or for a state on disk since its last commit. */
    default void reset() throws IOException {
        throw new UnsupportedOperationException(getClass().getName() + " cannot be reset");
    }

    /** A state on the heap. Entries are applied to it on the node's thread, and snapshots preserve it. */
    non-sealed interface InMemory extends State {
        /** Reads a snapshot, on any thread and without using the current state. */
        Replacement readSnapshot(InputStream in) throws IOException;
    }

    /** A state that stores itself. All its methods may block, and its captures must be copies. */
    non-sealed interface OnDisk extends State, Closeable {
        /**
         * A point at which the state is durable.
         *
         * @param attachment what the engine stores with the state
         */
        @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
        record Commit(long logIndex, byte[] attachment) {}

        /** Returns a folder for files of the engine, which need not exist yet, if the node has a data folder. */
        Optional<Path> folder();

        /** Continues from the last commit, after the start or a {@link #reset}, and returns it. */
        Optional<Commit> recover() throws IOException;

        /** Returns the number of the Raft group whose entries the state includes, or 0 if it is unknown. */
        long groupNumber();

        /** Makes all changes durable. */
        void commit(Commit commit) throws IOException;

        /** Replaces the state with a snapshot, and returns its log index. A commit follows directly. */
        long restore(InputStream snapshot) throws IOException;
    }
}
