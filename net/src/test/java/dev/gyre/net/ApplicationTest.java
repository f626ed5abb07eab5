package dev.gyre.net;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.Application;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.LocalSettings;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.SimulatedRole;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.FreePorts;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Runs one description of an application on every host. */
class ApplicationTest {
    private static final Duration HOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    sealed interface Msg {
        /** Is passed on along a path of nodes. */
        record Pass(List<String> path) implements Msg {}

        /** Describes the sender and the peers that the last node has seen, or the failure that an earlier one has. */
        record Seen(String text) implements Msg {}
    }

    record Hop(NodeContext<Msg, Void> node) implements Service<Msg, Void> {
        @Override
        public void step(Event<Msg, Void> event, Network<Msg> network) {
            if (!(event instanceof Event.Received(var message)) || !(message.payload() instanceof Msg.Pass(var path))) {
                return;
            }
            if (path.isEmpty()) {
                var sender = network.principal().orElseThrow() instanceof Principal.Peer ? message.src() : "a client";
                network.reply(message, new Msg.Seen(sender + " has reached one of " + node.nodeIds()));
                return;
            }
            var rest = new Msg.Pass(List.copyOf(path.subList(1, path.size())));
            network.rpc(path.getFirst(), rest, HOP_TIMEOUT).whenDone(outcome -> network.reply(message, seen(outcome)));
        }
    }

    private static Msg seen(Outcome<Msg> outcome) {
        return switch (outcome) {
            case Outcome.Ok<Msg>(var reply) -> reply;
            case Outcome.Failed<Msg>(var error) ->
                new Msg.Seen("failed: " + error.code() + " " + error.problem().code());
            case Outcome.Unknown<Msg>(var error) -> new Msg.Seen("unknown: " + error.code());
        };
    }

    private static final ServiceRole<Msg, Void> BACK =
            ServiceRole.of("back", Msg.class, Hop::new).nodes(2);
    private static final ServiceRole<Msg, Void> MIDDLE =
            ServiceRole.of("middle", Msg.class, Hop::new).nodes(1).calling("back");
    private static final ServiceRole<Msg, Void> FRONT =
            ServiceRole.of("front", Msg.class, Hop::new).nodes(1).calling("middle");
    private static final Application CHAIN = Application.of(FRONT, MIDDLE, BACK);

    /** A call through the front, before which a node is stopped if it runs and otherwise started. */
    private record Step(String toggled, Msg request) {}

    private static List<Step> script(long seed) {
        var random = new SplittableRandom(seed);
        var steps = new ArrayList<Step>();
        for (int i = 0; i < 2; i++) {
            var path = List.of("middle0", "back" + random.nextInt(2));
            var step = new Step(path.get(random.nextInt(2)), new Msg.Pass(path));
            steps.addAll(List.of(step, step));
        }
        return steps;
    }

    private static Set<Msg> outcomes(List<Step> script, Consumer<String> toggle, Function<Msg, Outcome<Msg>> call) {
        var outcomes = new TreeSet<Msg>(Comparator.comparing(Msg::toString));
        for (var step : script) {
            toggle.accept(step.toggled);
            outcomes.add(call.apply(step.request).orThrow());
        }
        return outcomes;
    }

    private static String freeAddresses(Application application) {
        return application.nodeIds().stream()
                .map(id -> id + "=127.0.0.1:" + FreePorts.next())
                .collect(joining(","));
    }

    private static NetNode<Msg, Void> launch(Application application, String id, String peers) {
        var node = RoleSettings.ofOne(application, List.of("--node", id, "--peers", peers));
        return NetNode.launch(node.settings(), node.options(), Msg.class, Hop::new);
    }

