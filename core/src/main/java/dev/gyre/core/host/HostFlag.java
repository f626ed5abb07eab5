package dev.gyre.core.host;

import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The settings that the library takes from a node's command line, in the order of the help text. */
enum HostFlag {
    NODE(Scope.NETWORK, Value.NAME, "the node's permanent id (required)"),
    LISTEN(Scope.NETWORK, Value.ADDRESS, "the address for peers and clients (required)"),
    ADVERTISE(Scope.SHARED, Value.ADDRESS, "the address at which other nodes reach this one"),
    PEERS(Scope.NETWORK, Value.PEERS, "the nodes to contact first"),
    CLUSTER(Scope.NETWORK, Value.NAME, "the cluster's name; nodes of different clusters refuse each other"),
    DATA_DIR(Scope.EVERY_HOST, Value.FOLDER, "the folder for the node's files; without it they are lost at exit"),
    HTTP(Scope.NETWORK, Value.ADDRESS, "the address for requests, status, health and metrics over HTTP"),
    PROBES(Scope.SHARED, Value.ADDRESS, "an address that serves only health probes and metrics"),
    TLS_CERT(Scope.NETWORK, Value.FILE, "the node's certificate, which names its id (PEM)"),
    TLS_KEY(Scope.NETWORK, Value.FILE, "its private key (PEM)"),
    TLS_CA(Scope.NETWORK, Value.FILE, "the authorities whose certificates are accepted (PEM)"),
    TLS_CLIENT_CA(Scope.NETWORK, Value.FILE, "the authorities for --auth-clients; default: --tls-ca"),
    AUTH_TOKENS(Scope.NETWORK, Value.FILE, "the clients' bearer tokens, with their names and roles"),
    AUTH_CLIENTS(Scope.NETWORK, Value.FILE, "the roles of client certificates, by name"),
    INSECURE(Scope.NETWORK, Value.NONE, "allow listening beyond this machine without TLS"),
    MAX_CONNECTIONS(Scope.SHARED, Value.COUNT, "the limit on open client connections"),
    IDLE_TIMEOUT(Scope.SHARED, Value.SECONDS, "close client connections that are idle this long"),
    STALL_TIMEOUT(
            Scope.SHARED, Value.DURATION, "how long the thread or the disk may hang before the node is not ready"),
    STOP_TIMEOUT(Scope.NETWORK, Value.SECONDS, "how long a graceful shutdown may take"),
    CLUSTER_STATE(Scope.SHARED, Value.STATE, "whether a node without data may found a Raft group"),
    RAFT_ELECTION_TIMEOUT(Scope.SHARED, Value.DURATION, "the shortest silence after which a leader is replaced"),
    RAFT_HEARTBEAT(Scope.SHARED, Value.DURATION, "the time between a leader's heartbeats"),
    RAFT_REQUEST_TIMEOUT(Scope.SHARED, Value.DURATION, "how long a write or a read may take"),
    RAFT_CATCH_UP_TIMEOUT(Scope.SHARED, Value.DURATION, "how long a new member may take to catch up"),
    CONFIG(Scope.NETWORK, Value.FILE, "a file of name=value lines with these settings"),
    SERVICE_FLAGS(Scope.EVERY_HOST, Value.NAMES, "flags that belong to the service although they resemble these"),
    JOIN(Scope.SERVICE, Value.NONE, ""),
    STATE_QUOTA(Scope.SERVICE, Value.SIZE, "");

    /** Who reads a flag. */
    enum Scope {
        /** The host, on standard streams and on the network. */
        EVERY_HOST,
        /** The network host. */
        NETWORK,
        /**
         * The network host, and the service too. A service may use so common a name for a flag of its own, so it stays
         * in the service's arguments, and the host takes it only if the value has the right form.
         */
        SHARED,
        /** The library's replicated services. The host only normalizes these flags and catches misspellings. */
        SERVICE
    }

    /** The form of a flag's value. */
    enum Value {
        NONE("", "true|false"),
        NAME("NAME", ".+"),
        NAMES("NAME,...", ".+"),
        ADDRESS("HOST:PORT", "[^\\s=,/]+:\\d+"),
        PEERS("ID=HOST:PORT,...", "[^=]+=.+:\\d+.*"),
        FILE("FILE", ".+"),
        FOLDER("FOLDER", ".+"),
        COUNT("N", "[1-9]\\d*"),
        SECONDS("SECONDS", "\\d+"),
        DURATION("DURATION", "[1-9]\\d*(ms|s|m)"),
        STATE("new|existing", "new|existing"),
        SIZE("SIZE", "\\d.*");

        private final String label;
        private final String pattern;

        Value(String label, String pattern) {
            this.label = label;
            this.pattern = pattern;
        }

        String label() {
            return label;
        }

        /** Returns whether {@code text} looks like such a value. The host that uses it does the exact validation. */
        boolean fits(String text) {
            return text.matches(pattern) && (this != FILE || new File(text).exists());
        }
    }

    private final Scope scope;
    private final Value value;
    private final String purpose;
    private final String key = name().toLowerCase(Locale.ROOT).replace('_', '-');

    HostFlag(Scope scope, Value value, String purpose) {
        this.scope = scope;
        this.value = value;
        this.purpose = purpose;
    }

    Scope scope() {
        return scope;
    }

    Value value() {
        return value;
    }

    /** Returns whether Raft reads this setting, which it finds among the service's arguments. */
    boolean isForRaft() {
        return this == CLUSTER_STATE || key.startsWith("raft-");
    }

    /** Returns whether a node that ignored this setting would be less protected than its operator believes. */
    boolean isForSecurity() {
        return key.startsWith("tls-") || key.startsWith("auth-");
    }

    /** Returns whether ignoring this setting could expose the node, or let it found a second group. */
    boolean isCritical() {
        return isForSecurity() || this == CLUSTER_STATE;
    }

    /** Returns the name in a configuration file, such as {@code data-dir}. */
    String key() {
        return key;
    }

    /** Returns the name on the command line, such as {@code --data-dir}. */
    String flag() {
        return "--" + key;
    }

    /** Returns the name in the environment, such as {@code GYRE_DATA_DIR}. */
    String variable() {
        return "GYRE_" + name();
    }

    /** Returns the settings of the hosts, which can also be variables and properties. */
    static List<HostFlag> settings() {
        return Arrays.stream(values())
                .filter(flag -> flag.scope != Scope.SERVICE)
                .toList();
    }

    /** Returns the flag that is written as {@code name}, such as {@code --data-dir}. */
    static Optional<HostFlag> of(String name) {
        return Arrays.stream(values()).filter(flag -> flag.flag().equals(name)).findFirst();
    }

    /** Returns the help text for the settings of the hosts. */
    static String help() {
        var help = new StringBuilder("""
                With --listen the node runs on the network; without it, on standard input and output.
                Each of these flags can also be a variable (GYRE_DATA_DIR) or a line of the --config file (data-dir=...):
                """);
        for (var flag : settings()) {
            help.append("  %-33s %s\n".formatted(flag.flag() + " " + flag.value.label, flag.purpose));
        }
        return help.toString();
    }
}
