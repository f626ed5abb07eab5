package dev.gyre.net.gateway;

import java.util.Optional;

/**
 * The id under which a service sees a client. {@code c1#17@n0} is the client that calls itself {@code c1} on connection
 * 17 of node {@code n0}. Ids are therefore unique within a cluster whatever names clients choose, and a reply can be
 * routed to its connection.
 *
 * @param name the {@code src} of the client's requests, which is also the {@code dest} of messages to it
 */
public record ClientId(String name, long connection, String node) {
    /** The name of a client that gives none. Every client name begins with it. */
    static final String DEFAULT_NAME = "c";

    private static final int MAX_LENGTH = 100;

    /** Returns whether a client may use this name. */
    static boolean isValidName(String name) {
        if (!name.startsWith(DEFAULT_NAME) || name.length() > MAX_LENGTH) {
            return false;
        }
        for (int i = 1; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '#' || c == '@' || Character.isISOControl(c)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Parses a {@linkplain #qualified qualified} id. The result is empty for any other text, such as the id of a node.
     */
    public static Optional<ClientId> parse(String id) {
        int hash = id.indexOf('#');
        int at = id.indexOf('@', hash);
        if (hash < 1 || at < 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new ClientId(id.substring(0, hash), Long.parseLong(id, hash + 1, at, 10), id.substring(at + 1)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Returns the id as the service sees it. */
    String qualified() {
        return name + "#" + connection + "@" + node;
    }
}
