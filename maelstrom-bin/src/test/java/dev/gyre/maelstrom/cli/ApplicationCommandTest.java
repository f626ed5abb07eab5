package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.Principal;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.simulation.SimulatedRole;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SweepSummary;
import dev.gyre.templates.linkv.Gateway;
import dev.gyre.templates.linkv.KvApplication;
import dev.gyre.templates.linkv.KvNode.Msg;
import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import dev.gyre.workloads.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests workloads on an application of several roles. */
class ApplicationCommandTest extends CommandLineTest {
    private static final String KV = " -w lin-kv --application " + KvApplication.class.getName();

    /** A store that loses its data in a crash, and that accepts only calls from another cluster. */
    static final class Memory implements Service<Msg, Void> {
        private final Map<Long, Long> values = new TreeMap<>();

        @Override
        public void step(Event<Msg, Void> event, Network<Msg> network) {
            if (!(event instanceof Event.Received(var message))) {
                return;
            }
            assertThat(network.principal()).containsInstanceOf(Principal.Anonymous.class);
            assertThat(network.nodeIds()).containsExactly(network.nodeId());
            network.reply(message, apply(message.payload()));
        }

        private Msg apply(Msg request) {
            if (request instanceof Msg.Read(long key)) {
                return new Msg.ReadOk(valueOf(key));
            }
            if (request instanceof Msg.Write(long key, long value)) {
                values.put(key, value);
                return new Msg.WriteOk();
            }
            var cas = (Msg.Cas) request;
            if (valueOf(cas.key()) != cas.from()) {
                throw new RpcError(ErrorCode.PRECONDITION_FAILED, "another value");
            }
            values.put(cas.key(), cas.to());
            return new Msg.CasOk();
        }

