package dev.gyre.maelstrom.cli;

import dev.gyre.net.Address;
import java.util.Collections;
import java.util.SequencedMap;

/** Where the nodes of a run are that is no simulation. */
sealed interface NodeConnectionMode {
    /** They are processes that speak on their standard streams. */
    record OnStreams() implements NodeConnectionMode {}

    /** They are processes that speak over sockets. */
    record OnSockets() implements NodeConnectionMode {}

    /**
     * Somebody else runs them.
     *
     * @param places where they listen, by their names
     */
    record Elsewhere(SequencedMap<String, Address> places) implements NodeConnectionMode {
        /** Keeps the map as it is given. */
        public Elsewhere {
            places = Collections.unmodifiableSequencedMap(places);
        }
    }
}
