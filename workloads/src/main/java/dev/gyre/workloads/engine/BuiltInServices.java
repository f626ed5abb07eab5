package dev.gyre.workloads.engine;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.kv.KvMessage;
import dev.gyre.core.kv.TsoMessage;
import dev.gyre.core.kv.service.LinKvService;
import dev.gyre.core.kv.service.LinTsoService;
import dev.gyre.core.kv.service.LwwKvService;
import dev.gyre.core.kv.service.SeqKvService;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.core.simulation.SimulatedNode.Identity;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.json.Json;
import java.time.Duration;
import java.util.List;

/**
 * The services that Maelstrom offers to nodes. They always run as simulated nodes on the run's timeline and network,
 * even when the nodes under test are processes.
 */
public final class BuiltInServices {
    /** The first round loads classes, and the others take some milliseconds. */
    private static final int WARM_UP_ROUNDS = 20;

    /** The services, in the order in which they start. */
    public static final List<BuiltIn<?, ?>> ALL = List.of(
            new BuiltIn<KvMessage, Void>("lin-kv", KvMessage.class, LinKvService::new),
            new BuiltIn<KvMessage, Void>("seq-kv", KvMessage.class, SeqKvService::new),
            new BuiltIn<KvMessage, Void>("lww-kv", KvMessage.class, LwwKvService::new),
            new BuiltIn<TsoMessage, Void>("lin-tso", TsoMessage.class, LinTsoService::new));

    /** A service and its name on the network. */
    public record BuiltIn<M, S>(String id, Class<M> payloads, ServiceFactory<M, S> factory) {}

    private BuiltInServices() {}

    /** Adds {@code lin-kv}, {@code seq-kv}, {@code lww-kv} and {@code lin-tso} to a network. */
    static void attach(Timeline timeline, SimulatedNetwork network, RandomStreams random) {
        ALL.forEach(builtIn -> attach(builtIn, timeline, network, random));
    }

    private static <M, S> void attach(
            BuiltIn<M, S> builtIn, Timeline timeline, SimulatedNetwork network, RandomStreams random) {
        var identity = new Identity(builtIn.id, List.of(builtIn.id), List.of());
        var adapter = new LenientServiceAdapter(network::send);
        var service = new SimulatedNode.Builder<>(
                        identity, builtIn.payloads, builtIn.factory, random, BuiltInServices::failed)
                .on(timeline, adapter::answer);
        adapter.open(service);
        network.attach(builtIn.id, adapter);
        service.start();
    }

    /**
     * Warms up the services on a separate network. Their first request takes the JVM up to 0.1 s, which node processes
     * would otherwise see as latency.
     */
    public static void warmUp() {
        var timeline = new Timeline();
        var random = new RandomStreams(0);
        var network = new SimulatedNetwork(
                timeline,
                Latency.exponential(Duration.ZERO),
                random.fork("latency"),
                new NetworkEventRecorder(timeline, new RunObserver() {}));
        attach(timeline, network, random);
        network.attach("n0", letter -> Json.write(letter.toBody()));
        for (int i = 0; i < WARM_UP_ROUNDS; i++) {
            for (var store : List.of("lin-kv", "seq-kv", "lww-kv")) {
                for (var type : List.of("write", "read", "cas")) {
                    network.send(Letter.ofBody("n0", store, Json.body(type)));
                }
            }
            network.send(Letter.ofBody("n0", "lin-tso", Json.body("ts")));
        }
        timeline.advanceTo(0);
    }

    private static void failed(String service, Throwable failure) {
        throw new IllegalStateException(service + " failed", failure);
    }
}
