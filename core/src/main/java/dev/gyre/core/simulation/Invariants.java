package dev.gyre.core.simulation;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Conditions on the state of a cluster's services, which a simulation checks after every step of a node. They reveal a
 * bug in the step that causes it, even if it never reaches a client. The run then fails with a {@link BrokenInvariant}.
 *
 * <p>Simulations find a static method {@code invariants()} in the class of a service, of an embedded service or of a
 * replicated machine, and in each of its superclasses. There it can read private fields:
 *
 * <pre>{@code
 * static Invariants<RaftNode> invariants() {
 *     return Invariants.of(RaftNode.class)
 *             .always("applies only committed entries", node -> node.applied <= node.committed)
 *             .neverDecreases("commit index", node -> node.committed)
 *             .neverDecreasesAcrossRestarts("term", node -> node.term)
 *             .agreeOn("leader of each term", node -> node.isLeader ? Map.of(node.term, node.id) : Map.of())
 *             .agreeOnPrefix("committed entries", node -> node.log.subList(0, node.committed));
 * }
 * }</pre>
 *
 * <p>The functions run between steps, on the thread of the run. They must not change the service, and must keep no
 * state, because runs share them. A function that throws breaks its invariant, so it may use assertions. It may return
 * live collections, arrays, records and beans, which are copied if they have to be remembered. Other values must be
 * immutable.
 *
 * <p>This class is immutable: each method returns an instance with one more invariant, and throws
 * {@link IllegalArgumentException} if the name is blank or already taken.
 *
 * @param <T> the class of the service
 * @since 0.4.0
 */
public final class Invariants<T> {
    private final Class<T> type;
    private final List<Rule<T>> rules;

    /** An invariant, which gets a new check for each run. */
    record Rule<T>(String name, Supplier<InvariantCheck<T>> newCheck, boolean spansRoles) {}

    private Invariants(Class<T> type, List<Rule<T>> rules) {
        this.type = type;
        this.rules = rules;
    }

    /** Returns an empty set of invariants for the services or machines that are instances of {@code type}. */
    public static <T> Invariants<T> of(Class<T> type) {
        return new Invariants<>(type, List.of());
    }