    private static Set<Msg> onSockets(List<Step> script) {
        var peers = freeAddresses(CHAIN);
        var nodes = new HashMap<String, NetNode<Msg, Void>>();
        Consumer<String> toggle = id -> nodes.compute(id, (same, running) -> {
            if (running != null) {
                running.close();
                return null;
            }
            return launch(CHAIN, id, peers);
        });
        try {
            CHAIN.nodeIds().forEach(toggle);
            var front = Objects.requireNonNull(nodes.get("front0"));
            return outcomes(
                    script, toggle, request -> front.call(request, TIMEOUT).join());
        } finally {
            nodes.values().forEach(NetNode::close);
        }
    }

    private static Set<Msg> inOneProcess(List<Step> script) {
        try (var host = LocalHost.of(CHAIN, LocalSettings.defaults())) {
            host.startAll();
            var client = host.client(Msg.class);
            Consumer<String> toggle = id -> {
                if (host.isRunning(id)) {
                    host.stop(id);
                } else {
                    host.start(id);
                }
            };
            return outcomes(
                    script,
                    toggle,
                    request -> client.call("front0", request, TIMEOUT).join());
        }
    }

    private static List<Msg> simulated(List<Step> script) {
        var outcomes = new ArrayList<Msg>();
        Simulation.of(CHAIN, FRONT).nemesis().chaos(Duration.ofMinutes(1)).sweep(1, 20, run -> {
            var client = run.client();
            for (int i = 0; i < script.size(); i++) {
                var step = script.get(i);
                var fault = i % 2 == 0 ? new Fault.Crash(step.toggled) : new Fault.Restart(step.toggled);
                run.after(Duration.ofSeconds(1 + 10L * i), () -> {
                    run.inject(fault);
                    client.call("front0", step.request, TIMEOUT).whenOk(outcomes::add);
                });
            }
        });
        return outcomes;
    }

    @Test
    @EveryCommit
    @Sweep
    void simulatorGivesEveryOutcomeOfTheOtherHosts() {
        Seeds.of(1, 10).forEach(seed -> {
            var script = script(seed);
            var possible = simulated(script);

            assertThat(onSockets(script)).isNotEmpty().isSubsetOf(possible);
            assertThat(inOneProcess(script))
                    .isSubsetOf(possible)
                    .hasSize(2)
                    .contains(new Msg.Seen("a client has reached one of [back0, back1]"));
        });
    }

    @Test
    void undeclaredCallIsRefused() {
        var skipsMiddle = new Msg.Pass(List.of("back0"));

        assertThatThrownBy(() ->
                        Simulation.of(CHAIN, FRONT).run(1, run -> run.client().call("front0", skipsMiddle, TIMEOUT)))
                .hasMessageContaining("ServiceRole.calling");
        try (var host = LocalHost.of(CHAIN, LocalSettings.defaults())) {
            host.startAll();
            assertThat(host.client(Msg.class)
                            .call("front0", skipsMiddle, TIMEOUT)
                            .join())
                    .isInstanceOf(Outcome.Unknown.class);
            assertThat(host.defects()).isOne();
        }
    }

    @Test
    @EveryCommit
    void undeclaredCallOfAProcessThrowsInsteadOfTimingOut() {
        var node = RoleSettings.ofOne(
                CHAIN,
                List.of(
                        "--node=front0",
                        "--peers=front0=127.0.0.1:" + FreePorts.next() + ",middle0=127.0.0.1:" + FreePorts.next()));
        var thrown = new CompletableFuture<Throwable>();
        ServiceFactory<Msg, Void> caller = context -> (event, network) -> {
            if (event instanceof Event.Received(var message)) {
                thrown.complete(catchThrowable(() -> network.rpc("back0", message.payload(), HOP_TIMEOUT)));
                network.reply(message, new Msg.Seen(""));
            }
        };
        try (var front = NetNode.launch(node.settings(), node.options(), Msg.class, caller)) {
            front.call(new Msg.Pass(List.of()), TIMEOUT).join().orThrow();
        }

        assertThat(thrown.join()).hasMessageContainingAll("front0", "back0", "ServiceRole.calling");
    }

