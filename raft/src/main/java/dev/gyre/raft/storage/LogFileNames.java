package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import java.util.regex.Pattern;

/**
 * Internal: recognizes the files of a log by their exact names. A service may keep files of its own in the same folder,
 * with similar names, and a log must never read or delete those.
 *
 * @hidden
 */
@Internal
public final class LogFileNames {
    private static final Pattern SEGMENT = Pattern.compile("log-[0-9]{19}");
    private static final Pattern SPARE = Pattern.compile("spare-log-[0-9]{19}");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot-[0-9]+-[0-9]+-[0-9a-f]{8}");
    private static final Pattern TEMPORARY = Pattern.compile("incoming-[0-9]{1,9}");

    private LogFileNames() {}

    /** Returns whether a log uses a file of this name, given without the prefix of the group. */
    public static boolean isOfLog(String name) {
        return SEGMENT.matcher(name).matches()
                || isSpare(name)
                || isSnapshot(name)
                || isTemporary(name)
                || name.equals(DurabilityPledgeFile.NAME);
    }

    static boolean isSpare(String name) {
        return SPARE.matcher(name).matches();
    }

    static boolean isSnapshot(String name) {
        return SNAPSHOT.matcher(name).matches();
    }

    static boolean isTemporary(String name) {
        return TEMPORARY.matcher(name).matches();
    }
}
