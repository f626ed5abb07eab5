package dev.gyre.maelstrom.mutants;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.Storage;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.junit.SimulationTest;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.ArgumentMatchers;

/**
 * Runs the power-loss tests of {@code maelstrom new}, with their own seeds and settings, on nodes that start each sync but
 * do not wait for it. Such a node loses a write only if the power fails during the sync.
 */
class MissingSyncTest {
    @TempDir
    private Path pages = Path.of("");

    @Test
    @EveryCommit
    void testOfTheFirstProjectFindsAMissingSync() {
        assertFound("linkv.KvNodeTest");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "linmutex.LockNodeTest",
                "kafka.LogNodeTest",
                "listappend.TxnNodeTest",
                "rwregister.TxnNodeTest",
                "keyedtotals.TotalsNodeTest",
                "windowedtotals.WindowsNodeTest"
            })
    @Slow
    void testsOfTheOtherProjectsFindAMissingSync(String testClass) {
        assertFound(testClass);
    }

    @Test
    @Slow
    void nodeThatWaitsForItsSyncsPassesInTheSameHarness() throws ReflectiveOperationException {
        run("linkv.KvNodeTest", UnaryOperator.identity());
    }

    private void assertFound(String testClass) {
        assertThatThrownBy(() -> run(testClass, HastyStorage::new))
                .isInstanceOf(InvocationTargetException.class)
                .cause()
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("lost-writes");
    }

    /** Calls the test of a template with a simulation that gives the template's node another storage. */
    private void run(String testClass, UnaryOperator<Storage> twist) throws ReflectiveOperationException {
        var type = Class.forName("dev.gyre.templates." + testClass);
        var test = type.getDeclaredMethod("acknowledgedWritesSurvivePowerLoss", Simulation.class);
        var budget = test.getAnnotation(SimulationTest.class);
        var seeds = LongStream.range(budget.firstSeed(), budget.firstSeed() + budget.seeds())
                .boxed()
                .toList();
        Simulation<?, ?> simulation = mock();
        when(simulation.running(ArgumentMatchers.<Class<Object>>any(), any())).thenAnswer(call -> {
            Class<Object> payloads = call.getArgument(0);
            ServiceFactory<Object, Object> node = call.getArgument(1);
            var twisted = new Twist<>(payloads, node).storage(twist);
            return Simulation.of(payloads, twisted.factory())
                    .seeds(seeds)
                    .shrinkRuns(0)
                    .pages(pages);
        });
        var constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        test.setAccessible(true);
        test.invoke(constructor.newInstance(), simulation);
    }
}
