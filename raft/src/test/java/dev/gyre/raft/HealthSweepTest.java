package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import dev.gyre.core.health.Health;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Stalls disks, state machines and links for long enough that every limit of the health model is passed, while a client
 * keeps writing and reading at each node. No node may stay ready while it fails these requests, and the healthy nodes
 * must serve if they are a majority. Some runs stall a majority, and then only the first rule applies.
 */
class HealthSweepTest {
    private static final Seeds SEEDS = Seeds.of(20, 60).pinned(46);

    /** The bound that the manual states: twice the stall timeout, and the timeouts of two requests. */
    private static final Duration READY_LIMIT = Duration.ofSeconds(15);

    /** The manual states this bound too. A slow leader is noticed by the next read, and replaced ten seconds later. */
    private static final Duration OUTAGE_LIMIT = Duration.ofSeconds(25);

    private static final Duration STALL = Duration.ofSeconds(40);
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);

    private enum Stall {
        HUNG_DISK,
        STUCK_MACHINE,
        SLOW_OUTPUT,
        SLOW_INPUT,
        LOST_OUTPUT
    }

    sealed interface Msg {
        record Serve(int bytes) implements Msg {}

        record Served() implements Msg {}
    }

    /** A node that serves a request with a write and then a read. */
    private static final class Server implements Service<Msg, RaftEvent<byte[]>> {
        final NodeContext<Msg, RaftEvent<byte[]>> node;
        final RaftService<byte[]> raft;

        Server(NodeContext<Msg, RaftEvent<byte[]>> node) {
            this.node = node;
            this.raft = RaftService.embed(node, RaftOptions.of(EntryCodec.bytes()), event -> event);
        }

        @Override
        public void step(Event<Msg, RaftEvent<byte[]>> event, Network<Msg> network) {
            if (event
                    instanceof Event.Signal<Msg, RaftEvent<byte[]>>(RaftEvent.SnapshotRequested<byte[]>(long index))) {
                raft.snapshot(index, new byte[1]);
            } else if (event instanceof Event.Received<Msg, RaftEvent<byte[]>>(var message)) {

                raft.submit(new byte[((Msg.Serve) message.payload()).bytes()])
                        .then(written -> written instanceof Outcome.Ok ? raft.read() : Promise.of(written))
                        .whenDone(read -> {
                            read.orThrow();
                            network.reply(message, new Msg.Served());
                        });
            }
        }

        boolean isReady() {
            return Health.of(node).notReadyReasons().isEmpty();
        }

        boolean leads() {
            return raft.status().core().leadership().role() == RoleName.LEADER;
        }
    }

    private final Map<String, Server> servers = new TreeMap<>();
    private final Map<String, Long> servedNanos = new TreeMap<>();
    private final Map<String, Long> unreadyNanos = new TreeMap<>();
    private final Set<String> stalled = new TreeSet<>();
    private final Map<Stall, Integer> noticed = new EnumMap<>(Stall.class);

    private Simulation<Msg, RaftEvent<byte[]>> simulation(int nodes, Duration time) {
        servers.clear();
        servedNanos.clear();
        unreadyNanos.clear();
        stalled.clear();
        return Simulation.<Msg, RaftEvent<byte[]>>of(Msg.class, node -> {
                    var server = new Server(node);
                    servers.put(node.nodeId(), server);
                    return server;
                })
                .nodes(nodes)
                .faults(FaultPlan.NONE)
                .earlySnapshots(false)
                .chaos(time)
                .settle(Duration.ofSeconds(3));
    }

    private Server server(String node) {
        return Objects.requireNonNull(servers.get(node));
    }

    private String leader() {
        return servers.keySet().stream()
                .filter(node -> server(node).leads())
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void noNodeStaysReadyWithoutServingAndAHealthyMajorityServes() {
        SEEDS.forEach(seed -> simulation(seed % 4 == 0 ? 5 : 3, STALL.plusSeconds(8))
                .run(seed, run -> {
                    run.after(Duration.ofSeconds(2), () -> stallSome(run));
                    run.every(PROBE_INTERVAL, () -> run.nodeIds().forEach(node -> probe(run, node)));
                    run.check(() ->
                            assertThat(servers.values()).as("after the stall").allMatch(Server::isReady));
                }));
        if (SEEDS.count() >= 20) {
            assertThat(noticed).as("stalls that made a node unready").containsOnlyKeys(Stall.values());
        }
    }

    private void stallSome(SimulationRun<Msg> run) {
        var random = run.random();
        stalled.add(random.nextBoolean() ? leader() : run.anyNode());
        for (int more = random.nextInt(run.nodeIds().size()); more > 0; more--) {
            stalled.add(run.anyNode());
        }
        for (var node : stalled) {
            var stall = Stall.values()[random.nextInt(Stall.values().length)];
            long rate = 200L << random.nextInt(7);
            var others = run.nodeIds().stream().filter(other -> !other.equals(node));
            switch (stall) {
                case HUNG_DISK -> run.inject(new Fault.HungDisk(node, STALL));
                case STUCK_MACHINE -> {
                    var released = new Promise<Boolean>();
                    server(node).raft.holdDelivery(released);
                    run.after(STALL, () -> released.complete(new Outcome.Ok<>(true)));
                }
                case SLOW_OUTPUT -> others.forEach(to -> run.inject(new Fault.NarrowLink(node, to, rate, STALL)));
                case SLOW_INPUT -> others.forEach(from -> run.inject(new Fault.NarrowLink(from, node, rate, STALL)));
                case LOST_OUTPUT ->
                    others.forEach(to -> {
                        run.inject(new Fault.OneWayCut(node, to));
                        run.after(STALL, () -> run.inject(new Fault.HealOneWayCut(node, to)));
                    });
            }
            run.after(READY_LIMIT, () -> {
                boolean isReady = server(node).isReady();
                assertThat(isReady && (stall == Stall.HUNG_DISK || stall == Stall.STUCK_MACHINE))
                        .as("%s is ready despite %s", node, stall)
                        .isFalse();
                if (!isReady) {
                    noticed.merge(stall, 1, Integer::sum);
                }
            });
        }
    }

    private void probe(SimulationRun<Msg> run, String node) {
        long now = run.nowNanos();
        if (!server(node).isReady()) {
            unreadyNanos.put(node, now);
        }
        long served = servedNanos.getOrDefault(node, 0L);
        assertThat(Duration.ofNanos(now - Math.max(served, unreadyNanos.getOrDefault(node, 0L))))
                .as("the time for which %s is ready without serving, while %s stall", node, stalled)
                .isLessThan(READY_LIMIT);
        if (!stalled.contains(node) && 2 * stalled.size() < servers.size()) {
            assertThat(Duration.ofNanos(now - served))
                    .as("the time for which the healthy %s does not serve, while %s stall", node, stalled)
                    .isLessThan(OUTAGE_LIMIT);
        }
        run.client().call(node, new Msg.Serve(100), Duration.ofSeconds(3)).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                servedNanos.put(node, run.nowNanos());
            }
        });
    }

    @Test
    @EveryCommit
    void largeWriteOnSlowLinksSucceedsWithoutAnElection() {
        var outcomes = new ArrayList<Outcome<Msg>>();
        var terms = new ArrayList<Long>();
        Runnable recordTerm =
                () -> terms.add(server("n0").raft.status().core().leadership().term());
        simulation(3, Duration.ofSeconds(6))
                .run(
                        1,
                        run -> run.after(Duration.ofSeconds(2), () -> {
                            recordTerm.run();
                            var leader = leader();
                            run.nodeIds().stream()
                                    .filter(node -> !node.equals(leader))
                                    .forEach(to -> run.inject(
                                            new Fault.NarrowLink(leader, to, 400_000, Duration.ofSeconds(3))));
                            run.client()
                                    .call(leader, new Msg.Serve(300_000), STALL)
                                    .whenDone(outcomes::add);
                        }));
        recordTerm.run();

        assertThat(outcomes).singleElement().isInstanceOf(Outcome.Ok.class);
        assertThat(terms.getLast()).isEqualTo(terms.getFirst());
    }
}
