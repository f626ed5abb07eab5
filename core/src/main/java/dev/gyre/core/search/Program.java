package dev.gyre.core.search;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.audit.FindingRules;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.simulation.Invariants;
import dev.gyre.core.simulation.StepBudget;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The code that simulated nodes run, and the checks of that code. Other roles bring their own services.
 *
 * @param payloads the type of its messages
 * @param factory creates the service of each node; may be called from several threads concurrently
 * @param arguments the arguments in each node's context
 * @param invariants the invariants to check besides those that the service's class declares
 * @param stepBudget the number of steps at one instant, or of waiting steps, beyond which a run counts as a livelock
 * @param findingRules the findings that the test allows or forbids
 * @param beforeEachRun called with the seed before the nodes of a run start
 */
public record Program<M, S>(
        Class<M> payloads,
        ServiceFactory<M, S> factory,
        List<String> arguments,
        List<Invariants<?>> invariants,
        int stepBudget,
        FindingRules findingRules,
        LongConsumer beforeEachRun) {
    /** Copies the arguments. */
    public Program {
        arguments = List.copyOf(arguments);
    }

    /** Creates a program with the default step budget. */
    public Program(Class<M> payloads, ServiceFactory<M, S> factory, List<String> arguments) {
        this(payloads, factory, arguments, List.of(), StepBudget.DEFAULT_STEPS, FindingRules.DEFAULT, seed -> {});
    }

    /** Creates a program without arguments. */
    public Program(Class<M> payloads, ServiceFactory<M, S> factory) {
        this(payloads, factory, List.of());
    }

    /** Returns the program of a role. */
    public static <M, S> Program<M, S> of(ServiceRole<M, S> role, List<String> arguments) {
        return new Program<>(role.payloads(), role.factory(), arguments);
    }

    /** Returns this program with the findings that the test allows or forbids. */
    public Program<M, S> withFindingRules(FindingRules rules) {
        return new Program<>(payloads, factory, arguments, invariants, stepBudget, rules, beforeEachRun);
    }

    /** Returns this program with other invariants. */
    public Program<M, S> withInvariants(List<Invariants<?>> checked) {
        return new Program<>(
                payloads, factory, arguments, List.copyOf(checked), stepBudget, findingRules, beforeEachRun);
    }

    /** Returns this program with another step budget. */
    public Program<M, S> withStepBudget(int steps) {
        return new Program<>(payloads, factory, arguments, invariants, steps, findingRules, beforeEachRun);
    }
}
