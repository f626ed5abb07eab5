package dev.gyre.core;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The files of a node, in a single folder without subfolders.
 *
 * <pre>{@code
 * Storage storage = node.storage();
 * StorageFile file = storage.open("total");
 * file.append(ByteBuffer.allocate(Long.BYTES).putLong(0, 42));
 * // The file is new, so its name must become durable too.
 * Promise<Storage.Synced> durable = file.sync().andThen(contents -> storage.sync());
 * durable.whenOk(names -> network.reply(message, new Msg.Total(42)));
 * }</pre>
 *
 * <p>Changes are visible immediately, but are guaranteed to survive a power loss only after a sync. As in POSIX,
 * contents and names are synced separately: {@link StorageFile#sync} makes the contents of one file durable, and
 * {@link #sync} makes the creation, renaming and deletion of files durable.
 *
 * <p>The methods that access the disk may throw {@link StorageException}. If the service does not catch it, the host
 * stops the node, because the state of the disk is then unknown. A storage may be used only on the node's thread.
 *
 * @see NodeContext#storage
 */
public interface Storage {
    /**
     * The pattern for file names: 1 to 200 ASCII letters, digits, dots, underscores and hyphens, not starting with a
     * dot.
     */
    String NAME_PATTERN = "[A-Za-z0-9_-][A-Za-z0-9._-]{0,199}";

    /** Returns the names of all files in ascending order. */
    List<String> list();

    /**
     * Opens a file for reading and writing, and creates it if it does not exist.
     *
     * @throws IllegalArgumentException if {@code name} does not match {@link #NAME_PATTERN}
     */
    StorageFile open(String name);

    /**
     * Renames a file, atomically replacing any file named {@code to}. After a crash, {@code to} is either the old file
     * or the new one. Sync the contents of the file before renaming it.
     *
     * @throws IllegalArgumentException if the file {@code from} does not exist, or {@code to} is not a valid name
     */
    void rename(String from, String to);

    /**
     * Deletes a file.
     *
     * @throws IllegalArgumentException if the file does not exist
     */
    void delete(String name);

    /**
     * Makes all earlier creations, renames and deletions of files durable. It does not sync the contents of files.
     *
     * @return a promise that completes with {@link Outcome.Ok} once the changes are durable, or with
     *     {@link Outcome.Unknown} if the disk failed, in which case any change since the last successful sync may be
     *     lost
     */
    Promise<Synced> sync();

    /**
     * Returns a description of a file for logs and error messages: its path if it is on a real disk, and otherwise its
     * name. The file need not exist.
     */
    default String describe(String name) {
        return name;
    }

    /** Returns the folder that contains the files, or an empty result if they are in memory or simulated. */
    default Optional<Path> folder() {
        return Optional.empty();
    }

    /**
     * Returns the number of bytes that can still be written to the disk, or {@link Long#MAX_VALUE} if no limit is known. This
     * may take a system call. Unlike the other methods, it may also be called by {@linkplain StorageFile#background
     * background work}.
     *
     * @since 0.6.0
     */
    default long freeBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Returns the size of the disk in bytes, or {@link Long#MAX_VALUE} if it is not known.
     *
     * @since 0.6.0
     */
    default long totalBytes() {
        return Long.MAX_VALUE;
    }

    /** The result of a successful sync. It carries no data. */
    record Synced() {}

    /**
     * Returns {@code name} after checking that it is a valid file name.
     *
     * @throws IllegalArgumentException if it does not match {@link #NAME_PATTERN}
     */
    static String checkName(String name) {
        if (!name.matches(NAME_PATTERN)) {
            throw new IllegalArgumentException(
                    "\"" + name
                            + "\" is not a valid file name: use 1 to 200 letters, digits, '.', '_' and '-', and no leading dot");
        }
        return name;
    }
}
