package dev.gyre.maelstrom.report;

import dev.gyre.core.simulation.SimulatedNetwork;
import java.util.Locale;
import java.util.Set;

/** The kind of participant behind an id on the network, in the order of a diagram's columns from left to right. */
enum ParticipantKind {
    CLIENT,
    NODE,
    SERVICE;

    private static final Set<String> SERVICES = Set.of("lin-kv", "seq-kv", "lww-kv", "lin-tso");

    /** Classifies an id. */
    static ParticipantKind of(String id) {
        if (SimulatedNetwork.isClient(id)) {
            return CLIENT;
        }
        return SERVICES.contains(id) ? SERVICE : NODE;
    }

    String plural() {
        return name().toLowerCase(Locale.ROOT) + "s";
    }
}
