package dev.gyre.maelstrom.process;

import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.maelstrom.engine.BuiltInServices;
import dev.gyre.net.Address;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The network of nodes that are servers, on this machine: a {@link TcpProxy} in front of each, and Maelstrom's services as servers beside them, which call the nodes and are called back. Nodes
 * are told of each other alone, since services are no members of a cluster.
 */
public final class ServerNetwork implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    static {
        // Services tell the log of each node that they do not reach, and here nodes are killed all the time.
        System.setProperty("org.slf4j.simpleLogger.log.dev.gyre.net", "error");
    }

    private final List<String> nodes;
    private final LinkFaultStates links = new LinkFaultStates();
    private final Latency latency;
    private final SortedMap<String, TcpProxy> relays = new TreeMap<>();
    private final List<NetNode<?, ?>> services = new ArrayList<>();

    /**
     * Opens the network.
     *
     * @param nodes their names
     * @param latency how long what one sends takes to another
     */
    public ServerNetwork(List<String> nodes, Latency latency) throws IOException {
        this.nodes = List.copyOf(nodes);
        this.latency = latency;
        for (var node : nodes) {
            open(node);
        }
        for (var builtIn : BuiltInServices.ALL) {
            serve(builtIn);
        }
        relays.values().forEach(TcpProxy::begin);
    }

    private void open(String participant) throws IOException {
        relays.put(
                participant,
                new TcpProxy(
                        participant, links, latency, caller -> relay(caller).port()));
    }

    private <M, S> void serve(BuiltInServices.BuiltIn<M, S> builtIn) throws IOException {
        String name = builtIn.id();
        open(name);
        var peers = new TreeMap<String, Address>();
        nodes.forEach(node -> peers.put(node, new Address(HOST, relay(node).port())));
        var settings = NetSettings.of(name).listeningAt(HOST + ":0").withPeers(peers);
        var service = NetNode.start(settings, builtIn.payloads(), builtIn.factory());
        services.add(service);
        relay(name).listensAt(service.address().port());
    }

    private TcpProxy relay(String participant) {
        return Objects.requireNonNull(relays.get(participant), participant);
    }

    /** What a node is started with behind its own arguments. */
    List<String> arguments(String node) {
        var peers = nodes.stream()
                .map(peer -> peer + "=" + HOST + ":" + relay(peer).port())
                .collect(Collectors.joining(","));
        return List.of("--node", node, "--listen", HOST + ":0", "--peers", peers);
    }

    /** A node is about to start. Returns what is to become its clients' connection. */
    ServerConnection starts(String node) {
        relay(node).starts();
        return new ServerConnection(node, relay(node)::listensAt);
    }

    /** A node was killed. */
    void ends(String node) {
        relay(node).ends();
    }

    /** Takes over the faults that have struck the links of a run's network. */
    void follow(SimulatedNetwork network) {
        links.follow(network, relays.keySet());
    }

    @Override
    public void close() {
        links.close();
        relays.values().forEach(TcpProxy::close);
        services.forEach(NetNode::close);
    }
}
