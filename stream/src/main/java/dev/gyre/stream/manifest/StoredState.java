package dev.gyre.stream.manifest;

import java.util.Optional;
import java.util.Set;

/**
 * What a snapshot reveals about itself before any state is decoded.
 *
 * @param manifest empty if the snapshot is older than format 9
 * @param names the operators, sources and sinks for which it has state of any kind
 * @param keyedNames those of them for which it has key groups
 */
public record StoredState(Optional<Manifest> manifest, Set<String> names, Set<String> keyedNames) {
    /** Copies the sets. */
    public StoredState {
        names = Set.copyOf(names);
        keyedNames = Set.copyOf(keyedNames);
    }
}
