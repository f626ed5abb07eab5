package dev.gyre.core.search;

import dev.gyre.core.nemesis.ScheduledFault;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

/**
 * The script of a run: the parts that the {@link Shrinker} can remove. A script and a seed determine a run. Scripts are
 * immutable values.
 *
 * @param <S> the implementing type
 */
public interface Shrinkable<S> {
    /** A list in a script from which any elements can be removed, such as its requests. */
    record Part<S, E>(Function<S, List<E>> elements, BiFunction<S, List<E>, S> with) {}

    /** Returns the length of the phase with faults and requests. */
    long timeLimitNanos();

    /** Returns this script cut off at a time, at which the remaining faults are healed. */
    S until(long limitNanos);

    /** Returns the faults of the nemesis, in time order. */
    List<ScheduledFault> faults();

    /** Returns this script with other faults of the nemesis. */
    S withFaults(List<ScheduledFault> faults);

    /** Returns this script with only those of its planned faults whose time passes a test. Repairs stay. */
    S withPlanned(LongPredicate keepsNanos);

    /** Returns the other lists of the script, in the order in which they are reduced. */
    List<Part<S, ?>> parts();

    /** Returns the changes that leave fewer nodes or clients. Each is tried once, in order, and kept if the run fails. */
    List<UnaryOperator<S>> smallerClusters();

    /** Returns the changes that make the run shorter, which are tried in the same way. */
    List<UnaryOperator<S>> shorterTimes();

    /** Describes the size, such as {@code 2 nodes, 1 fault and 3 operations}. */
    String describeSize();
}