    @Test
    @EveryCommit
    void rolesWhoseNamesBeginWithCAreNodesOnEveryHost() {
        var cache = ServiceRole.of("cache", Msg.class, Hop::new).nodes(2);
        var coordinator =
                ServiceRole.of("coordinator", Msg.class, Hop::new).nodes(1).calling("cache");
        var application = Application.of(coordinator, cache);
        var request = new Msg.Pass(List.of("cache0", "cache1"));
        var expected = new Msg.Seen("cache0 has reached one of [cache0, cache1]");

        var peers = freeAddresses(application);
        var nodes = application.nodeIds().stream()
                .map(id -> launch(application, id, peers))
                .toList();
        try {
            assertThat(nodes.getFirst().call(request, TIMEOUT).join().orThrow()).isEqualTo(expected);
        } finally {
            nodes.forEach(NetNode::close);
        }
        try (var host = LocalHost.of(application, LocalSettings.defaults())) {
            host.startAll();
            assertThat(host.client(Msg.class)
                            .call("coordinator0", request, TIMEOUT)
                            .join()
                            .orThrow())
                    .isEqualTo(expected);
        }
        // Only the messages between nodes have a latency.
        Simulation.of(application, coordinator)
                .nemesis()
                .latency(Latency.constant(Duration.ofMillis(100)))
                .run(1, run -> {
                    var reply = run.client().call("coordinator0", request, TIMEOUT);
                    run.after(
                            Duration.ofMillis(399),
                            () -> assertThat(reply.isDone()).isFalse());
                    run.check(() -> assertThat(reply.outcome().orThrow()).isEqualTo(expected));
                });
    }

    @Test
    void variantReplacesItsRoleInASimulation() {
        Simulation.of(CHAIN, FRONT)
                .with(SimulatedRole.of(BACK).nodes(3))
                .nemesis()
                .run(1, run -> {
                    var reply = run.client().call("front0", new Msg.Pass(List.of("middle0", "back2")), TIMEOUT);
                    run.check(() -> assertThat(reply.outcome().orThrow())
                            .isEqualTo(new Msg.Seen("a client has reached one of [back0, back1, back2]")));
                });
    }

    @Test
    void allNodesGetConsecutivePortsAndOnlyTheAddressesThatTheyNeed() {
        var all = RoleSettings.ofAll(CHAIN, List.of("--http", "localhost:8080"));

        assertThat(all).map(node -> node.settings().listen().port()).containsExactly(7000, 7001, 7002, 7003);
        assertThat(all)
                .map(node -> node.settings().http().orElseThrow().port())
                .containsExactly(8080, 8081, 8082, 8083);
        assertThat(all.get(1).options().remotes()).containsOnlyKeys("back0", "back1");
        assertThat(all.get(2).options().remotes()).isEmpty();
        assertThat(all.get(2).settings().peers()).containsOnlyKeys("back0", "back1");
    }

    private static void assertRefused(String message, String id, String peers) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RoleSettings.ofOne(CHAIN, List.of("--node", id, "--peers", peers)))
                .withMessageContaining(message);
    }

    @Test
    void mistakesAreRefused() {
        assertRefused("lacks [back1]", "middle0", "middle0=localhost:1,back0=localhost:2");
        assertRefused("back belongs to none", "back", "back0=localhost:1,back1=localhost:2");
        assertRefused("too few nodes", "back0", "back0=localhost:1");
        assertRefused("bak1 belongs to none", "back0", "back0=localhost:1,bak1=localhost:2");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Application.of(FRONT, BACK))
                .withMessageContaining("calls [middle]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Application.of(BACK, ServiceRole.of("back1", Msg.class, Hop::new)))
                .withMessageContaining("cannot be told apart");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RoleSettings.ofAll(CHAIN, List.of("--listen", "localhost:1")))
                .withMessageContaining("is for one node");
    }
}
