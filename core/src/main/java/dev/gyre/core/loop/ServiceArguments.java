package dev.gyre.core.loop;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The unmodifiable arguments of a node, with a record of the flags that the library's services have looked for. The host
 * reports the flags of Raft, replicas and jobs that none of them has.
 */
public final class ServiceArguments extends AbstractList<String> implements RandomAccess {
    private final List<String> words;
    private final Set<String> readFlags = new ConcurrentSkipListSet<>();

    ServiceArguments(List<String> words) {
        this.words = List.copyOf(words);
    }

    /** Records that a flag takes effect, if {@code arguments} are those of a node. */
    public static void markRead(List<String> arguments, String flag) {
        if (arguments instanceof ServiceArguments own) {
            own.readFlags.add(flag);
        }
    }

    /** Returns whether a flag has been {@linkplain #markRead marked}. */
    public static boolean isRead(List<String> arguments, String flag) {
        return arguments instanceof ServiceArguments own && own.readFlags.contains(flag);
    }

    @Override
    public String get(int index) {
        return words.get(index);
    }

    @Override
    public int size() {
        return words.size();
    }
}
