package dev.gyre.core.link;

import dev.gyre.core.Internal;
import java.util.Optional;

/**
 * A lookup of peers' addresses. It is consulted for every connection attempt, because a peer may restart at another
 * address.
 *
 * @hidden
 */
@FunctionalInterface
@Internal
public interface AddressBook {
    /** Returns the address of a peer in a format that the host understands, or an empty result if it is unknown. */
    Optional<String> find(String peer);

    /** Returns an address book that consults {@code registry} and falls back to {@code configured}. */
    static AddressBook first(AddressBook registry, AddressBook configured) {
        return peer -> registry.find(peer).or(() -> configured.find(peer));
    }
}
