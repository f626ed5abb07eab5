package dev.gyre.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs annotated tests through the JUnit launcher and checks their results. */
class SimulationExtensionTest {
    private static final FailedSeedFile KEPT =
            FailedSeedFile.of(CounterSimulationTest.class.getName() + ".totalIsTheSumOfAllAdds");

    /** A test that does not select a service. */
    static class Forgetful {
        @SimulationTest(seeds = 1)
        void nothing(Simulation<?, ?> simulation) {
            simulation.test(run -> {});
        }
    }

    /** A test that configures its simulation and never runs it. */
    static class Idle {
        @SimulationTest
        void nothing(Simulation<?, ?> simulation) {
            simulation.running(Counter.Msg.class, Counter::new).nodes(5);
        }
    }

    /** A test with an assertion that no seed meets. */
    static class Unlucky {
        @SimulationTest(seeds = 3)
        void nothing(Simulation<?, ?> simulation) {
            simulation.running(Counter.Msg.class, Counter::new).test(run -> run.sometimes("luck", false));
        }
    }

    /** A test whose node depends on the order of a set. */
    static class Unordered {
        @SimulationTest(seeds = 2)
        void nothing(Simulation<?, ?> simulation) {
            simulation
                    .running(Counter.Msg.class, Counter::new)
                    .test(run -> Set.of("n0", "n1")
                            .forEach(node -> run.client().call(node, new Counter.Msg.Read(), Duration.ofSeconds(1))));
        }
    }

    /** A test that is deterministic. */
    static class Ordered {
        @SimulationTest(seeds = 5)
        void nothing(Simulation<?, ?> simulation) {
            simulation
                    .running(Counter.Msg.class, Counter::new)
                    .test(run -> run.client().call(run.anyNode(), new Counter.Msg.Read(), Duration.ofSeconds(1)));
        }
    }

    @AfterEach
    void forget() throws Exception {
        Counter.isWrong = false;
        KEPT.delete();
    }

    /** Runs the single test of a class and returns its failure, if any. */
    private static Optional<Throwable> run(Class<?> tests) {
        return run(tests, Map.of());
    }

    private static Optional<Throwable> run(Class<?> tests, Map<String, String> parameters) {
        var ends = new ArrayList<Optional<Throwable>>();
        var request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(tests))
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "false")
                .configurationParameter(SimulationExtension.SECOND_JVM, "false")
                .configurationParameters(parameters)
                .build();
        LauncherFactory.create().execute(request, new TestExecutionListener() {
            @Override
            public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                if (test.isTest()) {
                    ends.add(result.getThrowable());
                }
            }
        });
        assertThat(ends).hasSize(1);
        return ends.getFirst();
    }

    @Test
    @EveryCommit
    void testThatHoldsPasses() throws Exception {
        assertThat(run(CounterSimulationTest.class)).isEmpty();
        assertThat(KEPT.read()).isEmpty();
    }

    @Test
    @EveryCommit
    void failureTellsTheSmallestRunAndItsSeedComesFirstUntilItPasses() throws Exception {
        Counter.isWrong = true;

        assertThat(run(CounterSimulationTest.class)).get().isInstanceOfSatisfying(SimulationFailure.class, failure -> {
            assertThat(failure.getMessage())
                    .startsWith("seed 1 fails; run(1, …) replays it")
                    .contains("expected: ReadOk[total=")
                    .contains("to 1 node, 0 fault steps and 1 client action:")
                    .contains("n0: add {value: ")
                    .contains("/seed-1.html")
                    .contains("(CounterSimulationTest.java:")
                    .endsWith("Replay: mvn test -Dtest='CounterSimulationTest#totalIsTheSumOfAllAdds' -Dgyre.seed=1");
            assertThat(String.valueOf(failure.getMessage()).lines()).hasSizeLessThan(20);
        });
        assertThat(KEPT.read()).hasValue(1);

        KEPT.write(4711);
        assertThat(run(CounterSimulationTest.class))
                .get()
                .isInstanceOfSatisfying(
                        SimulationFailure.class,
                        failure -> assertThat(failure.seed()).isEqualTo(4711));

        Counter.isWrong = false;
        assertThat(run(CounterSimulationTest.class)).isEmpty();
        assertThat(KEPT.read()).isEmpty();
    }

    @Test
    void simulationWithoutNodesSaysWhatToDo() throws Exception {
        assertThat(run(Forgetful.class))
                .get()
                .satisfies(failure ->
                        assertThat(failure).hasMessageContaining("call simulation.running(Msg.class, MyNode::new)"));
        FailedSeedFile.of(Forgetful.class.getName() + ".nothing").delete();
    }

    @Test
    @Slow
    void testFailsIfItDiffersInASecondJvm() {
        var inSecondJvm = Map.of(SimulationExtension.SECOND_JVM, "true");

        assertThat(run(Unordered.class, inSecondJvm).orElseThrow())
                .hasMessageContainingAll("not deterministic", "c1 -> n0", "c1 -> n1", "Set.of");
        assertThat(run(Unordered.class)).isEmpty();
        assertThat(run(Ordered.class, inSecondJvm)).isEmpty();
    }

    @Test
    void methodThatRunsNoSeedFails() {
        assertThat(run(Idle.class).orElseThrow()).hasMessageContainingAll("ran no seed", ".test(scenario)");
    }

    @Test
    void sometimesAssertionIsEnforcedUnlessASeedIsReplayed() {
        assertThat(run(Unlucky.class).orElseThrow()).hasMessageContainingAll("sometimes(\"luck\")", " 3 ");
        assertThat(run(Unlucky.class, Map.of("gyre.seed", "2"))).isEmpty();
    }

    @Test
    @EveryCommit
    void budgetMakesASweepGoOnAfterItsSeeds() {
        assertThat(run(Unlucky.class, Map.of("gyre.budgetSeconds", "1")).orElseThrow())
                .hasMessageContaining("sometimes(\"luck\")")
                .hasMessageNotContaining("none of the 3 seeds");
        assertThat(run(Unlucky.class, Map.of("gyre.budgetSeconds", "1m")).orElseThrow())
                .hasMessageContaining("gyre.budgetSeconds must be a whole number of seconds");
    }

    @Test
    void replayRunsOnlyItsSeedAndKeepsTheSavedOne() throws Exception {
        Counter.isWrong = true;
        assertThat(run(CounterSimulationTest.class, Map.of("gyre.seed", "900")).orElseThrow())
                .hasMessageStartingWith("seed 900 fails");

        Counter.isWrong = false;
        assertThat(run(CounterSimulationTest.class, Map.of("gyre.seed", "5"))).isEmpty();
        assertThat(KEPT.read()).hasValue(900);
        assertThat(run(CounterSimulationTest.class, Map.of("gyre.seed", "five")).orElseThrow())
                .hasMessageContaining("gyre.seed must be the number");
    }

    @Test
    void fileThatHoldsNoSeedIsNamed() throws Exception {
        KEPT.write(1);
        Files.writeString(KEPT.file(), "one");

        assertThat(run(CounterSimulationTest.class))
                .get()
                .satisfies(failure -> assertThat(failure).hasMessageContaining("does not contain a seed; delete it"));
    }
}