        private long valueOf(long key) {
            return Optional.ofNullable(values.get(key))
                    .orElseThrow(() -> new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, "no value"));
        }
    }

    private static final ServiceFactory<Msg, Void> MEMORY = node -> new Memory();

    private static ServiceRole<Msg, Void> gateways(String callee) {
        return ServiceRole.<Msg, Void>of("gateway", Msg.class, node -> new Gateway(List.of(callee)))
                .nodes(2);
    }

    static final class OnCache {
        static final Application APPLICATION = Application.of(
                ServiceRole.of("cache", Msg.class, MEMORY).nodes(1),
                gateways("cache0").calling("cache"));
    }

    static final class OnStub {
        static final Application APPLICATION =
                Application.of(gateways("cloud").calling("cloud"), ServiceRole.stub("cloud", Msg.class, MEMORY));
    }

    static final class Undeclared {
        static final Application APPLICATION =
                Application.of(gateways("cloud"), ServiceRole.stub("cloud", Msg.class, MEMORY));
    }

    private int simulate(Class<?> application, String flags) {
        return command("simulate -w lin-kv --time-limit 8 --rate 20 --nemesis-interval 1 --application "
                + application.getName() + " " + flags);
    }

    @Test
    @EveryCommit
    void majorityOfEachRoleServes() {
        assertThat(simulate(KvApplication.class, "--nemesis all --heal majority --seeds 4"))
                .as(this::out)
                .isZero();
    }

    @Test
    @EveryCommit
    void operatorChangesAndWipesTheRoleThatCanBeAdministered() {
        assertThat(simulate(KvApplication.class, "--nemesis membership,wipe,kill --heal majority --seeds 6"))
                .as(this::out)
                .isZero();
        assertThat(err()).doesNotContain("raft_status");

        assertThat(out())
                .containsPattern("remove-member .* [1-9]\\d* committed")
                .containsPattern("wipe +[1-9]");
    }

    @Test
    @EveryCommit
    @SuppressWarnings("unchecked") // the roles of the template are not public
    void scenarioAndWorkloadHaveTheSameFaultsOfAnOperatorAndTheSameSummary() {
        var gateways =
                (ServiceRole<Msg, Void>) KvApplication.APPLICATION.roles().getFirst();
        var summaries = new ArrayList<SweepSummary>();
        var simulation = Simulation.of(KvApplication.APPLICATION, gateways)
                .nemesis("membership", "wipe", "kill", "partition")
                .healMajorityFirst()
                .chaos(Duration.ofSeconds(15))
                .seeds(LongStream.rangeClosed(1, Effort.scale(5, 100)).boxed().toList())
                .onSummary(summaries::add);

        simulation.test(Workload.named("lin-kv").withRate(20));
        simulation.test(run -> {
            var client = run.client();
            var timeout = Duration.ofSeconds(5);
            run.every(Duration.ofMillis(200), () -> client.call(run.anyNode(), new Msg.Write(1, 2), timeout));
            run.requireService(node -> client.call(node, new Msg.Write(1, 3), timeout));
        });

        assertThat(summaries).hasSize(2).allSatisfy(summary -> {
            assertThat(summary.served("write")).isPositive();
            assertThat(summary.injectionsOf("wipe")).isPositive();
            assertThat(summary.toString()).containsPattern("add-member .* [1-9]\\d* committed");
        });
    }

    @Test
    void applicationWithoutSuchARoleIsAWrongCall() {
        assertThat(simulate(OnStub.class, "--nemesis wipe")).isEqualTo(ExitCode.USAGE);

        assertThat(err().strip()).contains("do not support the fault wipe").hasLineCount(1);
    }

    @Test
    @EveryCommit
    void crashOfAnotherRoleIsFoundShrunkAndReplayed() throws IOException {
        assertThat(simulate(OnCache.class, "--role gateway --nemesis kill --seeds 10"))
                .as(this::out)
                .isOne();

        assertThat(out()).contains("It had 3 nodes", "cache0: restarts").containsPattern(shrunkTo(1, 1, 2));
        var run = store().resolve("latest").toRealPath();
        assertThat(command("analyze")).as(this::err).isOne();
        assertFailureReplays(run.resolve("shrunk"));
    }

    @Test
    @EveryCommit
    void stubNeverCrashes() {
        assertThat(simulate(OnStub.class, "--nemesis all,kill-wipe --seeds 20"))
                .as(this::out)
                .isZero();
    }

    @Test
    @EveryCommit
    void undeclaredCallFails() {
        assertThat(simulate(Undeclared.class, "--seeds 1 --no-shrink"))
                .as(this::out)
                .isOne();

        assertThat(out()).contains("ServiceRole.calling");
    }

    /** The run is longer than a server waits for the first request on a connection, which the stub never gets from a worker. */
    @Test
    @ResourceLock("processors") // starts JVMs
    @Slow
    void processesCallOtherRolesThroughLinksWithLatency() {
        assertThat(command(
                        "test -w lin-kv --time-limit 20 --rate 5 --concurrency 2n --latency 50 --init-limit 60 --application "
                                + OnStub.class.getName()))
                .as(() -> out() + err())
                .isZero();

        assertThat(Double.parseDouble(result("/perf/latencies/0.5"))).isGreaterThanOrEqualTo(100);
    }

    @Test
    void variantOfARoleIsRefused() {
        var stub = OnStub.APPLICATION.roles().getLast();
        var simulation = Simulation.of(
                        OnStub.APPLICATION, OnStub.APPLICATION.roles().getFirst())
                .with(SimulatedRole.of(stub).nemesis());

        assertThatIllegalStateException()
                .isThrownBy(() -> simulation.test(Workload.named("lin-kv")))
                .withMessageContaining("SimulatedRole");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            simulate APP --role stor                | Did you mean store?
            simulate APP --node-count 3             | the application names the nodes
            simulate APP --nemesis rescale          | rescale acts on one cluster
            simulate APP --service app.Node         | --service and --application
            simulate APP --bin lin-kv               | --bin and --application
            simulate --bin lin-kv --role store      | --role requires --application
            simulate --application app.None         | there is no such class
            simulate --application java.lang.String | exactly one static field
            test APP --transport stdio              | remove --transport
            """)
    void mistakeIsOneLine(String arguments, String problem) {
        assertThat(command(arguments.replace(" APP", KV))).isEqualTo(ExitCode.USAGE);

        assertThat(err().strip()).contains(problem).hasLineCount(1);
    }
}
