package dev.gyre.core.simulation;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the {@link Invariants} of one run: those that it is given, and those that the classes of the services
 * {@linkplain Invariants#declaredBy declare}. This class is not thread-safe.
 */
final class InvariantChecker {
    private static final ClassValue<Optional<Invariants<?>>> DECLARED = new ClassValue<>() {
        @Override
        protected Optional<Invariants<?>> computeValue(Class<?> type) {
            return Invariants.declaredBy(type);
        }
    };

    private final Timeline timeline;
    private final List<Invariants<?>> given;
    private final List<Active<?>> active = new ArrayList<>();
    private final Set<Class<?>> serviceClasses = new LinkedHashSet<>();
    private boolean isBroken;

    private record Active<T>(Class<T> type, String name, InvariantCheck<T> check) {}

    /** Creates the checker for a run on {@code timeline}. */
    InvariantChecker(Timeline timeline, List<Invariants<?>> given) {
        this.timeline = timeline;
        this.given = List.copyOf(given);
        given.forEach(this::activate);
    }

    private <T> void activate(Invariants<T> invariants) {
        for (var rule : invariants.rules()) {
            active.add(new Active<>(
                    invariants.serviceClass(), rule.name(), rule.newCheck().get()));
        }
    }

    /**
     * Checks a node of the cluster that has {@linkplain SimulatedNode.Watcher#stepped taken a step}.
     *
     * @return the failure, if this step is the first of the run to break an invariant
     * @throws IllegalArgumentException if the invariants are for another class than the node's service
     */
    Optional<BrokenInvariant> check(SimulatedNode<?, ?> node) {
        var service = node.service().orElse(null);
        if (service == null || isBroken) {
            return Optional.empty();
        }
        if (serviceClasses.add(service.getClass())) {
            var declared = DECLARED.get(service.getClass());
            Stream.concat(given.stream(), declared.stream()).forEach(all -> requireClass(all, node.id(), service));
            declared.ifPresent(this::activate);
        }
        for (int i = 0; i < active.size(); i++) {
            var failure = check(active.get(i), node, service);
            if (failure.isPresent()) {
                isBroken = true;
                return failure;
            }
        }
        return Optional.empty();
    }

    private <T> Optional<BrokenInvariant> check(Active<T> invariant, SimulatedNode<?, ?> node, Object service) {
        if (!invariant.type.isInstance(service)) {
            return Optional.empty(); // declared by another kind of node in the cluster
        }
        try {
            return invariant
                    .check
                    .check(node, invariant.type.cast(service), timeline.nowNanos())
                    .map(breach -> failure(invariant.name, node, breach, null));
        } catch (Exception | AssertionError | StackOverflowError e) {
            var breach = new InvariantCheck.Breach("its function threw " + e, List.of());
            return Optional.of(failure(invariant.name, node, breach, e));
        }
    }

    private static void requireClass(Invariants<?> invariants, String node, Object service) {
        if (!invariants.serviceClass().isInstance(service)) {
            throw new IllegalArgumentException(
                    "the invariants are for " + invariants.serviceClass().getName()
                            + ", but " + node + " runs " + service.getClass().getName()
                            + ": pass Invariants.of a type that the service of every node has");
        }
    }

    private BrokenInvariant failure(
            String name, SimulatedNode<?, ?> node, InvariantCheck.Breach breach, @Nullable Throwable cause) {
        var nodes = Stream.concat(Stream.of(node.id()), breach.others().stream())
                .distinct()
                .toList();
        var detail = "in a step of " + node.id() + " (" + node.describeStep() + "): " + breach.values();
        return new BrokenInvariant(name, nodes, timeline.nowNanos(), detail, cause);
    }
}
