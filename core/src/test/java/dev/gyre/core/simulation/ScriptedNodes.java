package dev.gyre.core.simulation;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Simulated nodes whose steps a test supplies one by one. */
final class ScriptedNodes implements SimulatedNode.Watcher {
    final Timeline timeline = new Timeline();
    final List<Throwable> failures = new ArrayList<>();
    final List<Long> departures = new ArrayList<>();
    final List<String> steps = new ArrayList<>();
    private final List<Consumer<Puppet>> script = new ArrayList<>();
    private final InvariantChecker checker;

    record Cue(Object value) {}

    final class Puppet implements Service<Cue, String> {
        final NodeContext<Cue, String> context;
        final List<Object> log = new ArrayList<>();
        long term;

        Puppet(NodeContext<Cue, String> context) {
            this.context = context;
            term = context.storage().list().isEmpty()
                    ? 0
                    : context.storage().open("term").size();
        }

        void writeNextTerm() {
            term++;
            context.storage().open("term").append(ByteBuffer.allocate(1));
        }

        void sync() {
            context.storage().open("term").sync().whenDone(outcome -> {});
            context.storage().sync().whenDone(outcome -> {});
        }

        @Override
        public void step(Event<Cue, String> event, Network<Cue> network) {
            if (event instanceof Event.Received<Cue, String>(var message)) {
                script.get((Integer) message.payload().value()).accept(this);
            }
        }
    }

    ScriptedNodes(Invariants<?>... invariants) {
        checker = new InvariantChecker(timeline, List.of(invariants), true);
    }

    SimulatedNode<?, ?> start(String id) {
        var identity = new SimulatedNode.Identity(id, List.of(id), List.of());
        var node = new SimulatedNode.Builder<Cue, String>(identity, Cue.class, Puppet::new, new RandomStreams(1), this)
                .on(timeline, letter -> departures.add(timeline.nowNanos()));
        node.start();
        return node;
    }

    void step(SimulatedNode<?, ?> node, Consumer<Puppet> action) {
        var cue = new Cue(script.size());
        script.add(action);
        node.receive(new Letter("c1", node.id(), "cue", OptionalLong.empty(), OptionalLong.empty(), cue));
    }

    void runMillis(long millis) {
        timeline.advanceTo(timeline.nowNanos() + millis * 1_000_000);
    }

    static Puppet service(SimulatedNode<?, ?> node) {
        return (Puppet) node.service().orElseThrow();
    }

    @Override
    public void stepped(SimulatedNode<?, ?> node) {
        steps.add(node.describeStep());
        checker.check("", node).ifPresent(failures::add);
    }

    @Override
    public void failed(String node, Throwable failure) {
        failures.add(failure);
    }
}