    /**
     * Returns the result of the static method {@code invariants()} of a class or of its nearest superclass that has
     * one. The method may be private.
     *
     * @return an empty result if there is no such method that returns {@code Invariants}
     * @throws IllegalArgumentException if the method is not static, has parameters, throws, or returns null or no
     *     invariant
     */
    public static Optional<Invariants<?>> declaredBy(Class<?> owner) {
        return Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> declaredIn(type).stream())
                .findFirst();
    }

    /** Returns the result of the method {@code invariants()} of exactly this class. */
    static Optional<Invariants<?>> declaredIn(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(it -> it.getName().equals("invariants") && it.getReturnType() == Invariants.class)
                .filter(it -> !type.isInterface() || Modifier.isStatic(it.getModifiers()))
                .min(Comparator.comparingInt(Method::getParameterCount))
                .map(Invariants::call);
    }

    private static Invariants<?> call(Method method) {
        var name = method.getDeclaringClass().getName() + ".invariants()";
        if (!Modifier.isStatic(method.getModifiers()) || method.getParameterCount() > 0) {
            throw new IllegalArgumentException(name + " must be static and have no parameters");
        }
        if (!method.trySetAccessible()) {
            throw new IllegalArgumentException(name + " cannot be called: open its package in module-info.java");
        }
        try {
            if (method.invoke(null) instanceof Invariants<?> declared) {
                return declared.requireRules();
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(name + " threw " + UserFrames.rootCause(e), e);
        }
        throw new IllegalArgumentException(name + " returned null");
    }

    /** Returns the class of the services to which these invariants apply. */
    public Class<T> serviceClass() {
        return type;
    }

    /** Adds a condition that holds for each node. */
    public Invariants<T> always(String name, Predicate<? super T> condition) {
        return with(name, () -> new InvariantCheck.Always<>(condition));
    }

    /**
     * Adds a condition that holds for the running nodes of each role together.
     *
     * @param condition receives the services by node id. Paused nodes are included, but not those that are down or have
     *     not started yet. It is not evaluated while a slow step puts one node ahead of the others in time
     */
    public Invariants<T> together(String name, Predicate<? super Map<String, T>> condition) {
        return with(name, () -> new InvariantCheck.Together<>(condition, false));
    }

    /**
     * Adds a condition that holds for the objects of this class in all roles and groups together, such as that at most one group serves
     * a shard. To combine different classes, declare the invariants for an interface that they share.
     *
     * @param condition is like that of {@link #together}. The key of a machine or an embedded service is its node's id, a space and its
     *     name in reports, as in {@code store0 state(orders)}
     * @since 0.6.0
     */
    public Invariants<T> acrossRoles(String name, Predicate<? super Map<String, T>> condition) {
        return with(new Rule<>(name, () -> new InvariantCheck.Together<>(condition, true), true));
    }

    /** Adds a value that never decreases while a node runs, but may start anew when it restarts. */
    public <V extends Comparable<? super V>> Invariants<T> neverDecreases(String name, Function<? super T, V> value) {
        return with(name, () -> new InvariantCheck.Monotonic<T, V>(value, false));
    }

    /**
     * Adds a stored value that never decreases. A crash may lose what was not synced, so a restarted node must have at
     * least the value that it last had without unsynced writes. A node whose disk was wiped starts anew.
     *
     * @param value returns a value that the service writes in the step that changes it, and reads in its constructor
     */
    public <V extends Comparable<? super V>> Invariants<T> neverDecreasesAcrossRestarts(
            String name, Function<? super T, V> value) {
        return with(name, () -> new InvariantCheck.Monotonic<T, V>(value, true));
    }

    /**
     * Adds decisions on which all nodes agree forever. Once a node has reported a value for a key, no node may report
     * another, even after the first one has crashed or lost its disk.
     *
     * @param decisions returns what a node regards as decided. Each entry is compared in each step, so a node with many
     *     decisions should return only the recent ones. Earlier ones are remembered
     */
    public Invariants<T> agreeOn(String name, Function<? super T, ? extends Map<?, ?>> decisions) {
        return with(name, () -> new InvariantCheck.Agreement<>(decisions));
    }

    /**
     * Adds a log on which all nodes agree forever, as {@link #agreeOn} does with the indexes as keys. The cost does not
     * grow with the log: each step compares the new entries, and 64 earlier ones in turn. In a longer log, an entry
     * that is overwritten may therefore be reported some steps later.
     *
     * @param log returns the decided entries from the first one on, preferably as a view such as {@link List#subList}
     */
    public Invariants<T> agreeOnPrefix(String name, Function<? super T, ? extends List<?>> log) {
        return with(name, () -> new InvariantCheck.Prefix<>(log));
    }

    private Invariants<T> with(String name, Supplier<InvariantCheck<T>> newCheck) {
        return with(new Rule<>(name, newCheck, false));
    }

    private Invariants<T> with(Rule<T> added) {
        var name = added.name();
        if (name.isBlank() || rules.stream().anyMatch(rule -> rule.name.equals(name))) {
            throw new IllegalArgumentException("each invariant needs a name of its own, but got \"" + name + "\"");
        }
        return new Invariants<>(
                type, Stream.concat(rules.stream(), Stream.of(added)).toList());
    }

    Invariants<T> requireRules() {
        if (rules.isEmpty()) {
            throw new IllegalArgumentException("the invariants of " + type.getName() + " are empty. Each method of"
                    + " Invariants returns a new instance: chain the calls, and use the result of the last one");
        }
        return this;
    }

    List<Rule<T>> rules() {
        return rules;
    }
}
