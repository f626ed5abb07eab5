package dev.gyre.net;

import java.util.Optional;

/**
 * How the service sees a client: {@code c1#17@n0} is who calls itself {@code c1} on connection 17 of {@code n0}. So no two clients of a cluster
 * are the same, whatever they call themselves, and an answer finds its connection.
 *
 * @param given what the client calls itself, and is called in answers
 */
record QualifiedClientId(String given, long connection, String node) {
    /** What clients that say no name of their own are called. All of them begin so, and nodes do not. */
    static final String DEFAULT = "c";

    private static final int MAX_LENGTH = 100;

    /** Whether a client may call itself so. */
    static boolean isValid(String given) {
        if (!given.startsWith(DEFAULT) || given.length() > MAX_LENGTH) {
            return false;
        }
        for (int i = 1; i < given.length(); i++) {
            char c = given.charAt(i);
            if (c == '#' || c == '@' || Character.isISOControl(c)) {
                return false;
            }
        }
        return true;
    }

    /** The client with an id, if it is one of a client. */
    static Optional<QualifiedClientId> parse(String id) {
        int hash = id.indexOf('#');
        int at = id.indexOf('@', hash);
        if (hash < 1 || at < 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(new QualifiedClientId(
                    id.substring(0, hash), Long.parseLong(id, hash + 1, at, 10), id.substring(at + 1)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The id that the service sees. */
    String id() {
        return given + "#" + connection + "@" + node;
    }
}
