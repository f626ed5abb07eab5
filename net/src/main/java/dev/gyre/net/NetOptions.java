package dev.gyre.net;

import dev.gyre.core.Authorizer;
import dev.gyre.core.config.Setting;
import dev.gyre.core.health.Health;
import dev.gyre.core.security.ClientCredentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The optional settings of a node: authentication, limits, further addresses and the timing of Raft. They complement
 * {@link NetSettings}. Start with {@link #DEFAULT}; instances are immutable, and each {@code with} method returns a
 * modified copy.
 *
 * <pre>{@code
 * var options = NetOptions.DEFAULT.withAuthTokens(tokenFile).withProbes("localhost:0");
 * try (var node = NetNode.start(NetSettings.of("n0"), options, Msg.class, Counter::new)) {
 *     // …
 * }
 * }</pre>
 *
 * <p>Files are not read here but in {@link NetNode#start(NetSettings, NetOptions, Class, dev.gyre.core.ServiceFactory)
 * NetNode.start}, which throws if one is unusable. The node reads them again whenever they change.
 */
public final class NetOptions {
    /**
     * The default options: no client authentication, no probe port, no idle timeout, and a connection limit that
     * follows from the process's limit on open files.
     */
    public static final NetOptions DEFAULT = new NetOptions(new Values());

    /** Never changed after construction; the final field publishes it safely. */
    private final Values values;

    /** The way to a node of another cluster. */
    record Remote(Address address, NetClientOptions client) {}

    private static final class Values {
        Optional<Address> advertise = Optional.empty();
        Optional<Address> probes = Optional.empty();
        Optional<Path> authTokens = Optional.empty();
        Optional<Path> authClients = Optional.empty();
        Optional<Path> tlsClientCa = Optional.empty();
        OptionalInt maxConnections = OptionalInt.empty();
        Duration idleTimeout = Duration.ZERO;
        Duration stallTimeout = Health.DEFAULT_STALL_TIMEOUT;
        Authorizer authorizer = Authorizer.BY_ROLE;
        final Map<Setting, Object> raft = new EnumMap<>(Setting.class);
        final Map<String, Remote> remotes = new TreeMap<>();
        Set<String> undeclared = Set.of();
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
        copy.stallTimeout = values.stallTimeout;
        copy.authorizer = values.authorizer;
        copy.raft.putAll(values.raft);
        copy.remotes.putAll(values.remotes);
        copy.undeclared = values.undeclared;
        change.accept(copy);
        return new NetOptions(copy);
    }

    /** Returns the address that was set with {@link #withAdvertise}, if any. */
    public Optional<Address> advertise() {
        return values.advertise;
    }

    /**
     * Returns a copy with the address at which other nodes should connect to this one. Set it if the node listens at a
     * wildcard such as {@code 0.0.0.0}, or is behind address translation or a port mapping.
     *
     * @param address {@code host:port}
     * @throws IllegalArgumentException if the address is malformed, its host is a wildcard, or its port is 0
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
     * Returns a copy that opens an HTTP port for {@code /health/live}, {@code /health/ready} and {@code /metrics} only.
     * This port requires neither credentials nor TLS, even if the node's other ports do.
     *
     * @param address {@code host:port}; with port 0, {@link NetNode#probesAddress} returns the port that was chosen
     * @throws IllegalArgumentException if the address is malformed
     */
    public NetOptions withProbes(String address) {
        var parsed = Address.parse(address);
        return with(next -> next.probes = Optional.of(parsed));
    }

    /** Returns the file of bearer tokens, if clients may authenticate with tokens. */
    public Optional<Path> authTokens() {
        return values.authTokens;
    }

    /**
     * Returns a copy that requires clients to authenticate, and accepts the bearer tokens in a file. Without TLS,
     * tokens are sent in clear text.
     *
     * <p>Once clients have to authenticate, they may send only those requests of the service that declare a role, for
     * example with {@link dev.gyre.core.Requires}.
     *
     * @param file lines of the form {@code NAME ROLE TOKEN}; see {@link dev.gyre.core.security.Authenticator}
     */
    public NetOptions withAuthTokens(Path file) {
        return with(next -> next.authTokens = Optional.of(file));
    }

    /** Returns the file with the roles of client certificates, if clients may authenticate with certificates. */
    public Optional<Path> authClients() {
        return values.authClients;
    }

    /**
     * Returns a copy that requires clients to authenticate, and accepts the client certificates whose names are listed
     * in a file. The node must use {@linkplain NetSettings#securedBy TLS}. This can be combined with
     * {@link #withAuthTokens}; a client then needs only one of the two credentials.
     *
     * @param file lines of the form {@code NAME ROLE}; see {@link dev.gyre.core.security.Authenticator}
     */
    public NetOptions withAuthClients(Path file) {
        return with(next -> next.authClients = Optional.of(file));
    }

    /**
     * Returns the file of the authorities that issue client certificates. If it is empty, {@link Tls#authorities()} is
     * used.
     */
    public Optional<Path> tlsClientCa() {
        return values.tlsClientCa;
    }

    /**
     * Returns a copy that verifies client certificates against separate certificate authorities, instead of those of
     * the nodes. It must be combined with {@link #withAuthClients}.
     *
     * @param file a PEM file with the certificates of the authorities
     */
    public NetOptions withTlsClientCa(Path file) {
        return with(next -> next.tlsClientCa = Optional.of(file));
    }

    /**
     * Returns the limit that was set with {@link #withMaxConnections}. If it is empty, the node allows as many client
     * connections as its limit on open files permits, up to 65,536.
     */
    public OptionalInt maxConnections() {
        return values.maxConnections;
    }

    /**
     * Returns a copy that limits the client connections at the main port and the HTTP port together. Requests on
     * further connections are refused with {@link dev.gyre.core.ErrorCode#TEMPORARILY_UNAVAILABLE}. Peers and health
     * probes do not count. If the process cannot open enough files, the node lowers the limit and logs a warning.
     *
     * @param count at least 1
     * @throws IllegalArgumentException if {@code count} is less than 1
     */
    public NetOptions withMaxConnections(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("the connection limit must be at least 1, but was " + count);
        }
        return with(next -> next.maxConnections = OptionalInt.of(count));
    }

    /** Returns how long a client connection may be idle before it is closed; zero means that there is no timeout. */
    public Duration idleTimeout() {
        return values.idleTimeout;
    }

    /**
     * Returns a copy that closes client connections which have been idle for {@code timeout}. A connection with an
     * unanswered request does not count as idle for ten minutes.
     *
     * <p>By default there is no timeout for JSON-lines connections, because a simple client may be unable to reconnect.
     * Whatever this setting, an idle connection is closed after a minute if it uses HTTP or the node is at its
     * connection limit.
     *
     * @param timeout zero for no timeout
     * @throws IllegalArgumentException if the timeout is negative
     */
    public NetOptions withIdleTimeout(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("the idle timeout must not be negative, but was " + timeout);
        }
        return with(next -> next.idleTimeout = timeout);
    }

    /**
     * Returns how long the node's thread or disk may hang before the node is not ready.
     *
     * @since 0.3.0
     */
    public Duration stallTimeout() {
        return values.stallTimeout;
    }

    /**
     * Returns a copy with the time for which the node's thread or disk may hang before the node is not ready. The limits
     * for the other watched parts, and for the liveness probe, are multiples of it. The default is 5 seconds. The flag
     * is {@code --stall-timeout}.
     *
     * @throws IllegalArgumentException unless the timeout is from a second to a day
     * @since 0.3.0
     */
    public NetOptions withStallTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofSeconds(1)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "the stall timeout must be from a second to a day, but was " + timeout.toMillis() + " ms");
        }
        return with(next -> next.stallTimeout = timeout);
    }

    /**
     * Returns a copy that states whether the node may found a Raft group if it has no data. By default it founds
     * no group whose log is on disk, so pass {@link ClusterState#NEW} for the first start of a cluster. The flag
     * {@code --cluster-state} overrides this.
     *
     * @since 0.4.0
     */
    public NetOptions withClusterState(ClusterState state) {
        Objects.requireNonNull(state, "state");
        return with(next -> next.raft.put(Setting.CLUSTER_STATE, state));
    }

    /**
     * Returns a copy with the election timeout of all Raft groups of the node. A follower campaigns when its leader has
     * been silent for one to two times this long. Unless they are set too, heartbeats are sent four times as often, and
     * requests may take at least eight times as long. Use the same value at all nodes.
     *
     * @param duration at least a millisecond; {@code --raft-election-timeout} overrides it
     * @throws IllegalArgumentException if the duration is shorter
     * @since 0.4.0
     */
    public NetOptions withRaftElectionTimeout(Duration duration) {
        return withRaft(Setting.RAFT_ELECTION_TIMEOUT, duration);
    }

    /**
     * Returns a copy with the time between the heartbeats of all Raft groups of the node. It must be at most a third of
     * the election timeout, or the node does not start.
     *
     * @param duration at least a millisecond; {@code --raft-heartbeat} overrides it
     * @throws IllegalArgumentException if the duration is shorter
     * @since 0.4.0
     */
    public NetOptions withRaftHeartbeat(Duration duration) {
        return withRaft(Setting.RAFT_HEARTBEAT, duration);
    }

    /**
     * Returns a copy with the time that a write or a read may take in all Raft groups of the node.
     *
     * @param duration at least a millisecond; {@code --raft-request-timeout} overrides it
     * @throws IllegalArgumentException if the duration is shorter
     * @since 0.4.0
     */
    public NetOptions withRaftRequestTimeout(Duration duration) {
        return withRaft(Setting.RAFT_REQUEST_TIMEOUT, duration);
    }

    /**
     * Returns a copy with the time that a new member may take to catch up in all Raft groups of the node.
     *
     * @param duration at least a millisecond; {@code --raft-catch-up-timeout} overrides it
     * @throws IllegalArgumentException if the duration is shorter
     * @since 0.4.0
     */
    public NetOptions withRaftCatchUpTimeout(Duration duration) {
        return withRaft(Setting.RAFT_CATCH_UP_TIMEOUT, duration);
    }

    private NetOptions withRaft(Setting setting, Duration duration) {
        if (duration.toMillis() < 1) {
            throw new IllegalArgumentException(setting.key() + " must be at least a millisecond, but was " + duration);
        }
        return with(next -> next.raft.put(setting, duration));
    }

    /** Returns the settings that the node passes on to its Raft groups. */
    Map<Setting, Object> raftSettings() {
        return new EnumMap<>(values.raft);
    }

    /**
     * Returns a copy with further nodes of other clusters, which the service calls without TLS or credentials. See
     * {@link #withRemotes(String, ClientCredentials)}.
     *
     * @since 0.5.0
     */
    public NetOptions withRemotes(String list) {
        return withRemotes(list, ClientCredentials.NONE);
    }

    /**
     * Returns a copy with further nodes of other clusters, which the service may call by their ids with
     * {@link dev.gyre.core.Network#rpc}. Call this once for each cluster that needs other credentials.
     *
     * <pre>{@code
     * var options = NetOptions.DEFAULT
     *         .withRemotes("orders0=localhost:7000,orders1=localhost:7001,orders2=localhost:7002", credentials)
     *         .withRemotes("payments0=localhost:7100");
     * }</pre>
     *
     * <p>The node connects to a remote node as a client, when it first calls it. It has the rights of {@code credentials}
     * there, and never presents its own certificate. A remote node is not among the {@code nodeIds}, and cannot send
     * anything but replies. Each request is sent at most once. It fails definitely if the remote node cannot be reached
     * within two seconds, and has an unknown outcome if no reply arrives within its timeout or a minute, whichever is
     * shorter. {@link dev.gyre.core.Network#send} to a remote node throws an {@link IllegalArgumentException}.
     *
     * @param list entries {@code id=host:port} separated by commas. The node does not start if an id is its own or a peer's
     * @throws IllegalArgumentException if the list is empty or malformed, or an id is invalid or already a remote node's
     * @since 0.5.0
     */
    public NetOptions withRemotes(String list, ClientCredentials credentials) {
        var client = NetClientOptions.DEFAULT
                .withCredentials(Objects.requireNonNull(credentials, "credentials"))
                .withFollowLeader(false);
        return with(next -> NetSettings.parseNodes("remotes", list).forEach((id, address) -> {
            NetSettings.checkId(id);
            if (next.remotes.put(id, new Remote(address, client)) != null) {
                throw new IllegalArgumentException(id + " is listed twice among the remotes: remove one entry");
            }
        }));
    }

    /** Returns these options with the nodes of the roles that this node's role does not call. A message to one of them throws. */
    NetOptions withUndeclared(Set<String> ids) {
        return with(next -> next.undeclared = Set.copyOf(ids));
    }

    Set<String> undeclared() {
        return values.undeclared;
    }

    Map<String, Remote> remotes() {
        return Map.copyOf(values.remotes);
    }

    /** Returns the authorizer of client requests. */
    public Authorizer authorizer() {
        return values.authorizer;
    }

    /**
     * Returns a copy with the given authorizer, which decides whether a client may send a request. The default,
     * {@link Authorizer#BY_ROLE}, compares the client's role with the one that the request requires. The authorizer
     * runs on the node's thread and must not block.
     */
    public NetOptions withAuthorizer(Authorizer authorizer) {
        Objects.requireNonNull(authorizer, "authorizer");
        return with(next -> next.authorizer = authorizer);
    }
}
