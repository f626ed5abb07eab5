package dev.gyre.core.simulation;

import java.util.Optional;

/**
 * The ids under which a node sees the callers of other roles. On a network, such a caller is a client, and its id is that of a
 * connection: it changes when either side restarts, and is good only for replies. The network, the faults and the reports use the ids of
 * the nodes.
 */
final class RemoteCallers {
    /** The prefix of a client, and a character that the name of a role cannot have. */
    private static final String PREFIX = "c/";

    private RemoteCallers() {}

    /** Returns the id of the connection between an incarnation of a caller and one of the node that it calls. */
    static String connection(String caller, long callerIncarnation, long ownIncarnation) {
        return PREFIX + caller + "/" + callerIncarnation + "/" + ownIncarnation;
    }

    /** Returns the node behind an id, if that is a connection. */
    static Optional<String> callerOf(String id) {
        return id.startsWith(PREFIX)
                ? Optional.of(id.substring(PREFIX.length(), id.indexOf('/', PREFIX.length())))
                : Optional.empty();
    }

    /** Returns whether a connection leads to this incarnation of the called node, and not to one that has ended. */
    static boolean isOpen(String connection, long ownIncarnation) {
        return connection.endsWith("/" + ownIncarnation);
    }
}
