package dev.gyre.core.explain;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The simulation hooks through which Gyre's own components describe themselves, and reveal the application's code that they
 * run. Outside a simulation they do nothing. They may be used only on the node's thread.
 */
public interface Inspector {
    /** The inspector of a node that is not simulated. */
    Inspector NONE = new Inspector() {};

    /** Returns the inspector of the simulation in which {@code node} runs, or {@link #NONE}. */
    static Inspector of(NodeContext<?, ?> node) {
        return node.monitoring() instanceof Inspector inspector ? inspector : NONE;
    }

    /** Returns whether an exception shows a bug. Code that calls other systems reports their failures by throwing, but not by these. */
    static boolean isBug(Throwable failure) {
        return failure instanceof AssertionError
                || failure instanceof NullPointerException
                || failure instanceof ClassCastException
                || failure instanceof IndexOutOfBoundsException
                || failure instanceof ArithmeticException
                || failure instanceof NoSuchElementException
                || failure instanceof ConcurrentModificationException
                || failure instanceof StackOverflowError;
    }

    /**
     * Shows a summary among the fields of the node, in place of the internals of a Raft group.
     *
     * @param summary returns values by name, in a fixed order: at least {@code role}, {@code term}, {@code lastIndex}
     *     and {@code commitIndex}, or none while the group is not running. It is called after each step of a recorded
     *     run and after some of a search, and must have no side effects
     */
    default void show(String name, Supplier<Map<String, Object>> summary) {}

    /**
     * Registers an object of the application that has state, such as a machine. The simulation checks its invariants after
     * each step of the node, inspects its class, and shows its fields in reports. A later call for a name replaces an
     * earlier one.
     *
     * @param name the same on each node that has a replica of the object, such as {@code state(orders)}
     * @param current returns the object, which a restore may have replaced; or nothing while there is none in a consistent
     *     state. It must be cheap, and have no side effects
     */
    default void hosts(String name, Supplier<Optional<?>> current) {}

    /**
     * Reports a request of the application that travels in Gyre's own messages, such as a command for a replica.
     *
     * @param isQuery whether the request only reads
     * @return the receiver of the outcome, to be called just before the application gets it
     */
    default Consumer<Outcome<?>> requests(Object request, boolean isQuery) {
        return outcome -> {};
    }

    /** Reports that a machine of the application has applied a command or a query at an index, with a reply or an {@code RpcError}. */
    default void applies(Object machine, long index, Object command, @Nullable Object reply) {}

    /**
     * Reports an event that a listener of the application is about to get.
     *
     * @param what the constant words before the value, such as {@code the session is}
     */
    default void notifies(String what, Object value) {}

    /** Has the code of an object inspected whose fields are of no interest, such as a function of a job. It may be a lambda. */
    default void runs(Object code) {}

    /**
     * Reports an exception of the application that the component survives, for example by refusing a command. The run fails
     * unless its test allows that.
     *
     * @param what the code that threw, as the subject of a sentence, such as {@code the command Add}
     */
    default void threw(String what, Throwable failure) {}

    /**
     * Registers an action that releases real resources when the run ends, such as the files of a database. A simulated node
     * is never closed, and no process ends with it.
     */
    default void releaseAfterRun(Runnable release) {}

    /** Reports a finding. Unless it is a difference of snapshots, it fails the run only if the test forbids it. Those of one code count as one. */
    default void found(Problem problem) {}

    /**
     * Counts a check in the summary of a sweep.
     *
     * @param what a constant noun phrase, such as {@code comparison of snapshots}
     */
    default void checked(String what) {}
}
