package dev.gyre.stream.files;

import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkFinding;
import java.io.IOException;
import java.util.Optional;

/**
 * The keeper of the files of one writer of a file sink, from their first byte until they are visible. The writer decides
 * what a file contains and when it ends. The methods have the contracts of those of {@link Sink.Writer}.
 */
public interface PartStore {
    /** A file that is not finished. */
    interface Part {
        void append(byte[] bytes, int offset, int length) throws IOException;

        /** Ends the file. It appears when the next snapshot is committed. */
        void finish() throws IOException;
    }

    /** Begins a file in a sub-folder, which is empty for the sink's own folder. */
    Part create(String subfolder) throws IOException;

    /** Notes that the next snapshot may be this writer's last. */
    default void completeOutput() {}

    /** Returns a committable from which all bytes so far can be published, including those of unfinished files. */
    Optional<Object> prepare(long snapshot) throws IOException;

    void committed(long snapshot);

    void commit(Object preparedElsewhere);

    /** Returns how urgently the finished files need a snapshot. */
    PendingOutput pendingOutput();

    default boolean isReady() {
        return true;
    }

    default boolean hasArrived() {
        return true;
    }

    default boolean hasShown() {
        return true;
    }

    default Optional<SinkFinding> statusFinding() {
        return Optional.empty();
    }

    void close();
}
