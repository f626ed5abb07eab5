package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.checker.Model;
import dev.gyre.core.simulation.AdminFault;
import dev.gyre.core.simulation.AdminKind;
import dev.gyre.core.simulation.AdminPlan;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.SimulatedRole;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates a system of eleven nodes: two gateways in front of three replicated shards of counters. */
class ShardedStoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int KEYS = 12;

    private static final Model<Long, Add, Long> COUNTER =
            Model.of(0L, (sum, add) -> sum + add.delta(), (sum, add) -> sum + add.delta(), Add::reads);

    private static final ReplicaSpec<Add, Long, Counters> SPEC = ReplicaSpec.of(Counters.class, Counters::new);

    private static final List<SimulatedRole<ReplicaProtocol, Runnable>> SHARDS = Stream.of("cache", "left", "right")
            .map(name -> SimulatedRole.of(name, ReplicaProtocol.class, ReplicaService.factory(SPEC)))
            .toList();

    sealed interface Msg {}

    record Request(Add add) implements Msg {}

    record Sum(long value) implements Msg {}

    record Add(int key, long delta) {
        boolean reads() {
            return delta == 0;
        }
    }

    static final class Counters implements Machine<Add, Long> {
        private final TreeMap<Integer, Long> sums = new TreeMap<>();

        @Override
        public Long apply(Add add, Context<Add, Long> context) {
            return sums.merge(add.key(), add.delta(), Long::sum);
        }
    }

    /** The mistakes of a gateway, which show only if a shard does not answer in time. */
    enum Bug {
        NONE,
        SUBMITS_AGAIN,
        ANSWERS_FROM_MEMORY
    }

    private static ServiceFactory<Msg, Void> gateway(Bug bug) {
        return node -> {
            var shards = SHARDS.stream()
                    .map(role -> NodeClient.of(node, role.nodeIds(), SPEC))
                    .toList();
            var seen = new TreeMap<Integer, Long>();
            return (event, network) -> {
                if (event instanceof Event.Received<Msg, Void>(var message)
                        && message.payload() instanceof Request(var add)) {
                    var shard = shards.get(add.key() % shards.size());
                    shard.submit(add, TIMEOUT)
                            .then(outcome -> {
                                boolean isLost = !(outcome instanceof Outcome.Ok);
                                if (isLost && bug == Bug.SUBMITS_AGAIN) {
                                    return shard.submit(add, TIMEOUT);
                                }
                                if (isLost && bug == Bug.ANSWERS_FROM_MEMORY && add.reads()) {
                                    return Promise.of(new Outcome.Ok<>(seen.getOrDefault(add.key(), 0L)));
                                }
                                return Promise.of(outcome);
                            })
                            .whenOk(sum -> {
                                seen.put(add.key(), sum);
                                network.reply(message, new Sum(sum));
                            });
                }
            };
        };
    }

    private static Simulation<Msg, Void> store(Bug bug) {
        var simulation = Simulation.of(
                SimulatedRole.of("gateway", Msg.class, gateway(bug)).nodes(2));
        SHARDS.forEach(simulation::with);
        return simulation;
    }

    private static void count(SimulationRun<Msg> run) {
        var client = run.client();
        var history = run.<Add, Long>history();
        run.every(Duration.ofMillis(80), () -> {
            var add = new Add(run.random().nextInt(KEYS), run.random().nextInt(2));
            var reply = client.call(run.anyNode(), new Request(add), Sum.class, TIMEOUT.multipliedBy(3));
            history.record(add, reply.map(Sum::value));
        });
        history.checkLinearizable(COUNTER, Add::key);
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    @Slow
    void hundredsOfActionsShrinkToAHandful(Bug bug) {
        var store = store(bug).shrinkRuns(150).shrinkTime(Duration.ofMinutes(5));

        assertThatThrownBy(() -> store.test(ShardedStoreTest::count))
                .hasMessageContaining("Not linearizable")
                .hasMessageFindingMatch(
                        "Shrunk from 11 nodes, .* and 375 client actions to 1[01] nodes, [1-3] fault steps? and [1-5] client");
    }

    @Test
    @Sweep
    @EveryCommit
    void membersOfEveryRoleChangeBehindTheGateways() {
        var seeds = Seeds.of(3, 100);
        var store = store(Bug.NONE).settle(Duration.ofSeconds(20));
        SHARDS.forEach(shard -> store.administration(shard.name(), AdminKind.ALL));

        store.sweep(seeds.first(), seeds.count(), run -> {
            count(run);
            var client = run.client();
            for (int key = 0; key < SHARDS.size(); key++) {
                var read = new Request(new Add(key, 0));
                run.requireService(node -> client.call(node, read, TIMEOUT.multipliedBy(3)));
            }
            run.check(() -> SHARDS.forEach(shard -> {
                assertThat(run.nodeIds(shard)).contains(shard.name() + 0).allMatch(id -> id.startsWith(shard.name()));
                run.sometimes(
                        shard.name() + " has other members", !run.nodeIds(shard).equals(shard.nodeIds()));
            }));
        });
    }

    @Test
    void roleWhoseNameBeginsLikeThatOfAClientGainsAMember() {
        var plan = AdminPlan.NONE
                .with(TIMEOUT, new AdminFault.Add("cache3", List.of("cache0"), true))
                .with(TIMEOUT, new AdminFault.Remove("cache1", AdminFault.Shutdown.AFTER));

        store(Bug.NONE)
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(4))
                .settle(Duration.ofSeconds(2))
                .administration("cache", plan)
                .run(1, run -> {
                    count(run);
                    run.check(() -> assertThat(run.nodeIds(SHARDS.getFirst()))
                            .containsExactlyInAnyOrder("cache0", "cache2", "cache3"));
                });
    }

    @Test
    void administrationOfAnUnknownRoleIsRefused() {
        assertThatThrownBy(() ->
                        store(Bug.NONE).administration("middle", AdminKind.ALL).run(1, run -> {}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("middle");
    }
}
