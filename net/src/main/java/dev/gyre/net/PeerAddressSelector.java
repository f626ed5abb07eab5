package dev.gyre.net;

import java.util.Optional;

/**
 * Where a peer may be: where the settings say, and where it last called from. They differ when a node has come back elsewhere. For one thread.
 */
final class PeerAddressSelector {
    private final Optional<Address> configured;
    private Optional<Address> seen = Optional.empty();
    private boolean isSeenNext;

    PeerAddressSelector(Optional<Address> configured) {
        this.configured = configured;
    }

    /** The peer has called from there, and listens there. */
    void seen(Address address) {
        seen = Optional.of(address);
        isSeenNext = true;
    }

    /** The address to try next; after a failure the other one, if there are two. */
    Optional<Address> next() {
        boolean takesSeen = seen.isPresent() && (isSeenNext || configured.isEmpty());
        return takesSeen ? seen : configured;
    }

    void failed() {
        isSeenNext = !isSeenNext;
    }
}
