package dev.gyre.workloads.simulate;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.config.UnreadSettings;
import dev.gyre.core.simulation.StepBudget;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The code that simulated nodes run.
 *
 * @param payloads the type of its messages
 * @param factory creates the service of each node; may be called from several threads concurrently
 * @param arguments the arguments in each node's context
 * @param stepBudget the number of steps at one instant, or of waiting steps, beyond which a run counts as a livelock
 * @param beforeEachRun called with the seed before the nodes of a run start
 */
public record Program<M, S>(
        Class<M> payloads,
        ServiceFactory<M, S> factory,
        List<String> arguments,
        int stepBudget,
        LongConsumer beforeEachRun) {
    /** Copies the arguments. */
    public Program {
        arguments = List.copyOf(arguments);
    }

    /** Creates a program with the default step budget. */
    public Program(Class<M> payloads, ServiceFactory<M, S> factory, List<String> arguments) {
        this(payloads, factory, arguments, StepBudget.DEFAULT_STEPS, seed -> {});
    }

    /** Creates a program without arguments. */
    public Program(Class<M> payloads, ServiceFactory<M, S> factory) {
        this(payloads, factory, List.of());
    }

    /** Returns this program with nodes that report the library's flags that nothing reads, on each start. */
    public Program<M, S> checkingArguments(Consumer<String> warnings) {
        return new Program<>(
                payloads, UnreadSettings.checking(arguments, factory, warnings), arguments, stepBudget, beforeEachRun);
    }

    /** Returns this program with another step budget. */
    public Program<M, S> withStepBudget(int steps) {
        return new Program<>(payloads, factory, arguments, steps, beforeEachRun);
    }
}
