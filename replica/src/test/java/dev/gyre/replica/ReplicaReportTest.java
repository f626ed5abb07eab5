package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gyre.core.Event;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.SimulatedRole;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the report of a failure shows the requests of a service to replicas. */
class ReplicaReportTest {
    sealed interface Msg {}

    record Deposit(long cents) implements Msg {}

    record Balance(long cents) implements Msg {}

    record Credit(long cents) {}

    static final class Account implements Machine<Credit, Long> {
        private long balance;

        @Override
        public Long apply(Credit credit, Context<Credit, Long> context) {
            balance += 2 * credit.cents();
            return balance;
        }
    }

    @Test
    @EveryCommit
    void commandAppearsWhereItIsSubmittedAppliedAndAnsweredWithoutGyresMessages() {
        var spec = ReplicaSpec.of(Account.class, Account::new);
        var ledger = SimulatedRole.of("ledger", ReplicaProtocol.class, ReplicaService.factory(spec))
                .nodes(3);
        ServiceFactory<Msg, Void> api = node -> {
            var client = NodeClient.of(node, ledger.nodeIds(), spec);
            return (event, network) -> {
                if (event instanceof Event.Received<Msg, Void>(var message)
                        && message.payload() instanceof Deposit it) {
                    client.submit(new Credit(it.cents())).whenOk(cents -> network.reply(message, new Balance(cents)));
                }
            };
        };
        var system = Simulation.of(SimulatedRole.of("api", Msg.class, api).nodes(1))
                .with(ledger)
                .chaos(Duration.ofSeconds(3))
                .settle(Duration.ofSeconds(1))
                .faults(FaultPlan.NONE)
                .seeds(List.of(1L))
                .shrinkRuns(0);

        var failure = assertThrows(
                SimulationFailure.class,
                () -> system.test(run -> {
                    var history = run.<Long, Balance>history();
                    run.after(
                            Duration.ofSeconds(2),
                            () -> history.record(
                                    150L,
                                    run.client().call("api0", new Deposit(150), Balance.class, Duration.ofSeconds(3))));
                    history.checkEach(it -> assertThat(it.outcome().orThrow()).isEqualTo(new Balance(150)));
                }));

        assertThat(failure.getMessage())
                .containsSubsequence(
                        "api0: deposit {cents: 150} from c1",
                        "submits Credit(cents: 150)  at ReplicaReportTest.java:",
                        "Account applies Credit(cents: 150) → 300",
                        "api0: Credit(cents: 150) returns 300",
                        "sends balance {cents: 300} to c1")
                .containsOnlyOnce("balance: 0 → 300")
                .doesNotContain("replica_", "Raft (", "raft.commitIndex", "a trigger fired");
    }
}
