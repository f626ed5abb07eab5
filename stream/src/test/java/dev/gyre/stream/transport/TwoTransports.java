package dev.gyre.stream.transport;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.node.FrameSender;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Two simulated nodes with a frame transport each. */
abstract class TwoTransports {
    private final TransportMode mode;
    private final TreeMap<String, End> ends = new TreeMap<>();
    final TreeMap<Integer, Long> lives = new TreeMap<>();

    TwoTransports(TransportMode mode) {
        this.mode = mode;
        lives.put(0, 1L);
        lives.put(1, 1L);
    }

    /** A node with a transport, which records what the transport reports. */
    static final class End implements Service<JobMessage, JobNode.Signal>, FrameTransport.Receiver {
        final FrameTransport transport;
        final ArrayDeque<Consumer<FrameTransport>> actions = new ArrayDeque<>();
        final List<String> items = new ArrayList<>();
        final List<Long> lost = new ArrayList<>();
        final List<String> failures = new ArrayList<>();

        End(NodeContext<JobMessage, JobNode.Signal> node, TransportMode mode) {
            transport = mode.open(new FrameTransport.Context(
                    node,
                    new FrameSender(node),
                    () -> node.timers().after(Duration.ZERO, new JobNode.Signal.Carry()),
                    this));
        }

        @Override
        public void step(Event<JobMessage, JobNode.Signal> event, Network<JobMessage> network) {
            if (event instanceof Event.Received(var message) && message.payload() instanceof JobMessage.JobSavepoint) {
                actions.remove().accept(transport);
            } else if (event instanceof Event.Received(var message)
                    && message.payload() instanceof JobMessage.Linked(var link)) {
                transport.receiveLinkMessage(message.src(), link);
            } else {
                transport.tick();
            }
        }

        @Override
        public void receive(int from, Frame frame) {
            if (frame instanceof Frame.Channel(var generation, var edge, Batch records)) {
                var batch = records.asObjects();
                for (int i = 0; i < batch.size(); i++) {
                    items.add(brief(batch.values[i]));
                }
            } else {
                items.add(brief(frame instanceof Frame.Channel channel ? channel.item() : frame));
            }
        }

        /** Returns a value as text, abbreviating a long one to its length and hash. */
        static String brief(Object value) {
            var text = String.valueOf(value);
            return text.length() < 200 ? text : text.length() + " characters, hash " + text.hashCode();
        }

        @Override
        public void lost(long generation, String reason) {
            lost.add(generation);
        }

        @Override
        public void failed(long generation, RuntimeException failure) {
            failures.add(generation + ": " + failure.getMessage());
        }
    }

    final End end(int worker) {
        return ends.computeIfAbsent("n" + worker, name -> {
            throw new AssertionError("no node " + name);
        });
    }

    final void run(String fault, Consumer<SimulationRun<JobMessage>> scenario) {
        ServiceFactory<JobMessage, JobNode.Signal> factory = node -> {
            var end = new End(node, mode);
            ends.put(node.nodeId(), end);
            return end;
        };
        Simulation.of(JobMessage.class, factory)
                .encodeMessages(false) // frames may be passed by reference
                .nodes(2)
                .latency(Latency.exponential(Duration.ofMillis(2)))
                .nemesis(fault)
                .chaos(Duration.ofSeconds(8))
                .settle(Duration.ofSeconds(2))
                .run(1, scenario::accept);
    }

    final void at(SimulationRun<JobMessage> run, int seconds, int worker, Consumer<FrameTransport> action) {
        run.after(Duration.ofSeconds(seconds), () -> {
            end(worker).actions.add(action);
            var unused = run.client()
                    .call("n" + worker, new JobMessage.JobSavepoint("any request of a client"), Duration.ofSeconds(1));
        });
    }

    final void begin(SimulationRun<JobMessage> run, int seconds, int worker, long generation) {
        at(run, seconds, worker, transport -> {
            transport.setIncarnation(lives.getOrDefault(worker, 0L));
            transport.beginGeneration(generation, id -> Optional.ofNullable(lives.get(id)));
        });
    }
}
