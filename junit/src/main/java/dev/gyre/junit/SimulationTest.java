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
 * A test of a simulated cluster. Its method takes a {@code Simulation<?, ?>}, says with {@link Simulation#running} what the nodes run, and calls
 * {@link Simulation#test(Scenario)}, which runs all seeds.
 *
 * <p>For a replicated service, {@link Simulation#administration(java.util.Set)} adds an operator who grows, shrinks,
 * replaces and wipes its members.
 *
 * <p>If a seed fails, the failure tells the smallest run that fails by the same check. The seed is kept in the folder {@value SimulationExtension#FOLDER}
 * of the working directory, and is the first one of the next runs until it passes.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Test
@ExtendWith(SimulationExtension.class)
public @interface SimulationTest {
    /** How many seeds are run, at least 1. */
    int seeds() default 100;

    /** The first seed; the others follow it. */
    long firstSeed() default 1;
}
