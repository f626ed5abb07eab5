/**
 * JUnit Jupiter support for {@linkplain dev.gyre.core.simulation simulations}. A method annotated with
 * {@link dev.gyre.junit.SimulationTest} runs a scenario over many seeds, shrinks a failure, and remembers the failing
 * seed for the next run.
 *
 * <pre>{@code
 * @SimulationTest(seeds = 200)
 * void totalIsTheSumOfAllAdds(Simulation<?, ?> simulation) {
 *     simulation
 *             .running(Counter.Msg.class, Counter::new)
 *             .nemesis("without-crashes")
 *             .test(run -> {
 *                 // …
 *             });
 * }
 * }</pre>
 */
package dev.gyre.junit;
