package dev.gyre.net;

import dev.gyre.core.Authorizer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The optional settings of a node on the network: client authentication, limits and further addresses. They complement
 * {@link NetSettings}, which says who the node is and where it runs. Instances are immutable.
 *
 * <pre>{@code
 * var options = NetOptions.DEFAULT.withAuthTokens(Path.of("tokens")).withProbes("0.0.0.0:9090");
 * var node = NetNode.start(settings, options, Msg.class, Store::new);
 * }</pre>
 */
public final class NetOptions {
    /** No client authentication, no probe port, and the default limits. */
    public static final NetOptions DEFAULT = new NetOptions(new Values());

    /** Never changed after construction; the final field publishes it safely. */
    private final Values values;

    private static final class Values {
        Optional<Address> advertise = Optional.empty();
        Optional<Address> probes = Optional.empty();
        Optional<Path> authTokens = Optional.empty();
        Optional<Path> authClients = Optional.empty();
        Optional<Path> tlsClientCa = Optional.empty();
        OptionalInt maxConnections = OptionalInt.empty();
        Duration idleTimeout = Duration.ZERO;
        Authorizer authorizer = Authorizer.BY_ROLE;
    }

    private NetOptions(Values values) {
        this.values = values;
    }

    private NetOptions with(Consumer<Values> change) {
        var copy = new Values();
        copy.advertise = values.advertise;
        copy.probes = values.probes;
        copy.authTokens = values.authTokens;
        copy.authClients = values.authClients;
        copy.tlsClientCa = values.tlsClientCa;
        copy.maxConnections = values.maxConnections;
        copy.idleTimeout = values.idleTimeout;
        copy.authorizer = values.authorizer;
        change.accept(copy);
        return new NetOptions(copy);
    }

    /** Returns the address at which other nodes are told to reach this one, if it is set. */
    public Optional<Address> advertise() {
        return values.advertise;
    }

    /**
     * Sets the address at which other nodes reach this one. It is needed when the node listens on all interfaces or
     * behind address translation.
     *
     * @param address {@code host:port}
     * @throws IllegalArgumentException if the host is a wildcard or the port is 0, since nobody can connect to those
     */
    public NetOptions withAdvertise(String address) {
        var parsed = Address.parse(address);
        if (parsed.port() == 0 || parsed.host().matches("[0.:]+")) {
            throw new IllegalArgumentException("other nodes cannot connect to " + parsed
                    + ": give the host name and port by which they reach this node");
        }
        return with(next -> next.advertise = Optional.of(parsed));
    }

    /** Returns the address of the port that serves only health probes and metrics, if there is one. */
    public Optional<Address> probes() {
        return values.probes;
    }

    /**
     * Opens a port that serves health probes and metrics, and nothing else.
     *
     * @param address {@code host:port}; with port 0 the system chooses one
     */
    public NetOptions withProbes(String address) {
        var parsed = Address.parse(address);
        return with(next -> next.probes = Optional.of(parsed));
    }

    /** Returns the file of bearer tokens, if clients may authenticate with tokens. */
    public Optional<Path> authTokens() {
        return values.authTokens;
    }

    /** Authenticates clients by the bearer tokens in {@code file}, which gives each token a name and a role. */
    public NetOptions withAuthTokens(Path file) {
        return with(next -> next.authTokens = Optional.of(file));
    }

    /** Returns the file with the roles of client certificates, if clients may authenticate with certificates. */
    public Optional<Path> authClients() {
        return values.authClients;
    }

    /** Authenticates clients by their certificates; {@code file} gives a role to each name. Requires TLS. */
    public NetOptions withAuthClients(Path file) {
        return with(next -> next.authClients = Optional.of(file));
    }

    /** Returns the authorities of client certificates. If empty, they are {@link Tls#authorities()}. */
    public Optional<Path> tlsClientCa() {
        return values.tlsClientCa;
    }

    /** Verifies client certificates against the authorities in the PEM {@code file} instead of the nodes' own. */
    public NetOptions withTlsClientCa(Path file) {
        return with(next -> next.tlsClientCa = Optional.of(file));
    }

    /** Returns the limit on open client connections. If empty, the node derives it from its file descriptor limit. */
    public OptionalInt maxConnections() {
        return values.maxConnections;
    }

    /**
     * Limits the number of open client connections.
     *
     * @param count at least 1
     */
    public NetOptions withMaxConnections(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("the connection limit must be at least 1, but was " + count);
        }
        return with(next -> next.maxConnections = OptionalInt.of(count));
    }

    /** Returns how long a client connection may be idle before it is closed; zero means for ever. */
    public Duration idleTimeout() {
        return values.idleTimeout;
    }

    /**
     * Closes client connections that have been idle for {@code timeout}. A connection with an unanswered request is
     * not idle. By default there is no timeout, because a client need not be able to reconnect; but while the node is at
     * its connection limit, it closes connections that have been idle for a minute.
     *
     * @param timeout zero keeps idle connections open
     */
    public NetOptions withIdleTimeout(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("the idle timeout must not be negative, but was " + timeout);
        }
        return with(next -> next.idleTimeout = timeout);
    }

    /** Returns the authorizer of client requests. */
    public Authorizer authorizer() {
        return values.authorizer;
    }

    /** Sets the authorizer of client requests. The default is {@link Authorizer#BY_ROLE}. */
    public NetOptions withAuthorizer(Authorizer authorizer) {
        Objects.requireNonNull(authorizer, "authorizer");
        return with(next -> next.authorizer = authorizer);
    }
}
