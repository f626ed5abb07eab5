package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.DurableSet.Care;
import dev.gyre.core.simulation.DurableSet.Msg;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Under disk faults a correct service loses nothing, and each typical mistake is detected. */
class DiskFaultsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static Simulation<Msg, Void> cluster(UnaryOperator<Care> change) {
        return Simulation.of(Msg.class, DurableSet.with(change)).nodes(1);
    }

    private static void nothingAcknowledgedIsLost(SimulationRun<Msg> run) {
        var client = run.client();
        var asked = new TreeSet<Long>();
        var acknowledged = new TreeSet<Long>();
        var next = new AtomicLong();
        run.every(Duration.ofMillis(20), () -> {
            long element = next.incrementAndGet();
            asked.add(element);
            client.call("n0", new Msg.Add(element), SECOND).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    acknowledged.add(element);
                }
            });
        });
        run.whenSettled(() -> {
            var reply = client.call("n0", new Msg.Read(), SECOND);
            run.check(() -> {
                var elements = ((Msg.ReadOk) reply.outcome().orThrow()).elements();
                assertThat(elements).containsAll(acknowledged);
                assertThat(asked).containsAll(elements);
            });
        });
        run.check(() -> assertThat(acknowledged).hasSizeGreaterThan(10));
    }

    private static void isFound(UnaryOperator<Care> mistake, String... faults) {
        var simulation = cluster(mistake).nemesis(faults);
        assertThatThrownBy(() -> simulation.sweep(1, 100, DiskFaultsTest::nothingAcknowledgedIsLost))
                .isInstanceOf(SimulationFailure.class);
    }

    @Test
    @Sweep
    void carefulServiceLosesNothingUnderAllUsualFaults() {
        var seeds = Seeds.of(30, 300);
        cluster(care -> care).sweep(seeds.first(), seeds.count(), DiskFaultsTest::nothingAcknowledgedIsLost);
    }

    @Test
    void sameSeedGivesTheSameHash() {
        cluster(care -> care).verify(3, DiskFaultsTest::nothingAcknowledgedIsLost);
    }

    @Test
    @EveryCommit
    void acknowledgementBeforeTheSyncIsFound() {
        isFound(care -> new Care(false, true, true, true), "kill");
    }

    @Test
    @Slow
    void newFileWhoseNameWasNotSyncedIsFound() {
        isFound(care -> new Care(true, false, true, true), "kill");
    }

    @Test
    @Slow
    void tornRecordThatNobodyChecksIsFound() {
        isFound(care -> new Care(true, true, false, true), "kill", "slow-disk");
    }

    @Test
    @EveryCommit
    void acknowledgementAfterAFailedSyncIsFound() {
        isFound(care -> new Care(true, true, true, false), "kill", "failed-sync");
    }

    @Test
    void flippedBitsAreFoundByThoseWhoLook() {
        var plan = FaultPlan.NONE
                .with(Duration.ofSeconds(10), new Fault.FlippedBit("n0", 0.5))
                .with(Duration.ofSeconds(11), Duration.ofSeconds(12), new Fault.Crash("n0"), new Fault.Restart("n0"));
        assertThatThrownBy(() -> cluster(care -> care).faults(plan).run(1, DiskFaultsTest::nothingAcknowledgedIsLost))
                .hasMessageContaining("FlippedBit[node=n0, where=0.5]");
    }

    @Test
    void nodeThatItsDiskFailsStopsAndIsStartedAgain() {
        var plan = FaultPlan.NONE
                .with(Duration.ofSeconds(10), new Fault.FailingDisk("n0"))
                .with(Duration.ofSeconds(15), new Fault.MendDisk("n0"))
                .with(Duration.ofSeconds(15), new Fault.Restart("n0"));
        cluster(care -> care).faults(plan).run(1, run -> {
            nothingAcknowledgedIsLost(run);
            run.after(
                    Duration.ofSeconds(12),
                    () -> run.client()
                            .call("n0", new Msg.Read(), SECOND)
                            .whenDone(outcome -> assertThat(outcome).isInstanceOf(Outcome.Unknown.class)));
        });
    }

    @Test
    void nemesisFlipsBitsOfOneNodeOnly() {
        var idle = Simulation.<Msg, Void>of(Msg.class, node -> (event, network) -> {})
                .nemesis("flipped-bit");
        var victims = new TreeSet<String>();
        for (int seed = 1; seed <= 10; seed++) {
            var nodes = new ScenarioRunner<>(idle, run -> {})
                    .run(seed, false, false).script().faults().stream()
                            .filter(fault -> fault.fault().equals("flipped-bit"))
                            .map(fault -> fault.what().getFirst().substring(0, 2))
                            .toList();
            assertThat(nodes).hasSizeGreaterThan(1).containsOnly(nodes.getFirst());
            victims.addAll(nodes);
        }
        assertThat(victims).hasSizeGreaterThan(1);
    }

    @Test
    void bitsThatTheNemesisFlipsAreFoundByThoseWhoLook() {
        isFound(care -> care, "flipped-bit", "kill");
    }
}
