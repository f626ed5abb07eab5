package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.ArrayList;
import java.util.List;

/**
 * Internal. The manifest entry for the object that one worker stored for a snapshot. The object is durable before it is
 * reported. {@link dev.gyre.stream.snapshot.SnapshotPart} reads its content.
 *
 * @param worker the worker that wrote it
 * @param object the name of the object in the snapshot store, which is unique to this attempt
 * @param bytes the size of the object
 * @param checksum unused, and reported as 0; the object contains its own checksums
 * @param older the objects of earlier snapshots that hold its unchanged sections, and so must be kept as long as this
 *     part; at most {@link #OLDER_MAX}
 * @hidden
 */
@Internal
public record SnapshotPart(int worker, String object, long bytes, long checksum, List<String> older) {
    /**
     * The most older objects to which a part may refer: enough that slowly changing state is rarely rewritten, and few
     * enough to keep log entries small.
     */
    public static final int OLDER_MAX = 8;

    /**
     * Creates a part with an unmodifiable copy of {@code older}.
     *
     * @throws IllegalArgumentException if there are more than {@link #OLDER_MAX} older objects
     */
    public SnapshotPart {
        older = List.copyOf(older);
        if (older.size() > OLDER_MAX) {
            throw new IllegalArgumentException(object + " refers to " + older.size()
                    + " older objects, but the limit is " + OLDER_MAX + "; rewrite the sections of the others");
        }
    }

    /** Returns the names of all objects that this part needs: its own, followed by the older ones. */
    public List<String> objects() {
        var objects = new ArrayList<String>();
        objects.add(object);
        objects.addAll(older);
        return objects;
    }
}
