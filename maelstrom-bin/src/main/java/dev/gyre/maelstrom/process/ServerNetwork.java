package dev.gyre.maelstrom.process;

import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Layout;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.net.Address;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import dev.gyre.workloads.engine.BuiltInServices;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The local network for {@code --transport tcp}. A {@link TcpProxy} sits in front of each node. Maelstrom's services
 * run as additional servers, which connect to the nodes and are called back. Only the nodes appear in each other's
 * {@code --peers}, because services are not cluster members.
 */
public final class ServerNetwork implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    static {
        // The services warn about every unreachable node, and nodes are killed all the time here.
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
     * @param layout the nodes
     * @param latency the latency between servers
     */
    public ServerNetwork(Layout layout, Latency latency) throws IOException {
        this.nodes = layout.nodes();
        this.latency = latency;
        for (var node : nodes) {
            open(
                    node,
                    nodes.stream()
                            .filter(caller -> layout.isRemote(caller, node))
                            .toList());
        }
        for (var builtIn : BuiltInServices.ALL) {
            serve(builtIn);
        }
        relays.values().forEach(TcpProxy::begin);
    }

    private void open(String participant, List<String> remoteCallers) throws IOException {
        relays.put(
                participant,
                new TcpProxy(
                        participant,
                        remoteCallers,
                        links,
                        latency,
                        caller -> relay(caller).port()));
    }

    private <M, S> void serve(BuiltInServices.BuiltIn<M, S> builtIn) throws IOException {
        String name = builtIn.id();
        open(name, List.of());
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

    /** Returns the flags to add to a node's own. */
    List<String> arguments(String node) {
        var peers = nodes.stream()
                .map(peer -> peer + "=" + HOST + ":" + relay(peer).portFor(node))
                .collect(Collectors.joining(","));
        return List.of("--node", node, "--listen", HOST + ":0", "--peers", peers);
    }

    /** Prepares for the start of a node, and returns its future client connection. */
    ServerConnection starts(String node) {
        relay(node).starts();
        return new ServerConnection(node, relay(node)::listensAt);
    }

    /** Refuses further connections to a node that was killed. */
    void ends(String node) {
        relay(node).ends();
    }

    /** Applies the link faults of a run's network. */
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
