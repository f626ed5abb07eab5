package dev.gyre.net;

import dev.gyre.core.Storage;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How a node runs on a network. Begin with {@link #of} and change what should be otherwise:
 *
 * <pre>{@code
 * NetSettings.of("n1").listeningAt("localhost:7001").withPeers("n0=localhost:7000,n2=localhost:7002").dataIn(Path.of("data"))
 * }</pre>
 *
 * @param nodeId the node's id, its own for ever; not one that begins with {@code c}, as those are clients'
 * @param cluster the name of the cluster: nodes of different ones refuse each other
 * @param listen where peers and clients come in; with port 0 the system chooses one
 * @param peers the other nodes, and where they are; the node itself may be among them
 * @param folder below it the node has a folder of its name for its files; without one they are in memory
 * @param arguments what the service is to find in {@link dev.gyre.core.NodeContext#arguments}
 * @param http where the node answers over HTTP: clients, and operators with {@code /health/ready}, {@code /status} and {@code /metrics}
 * @param tls with certificates the node speaks TLS alone: both nodes of a connection show theirs, and clients check the node's
 * @param isInsecure whether the node may listen beyond this machine without encryption, to whoever can reach it
 * @param stopTimeout how long the node may take to end in good order
 */
public record NetSettings(
        String nodeId,
        String cluster,
        Address listen,
        SequencedMap<String, Address> peers,
        Optional<Path> folder,
        List<String> arguments,
        Optional<Address> http,
        Optional<Tls> tls,
        boolean isInsecure,
        Duration stopTimeout) {
    /** The name of a cluster that has been given none. */
    public static final String CLUSTER = "gyre";

    /** Longer than a node needs to hand over, and shorter than most who end processes wait. */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(8);

    /** Rejects what no node can run with. */
    public NetSettings {
        checkId(nodeId);
        peers.keySet().forEach(NetSettings::checkId);
        if (stopTimeout.isNegative() || stopTimeout.isZero()) {
            throw new IllegalArgumentException("a node's time to end is above zero, not " + stopTimeout);
        }
        peers = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(new TreeMap<>(peers)));
        arguments = List.copyOf(arguments);
    }

    private static void checkId(String id) {
        if (!id.matches(Storage.NAME_PATTERN) || id.startsWith(QualifiedClientId.DEFAULT)) {
            throw new IllegalArgumentException(
                    "\"" + id + "\" is no node's id: 1 to 200 letters, digits, '.', '_' and '-',"
                            + " without a dot or a c at the beginning; ids with a c are clients'");
        }
    }

    /** A node alone, at a port of this machine that the system chooses, with its files in memory. */
    public static NetSettings of(String nodeId) {
        return new NetSettings(
                nodeId,
                CLUSTER,
                new Address("localhost", 0),
                new LinkedHashMap<>(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                STOP_TIMEOUT);
    }

    /** In a cluster of this name. */
    public NetSettings inCluster(String name) {
        return new NetSettings(nodeId, name, listen, peers, folder, arguments, http, tls, isInsecure, stopTimeout);
    }

    /** At this address, as {@code host:port}. */
    public NetSettings listeningAt(String address) {
        return new NetSettings(
                nodeId, cluster, Address.parse(address), peers, folder, arguments, http, tls, isInsecure, stopTimeout);
    }

    /** With these peers, as {@code n0=host:port,n1=host:port}. */
    public NetSettings withPeers(String list) {
        return withPeers(parsePeers(list));
    }

    /** With these peers. */
    public NetSettings withPeers(Map<String, Address> all) {
        return new NetSettings(
                nodeId, cluster, listen, new TreeMap<>(all), folder, arguments, http, tls, isInsecure, stopTimeout);
    }

    /** With files in a real folder, below this one. */
    public NetSettings dataIn(Path path) {
        return new NetSettings(
                nodeId, cluster, listen, peers, Optional.of(path), arguments, http, tls, isInsecure, stopTimeout);
    }

    /** With these arguments for the service. */
    public NetSettings withArguments(List<String> all) {
        return new NetSettings(nodeId, cluster, listen, peers, folder, all, http, tls, isInsecure, stopTimeout);
    }

    /** With requests over HTTP at this address, as {@code host:port}. */
    public NetSettings httpAt(String address) {
        var at = Optional.of(Address.parse(address));
        return new NetSettings(nodeId, cluster, listen, peers, folder, arguments, at, tls, isInsecure, stopTimeout);
    }

    /** With connections that are encrypted, between nodes that prove who they are. */
    public NetSettings securedBy(Tls files) {
        return new NetSettings(
                nodeId, cluster, listen, peers, folder, arguments, http, Optional.of(files), isInsecure, stopTimeout);
    }

    /** Open to whoever can reach it. */
    public NetSettings insecure() {
        return new NetSettings(nodeId, cluster, listen, peers, folder, arguments, http, tls, true, stopTimeout);
    }

    /** With so much time to end in good order. */
    public NetSettings stoppingWithin(Duration time) {
        return new NetSettings(nodeId, cluster, listen, peers, folder, arguments, http, tls, isInsecure, time);
    }

    /** All nodes of the cluster, in the order that all of them see. */
    List<String> nodeIds() {
        var all = new TreeSet<>(peers.keySet());
        all.add(nodeId);
        return List.copyOf(all);
    }

    /**
     * Refuses to open the node to others without encryption, unless that is wanted.
     *
     * @throws IllegalArgumentException when the node would listen beyond this machine, or its host is not known here
     */
    void requireSafe() {
        for (var address : http.isPresent() ? List.of(listen, http.get()) : List.of(listen)) {
            if (!isInsecure && tls.isEmpty() && !isLocal(address)) {
                throw new IllegalArgumentException(
                        address + " can be reached from other machines, and connections are not"
                                + " encrypted: give the node certificates (--tls-cert, --tls-key, --tls-ca), listen at localhost, or allow it"
                                + " with --insecure if all who can reach it are trusted");
            }
        }
    }

    /** Whether this machine alone can reach an address. */
    static boolean isLocal(Address address) {
        try {
            return InetAddress.getByName(address.host()).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(
                    address.host() + " is no host that is known here: listen at localhost or 0.0.0.0", e);
        }
    }

    private static Map<String, Address> parsePeers(String list) {
        Map<String, Address> peers = new TreeMap<>();
        for (var each : list.split(",", -1)) {
            int equals = each.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException(
                        "peers are n0=host:port,n1=host:port and so on, not \"" + list + "\"");
            }
            var id = each.substring(0, equals).strip();
            if (peers.put(id, Address.parse(each.substring(equals + 1).strip())) != null) {
                throw new IllegalArgumentException(id + " is there twice among the peers: leave one out");
            }
        }
        return peers;
    }
}
