package dev.gyre.junit;

import dev.gyre.core.simulation.Scenario;
import dev.gyre.core.simulation.Simulation;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test method that runs a simulated cluster over many seeds. The method takes a {@code Simulation<?, ?>},
 * selects the service with {@link Simulation#running}, and passes a {@link Scenario} to
 * {@link Simulation#test(Scenario)}:
 *
 * <pre>{@code
 * @SimulationTest(seeds = 200)
 * void totalIsTheSumOfAllAdds(Simulation<?, ?> simulation) {
 *     simulation
 *             .running(Counter.Msg.class, Counter::new)
 *             .nemesis("without-crashes")
 *             .test(run -> {
 *                 var client = run.client();
 *                 var sum = new AtomicLong();
 *                 run.every(Duration.ofMillis(500), () -> {
 *                     long value = run.random().nextInt(10);
 *                     sum.addAndGet(value);
 *                     client.call("n0", new Counter.Msg.Add(value), Duration.ofMinutes(1));
 *                 });
 *                 run.whenSettled(() -> {
 *                     var reply = client.call("n0", new Counter.Msg.Read(), SECOND);
 *                     run.check(() ->
 *                             assertThat(reply.outcome().orThrow()).isEqualTo(new Counter.Msg.ReadOk(sum.get())));
 *                 });
 *             });
 * }
 * }</pre>
 *
 * <p>JUnit calls the method once and reports all seeds as one test. If a seed fails, the run is shrunk, and the failure
 * describes the smallest run found that fails the same check. The seed is saved in the folder
 * {@value SimulationExtension#FOLDER} under the working directory, and later executions run it first until the test
 * passes. To replay one seed with the nodes' log on the console, set the system property or configuration parameter
 * {@value SimulationExtension#SEED}. To {@linkplain Simulation#budget search for longer}, as in a nightly build, set
 * {@value SimulationExtension#BUDGET}.
 *
 * <p>The test also fails if it runs no seed of the simulation that it is given, if a seed is
 * {@linkplain Simulation#repeatEvery not deterministic}, or if a
 * {@linkplain dev.gyre.core.simulation.SimulationRun#sometimes sometimes assertion} holds in no seed.
 *
 * <p>The test then runs its first seeds again in a second JVM.
 * That takes a few seconds, and finds a dependence on the order of {@code Set.of} or {@code Map.of}, which is the same
 * throughout one JVM. The configuration parameter {@value SimulationExtension#SECOND_JVM} set to {@code false} turns it off.
 *
 * <p>For a replicated service, {@link Simulation#administration(java.util.Set)} adds an operator who adds, removes,
 * replaces and wipes members.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Test
@ExtendWith(SimulationExtension.class)
public @interface SimulationTest {
    /** Returns the number of consecutive seeds to run, which must be at least 1. */
    int seeds() default 100;

    /** Returns the first seed to run. */
    long firstSeed() default 1;
}
