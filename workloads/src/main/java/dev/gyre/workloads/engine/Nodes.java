package dev.gyre.workloads.engine;

import dev.gyre.core.simulation.Layout;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.engine.NodeEvent.Line;
import dev.gyre.workloads.engine.RunFailure.Kind;
import dev.gyre.workloads.text.Phrases;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Connects the nodes of a run to its network. A protocol violation is reported immediately, with the node and the
 * offending line. Not thread-safe.
 */
public final class Nodes {
    private static final int SHOWN_MAX = 2_000;

    private final Timeline timeline;
    private final ClusterHost host;
    private final SimulatedNetwork network;
    private final ClientConnection.Factory clients;
    private final NodeLifecycle cluster;
    private final Consumer<RunFailure> whenBroken;

    /**
     * Creates the nodes without starting them.
     *
     * @param layout the nodes
     * @param network a network on which their ids are unused
     * @param problems receives malformed replies
     * @param whenBroken receives each failure that must abort the run; may be called several times
     */
    public Nodes(
            Layout layout,
            ClusterHost host,
            Timeline timeline,
            SimulatedNetwork network,
            Problems problems,
            Consumer<RunFailure> whenBroken) {
        this.timeline = timeline;
        this.host = host;
        this.network = network;
        this.whenBroken = whenBroken;
        clients = new ClientConnection.Factory(network, timeline, problems);
        cluster = new NodeLifecycle(layout, host, network, clients, timeline, whenBroken);
    }

    ClientConnection.Factory clients() {
        return clients;
    }

    /** Returns the lifecycle that starts, kills and queries the nodes. */
    public NodeLifecycle cluster() {
        return cluster;
    }

    /** Delivers an event of a node. */
    public void accept(NodeEvent event) {
        switch (event) {
            case NodeEvent.Sent sent -> sent(sent);
            case NodeEvent.BadLine bad -> fail(Kind.INVALID_LINE, bad.node(), bad.problem(), bad.line());
            case NodeEvent.Ended ended when cluster.isDown(ended.node()) -> {}
            case NodeEvent.Ended(var node, var how, var cause, var stack) ->
                whenBroken.accept(new RunFailure(
                        Kind.NODE_ENDED,
                        cause,
                        node,
                        "Node " + node + " " + how + at(),
                        Optional.empty(),
                        host.logTail(node),
                        stack));
        }
    }

    private void sent(NodeEvent.Sent sent) {
        var letter = sent.letter();
        if (!network.knows(letter.src())) { // a node may forward a message with its original src
            fail(sent, "names an unknown src, \"" + letter.src() + "\"");
        } else if (!network.knows(letter.dest())) {
            fail(sent, "names an unknown dest, \"" + letter.dest() + "\"");
        } else {
            network.send(letter);
        }
    }

    private void fail(NodeEvent.Sent sent, String problem) {
        sent.line().ifPresentOrElse(line -> fail(Kind.UNKNOWN_ADDRESS, sent.node(), problem, line), () -> {
            String sentence = "Message " + sent.letter() + " of node " + sent.node() + " " + problem + at();
            fail(Kind.UNKNOWN_ADDRESS, sent.node(), sentence, Optional.empty());
        });
    }

    private void fail(Kind kind, String node, String problem, Line line) {
        String sentence = "Line " + line.number() + " of node " + node + "'s output " + problem + at();
        fail(kind, node, sentence, Optional.of(line));
    }

    private void fail(Kind kind, String node, String sentence, Optional<Line> line) {
        var shown = line.map(it -> new Line(it.number(), Phrases.abridged(it.text(), SHOWN_MAX)));
        whenBroken.accept(new RunFailure(kind, node, sentence, shown, host.logTail(node)));
    }

    private String at() {
        return " (" + Phrases.seconds(timeline.nowNanos(), 3) + " into the run)";
    }
}
