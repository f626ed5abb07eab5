package dev.gyre.net;

import dev.gyre.core.Internal;
import dev.gyre.core.Storage;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.config.CommandLine;
import dev.gyre.core.config.Configuration;
import dev.gyre.core.config.Help;
import dev.gyre.core.config.Setting;
import dev.gyre.core.log.LogText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The identity of a node, its addresses and the location of its files. Take them {@linkplain #fromCommandLine from the
 * command line}, or start with {@link #of}. Instances are immutable; each method returns a modified copy.
 *
 * <pre>{@code
 * var settings = NetSettings.of("n1")
 *         .listeningAt("localhost:7001")
 *         .withPeers("n0=localhost:7000,n2=localhost:7002")
 *         .dataIn(Path.of("data"));
 * }</pre>
 *
 * <p>Client authentication, connection limits and further addresses are set in {@link NetOptions}.
 */
public final class NetSettings {
    /** The default name of a cluster. */
    public static final String CLUSTER = "gyre";

    /**
     * The default {@link #stopTimeout()}, eight seconds. That is long enough for a Raft leader to hand over, and
     * shorter than the ten seconds after which container runtimes commonly kill a process.
     */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(8);

    /** Never changed after construction; the final field publishes it safely. */
    private final Fields fields;

    private static final class Fields {
        String nodeId = "";
        String cluster = CLUSTER;
        Address listen = new Address("localhost", 0);
        SequencedMap<String, Address> peers = Collections.emptySortedMap();
        Optional<Path> folder = Optional.empty();
        boolean isInMemory;
        List<String> arguments = List.of();
        Optional<Address> http = Optional.empty();
        Optional<Tls> tls = Optional.empty();
        boolean isInsecure;
        Duration stopTimeout = STOP_TIMEOUT;
        Optional<Configuration> configuration = Optional.empty();
    }

    private NetSettings(Fields fields) {
        this.fields = fields;
    }

    private NetSettings with(Consumer<Fields> change) {
        var copy = new Fields();
        copy.nodeId = fields.nodeId;
        copy.cluster = fields.cluster;
        copy.listen = fields.listen;
        copy.peers = fields.peers;
        copy.folder = fields.folder;
        copy.isInMemory = fields.isInMemory;
        copy.arguments = fields.arguments;
        copy.http = fields.http;
        copy.tls = fields.tls;
        copy.isInsecure = fields.isInsecure;
        copy.stopTimeout = fields.stopTimeout;
        copy.configuration = fields.configuration;
        change.accept(copy);
        return new NetSettings(copy);
    }

    static void checkId(String id) {
        if (!id.matches(Storage.NAME_PATTERN) || IncomingMessage.isReservedId(id)) {
            throw new IllegalArgumentException(
                    "\"" + id + "\" is not a valid node id: use 1 to 200 letters, digits, '.', '_' and '-',"
                            + " do not begin with a dot, and avoid ids such as c1, which are reserved for clients");
        }
    }

    /**
     * Returns the default settings for a node: it listens at a free port of {@code localhost}, has no peers, and uses
     * neither HTTP nor TLS. If its service stores anything, add {@link #dataIn} or {@link #inMemory}.
     *
     * @param nodeId the node's permanent id: 1 to 200 letters, digits, dots, underscores and hyphens. It must not begin
     *     with a dot, or be {@code c} alone or with a number, which is reserved for clients
     * @throws IllegalArgumentException if the id is invalid
     */
    public static NetSettings of(String nodeId) {
        checkId(nodeId);
        return new NetSettings(new Fields()).with(next -> next.nodeId = nodeId);
    }

    /**
     * Returns the settings of a process that runs one node. They come from its flags, its {@code GYRE_*} variables and the
     * file of {@code --config}, as with {@link dev.gyre.core.host.Node#run Node.run}, and include those for authentication,
     * Raft and replicas. Without {@code --listen}, the node listens at its own address in {@code --peers}.
     *
     * <p>Call this from {@code main}. For {@code --help}, it lists the flags and exits. If a setting is wrong, it prints the
     * reason to standard error and exits with code 2. So does the start of the node, for a value that Raft refuses.
     *
     * @param arguments the command line. The program's own flags must be declared with
     *     {@link dev.gyre.core.host.Flags}, or follow {@code --}
     * @since 0.4.0
     */
    public static NetSettings fromCommandLine(String... arguments) {
        try {
            var config = Configuration.of(Configuration.Kind.SERVER, List.of(arguments));
            if (config.isHelp()) {
                Help.printAndExit(Help.of(setting -> setting.reader() != Setting.Reader.LOCAL_JOB));
            }
            config.check();
            var parser = new SettingsParser(config);
            parser.options();
            return parser.settings().configuredBy(config);
        } catch (IllegalArgumentException e) {
            throw Help.exit(e);
        }
    }

    /**
     * Returns a copy with the given cluster name, which must be the same for all nodes of a cluster. Distinct names
     * keep a node from joining the wrong cluster by accident; they are no substitute for TLS.
     */
    public NetSettings inCluster(String name) {
        return with(next -> next.cluster = name);
    }

    /**
     * Returns a copy that accepts peers and clients at the given address. An address other than loopback also requires
     * {@linkplain #securedBy TLS} and client authentication, or {@link #insecure()}.
     *
     * @param address {@code host:port}. The host {@code 0.0.0.0} stands for all interfaces, and port 0 for a free port,
     *     which {@link NetNode#address} then returns.
     * @throws IllegalArgumentException if the address is malformed
     */
    public NetSettings listeningAt(String address) {
        return with(next -> next.listen = Address.parse(address));
    }

    /**
     * Returns a copy with the peers in a list, as {@link #withPeers(Map)} does.
     *
     * @param list entries {@code id=host:port} separated by commas, such as {@code "n0=kv-0:7000,n1=kv-1:7000"}
     * @throws IllegalArgumentException if the list is empty or malformed, or an id is invalid or occurs twice
     */
    public NetSettings withPeers(String list) {
        return withPeers(parseNodes("peers", list));
    }

    /**
     * Returns a copy with the given peers in place of any earlier ones. The node connects to them when it starts, and
     * the service finds their ids, together with its own, in {@link dev.gyre.core.Network#nodeIds}.
     *
     * <p>The map may include the node itself, so all nodes can use the same one. A service with Raft needs it only for
     * the first contact; afterwards the members and their addresses come from its log.
     *
     * @param addresses the address of each peer, by node id
     * @throws IllegalArgumentException if an id is invalid
     */
    public NetSettings withPeers(Map<String, Address> addresses) {
        addresses.keySet().forEach(NetSettings::checkId);
        return with(next ->
                next.peers = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(new TreeMap<>(addresses))));
    }

    /**
     * Returns a copy that keeps the node's files on disk, in the subfolder of {@code path} that is named after the
     * node's id. Several nodes can therefore share one {@code path}.
     */
    public NetSettings dataIn(Path path) {
        return with(next -> next.folder = Optional.of(path));
    }

    /**
     * Returns a copy that keeps the node's files in memory instead of {@linkplain #dataIn a folder}. They are lost when the
     * node stops, with all that it has acknowledged. Its Raft groups are founded anew unless a peer has a log, or the
     * {@linkplain NetOptions#withClusterState cluster state} is existing.
     *
     * @since 0.6.0
     */
    public NetSettings inMemory() {
        return with(next -> next.isInMemory = true);
    }

    /**
     * Returns a copy with the arguments that the service finds in {@link dev.gyre.core.NodeContext#arguments}. Gyre does not
     * read them.
     *
     * @throws IllegalArgumentException if one of them is a flag of Gyre, such as {@code --auth-tokens}
     */
    public NetSettings withArguments(List<String> words) {
        CommandLine.refuseSettings(
                words,
                "withArguments only passes words to the service; use the setting's method, or NetSettings.fromCommandLine");
        return with(next -> next.arguments = List.copyOf(words));
    }

    /**
     * Returns a copy whose node takes its other settings, and its arguments, from a configuration that has been checked.
     *
     * @hidden
     * @since 0.6.0
     */
    @Internal
    public NetSettings configuredBy(Configuration configuration) {
        return with(next -> {
            next.configuration = Optional.of(configuration);
            next.arguments = configuration.serviceArguments();
        });
    }

    /** Returns the operator's settings, or nothing for a node that the program sets up by itself. */
    Optional<Configuration> configuration() {
        return fields.configuration;
    }

    /**
     * Returns a copy that also serves HTTP: requests to the service, {@code /status}, {@code /metrics}, the health
     * probes and a live status page. An address other than loopback also requires {@linkplain #securedBy TLS} and
     * client authentication, or {@link #insecure()}.
     *
     * @param address {@code host:port}; with port 0, {@link NetNode#httpAddress} returns the port that was chosen
     * @throws IllegalArgumentException if the address is malformed
     */
    public NetSettings httpAt(String address) {
        return with(next -> next.http = Optional.of(Address.parse(address)));
    }

    /**
     * Returns a copy that requires TLS 1.3 at the main port and the HTTP port. Peers authenticate each other by their
     * certificates, and clients can verify the node. All nodes of a cluster must use TLS, or none.
     *
     * <p>TLS alone does not authenticate clients; see {@link NetOptions#withAuthTokens} and
     * {@link NetOptions#withAuthClients}.
     */
    public NetSettings securedBy(Tls files) {
        return with(next -> next.tls = Optional.of(files));
    }

    /**
     * Returns a copy that may listen without TLS or client authentication at an address that other machines can reach.
     * Without the first, anyone who can reach the node can pose as a peer, and without the second, administer it. Use this
     * only on a trusted network. It does not turn off a protection that is configured.
     */
    public NetSettings insecure() {
        return with(next -> next.isInsecure = true);
    }

    /**
     * Returns a copy with the given time for a graceful shutdown in {@link NetNode#close}.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public NetSettings stoppingWithin(Duration timeout) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("the stop timeout must be positive, but was " + timeout);
        }
        return with(next -> next.stopTimeout = timeout);
    }

    /** Returns the node's permanent id. */
    public String nodeId() {
        return fields.nodeId;
    }

    /** Returns the name of the cluster. */
    public String cluster() {
        return fields.cluster;
    }

    /** Returns the address at which the node accepts peers and JSON-lines clients. */
    public Address listen() {
        return fields.listen;
    }

    /** Returns the addresses of the nodes to contact first, sorted by id. */
    public SequencedMap<String, Address> peers() {
        return fields.peers;
    }

    /** Returns the folder that has the node's subfolder, if it has one. */
    public Optional<Path> folder() {
        return fields.folder;
    }

    /**
     * Returns whether the node keeps its files in memory.
     *
     * @since 0.6.0
     */
    public boolean isInMemory() {
        return fields.isInMemory;
    }

    /** Returns the arguments of the service. */
    public List<String> arguments() {
        return fields.arguments;
    }

    /** Returns the address of the HTTP port, if the node has one. */
    public Optional<Address> http() {
        return fields.http;
    }

    /** Returns the node's certificates, if it uses TLS. */
    public Optional<Tls> tls() {
        return fields.tls;
    }

    /** Returns whether the node may listen beyond its machine without TLS or client authentication. */
    public boolean isInsecure() {
        return fields.isInsecure;
    }

    /** Returns how long {@link NetNode#close} waits for a graceful shutdown. */
    public Duration stopTimeout() {
        return fields.stopTimeout;
    }

    /** @param what the role of the nodes, for messages */
    static Map<String, Address> parseNodes(String what, String list) {
        Map<String, Address> peers = new TreeMap<>();
        for (var each : list.split(",", -1)) {
            int equals = each.indexOf('=');
            if (equals < 1 || each.substring(0, equals).matches(".*[@?].*")) {
                throw new IllegalArgumentException("the " + what
                        + " must have the form n0=host:port,n1=host:port, but were " + LogText.address(list));
            }
            var id = each.substring(0, equals).strip();
            if (peers.put(id, Address.parse(each.substring(equals + 1).strip())) != null) {
                throw new IllegalArgumentException(id + " is listed twice among the " + what + ": remove one entry");
            }
        }
        return peers;
    }
}
