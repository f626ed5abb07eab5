package dev.gyre.core.simulation;

import dev.gyre.core.audit.Observations;
import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.ClassModel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the application's code after each step of a run: it has each new class inspected, and evaluates the
 * {@link Invariants} that it is given and those that the classes declare.
 *
 * <p>An invariant applies to each {@linkplain SimulatedNode#parts part} of a node that is an instance of its class. It
 * compares the parts of the same name in the nodes of one role, so two groups with the same machine need not agree, unless it spans roles. This class
 * is not thread-safe.
 */
final class InvariantChecker {
    private static final ClassCache<Optional<Invariants<?>>> DECLARED = new ClassCache<>() {
        @Override
        protected Optional<Invariants<?>> computeValue(Class<?> type) {
            return Invariants.declaredIn(type);
        }
    };

    private final Timeline timeline;
    private final boolean hasOneRole;
    private final List<Invariants<?>> given;
    private final List<Invariants<?>> known = new ArrayList<>();
    private final Set<Class<?>> instantiated = new LinkedHashSet<>();

    private final Map<String, Object> services = new LinkedHashMap<>();

    /** The classes of {@link #instantiated}, and their supertypes. */
    private final Set<Class<?>> classes = new LinkedHashSet<>();

    /** The checks by role and part. Each has an entry for a prefix of {@link #known}. */
    private final Map<String, Map<String, List<List<Active<?>>>>> checks = new LinkedHashMap<>();

    /** The checks that all roles and parts share. */
    private final Map<Invariants.Rule<?>, Active<?>> spanning = new LinkedHashMap<>();

    private boolean isBroken;

    private record Active<T>(Class<T> type, String name, InvariantCheck<T> check, Observations.Counter runs) {}

    /**
     * Creates the checker for a run on {@code timeline}.
     *
     * @param hasOneRole whether all nodes that matter run the same service, so that invariants of another class are a mistake
     */
    InvariantChecker(Timeline timeline, List<Invariants<?>> given, boolean hasOneRole) {
        this.timeline = timeline;
        this.hasOneRole = hasOneRole;
        this.given = List.copyOf(given);
        given.forEach(this::add);
    }

    /** Returns the name under which a summary counts the evaluations of an invariant. */
    static String checkName(String invariant) {
        return "invariant \"" + invariant + "\"";
    }

    private void add(Invariants<?> invariants) {
        known.add(invariants);
        invariants.rules().forEach(rule -> timeline.audit().observations().check(checkName(rule.name())));
    }

    private <T> Active<T> activate(Class<T> type, Invariants.Rule<T> rule) {
        var runs = timeline.audit().observations().check(checkName(rule.name()));
        return new Active<>(type, rule.name(), rule.newCheck().get(), runs);
    }

    private <T> List<Active<?>> activate(Invariants<T> invariants) {
        var active = new ArrayList<Active<?>>();
        for (var rule : invariants.rules()) {
            active.add(
                    rule.spansRoles()
                            ? spanning.computeIfAbsent(rule, absent -> activate(invariants.serviceClass(), rule))
                            : activate(invariants.serviceClass(), rule));
        }
        return active;
    }

    /**
     * Checks a node that has taken a step.
     *
     * @param role the name of its role, which is empty for the simulation's own nodes
     * @return the failure, if this step is the first of the run to break an invariant
     * @throws IllegalArgumentException if there are invariants for another class than the cluster's only service
     */
    @SuppressWarnings("ReferenceEquality") // a restart creates another service
    Optional<BrokenInvariant> check(String role, SimulatedNode<?, ?> node) {
        if (isBroken || node.service().isEmpty()) {
            return Optional.empty();
        }
        Object service = node.service().get();
        if (services.put(node.id(), service) != service) {
            timeline.audit().started(node.id(), service);
        }
        for (var part : node.parts().entrySet()) {
            Object object = part.getValue().get().orElse(null);
            if (object == null) {
                continue;
            }
            if (instantiated.add(object.getClass())) {
                discover(object, node, role.isEmpty() && hasOneRole);
            }
            var failure =
                    known.isEmpty() ? Optional.<BrokenInvariant>empty() : check(role, part.getKey(), node, object);
            if (failure.isPresent()) {
                isBroken = true;
                return failure;
            }
        }
        return Optional.empty();
    }

    private void discover(Object object, SimulatedNode<?, ?> node, boolean isOnlyRole) {
        timeline.audit().inspect(object.getClass());
        addDeclared(object.getClass());
        if (isOnlyRole && node.parts().size() == 1) {
            var inherited = Invariants.declaredBy(object.getClass());
            Stream.concat(given.stream(), inherited.stream())
                    .forEach(invariants -> requireClass(invariants, node.id(), object));
        }
    }

    private void addDeclared(@Nullable Class<?> type) {
        if (type != null && !ClassModel.isJdk(type) && classes.add(type)) {
            DECLARED.get(type).ifPresent(this::add);
            addDeclared(type.getSuperclass());
            Stream.of(type.getInterfaces()).forEach(this::addDeclared);
        }
    }

    private Optional<BrokenInvariant> check(String role, String part, SimulatedNode<?, ?> node, Object object) {
        var ofPart = checks.computeIfAbsent(role, absent -> new LinkedHashMap<>())
                .computeIfAbsent(part, absent -> new ArrayList<>());
        while (ofPart.size() < known.size()) {
            ofPart.add(activate(known.get(ofPart.size())));
        }
        for (var invariants : ofPart) {
            for (var invariant : invariants) {
                var failure = check(invariant, node, part, object);
                if (failure.isPresent()) {
                    return failure;
                }
            }
        }
        return Optional.empty();
    }

    private <T> Optional<BrokenInvariant> check(
            Active<T> invariant, SimulatedNode<?, ?> node, String part, Object object) {
        if (!invariant.type.isInstance(object)) {
            return Optional.empty();
        }
        invariant.runs.increment();
        try {
            return invariant
                    .check
                    .check(node, part, invariant.type.cast(object), timeline.nowNanos())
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
