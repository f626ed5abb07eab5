package dev.gyre.replica.node;

import dev.gyre.core.Principal;
import dev.gyre.core.log.LogText;
import dev.gyre.replica.wire.Owner;
import java.util.LinkedHashMap;

/** The names of the {@link Owner}s whose requests this node has received. The state holds only their digests. */
final class OwnerNames {
    /** Bounds the memory if certificates have ever new subjects. */
    private static final int MAX_NAMES = 4096;

    private final LinkedHashMap<Long, String> names = new LinkedHashMap<>();

    /** Returns the owner that stands for a principal, and remembers its name. */
    long register(Principal principal) {
        long owner = Owner.of(principal);
        if (owner != Owner.NONE && owner != Owner.NODE) {
            names.putLast(owner, LogText.truncate(principal.name()));
            if (names.size() > MAX_NAMES) {
                names.pollFirstEntry();
            }
        }
        return owner;
    }

    /** Returns the name of an owner, or its digest if it has not called this node. That of {@link Owner#NONE} is empty. */
    String nameOf(long owner) {
        if (owner == Owner.NONE) {
            return "";
        }
        return owner == Owner.NODE ? "(a node)" : names.getOrDefault(owner, "#" + Long.toHexString(owner));
    }
}
