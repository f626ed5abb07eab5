package dev.gyre.testsupport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that uses {@link Seeds}, so that {@code .ci/search} finds it. A search runs the whole test once for each
 * seed that it draws. The test must therefore pass with any single seed, and check a coverage floor only if {@link
 * Seeds#checksCoverage} is true or {@link Seeds#count} is large enough.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag(Sweep.TAG)
@ExtendWith(SweepExtension.class)
public @interface Sweep {
    /** The JUnit tag of sweeps. */
    String TAG = "sweep";

    /** The weight of a simulation of a whole protocol, whose faults may take thousands of seeds to show. */
    int DEEP = 10;

    /** Returns the sweep's share of the time of a search. With 0, it runs only if a search has its exact name. */
    int weight() default 1;
}
